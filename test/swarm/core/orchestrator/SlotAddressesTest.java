package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.model.Volume;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.volumes.RestoredHost;

/// A slot with a home keeps its addresses there. The swarm keeps no history, and its networks have
/// five addresses each, so that a free one is soon taken.
final class SlotAddressesTest {
    private static final ServiceId DB = new ServiceId("db");
    private static final String START_FIRST = DataFixture.START_FIRST;

    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId home = leader.node("n9");
    private final List<String> first;
    private final NodeId spare;

    SlotAddressesTest() {
        leader.configure(0);
        network("a", "10.0.1.0/29");
        network("b", "10.0.2.0/29");
        leader.service("db", spec(1, "i", "", "a", "b"));
        run(DataFixture.PROVED_MS);
        first = addresses();
        assertEquals(2, first.size());
        spare = leader.node("n1");
    }

    @Test void updatesCrashesAndNewLeadersChangeNoAddress() {
        for (String image : List.of("j", "k", "l")) {
            leader.update(DB, spec(1, image, "", "a", "b"));
            run(10_000);
            assertEquals(image, running().spec().container().image());
            assertEquals(first, addresses());
            leader.elect();
            leader.report(running(), TaskState.FAILED);
            run(10_000);
            assertEquals(first, addresses());
        }
    }

    @ParameterizedTest @ValueSource(booleans = {false, true})
    void slotGetsAndKeepsOtherAddressesIfItsEngineHasGivenOneAway(boolean inUpdate) {
        leader.configure(inUpdate ? 5 : 0);
        failNextStart(inUpdate, "Address already in use");
        List<String> second = addresses();
        assertTrue(second.stream().noneMatch(first::contains), second.toString());
        leader.update(DB, spec(1, "k", "", "a", "b"));
        run(10_000);
        assertEquals(second, addresses());
        scaleAwayAndBack();
        assertEquals(second, addresses());
    }

    @Test void taskWithAnotherVolumeLeavesTheAddressesToOneThatHangsInItsStart() {
        leader.setStatus(spare, Node.Availability.PAUSE);
        leader.report(running(), TaskState.FAILED);
        leader.report(newest(), TaskState.READY);
        leader.pass(10_000);
        leader.report(newest(), TaskState.STARTING);
        leader.update(DB, DataFixture.mounting("{'Type':'volume','Source':'new','Target':'/d'}", 1,
                "i", attachments("a", "b"), ""));
        List<String> second = addresses(newest());
        assertEquals(2, second.size());
        assertTrue(second.stream().noneMatch(first::contains), second.toString());
    }

    @Test void slotKeepsItsAddressesIfAPortIsTaken() {
        failNextStart(false, "listen tcp4 0.0.0.0:80: bind: address already in use");
        assertEquals(first, addresses());
    }

    private void failNextStart(boolean inUpdate, String error) {
        Task old = running();
        if (inUpdate) {
            leader.update(DB, spec(1, "j", "", "a", "b"));
            leader.report(newest(), TaskState.READY);
        }
        leader.report(old, inUpdate ? TaskState.SHUTDOWN : TaskState.FAILED);
        leader.report(newest(), TaskState.READY);
        leader.pass(10_000);
        Task next = newest();
        assertTrue(next.mayStart());
        assertEquals(first, addresses(next));
        leader.write(new Change.Update(next.withStatus(next.status()
                .withState(leader.wallClock(), TaskState.FAILED, "").withStartError(error))));
        run(20_000);
    }

    @Test void addressesAreReservedWhileTheHomeIsDrained() {
        leader.setStatus(home, Node.Availability.DRAIN);
        run(10_000);
        leader.elect();
        assertEquals(4, free("a").size());
        assertFalse(free("a").contains(first.getFirst()));
        assertEquals(Optional.empty(),
                new AddressAllocator(leader.view).chosen(network("a"), first.getFirst()));
        fill("a");
        leader.setStatus(home, Node.Availability.ACTIVE);
        run(10_000);
        assertEquals(first, addresses());
    }

    @Test void taskOnAnotherNodeHasOtherAddresses() {
        leader.update(DB, spec(1, "i", DataFixture.LOCAL, "a", "b"));
        leader.setStatus(home, Node.State.DOWN);
        run(130_000);
        assertTrue(isOn(running(), spare));
        assertTrue(addresses().stream().noneMatch(first::contains), addresses().toString());
    }

    @Test void movedSlotKeepsTheAddressesOfItsNewHome() {
        assertEquals(200, ask("/services/db/move?slot=1&node=n1", ""));
        run(10_000);
        List<String> moved = addresses();
        assertTrue(moved.stream().noneMatch(first::contains), moved.toString());
        assertTrue(free("a").contains(first.getFirst()));
        scaleAwayAndBack();
        assertEquals(moved, addresses());
    }

    @Test void slotLeavesItsHomeOnAFullNetwork() {
        leader.update(DB, spec(1, "i", DataFixture.LOCAL, "a", "b"));
        fill("a");
        leader.setStatus(home, Node.Availability.DRAIN);
        run(10_000);
        assertTrue(isOn(running(), spare));
    }

    @Test void slotThatWasScaledAwayGetsItsAddressesAgain() {
        scaleAwayAndBack();
        assertEquals(first, addresses());
    }

    @Test void slotThatIsScaledAwayHoldsNoAddress() {
        leader.setStatus(home, Node.Availability.DRAIN);
        run(10_000);
        ServiceId web = leader.service("web", 5, template("a"));
        assertEquals(4, placed(web));
        leader.update(DB, spec(0, "i", "", "a", "b"));
        assertEquals(5, placed(web));
        leader.setStatus(home, Node.Availability.ACTIVE);
        leader.update(DB, spec(1, "i", "", "a", "b"));
        assertEquals(0, placed(DB));
    }

    @Test void removedServiceHoldsNoAddressButItsHeirGetsThem() {
        leader.remove(DB);
        run(10_000);
        assertEquals(first.getFirst(), free("a").getLast());
        leader.write(Change.Delete.of(network("a")));
        network("a", "10.0.1.0/29");
        Service heir = new Service(new ServiceId("heir"), Version.NONE,
                leader.wallClock(), leader.wallClock(), spec(1, "i", "", "a", "b"),
                Optional.empty(), Service.Endpoint.NONE, Optional.empty(), Optional.empty(),
                Version.NONE);
        leader.write(new Change.Create(heir));
        assertEquals(first, addresses(leader.desired(heir.id()).getFirst()));
    }

    @Test void slotThatHasTakenAnAddressKeepsItWhenItsFormerSlotReturns() {
        leader.update(DB, spec(0, "i", "", "a", "b"));
        run(10_000);
        leader.service("web", 4, template("a"));
        ServiceId other = leader.service("other", LeaderFixture.replicated("other", 1,
                template("a"), "'Labels':{'swarm.data':'pinned'}"));
        run(10_000);
        leader.update(DB, spec(1, "i", "", "a", "b"));
        leader.report(leader.desired(other).getFirst(), TaskState.FAILED);
        run(10_000);
        assertEquals(first.subList(0, 1), addresses(leader.desired(other).getFirst()));
    }

    @Test void changedListOfNetworksKeepsTheRest() {
        network("c", "10.0.3.0/29");
        leader.update(DB, spec(1, "i", "", "c", "b"));
        run(10_000);
        assertTrue(addresses().getFirst().startsWith("10.0.3."));
        assertEquals(first.getLast(), addresses().getLast());
        assertEquals(5, free("a").size());
    }

    @Test void taskThatStartsFirstBringsNewAddresses() {
        Task old = running();
        leader.update(DB, spec(1, "j", START_FIRST, "a", "b"));
        Task next = newest();
        leader.report(next, TaskState.READY);
        assertTrue(leader.current(old).wanted() && leader.current(next).mayStart());
        assertTrue(addresses(next).stream().noneMatch(first::contains));
        run(10_000);
        leader.report(running(), TaskState.FAILED);
        run(10_000);
        assertEquals(addresses(next), addresses());
    }

    @Test void failedTaskThatStartsFirstLeavesTheAddresses() {
        leader.update(DB, spec(1, "bad", START_FIRST, "a", "b"));
        run(10_000);
        leader.setStatus(home, Node.Availability.DRAIN);
        run(10_000);
        leader.setStatus(home, Node.Availability.ACTIVE);
        run(10_000);
        assertEquals(first, addresses());
    }

    @Test void taskWithTheOldAddressesDoesNotStartFirstAfterAll() {
        Task old = running();
        leader.update(DB, spec(1, "j", "", "a", "b"));
        leader.update(DB, spec(1, "j", START_FIRST, "a", "b"));
        Task next = newest();
        assertEquals(first, addresses(next));
        leader.report(next, TaskState.READY);
        assertFalse(leader.current(next).mayStart());
        leader.report(old, TaskState.SHUTDOWN);
        assertTrue(leader.current(next).mayStart());
    }

    @Test void taskOfTheLastReleaseGivesItsAddressesToItsSlot() {
        SlotRecord record = leader.view.slotRecord("db/1").orElseThrow();
        leader.write(new Change.Update(record.withAddresses(List.of())));
        leader.elect();
        assertEquals(List.of(), leader.view.slotRecord("db/1").orElseThrow().addresses(),
                "a manager of that release would have this write repeated for ever");
        scaleAwayAndBack();
        assertEquals(first, addresses());
    }

    @ParameterizedTest @ValueSource(booleans = {true, false})
    void hostThatRestoresABackupAsANewNodeHasTheAddresses(boolean ofLastRelease) {
        SlotRecord record = leader.view.slotRecord("db/1").orElseThrow();
        if (ofLastRelease) {
            leader.write(new Change.Update(record.withAddresses(List.of())));
        }
        Node former = leader.view.node(home).orElseThrow();
        Node self = new Node(new NodeId("n8"), Version.NONE, former.createdAt(), former.createdAt(),
                former.spec(), former.description(), former.status(), Optional.empty());
        TreeMap<String, Volume.Driver> volumes = new TreeMap<>();
        volumes.put("rows1", new Volume.Driver(Volume.Driver.LOCAL, 0, false, false, false));
        leader.apply(new RestoredHost("n9", volumes).succeed(former, self, leader.view)
                .toArray(Change[]::new));
        leader.elect();
        run(10_000);
        assertTrue(isOn(running(), self.id()));
        assertEquals(first, addresses());
    }

    @Test void slotWithoutDataGetsNewAddresses() {
        leader.update(DB, spec(1, "j", "'Labels':{'swarm.data':'none'}", "a", "b"));
        run(10_000);
        assertNotEquals(first.getFirst(), addresses().getFirst());
        assertEquals(4, free("a").size());
    }

    @Test void jobWithDataRunsOnANetworkWithFewerAddressesThanItHasSlots() {
        assertEquals(201, ask("/services/create", "{'Name':'job','Labels':{'swarm.data':'local'},"
                + "'Mode':{'ReplicatedJob':{'MaxConcurrent':1,'TotalCompletions':9}},"
                + "'EndpointSpec':{'Mode':'dnsrr'},'TaskTemplate':{" + template("a") + "}}"));
        ServiceId job = leader.view.serviceNamed("job").orElseThrow().id();
        for (int i = 0; i < 9; i++) {
            run(1_000);
            leader.report(leader.tasks(job).stream().filter(Task::serves).findFirst().orElseThrow(),
                    TaskState.COMPLETE);
        }
    }

    private void scaleAwayAndBack() {
        leader.update(DB, spec(0, "i", "", "a", "b"));
        run(10_000);
        assertEquals(List.of(), leader.tasks(DB));
        leader.elect();
        leader.update(DB, spec(1, "i", "", "a", "b"));
        run(10_000);
    }

    /// Lets another service take all addresses of a network that it can get.
    private void fill(String network) {
        assertEquals(4, placed(leader.service("web", 4, template(network))));
        run(1_000);
    }

    /// Returns the addresses that others can get, in the order of their choice.
    private List<String> free(String network) {
        AddressAllocator allocator = new AddressAllocator(leader.view);
        return Stream.generate(() -> allocator.address(network(network)))
                .takeWhile(Optional::isPresent).map(free -> free.orElseThrow().split("/")[0])
                .toList();
    }

    private long placed(ServiceId service) {
        return leader.desired(service).stream().filter(Task::occupiesNode).count();
    }

    private void run(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            leader.runAgents("bad");
            leader.pass(500);
        }
        leader.runAgents("bad");
    }

    private Task newest() {
        return leader.desired(DB).stream().max(Task.BY_AGE).orElseThrow();
    }

    private Task running() {
        return leader.desired(DB).stream().filter(Task::serves).max(Task.BY_AGE).orElseThrow();
    }

    private List<String> addresses() {
        return addresses(running());
    }

    private static List<String> addresses(Task task) {
        return task.networks().stream().map(TaskNetwork::address).toList();
    }

    private static boolean isOn(Task task, NodeId node) {
        return task.nodeId().equals(Optional.of(node));
    }

    private int ask(String target, String body) {
        return LeaderFixtures.ask(leader, "POST", target, body).status();
    }

    private void network(String name, String subnet) {
        assertEquals(201, ask("/networks/create", "{'Name':'" + name + "','Driver':'overlay',"
                + "'IPAM':{'Config':[{'Subnet':'" + subnet + "'}]}}"));
    }

    private Network network(String name) {
        return leader.view.networkTable().named(name).getFirst();
    }

    private String template(String network) {
        return "'ContainerSpec':{'Image':'i'}," + attachments(network);
    }

    private ServiceSpec spec(long replicas, String image, String more, String... networks) {
        return DataFixture.spec(replicas, image, attachments(networks), more);
    }

    private String attachments(String... networks) {
        return "'Networks':" + Stream.of(networks)
                .map(name -> "{'Target':'" + network(name).id() + "'}").toList();
    }
}
