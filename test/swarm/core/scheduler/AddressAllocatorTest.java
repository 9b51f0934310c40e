package swarm.core.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.DataPath;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.orchestrator.PortAllocator;
import swarm.core.orchestrator.ReplicatedLoop;
import swarm.core.orchestrator.RestartRate;
import swarm.core.store.Change;

/// No subnet, tunnel number or address is in use twice, whatever ends and begins at once.
/// (swarmkit manager/allocator/network_test.go)
final class AddressAllocatorTest {
    private static final String ON_NET =
            "'ContainerSpec':{'Image':'i'},'Networks':[{'Target':'net'}]";

    private final LeaderFixture leader =
            new LeaderFixture(() -> List.of(new ReplicatedLoop(new RestartRate()),
                    new Scheduler()));

    private Network network(String id, String subnet) {
        TreeMap<String, String> options = new TreeMap<>();
        options.put(Network.VXLAN_OPTION,
                Long.toString(new AddressAllocator(leader.view).vxlanId()));
        Network network = new Network(id, Version.NONE, leader.wallClock(), leader.wallClock(),
                new Network.Spec(id, new TreeMap<>(), new Network.Driver("overlay",
                        new TreeMap<>()), false, false, "swarm"),
                new Network.Driver("overlay", options),
                new Network.AddressRanges(new Network.Driver("default", new TreeMap<>()),
                        List.of(new Network.AddressRange(subnet, "",
                                Subnet.parse(subnet).orElseThrow().address(1)))), List.of());
        leader.write(new Change.Create(network));
        return network;
    }

    /// The service gets its virtual address as when a client creates it.
    private ServiceId service(String name, long replicas) {
        Service made =
                new Service(new ServiceId(name), Version.NONE, leader.wallClock(),
                leader.wallClock(),
                LeaderFixture.replicated(name, replicas, ON_NET, ""), Optional.empty(),
                Service.Endpoint.NONE, Optional.empty(), Optional.empty(), Version.NONE);
        leader.write(new Change.Create(PortAllocator.allocate(made, leader.view)));
        return made.id();
    }

    private List<String> addresses(ServiceId service) {
        List<String> addresses = new ArrayList<>();
        leader.tasks(service).forEach(task -> task.networks().forEach(attached ->
                addresses.add(attached.address())));
        return addresses;
    }

    @Test void tasksAssignedTogetherAndTheirServicesHaveAddressesOfTheirOwn() {
        leader.node("n1");
        network("net", "10.0.5.0/24");
        List<String> all = new ArrayList<>(List.of("10.0.5.1"));
        for (String name : List.of("a", "b")) {
            ServiceId service = service(name, 100);
            all.addAll(addresses(service));
            leader.view.service(service).orElseThrow().endpoint().virtualIps().forEach(virtual ->
                    all.add(virtual.addr().replace("/24", "")));
        }
        assertEquals(203, all.size());
        assertEquals(203, new TreeSet<>(all).size(), all.toString());
        Subnet enginesOwn = new Subnet(Subnet.parse("10.0.5.224/32").orElseThrow().first(), 27);
        assertFalse(all.stream().anyMatch(address ->
                Subnet.parse(address + "/32").orElseThrow().overlaps(enginesOwn)), all.toString());
    }

    @Test void taskOnAnEncryptedNetworkWaitsForANodeThatEncrypts() {
        NodeId id = leader.node("n1");
        Node old = leader.view.node(id).orElseThrow();
        network("net", "10.0.5.0/24");
        leader.write(new Change.Update(
                TestObjects.encrypted(leader.view.network("net").orElseThrow())));
        ServiceId web = service("web", 1);
        assertEquals("no suitable node (no data path for an encrypted network on 1 node)",
                leader.tasks(web).getFirst().status().err());
        Node.Description its = old.description();
        leader.write(new Change.Update(old.withDescription(new Node.Description(its.hostname(),
                its.platform(), its.resources(), its.engine(), its.tlsInfo(), List.of(), false,
                Optional.of(new DataPath("10.0.0.1", false, List.of(), 1_500, true))))));
        assertEquals(1, addresses(web).size());
    }

    @Test void addressOfALostTaskStaysReserved() {
        NodeId lost = leader.node("n1");
        network("net", "10.0.5.0/24");
        ServiceId web = service("web", 1);
        String first = addresses(web).getFirst();
        leader.node("n2");
        leader.setStatus(lost, Node.State.DOWN);
        List<String> both = addresses(web);
        assertEquals(2, new TreeSet<>(both).size(), both.toString());
        leader.elect();
        Task second = leader.desired(web).getFirst();
        leader.report(second, TaskState.FAILED);
        List<String> three = addresses(web);
        assertEquals(3, new TreeSet<>(three).size(), three.toString());
        assertTrue(three.contains(first));
    }

    @Test void failedTaskKeepsItsAddressUntilItIsReplaced() {
        leader.node("n1");
        Network network = network("net", "10.0.5.0/29");
        Task task = leader.tasks(service("web", 1)).getFirst();
        leader.apply(new Change.Update(task.withStatus(
                task.status().withState(leader.wallClock(), TaskState.FAILED, ""))));
        AddressAllocator allocator = new AddressAllocator(leader.view);
        for (int i = 0; i < 8; i++) {
            assertNotEquals(Optional.of(task.networks().getFirst().address() + "/29"),
                    allocator.address(network));
        }
    }

    /// The task's node may be cut off, and start it again before it learns of the replacement.
    @Test void addressOfAReplacedTaskIsChosenLast() {
        leader.node("n1");
        Network network = network("net", "10.0.5.0/28");
        Task task = leader.tasks(service("web", 1)).getFirst();
        leader.report(task, TaskState.FAILED);
        String address = task.networks().getFirst().address();
        for (int index = 0; index < 2; index++) {
            AddressAllocator allocator = new AddressAllocator(leader.view);
            assertEquals(address + "/28", Stream.generate(() -> allocator.address(network))
                    .takeWhile(Optional::isPresent).toList().getLast().orElseThrow());
            leader.node("other" + index);
        }
        assertTrue(new AddressAllocator(leader.view).chosen(network, address).isPresent());
    }

    /// The search begins at the log index, which the addresses of a large service have overtaken.
    @Test void runOfUsedAddressesIsSkippedAtOnce() {
        leader.node("n1");
        Network network = network("net", "10.5.0.0/16");
        service("few", 100);
        long amongFew = bytesToAllocate(network);
        service("many", 5_000);
        long amongMany = bytesToAllocate(network);
        assertTrue(amongMany < 2 * amongFew, amongFew + " bytes, then " + amongMany);
    }

    private long bytesToAllocate(Network network) {
        ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = memory.getCurrentThreadAllocatedBytes();
        AddressAllocator allocator = new AddressAllocator(leader.view);
        for (int i = 0; i < 20; i++) {
            allocator.address(network).orElseThrow();
        }
        return memory.getCurrentThreadAllocatedBytes() - before;
    }

    @Test void poolIsUsedUpWithoutGapOrOverlap() {
        network("large", "10.0.0.0/9");
        for (int bits = 10; bits < 22; bits++) {
            network("half" + bits, new Subnet((11L << 24) - (2L << 32 - bits), bits).toString());
        }
        network("small", "10.255.250.64/29");
        List<String> chosen = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            chosen.add(new AddressAllocator(leader.view).subnet().orElseThrow().toString());
            network("n" + i, chosen.getLast());
        }
        assertTrue(chosen.removeLast().startsWith("172.16."), "the spare pool comes last");
        assertEquals(Stream.of(248, 249, 251, 252, 253, 254, 255)
                .map(part -> "10.255." + part + ".0/24").toList(), chosen);
    }

    @Test void taskReportsThatItsNetworkIsFull() {
        leader.node("n1");
        network("net", "10.0.5.0/29");
        ServiceId web = service("web", 5);
        Task waiting = leader.tasks(web).stream().filter(task -> task.nodeId().isEmpty())
                .findFirst()
                        .orElseThrow();
        assertEquals("a network of the service has no free address", waiting.status().err());
        assertEquals(4, addresses(web).size());
        leader.report(leader.tasks(web).stream().filter(task -> task.nodeId().isPresent())
                .findFirst()
                .orElseThrow(), TaskState.FAILED);
        assertEquals(4, leader.desired(web).stream().filter(task -> !task.state().terminal()
                && task.nodeId().isPresent()).count());
    }

    @Test void waitingTaskGetsTheAddressThatAServiceOrAContainerReleases() {
        NodeId node = leader.node("n1");
        network("net", "10.0.5.0/29");
        ServiceId other = service("other", 0);
        attach(new Network.Attachment("c", node, "10.0.5.5", List.of(), List.of()));
        ServiceId web = service("web", 4);
        assertEquals(2, addresses(web).size());
        leader.remove(other);
        assertEquals(3, addresses(web).size());
        attach();
        assertEquals(4, addresses(web).size());
    }

    private void attach(Network.Attachment... containers) {
        leader.write(new Change.Update(leader.view.network("net").orElseThrow()
                .withAttachments(List.of(containers))));
    }

    @Test void subnetAvoidsNetworksOfNodesAndOfStoppingTasks() {
        NodeId node = leader.node("n1");
        Node known = leader.view.node(node).orElseThrow();
        leader.write(new Change.Update(known.withDescription(new Node.Description("n1",
                known.description().platform(), known.description().resources(),
                new Node.Engine("1", new TreeMap<>(), List.of(), "", List.of("10.0.0.0/9",
                        "10.128.0.0/10")), known.description().tlsInfo()))));
        Subnet first = new AddressAllocator(leader.view).subnet().orElseThrow();
        assertTrue(Subnet.parse("10.192.0.0/10").orElseThrow().overlaps(first), first.toString());
        Network net = network("net", first.toString());
        ServiceId web = service("web", 1);
        leader.remove(web);
        leader.write(Change.Delete.of(leader.view.network("net").orElseThrow()));
        assertEquals(TaskState.ASSIGNED, leader.tasks(web).getFirst().state());
        for (int i = 0; i < 3; i++) {
            AddressAllocator next = new AddressAllocator(leader.view);
            assertNotEquals(first, next.subnet().orElseThrow());
            assertNotEquals(net.vxlanId(), next.vxlanId());
        }
    }
}
