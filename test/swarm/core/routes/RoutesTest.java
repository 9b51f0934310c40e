package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.model.Backend;
import swarm.core.model.ContainerSpec;
import swarm.core.model.DataPath;
import swarm.core.model.HostSettings;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.JsonException;
import swarm.net.kernel.Tables;

/// Where node 1 leads port 8080, whose tasks run on nodes 2 and 3: by its kernel or its proxy.
class RoutesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private Routes routes = routes();
    private long now = 1_000;
    /// The nodes that ignore probes, but answer ARP.
    private List<NodeId> answeringArp = List.of();
    /// The last outputs.
    private List<Backend> proxied = List.of();
    private Optional<RouteOutput.SetRoutes> set = Optional.empty();

    private static Routes routes() {
        Routes routes = new Routes(N1);
        routes.onDataPath(new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true));
        return routes;
    }

    private static Backend backend(int node) {
        return new Backend(new TaskId("t" + node), "web." + node, "10.77.0." + node, List.of(
                new PortConfig("", "tcp", 40_000 + node, 8_080, Optional.empty())))
                .on(Optional.of(new NodeId("n" + node)), Optional.empty());
    }

    private void send(boolean forwarding, Peer third) {
        routes.onPeers(new AgentMessage.Peers(true, List.of(TestObjects.peer(1, false),
                TestObjects.peer(2, false), third), List.of(), forwarding));
        routes.onBackends(
                new AgentMessage.PortBackends(true, List.of(backend(2), backend(3)), List.of()));
        routes.onNetworks(new AgentMessage.Networks(true, 4_789, List.of()));
    }

    private void sendPeersOnly(Peer... peers) {
        routes.onPeers(new AgentMessage.Peers(true, List.of(peers), List.of(), false));
        routes.onNetworks(new AgentMessage.Networks(true, 4_789, List.of()));
    }

    private boolean hasTunnelAfter(int seconds) {
        pass(seconds);
        return set.orElseThrow().tables().forwarding().isPresent();
    }

    @Test void nodeWithDataHasTheTunnelIfAnotherCouldProbeIt() {
        Task db = TestObjects.task("t1", "n1", LeaderFixture.replicated("db", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[{'Source':'/srv'}]}", "")
                .taskTemplate().container(), RestartPolicy.DEFAULTS);
        sendPeersOnly(TestObjects.peer(1, false));
        routes.observe(db, TaskState.RUNNING, Optional.empty());
        assertFalse(hasTunnelAfter(1));
        sendPeersOnly(TestObjects.peer(1, false), TestObjects.peer(2, false));
        assertTrue(hasTunnelAfter(1));
        routes.observe(db, TaskState.SHUTDOWN, Optional.empty());
        assertFalse(hasTunnelAfter(5));
    }

    @Test void tablesNameTheContainersWithDataOnlyWhileAllRun() {
        ContainerSpec spec = LeaderFixture.replicated("db", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[{'Source':'/srv'}]}", "")
                .taskTemplate().container();
        sendPeersOnly(TestObjects.peer(1, false), TestObjects.peer(2, false));
        Container running = new Container("c", "db", new TreeMap<>(), Container.State.RUNNING, 7,
                0, false, "", Optional.empty(), List.of());
        routes.observe(TestObjects.task("t1", "n1", spec, RestartPolicy.DEFAULTS),
                TaskState.RUNNING, Optional.of(running));
        pass(1);
        assertEquals(List.of("c 7"),
                set.orElseThrow().tables().forwarding().orElseThrow().writers());
        routes.observe(TestObjects.task("t2", "n1", spec, RestartPolicy.DEFAULTS),
                TaskState.STARTING, Optional.empty());
        pass(1);
        assertEquals(List.of(), set.orElseThrow().tables().forwarding().orElseThrow().writers());
    }

    @Test void nodeHasTheTunnelWhileItIsAskedToProbe() {
        sendPeersOnly(TestObjects.peer(1, false), TestObjects.peer(2, false));
        assertFalse(hasTunnelAfter(1));
        routes.probeHosts(new AgentMessage.ProbeHosts("s", List.of(N2)), now);
        assertTrue(hasTunnelAfter(10));
        assertFalse(hasTunnelAfter(10));
    }

    /// Lets seconds pass in which these nodes answer probes.
    private void pass(int seconds, NodeId... answering) {
        for (long end = now + 1_000L * seconds; now < end; now += 500) {
            List<RouteOutput> out = new ArrayList<>();
            routes.tick(now, out);
            for (RouteOutput output : out) {
                switch (output) {
                    case RouteOutput.SetPorts ports -> proxied = ports.byTask().values();
                    case RouteOutput.SetRoutes tables -> set = Optional.of(tables);
                    case RouteOutput.Probe probe -> routes.onProbed(probe.peers().stream()
                            .map(Peer::node).filter(List.of(answering)::contains).toList(),
                            answeringArp);
                    case RouteOutput _ -> { }
                }
            }
        }
    }

    /// Returns each destination's address if it is reached without the tunnel, or else its node.
    private List<String> inKernel() {
        return set.orElseThrow().tables().forwarding().orElseThrow().ports().stream()
                .flatMap(port -> port.destinations().stream())
                .map(to -> to.direct().orElse(to.node().text())).toList();
    }

    private List<String> inProxy() {
        return proxied.stream().map(Backend::address).toList();
    }

    private String problems() {
        return Problem.causes(routes.problems(now - 14_000));
    }

    @Test void nodeIsLeftOutAndReportedUntilItHasAnswered() {
        send(true, TestObjects.peer(3, false));
        pass(7, N2);
        assertEquals(List.of("n2"), inKernel());
        assertEquals(List.of("240.0.32.1", "10.77.0.3"), inProxy());
        assertEquals("", problems(), "a host that is off would still count as ready");
        pass(14, N2);
        assertEquals("cannot reach the containers on node3: no answer from 10.77.0.3 on 4789/udp",
                problems());
        routes.restartCounts();
        assertEquals("", problems());
        pass(21, N2);
        pass(2, N2, N3);
        assertEquals(List.of("n2", "n3"), inKernel());
        assertEquals("", problems());
    }

    @Test void nodeThatIsSilentTwiceIsLeftOutUntilItAnswers() {
        send(true, TestObjects.peer(3, false));
        pass(2, N2, N3);
        pass(1, N2);
        assertEquals(List.of("n2", "n3"), inKernel());
        pass(1, N2);
        assertEquals(List.of("n2"), inKernel());
        pass(1, N2, N3);
        assertEquals(List.of("n2", "n3"), inKernel());
    }

    @Test void portStaysInTheKernelWhenNoNodeAnswers() {
        send(true, TestObjects.peer(3, true));
        pass(2, N2, N3);
        pass(3);
        assertEquals(List.of("10.77.0.2", "n3"), inKernel());
    }

    @Test void taskAtAnIpv6AddressIsReported() {
        send(true, new Peer(N3, "node3", 3, "fd00::3", "fd00::3", List.of(), 0, false, false,
                true, 0, false));
        pass(2, N2);
        assertEquals(List.of("n2"), inKernel());
        assertEquals("cannot forward IPv4 clients to the tasks on node3 at fd00::3", problems());
    }

    private static List<Boolean> kernelOnly(NodeRoutes node) {
        return node.tick(0).stream().filter(RouteOutput.SetPorts.class::isInstance)
                .map(output -> ((RouteOutput.SetPorts) output).kernelOnly()).toList();
    }

    @Test void proxyLeavesANewPortToTheKernelAtOnceAndAnOpenOneWhenItHasTheRules() {
        NodeRoutes node = new NodeRoutes(N1, PortNumbers.Saved.NONE);
        routes = node.tables();
        routes.onDataPath(new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true));
        send(true, TestObjects.peer(3, false));
        assertEquals(List.of(true), kernelOnly(node));
        send(false, TestObjects.peer(3, false));
        assertEquals(List.of(false), kernelOnly(node));
        send(true, TestObjects.peer(3, false));
        assertEquals(List.of(false), kernelOnly(node));
        node.onApplied(1);
        assertEquals(List.of(true), kernelOnly(node));
    }

    @Test void portOfALocalTaskIsClosedToStrangersBeforeItsContainerStarts() {
        NodeRoutes node = new NodeRoutes(N1, PortNumbers.Saved.NONE);
        routes = node.tables();
        routes.onDataPath(new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true));
        send(true, TestObjects.peer(3, false));
        Task task = TestObjects.task("t1", "n1", "run");
        EngineCall.Create create = (EngineCall.Create) node.withPorts(task, new EngineCall.Create(
                new EngineCall.ContainerRequest("web", task.spec().container(), task.labels(),
                        Optional.empty(), Optional.empty(),
                        List.of(new PortConfig("", "tcp", 80, 0, Optional.empty())), "", "",
                        List.of(), List.of(), HostSettings.NONE)));
        node.prepare(task, true);
        assertFalse(node.isApplied(task.id()));
        pass(1);
        assertEquals(create.request().hostPorts(),
                set.orElseThrow().tables().forwarding().orElseThrow().closed());
        node.onTaskRemoved(task.id());
        pass(1);
        assertEquals(List.of(), set.orElseThrow().tables().forwarding().orElseThrow().closed());
    }

    @Test void taskOnAnOlderNodeIsReachedWithoutTheTunnel() {
        send(true, new Peer(N3, "node3", 0, "10.9.9.9", "10.9.9.9", List.of(), 0, false, false,
                true, 0, false));
        pass(2, N2, N3);
        assertEquals(List.of("n2", "10.77.0.3"), inKernel());
        assertEquals(List.of("240.0.32.1", "10.77.0.3"), inProxy());
    }

    @Test void swarmWithTheProxyHasATunnelOnlyForTasksBehindANat() {
        send(false, TestObjects.peer(3, true));
        pass(2, N2, N3);
        assertEquals(List.of(), inKernel());
        assertEquals("240.0.48.1", inProxy().getLast());
        send(false, TestObjects.peer(3, false));
        pass(4, N2, N3);
        assertEquals(Optional.empty(), set.orElseThrow().tables().forwarding());
        assertEquals(List.of("10.77.0.2", "10.77.0.3"), inProxy());
    }

    @Test void restartedDaemonHasTheSameTablesAtOnce() throws JsonException {
        send(true, TestObjects.peer(3, false));
        pass(2, N2, N3);
        RouteOutput.SetRoutes before = set.orElseThrow();
        routes = routes();
        List<RouteOutput> out = new ArrayList<>();
        routes.tick(now, out);
        assertEquals(List.of(), out, "without tables the kernel is left alone");
        routes.restore(SavedRoutes.fromBytes(before.known().saved().toBytes()), Set.of());
        routes.tick(now, out);
        assertTrue(out.contains(before), out.toString());
    }

    @Test void ownTaskIsReachedWhereNoInterfaceHasTheNodesAddress() {
        routes.onDataPath(new DataPath("10.77.0.1", true, List.of("172.31.0.1"), 1_500, false));
        routes.onBackends(new AgentMessage.PortBackends(true, List.of(backend(1)), List.of()));
        pass(1);
        assertEquals(List.of("127.0.0.1"), inProxy());
    }

    private RouteTables.Probes probes() {
        pass(1);
        return set.orElseThrow().tables().forwarding().orElseThrow().probes();
    }

    @Test void nodeIgnoresProbesUntilItsDeadTasksAreWithdrawn() {
        Task task = TestObjects.task("t1", "n1");
        send(true, TestObjects.peer(3, false));
        routes.onBackends(new AgentMessage.PortBackends(false, List.of(backend(1)), List.of()));
        pass(1);
        routes = routes();
        routes.restore(set.orElseThrow().known().withObserved(List.of(new RouteTables.LocalTask(
                task.id(), new PortAddresses("10.77.0.1", "172.17.0.2"), List.of(), false)),
                List.of()).saved(), Set.of(task.id()));
        assertEquals(RouteTables.Probes.AS_BEFORE, probes());
        routes.observe(task, TaskState.FAILED, Optional.empty());
        assertEquals(RouteTables.Probes.IGNORE, probes());
        routes.onBackends(new AgentMessage.PortBackends(false, List.of(), List.of(task.id())));
        assertEquals(RouteTables.Probes.ANSWER, probes());
    }

    /// Replaces the port by a virtual address with a task on each node.
    private void sendNetwork() {
        send(false, TestObjects.peer(3, false));
        routes.onBackends(new AgentMessage.PortBackends(true, List.of(), List.of()));
        Network front = TestObjects.network("front", 1, false);
        routes.onNetworks(new AgentMessage.Networks(true, 4_789, List.of(
                new AgentMessage.NetworkUpdate(front.id(), Optional.of(front), Stream.of(1, 2, 3)
                        .map(n -> Tables.web(n, "10.0.1.1" + n, n, "10.0.1.2")).toList(),
                        List.of()))));
    }

    @Test void nodeWithoutPortsIgnoresProbesForItsDeadTasksBehindVirtualAddresses() {
        Task task = TestObjects.task("t1", "n1");
        sendNetwork();
        pass(1);
        routes = routes();
        routes.restore(set.orElseThrow().known().saved(), Set.of(task.id()));
        assertEquals(RouteTables.Probes.AS_BEFORE, probes());
        routes.observe(task, TaskState.FAILED, Optional.empty());
        assertEquals(RouteTables.Probes.IGNORE, probes());
        routes.onNetworks(new AgentMessage.Networks(false, 4_789, List.of(
                new AgentMessage.NetworkUpdate(TestObjects.network("front", 1, false).id(),
                        Optional.empty(), List.of(), List.of(task.id())))));
        assertEquals(RouteTables.Probes.ANSWER, probes());
    }

    @Test void virtualAddressesAvoidANodeOnlyIfItHasStoppedAnswering() {
        sendNetwork();
        pass(3, N2);
        assertEquals(List.of(), set.orElseThrow().tables().lost());
        pass(2);
        assertEquals(List.of(N2), set.orElseThrow().tables().lost());
        pass(1, N2);
        assertEquals(List.of(), set.orElseThrow().tables().lost());
    }

    @Test void dnsAvoidsANodeOnlyIfItsHostIsSilentToo() {
        sendNetwork();
        pass(2, N2, N3);
        answeringArp = List.of(N2);
        pass(3);
        assertEquals(List.of(N2, N3), set.orElseThrow().tables().lost());
        assertEquals(List.of(N3), set.orElseThrow().tables().unreachable());
        answeringArp = List.of();
        pass(1);
        assertEquals(List.of(N3), set.orElseThrow().tables().unreachable());
        pass(1);
        assertEquals(List.of(N2, N3), set.orElseThrow().tables().unreachable());
        answeringArp = List.of(N2);
        pass(1);
        assertEquals(List.of(N3), set.orElseThrow().tables().unreachable());
    }
}
