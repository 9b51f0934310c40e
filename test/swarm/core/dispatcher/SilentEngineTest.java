package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;

/// The leader keeps what it knows of a node while the node's engine does not answer.
class SilentEngineTest extends DispatcherFixture {
    private static Node.Description known(String error) {
        return new Node.Description("host", new Placement.Platform("x86_64", "linux"),
                new Resources(2, 3), new Node.Engine("28.0", new TreeMap<>(Map.of("disk", "ssd")),
                        List.of(new Node.Plugin("Log", "local")), error, List.of("10.0.0.0/24")),
                TlsInfo.NONE);
    }

    private Node.Description stored() {
        return committed.node(N1).orElseThrow().description();
    }

    private Node.Description report(String session, Node.Description description) {
        receive(N1, new AgentMessage.UpdateDescription(session, description));
        settle();
        return stored();
    }

    @Test
    void lostEngineChangesOnlyTheErrorUntilItAnswers() {
        String session = register();
        Node.Description before = report(session, known(""));
        assertEquals(known("lost"), report(session, new Node.Description("host", before.platform(),
                before.resources(), Node.Engine.in("lost"), TlsInfo.NONE)));
        assertEquals(DESCRIPTION, report(session, DESCRIPTION));
    }

    @Test
    void daemonThatStartsBeforeItsEngineGetsASessionAndKeepsItsPlatform() {
        report(register(), known(""));
        startLeader();
        receive(N1, new AgentMessage.Register(new Node.Description("host", DESCRIPTION.platform(),
                Resources.NONE, Node.Engine.in("slow"), TlsInfo.NONE)));
        assertInstanceOf(AgentMessage.Session.class, settle().getFirst());
        assertEquals(known("slow"), stored());
    }
}
