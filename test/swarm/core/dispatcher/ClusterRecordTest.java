package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.store.Change;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// The settings in the cluster record that nodes are sent: the heartbeat period
/// and the root certificate.
class ClusterRecordTest extends DispatcherFixture {
    @Test
    void heartbeatIntervalHasAMinimum() throws JsonException {
        heartbeatMs(10);
        String session = register();
        receive(N1, TestMessages.heartbeat(session));
        assertTrue(settle().contains(new AgentMessage.HeartbeatAck(session, 250)));
    }

    @Test
    void longerHeartbeatGivesAnAgentMoreTimeToAcknowledge() throws JsonException {
        heartbeatMs(5_000);
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        settle();
        now += 24_999;
        assertEquals(List.of(), nextMessages());
        now++;
        assertInstanceOf(AgentMessage.AssignAll.class, nextMessages().getLast());
    }

    private void heartbeatMs(long period) throws JsonException {
        change(new Change.Create(RecordCodec.fromBytes(Cluster.class, ("{\"ID\":\"c\",\"Spec\":{"
                + "\"Dispatcher\":{\"HeartbeatPeriod\":" + period + "000000}}}").getBytes())));
    }

    @Test
    void nodeThatTrustsAnotherRootThanTheClustersIsToldAgain() throws JsonException {
        change(new Change.Create(RecordCodec.fromBytes(Cluster.class,
                "{\"ID\":\"c\",\"TLSInfo\":{\"TrustRoot\":\"new\"}}".getBytes())));
        String session = register();
        receive(N1, new AgentMessage.UpdateDescription(session, trusting("new")));
        assertEquals(List.of(), settle());
        receive(N1, new AgentMessage.UpdateDescription(session, trusting("old")));
        assertEquals(List.of(new AgentMessage.RootCertificate("new", "")), settle());
    }

    private static Node.Description trusting(String root) {
        return new Node.Description(DESCRIPTION.hostname(), DESCRIPTION.platform(),
                DESCRIPTION.resources(), DESCRIPTION.engine(), new TlsInfo(root, "", ""));
    }

    @Test
    void longerHeartbeatAppliesToNodesThatDoNotKnowItYet() throws JsonException {
        register();
        heartbeatMs(5_000);
        pass(17_400);
        assertEquals(Node.State.READY, node(latestView).status().state());
        pass(200);
        assertEquals(Node.State.DOWN, node(latestView).status().state());
    }
}
