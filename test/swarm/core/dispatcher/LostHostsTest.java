package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.DataPath;
import swarm.core.model.HostProbe;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.RestartPolicy;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// What the leader stores about the host of `n2`, which is down and has a task with data.
class LostHostsTest extends DispatcherFixture {
    private static final NodeId N2 = new NodeId("n2");
    private static final String ADDRESS = "10.0.0.2";

    private String session;

    /// `source` is the address from which the node has connected.
    private void lose(String source) {
        Node node = latestView.node(N2).orElseThrow();
        change(new Change.Update(node.withNumber(2)
                .withStatus(new Node.Status(Node.State.READY, "", source))
                .withDescription(new Node.Description("n2", DESCRIPTION.platform(),
                        DESCRIPTION.resources(), DESCRIPTION.engine(), DESCRIPTION.tlsInfo(),
                        List.of(), false, Optional.of(
                                new DataPath(ADDRESS, false, List.of(ADDRESS), 1_500, true))))));
        change(new Change.Create(TestObjects.task("t1", "n2", LeaderFixture.replicated("web", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[{'Source':'/srv'}]}", "")
                .taskTemplate().container(), RestartPolicy.DEFAULTS)));
        session = register();
        while (!latestView.node(N2).orElseThrow().down()) {
            passSeconds(1);
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            receive(N1, new AgentMessage.Heartbeat(session, Optional.empty(), List.of()));
            pass(1_000);
        }
    }

    private void report(List<NodeId> answered, List<NodeId> silent) {
        receive(N1, new AgentMessage.HostsProbed(session, answered, silent));
        passSeconds(1);
    }

    private HostProbe stored() {
        return HostProbe.of(latestView.node(N2).orElseThrow());
    }

    @Test void hostCountsAsSilentIfNoAgentReportsAProbe() {
        lose(ADDRESS);
        passSeconds(10);
        assertEquals(HostProbe.PENDING, stored());
        passSeconds(6);
        assertEquals("heartbeat failure", latestView.node(N2).orElseThrow().status().message());
    }

    @Test void hostBehindANatIsNotAwaited() {
        lose("192.0.2.1");
        assertEquals(HostProbe.SILENT, stored());
    }

    @Test void oneMissedProbeChangesNothing() {
        lose(ADDRESS);
        report(List.of(N2), List.of());
        report(List.of(), List.of(N2));
        assertEquals(HostProbe.ANSWERS, stored());
        passSeconds(3);
        assertEquals(HostProbe.SILENT, stored());
    }

    @Test void hostThatAnswersAgainIsAwaitedAgain() {
        lose(ADDRESS);
        passSeconds(20);
        report(List.of(N2), List.of());
        passSeconds(5);
        assertEquals(HostProbe.ANSWERS, stored());
    }

    @Test void leaderThatWasSuspendedKeepsTheResult() {
        lose(ADDRESS);
        report(List.of(N2), List.of());
        now += 60_000;
        round();
        assertEquals(HostProbe.ANSWERS, stored());
    }
}
