package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.cli.command.Hints;
import swarm.core.model.Backend;
import swarm.core.model.DataPath;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.RouteOutput;

/// node2 answers no probe. Its tunnel is blamed only if a leader would have noticed its death.
class TunnelProblemTest extends SteppedAgent {
    private static final long HEARTBEAT_MS = 4_000;
    private static final long TICK_MS = 250;
    private static final String BLAMED =
            "cannot reach the containers on node2: no answer from 10.77.0.2 on 4789/udp";

    /// Has node2 if it answers ARP through the tunnel.
    private List<NodeId> filtered = List.of();

    @BeforeEach
    void routesToSilentNode() {
        step(new AgentInput.DataPathRead(
                new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true)));
        fromLeader(new AgentMessage.Session("s", new NodeId("n1"), HEARTBEAT_MS));
        Backend task = new Backend(new TaskId("t2"), "web.2", "10.77.0.2",
                List.of(new PortConfig("", "tcp", 40_002, 8_080, Optional.empty())))
                .on(Optional.of(new NodeId("n2")), Optional.empty());
        fromLeader(new AgentMessage.Peers(true,
                List.of(TestObjects.peer(1, false), TestObjects.peer(2, false)), List.of(), true));
        fromLeader(new AgentMessage.PortBackends(true, List.of(task), List.of()));
        fromLeader(new AgentMessage.Networks(true, 4_789, List.of()));
    }

    @Test
    void tunnelIsBlamedWhileTheLeaderKeepsTheNodeReady() {
        assertEquals("", firstProblem(14_000, true));
        assertEquals(BLAMED, firstProblem(8_000, true));
    }

    /// A leader still answers for some seconds after the other managers have died.
    @Test
    void tunnelIsNotBlamedAfterTheQuorumIsLost() {
        assertEquals("", firstProblem(6_000, true));
        assertEquals("", firstProblem(60_000, false));
        assertEquals("", firstProblem(14_000, true), "the next leader needs its time too");
    }

    /// A new leader waits for each node as if it had just heard it.
    @Test
    void tunnelIsNotBlamedBeforeANewLeaderHasWaitedForTheNode() {
        assertEquals("", firstProblem(11_000, false));
        fromLeader(new AgentMessage.Session("s", new NodeId("n1"), HEARTBEAT_MS));
        assertEquals("", firstProblem(14_000, true));
        assertEquals(BLAMED, firstProblem(8_000, true));
    }

    @Test
    void closedPortStaysReportedThroughAnElection() {
        assertEquals(BLAMED, firstProblem(22_000, true));
        fromLeader(new AgentMessage.Session("s", new NodeId("n1"), HEARTBEAT_MS));
        assertEquals(BLAMED, firstProblem(TICK_MS, true));
    }

    /// VMware's network card spoils the checksums of TCP in the tunnel, and leaves ARP alone.
    @Test
    void remedyNamesChecksumOffloadingIfOnlyArpPasses() {
        filtered = List.of(new NodeId("n2"));
        firstProblem(22_000, true);
        String shown = new Hints("swarm", "sudo swarm", true)
                .spell(Problem.texts(agent.problems(now)));
        assertTrue(shown.contains("`sudo ethtool -K DEVICE tx-checksum-ip-generic off`"), shown);
    }

    private void fromLeader(AgentMessage.ToAgent message) {
        answerProbes(step(new AgentInput.FromManager(message)));
    }

    private void answerProbes(List<AgentOutput> out) {
        for (AgentOutput output : out) {
            if (output instanceof AgentOutput.Traffic(RouteOutput.Probe _)) {
                step(new AgentInput.Probed(List.of(), filtered));
            }
        }
    }

    /// Lets time pass until a tunnel is blamed. Returns the cause; empty if the time has ended.
    private String firstProblem(long ms, boolean leaderAnswers) {
        String cause = "";
        for (long end = now + ms; now < end && cause.isEmpty(); now += TICK_MS) {
            answerProbes(step(new AgentInput.Tick()));
            if (leaderAnswers) {
                fromLeader(new AgentMessage.HeartbeatAck("s", HEARTBEAT_MS));
            }
            cause = Problem.causes(agent.problems(now).stream()
                    .filter(problem -> problem.is(Problem.Kind.TUNNEL)).toList());
        }
        return cause;
    }
}
