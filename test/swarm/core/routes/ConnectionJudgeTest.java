package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.Subnet;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.net.kernel.Tables;

/// Which connections node 1 ends. A service has port 8080 and a virtual address. Its task `tN` runs
/// on node N, at port 40001 there, and has the address 10.0.1.1N.
class ConnectionJudgeTest {
    private static final ConnectionJudge.Verdict KEEP = new ConnectionJudge.Keep();
    private static final ConnectionJudge.Verdict GONE = new ConnectionJudge.Gone();
    private static final Network NETWORK = TestObjects.network("front", 1, false);
    private static final String VIRTUAL = "10.0.1.2";
    private static final NodeId SELF = new NodeId("n1");

    private String protocol = "tcp";
    /// The service's port; 0 once the service is removed.
    private int published = 8_080;
    private List<Long> hostUdp = List.of();
    /// The tasks, by their numbers.
    private List<Integer> serving = List.of(2);
    private List<Integer> withdrawn = List.of();
    /// The state of node 2.
    private boolean down;
    private boolean answers;
    private List<RouteTables.LocalTask> containers = List.of();
    private List<NetworkEndpoint> others = List.of();
    private List<Backend> otherBackends = List.of();
    /// The tables of the last sweep; empty for the present ones.
    private Optional<LiveTasks> swept = Optional.empty();

    private Translation entry(String to, int port, String target, int at, int mark) {
        Subnet all = new Subnet(0, 8);
        return new Translation(protocol, all.offset(to), port, all.offset(target), at, mark);
    }

    private Translation byAddress() {
        return entry(VIRTUAL, 80, "10.0.1.12", 80, 0);
    }

    private List<Backend> backends(List<Integer> tasks) {
        return tasks.stream().map(n -> new Backend(new TaskId("t" + n), "web", "10.77.0." + n,
                List.of(new PortConfig("", protocol, 40_001, published, Optional.empty())))
                .on(Optional.of(new NodeId("n" + n)), Optional.empty())).toList();
    }

    private Peer second() {
        return new Peer(new NodeId("n2"), "node2", 2, "10.77.0.2", "10.77.0.2", List.of(), 1_500,
                false, true, false, 0, down);
    }

    private SavedRoutes routes() {
        List<NetworkEndpoint> tasks = new ArrayList<>(others);
        serving.forEach(n -> tasks.add(Tables.web(n, "10.0.1.1" + n, n, VIRTUAL)));
        withdrawn.forEach(n -> tasks.add(
                Tables.stopping(Tables.web(n, "10.0.1.1" + n, n, published > 0 ? VIRTUAL : ""))));
        var network = new AgentMessage.NetworkUpdate(NETWORK.id(), Optional.of(NETWORK), tasks,
                List.of());
        var virtual = new AgentMessage.VirtualIpUpdate(NETWORK.id(), List.of(VIRTUAL), List.of());
        var peers = List.of(TestObjects.peer(1, false), second(), TestObjects.peer(3, false));
        List<Backend> served = new ArrayList<>(otherBackends);
        served.addAll(backends(serving));
        return new SavedRoutes(new AgentMessage.Peers(true, peers, List.of(), true),
                new AgentMessage.PortBackends(true, served, List.of()),
                new AgentMessage.Networks(true, 4_789, List.of(network), List.of(virtual)),
                containers, answers ? List.of(second().node()) : List.of());
    }

    private LiveTasks live() {
        return new LiveTasks(SELF, KnownRoutes.NONE.with(routes()),
                TestObjects.byTask(backends(withdrawn)), hostUdp);
    }

    private ConnectionJudge judge() {
        return new ConnectionJudge(live(), swept.orElseGet(this::live));
    }

    private ConnectionJudge.Verdict decide(Translation entry) {
        return judge().decide(entry);
    }

    /// Returns the verdicts for `t2`: by its address, the tunnel, the direct way and the proxy.
    private List<ConnectionJudge.Verdict> verdicts() {
        return List.of(decide(byAddress()),
                decide(entry("10.77.0.1", 8_080, "240.0.32.1", 40_001, 0)),
                decide(entry("10.77.0.1", 8_080, "10.77.0.2", 40_001, Translation.DIRECT)),
                judge().decide(8_080, new TaskId("t2"), "10.77.0.2", 40_001));
    }

    private void assertEach(ConnectionJudge.Verdict verdict) {
        assertEquals(Collections.nCopies(4, verdict), verdicts());
    }

    private void replace() {
        serving = List.of(3);
        withdrawn = List.of(2);
    }

    @Test void connectionsLastThroughScalingAndTheGracePeriodUntilTheTaskEnds() {
        LiveTasks first = live();
        serving = List.of(2, 3);
        assertEach(KEEP);
        replace();
        assertEach(KEEP);
        assertFalse(live().needSweepAfter(first));
        LiveTasks stopping = live();
        withdrawn = List.of();
        assertEach(GONE);
        assertTrue(live().needSweepAfter(stopping));
    }

    @Test void taskOfASilentNodeIsAwaitedUntilAnotherServes() {
        down = true;
        assertEach(KEEP);
        replace();
        serving = List.of();
        assertEach(KEEP);
        LiveTasks before = live();
        replace();
        var tunnel = new ConnectionJudge.GoneIfSilent(second(), Optional.empty());
        var direct = new ConnectionJudge.GoneIfSilent(second(),
                Optional.of(new ConnectionJudge.Direct("10.77.0.2", 40_001)));
        assertEquals(List.of(tunnel, tunnel, direct, direct), verdicts());
        assertTrue(live().needSweepAfter(before));
    }

    @Test void taskOfARemovedServiceIsAwaitedOnlyWhileItsHostIsUp() {
        serving = List.of();
        withdrawn = List.of(2);
        published = 0;
        assertEach(KEEP);
        down = true;
        verdicts().forEach(its -> assertInstanceOf(ConnectionJudge.GoneIfSilent.class, its));
        answers = true;
        LiveTasks stopping = live();
        withdrawn = List.of();
        assertTrue(live().needSweepAfter(stopping));
    }

    @Test void udpClientsLeaveATaskThatHasEnded() {
        protocol = "udp";
        assertEquals(List.of(KEEP, KEEP, KEEP), verdicts().subList(0, 3));
        serving = List.of(3);
        assertEquals(List.of(GONE, GONE, GONE), verdicts().subList(0, 3));
    }

    @Test void udpClientsLeaveALocalContainerBeforeTheLeaderKnowsOfItsEnd() {
        protocol = "udp";
        serving = List.of(1);
        Translation entry = entry("240.0.16.2", 40_001, "172.17.0.2", 80, 0x53001002);
        assertEquals(GONE, decide(entry));
        containers = List.of(container());
        assertEquals(KEEP, decide(entry));
    }

    @Test void containersKeepTheirWayToAUdpPortOfModeHost() {
        protocol = "udp";
        hostUdp = List.of(53L);
        assertEquals(KEEP, decide(entry("10.77.0.1", 53, "172.17.0.1", 53, Translation.INSIDE)));
    }

    private RouteTables.LocalTask container() {
        return new RouteTables.LocalTask(new TaskId("t1"),
                new PortAddresses("10.77.0.1", "172.17.0.2"),
                List.of(new PortConfig("", protocol, 80, 40_001, Optional.empty())), false);
    }

    @Test void hostThatAnswersKeepsItsConnectionsWithoutItsDaemon() {
        down = true;
        answers = true;
        replace();
        assertEach(KEEP);
        withdrawn = List.of();
        assertEquals(List.of(GONE, KEEP, KEEP, KEEP), verdicts(),
                "a task that the managers have dropped loses its networks, but not its ports");
    }

    @Test void reusedAddressKeepsOnlyTheClientsOfItsOwnService() {
        serving = List.of();
        others = List.of(Tables.web(9, "10.0.1.12", 3, "10.0.1.3"));
        assertEquals(GONE, decide(byAddress()));
        others = List.of(Tables.web(9, "10.0.1.12", 3, VIRTUAL));
        assertEquals(KEEP, decide(byAddress()));
    }

    @Test void clientsLeaveACrashedTaskWhoseSuccessorWaitsWithItsAddress() {
        NetworkEndpoint next = Tables.web(9, "10.0.1.12", 2, VIRTUAL);
        others = List.of(new NetworkEndpoint(next.task(), next.address(), next.node(), next.host(),
                next.names(), next.serviceNames(), VIRTUAL, List.of(), false, false, false, false,
                true));
        serving = List.of(3);
        withdrawn = List.of(2);
        assertEquals(KEEP, decide(byAddress()));
        withdrawn = List.of();
        assertEquals(GONE, decide(byAddress()));
    }

    @Test void clientsArePromptedIfASuccessorServesAtTheAddressAndPortOfTheirTask() {
        swept = Optional.of(live());
        serving = List.of();
        Backend former = backends(List.of(2)).getFirst();
        otherBackends = List.of(new Backend(new TaskId("t9"), former.name(), former.address(),
                former.ports(), former.node(), former.limited()));
        others = List.of(Tables.web(9, "10.0.1.12", 2, VIRTUAL));
        assertTrue(live().needSweepAfter(swept.get()));
        var inherited = new ConnectionJudge.Inherited();
        assertEquals(List.of(inherited, inherited, inherited, GONE), verdicts());
        swept = Optional.of(live());
        assertEquals(List.of(KEEP, KEEP, KEEP, GONE), verdicts());
    }

    @Test void clientsLeaveATaskWhoseSuccessorIsStartingAtItsAddress() {
        swept = Optional.of(live());
        serving = List.of();
        others = List.of(Tables.stopping(Tables.web(9, "10.0.1.12", 2, VIRTUAL)));
        assertEach(GONE);
    }

    @Test void endOfAnotherTaskPromptsNoClient() {
        serving = List.of(2, 3);
        swept = Optional.of(live());
        serving = List.of(2);
        assertEach(KEEP);
    }

    @Test void localTaskIsGoneWhenNeitherTheEngineNorTheLeaderHasIt() {
        for (Translation entry : List.of(entry("240.0.16.2", 40_001, "172.17.0.2", 80, 0x53001002),
                entry("10.77.0.1", 8_080, "172.17.0.2", 80, Translation.LOCAL),
                entry("10.77.0.1", 8_080, "172.17.0.2", 80, Translation.INSIDE))) {
            containers = List.of();
            serving = List.of(1);
            assertEquals(KEEP, decide(entry));
            serving = List.of();
            assertEquals(GONE, decide(entry));
            containers = List.of(container());
            assertEquals(KEEP, decide(entry));
        }
    }

    @Test void entriesOfTheEngineTheOperatorAndTheNameServerStay() {
        serving = List.of();
        for (Translation entry : List.of(entry("10.77.0.1", 8_080, "10.0.1.12", 80, 0),
                entry("10.77.0.1", 8_080, "10.77.0.2", 40_001, 0),
                entry("10.77.0.1", 8_080, "10.77.0.1", 40_001, Translation.INSIDE),
                entry("10.0.1.99", 80, "10.0.1.12", 80, 0), entry(VIRTUAL, 80, "192.0.2.1", 80, 0),
                entry("10.0.1.1", 53, "10.0.1.1", 10_053, 0))) {
            assertEquals(KEEP, decide(entry), entry.toString());
        }
    }

    @Test void nothingIsJudgedBySavedTablesOrThoseOfAnOlderLeader() {
        Routes node = new Routes(SELF);
        node.restore(routes(), Set.of());
        assertFalse(judges(node));
        node.onBackends(new Backends().all());
        assertFalse(judges(node));
        node.onNetworks(routes().networks());
        assertTrue(judges(node));
        node.onBackends(routes().backends());
        assertFalse(judges(node));
    }

    @Test void savedTablesHaveNothingThatTheLastReleaseRejects() {
        down = true;
        SavedRoutes saved = live().known().saved();
        for (var message : List.of(saved.peers(), saved.backends(), saved.networks())) {
            assertArrayEquals(message.toBytes(9), message.toBytes(10));
        }
        assertEquals(routes().networks(), saved.restoredNetworks());
    }

    private static boolean judges(Routes node) {
        List<RouteOutput> out = new ArrayList<>();
        node.tick(0, out);
        return assertInstanceOf(RouteOutput.SetRoutes.class, out.getLast()).live().isPresent();
    }
}
