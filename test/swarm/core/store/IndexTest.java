package swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.StoredObject;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.model.VirtualIp;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.JsonException;

/// Compares each index with a walk of all objects, over random changes and after a snapshot. Ids,
/// names and numbers come from small sets, so that they collide and are prefixes of each other.
class IndexTest {
    private static final List<String> WORDS = List.of("a", "ab", "Ab", "abc", "b", "ba", "c");
    private static final List<Subnet> SUBNETS = Stream.of("10.0.0.0/24", "10.0.1.0/24",
            "10.0.2.0/24", "10.0.0.0/23", "10.0.2.128/25", "10.0.4.0/22", "10.0.3.0/29")
            .map(text -> Subnet.parse(text).orElseThrow()).toList();
    private static final int NUMBERS = 7;

    private final Random random = new Random(3);
    /// The view after the changes so far.
    private View view = View.empty();

    @Test
    void indexesAgreeWithAWalk() throws JsonException {
        for (int turn = 1; turn <= 1_500; turn++) {
            StoredObject object = switch (random.nextInt(10)) {
                case 0 -> TestObjects.node(word(), Node.State.READY).withManager(
                        maybe(new Node.Manager(1, "10.0.0.1:2377")));
                case 1 -> new Dependency(word(), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                        new Dependency.Spec(word(), labels(), new byte[1], Optional.empty()),
                        any(List.of(StoredObject.Kind.SECRET, StoredObject.Kind.CONFIG)));
                case 2 -> network();
                case 3 -> service();
                case 4, 5, 6 -> view.tasks().isEmpty() ? task() : changed(any(view.tasks()));
                default -> task();
            };
            view = random.nextInt(4) == 0 ? view.without(object) : view.with(object);
            if (turn % 100 == 0) {
                view = Snapshot.read(Snapshot.write(view));
            }
            String word = word();
            checkTables(word);
            checkTasks(word);
            checkServices();
            checkAllocations(any(SUBNETS), random.nextInt(NUMBERS));
        }
    }

    @Test
    void lastWritesAreTheNewestInTheirOrder() {
        RequestResults results = RequestResults.none();
        for (String id : List.of("c", "a", "b")) {
            results = results.with(id, new Outcome.Done(""));
        }
        assertEquals(List.of("a", "b"), view.withAnswers(results).lastWrites(2));
        assertEquals(List.of("c", "a", "b"), view.withAnswers(results).lastWrites(9));
    }

    /// The parts that [Index#keepsKeys] ignores are null, so an index that reads one fails here.
    @Test
    void indexesReadOnlyThosePartsOfATaskThatAreCompared() {
        for (int turn = 0; turn < 500; turn++) {
            Task task = task();
            TaskStatus status = new TaskStatus(null, any(List.of(TaskState.values())), null, null,
                    Optional.of(new TaskStatus.ContainerStatus(task.containerId(), turn, turn)),
                    null, turn, null, null, 0, null, null, false, null);
            Task bare = new Task(task.id(), null, null, null, null, task.spec(), task.serviceId(),
                    task.slot(), task.nodeId(), status, task.desiredState(), task.networks(), null,
                    null, task.serviceName(), task.serviceLabels(), null, null, null);
            for (Index index : Index.values()) {
                assertTrue(index.keys(task).equals(index.keys(bare))
                        || !Index.keepsKeys(task, bare), index.name());
            }
        }
    }

    /// Returns a task with one other part.
    private Task changed(Task task) {
        Task other = task();
        return any(List.of(task.withStatus(other.status()), task.withDesired(other.desiredState()),
                task.withStatus(task.status().withState(Instant.EPOCH, other.state(), "")),
                task.withNode(new NodeId(word())), task.withNetworks(other.networks())));
    }

    private void checkTables(String word) {
        check(view.serviceTable(), word, its -> its.spec().name(), its -> its.spec().labels());
        check(view.taskTable(), word, Task::serviceName, Task::serviceLabels);
        check(view.networkTable(), word, Network::name, its -> its.spec().labels());
        for (StoredObject.Kind kind : List.of(StoredObject.Kind.SECRET, StoredObject.Kind.CONFIG)) {
            check(view.dependencyTable(kind), word, its -> its.spec().name(),
                    its -> its.spec().labels());
        }
        same(view.nodes(), node -> node.manager().isPresent(), view.managers());
        same(view.networks(), network -> network.attachments().stream().anyMatch(its ->
                its.node().text().equals(word)), view.networksAttachedOn(new NodeId(word)));
    }

    private static <T extends StoredObject> void check(Table<T> table, String word,
            Function<T, String> name, Function<T, SortedMap<String, String>> labels) {
        List<T> all = table.all();
        same(all, its -> its.key().compareTo(word) > 0, table.after(word));
        same(all, its -> its.key().startsWith(word), table.withIdPrefix(word));
        same(all, its -> name.apply(its).equalsIgnoreCase(word), table.named(word));
        same(all, its -> name.apply(its).regionMatches(true, 0, word, 0, word.length()),
                byId(table.withNamePrefix(word)));
        same(all, its -> word.equals(labels.apply(its).get(Table.STACK_LABEL)),
                table.inStack(word));
    }

    private void checkTasks(String word) {
        List<Task> all = view.tasks();
        NodeId node = new NodeId(word);
        Predicate<Task> onNode = task -> task.nodeId().equals(Optional.of(node));
        same(all, task -> task.serviceId().text().equals(word), view.tasksOf(new ServiceId(word)));
        same(all, onNode, view.tasksOn(node));
        same(all, task -> task.containerId().startsWith(word), byId(view.tasksWithContainer(word)));
        Network network = network();
        Predicate<Task> active = task -> !task.state().terminal() && task.networks().stream()
                .anyMatch(its -> its.network().id().equals(network.id()));
        same(all, active, byId(view.activeTasks(network)));
        same(all, active.and(onNode), view.activeTasks(network, node));
    }

    private void checkServices() {
        List<Service> all = view.services();
        Network network = network();
        same(all, service -> service.spec().taskTemplate().networks().stream()
                .anyMatch(its -> its.target().equals(network.id())), view.servicesOn(network));
        Dependency secret = Dependency.removed(word());
        same(all, service -> service.spec().taskTemplate().container().files().stream()
                .anyMatch(file -> file.id().equals(secret.id())), view.servicesUsing(secret));
        PortConfig port = port();
        Function<Long, Predicate<Service>> publishes = number -> service -> service.endpoint()
                .ports().stream().anyMatch(its ->
                        its.publishedKey().equals(port.published(number).publishedKey()));
        same(all, publishes.apply(port.publishedPort()), view.allocations().publishers(port));
        assertEquals(run(port.publishedPort(), at -> all.stream().anyMatch(publishes.apply(at))),
                view.allocations().toUnusedPort(port));
        assertEquals(all.stream().mapToLong(its -> its.endpoint().ports().size()).sum(),
                view.totals().ports());
        assertEquals(all.stream().mapToLong(its -> its.spec().modeOrReplicated()
                instanceof ServiceMode.Replicated(Optional<Long> count) ? count.orElseThrow() : 100)
                .sum(), view.totals().tasks(100));
    }

    private void checkAllocations(Subnet subnet, long number) {
        Allocations used = view.allocations();
        List<Task> holders = view.tasks().stream().filter(task -> !task.state().terminal()
                || task.desiredState() == TaskState.RUNNING).toList();
        assertEquals(run(number, at -> addresses(view.tasks()).contains(address(subnet, at))),
                used.toUnusedAddress(subnet, number));
        assertEquals(run(number, at -> addresses(holders).contains(address(subnet, at))),
                used.toUnheldAddress(subnet, number));
        List<Network> networks = new ArrayList<>(view.networks());
        assertEquals(networks.stream().anyMatch(its -> its.subnet().overlaps(subnet)),
                used.networkIn(subnet).filter(its -> its.subnet().overlaps(subnet)).isPresent());
        holders.forEach(task -> task.networks().forEach(its -> networks.add(its.network())));
        assertEquals(run(number, at -> networks.stream().anyMatch(its -> its.vxlanId() == at)),
                used.toUnusedVxlanId(number));
        long overlapping = run(0, at -> networks.stream().anyMatch(its ->
                its.subnet().overlaps(subnet.part(at * subnet.size(), subnet.bits()))));
        long skipped = used.usedFrom(subnet);
        assertEquals(overlapping > 0, skipped > 0);
        assertEquals(0, skipped % subnet.size());
        assertTrue(skipped <= overlapping * subnet.size(), "no free subnet is skipped");
    }

    private List<String> addresses(List<Task> tasks) {
        return Stream.concat(tasks.stream().flatMap(task -> task.networks().stream())
                .map(its -> its.addresses().getFirst()), view.services().stream()
                .flatMap(its -> its.endpoint().virtualIps().stream()).map(VirtualIp::addr))
                .toList();
    }

    private static long run(long from, LongPredicate used) {
        return LongStream.iterate(from, at -> at + 1).takeWhile(used).count();
    }

    private static <T> void same(List<T> all, Predicate<T> wanted, List<T> found) {
        List<T> walked = all.stream().filter(wanted).toList();
        assertEquals(walked, found);
        assertEquals(walked.size(), found.size());
        for (int i = 0; i < walked.size(); i++) {
            assertEquals(walked.get(i), found.get(i));
        }
    }

    private static <T extends StoredObject> List<T> byId(Stream<T> objects) {
        return objects.sorted(Comparator.comparing(StoredObject::key)).toList();
    }

    private Network network() {
        Network plain = TestObjects.network(word(), 0, false);
        TreeMap<String, String> options = new TreeMap<>();
        options.put(Network.VXLAN_OPTION, "" + random.nextInt(NUMBERS));
        Subnet subnet = any(SUBNETS);
        return new Network(word(), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new Network.Spec(word(), labels(), plain.driverState(), false, false, "swarm"),
                new Network.Driver("overlay", options), new Network.AddressRanges(
                        plain.ipamOptions().driver(), List.of(
                                new Network.AddressRange(subnet.toString(), "", ""))),
                some(() -> new Network.Attachment(word(), new NodeId(word()), "", List.of(),
                        List.of())));
    }

    private Service service() {
        ServiceSpec spec = LeaderFixture.spec(word(), ("'Labels':{'%s':'%s'},'Mode':{%s},"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'i','Secrets':[{'SecretID':'%s'}],"
                + "'Configs':[{'ConfigID':'%s'}]},'Networks':[{'Target':'%s'},{'Target':'%s'}]}")
                .formatted(any(List.of(Table.STACK_LABEL, "other")), word(), any(List.of(
                        "'Global':{}", "'Replicated':{'Replicas':" + random.nextInt(9) + "}")),
                        word(), word(), word(), word()));
        return new Service(new ServiceId(word()), Version.NONE, Instant.EPOCH, Instant.EPOCH, spec,
                Optional.empty(), new Service.Endpoint(spec.endpoint(), some(this::port),
                        some(() -> new VirtualIp(word(), address(any(SUBNETS),
                                random.nextInt(NUMBERS))))),
                Optional.empty(), Optional.empty(), Version.NONE);
    }

    /// Half of the tasks that exist change only their states, as most changes do.
    private Task task() {
        TaskId id = new TaskId(word() + random.nextInt(6));
        Task task = view.task(id).filter(_ -> random.nextBoolean()).orElseGet(() -> new Task(id,
                Version.NONE, Instant.EPOCH, Instant.EPOCH, new TreeMap<>(),
                TestObjects.task("", "").spec(), new ServiceId(word()), 1,
                maybe(new NodeId(word())), TaskStatus.of(Instant.EPOCH, TaskState.NEW, ""),
                TaskState.RUNNING, Optional.empty(), word(), labels(), Optional.empty(),
                Version.NONE, Version.NONE).withNetworks(maybe(network()).map(its ->
                        new TaskNetwork(its, List.of(address(its.subnet(),
                                random.nextInt(NUMBERS))))).stream().toList()));
        TaskStatus status = task.status().withState(Instant.EPOCH,
                any(List.of(TaskState.READY, TaskState.RUNNING, TaskState.FAILED)), "");
        return task.withDesired(any(List.of(TaskState.RUNNING, TaskState.SHUTDOWN)))
                .withStatus(random.nextBoolean() ? status
                        : status.withContainer(new TaskStatus.ContainerStatus(word(), 0, 0)));
    }

    private PortConfig port() {
        return new PortConfig("", any(List.of("", "tcp", "udp")), 80, random.nextInt(NUMBERS),
                maybe(PortConfig.PublishMode.HOST));
    }

    private static String address(Subnet subnet, long offset) {
        return subnet.address(offset) + "/" + subnet.bits();
    }

    private TreeMap<String, String> labels() {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(any(List.of(Table.STACK_LABEL, "other")), word());
        return labels;
    }

    private String word() {
        return any(WORDS);
    }

    private <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private <T> Optional<T> maybe(T item) {
        return Optional.of(item).filter(_ -> random.nextInt(4) > 0);
    }

    private <T> List<T> some(Supplier<T> item) {
        return Stream.generate(item).limit(random.nextInt(3)).toList();
    }
}
