package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.dispatcher.DispatcherFixture;
import swarm.core.model.DataPath;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Peer;
import swarm.core.model.Problem;
import swarm.core.protocol.AgentMessage;

/// The numbers and addresses of nodes, and what agents are sent about them.
class PeersTest extends DispatcherFixture {
    private static final NodeId N2 = new NodeId("n2");

    private void register(NodeId node, String source, String address, boolean fixed,
            String... own) {
        dispatcher.onMessage(agent(node), source, new AgentMessage.Register(new Node.Description(
                node.text(), DESCRIPTION.platform(), DESCRIPTION.resources(), DESCRIPTION.engine(),
                DESCRIPTION.tlsInfo(), List.of(), false, Optional.of(
                        new DataPath(address, fixed, List.of(own), 1_500, true)))), now);
    }

    private AgentMessage.Peers sent() {
        return settle().stream().filter(AgentMessage.Peers.class::isInstance)
                .map(AgentMessage.Peers.class::cast).findFirst().orElseThrow();
    }

    private String host(String source, String address, boolean fixed, String... own) {
        register(N1, source, address, fixed, own);
        settle();
        return node(committed).host();
    }

    @Test void nodesGetNumbersOfTheirOwnAndLearnOnlyTheChanges() {
        register(N1, "10.0.0.1", "10.0.0.1", false, "10.0.0.1");
        register(N2, "10.0.0.2", "10.0.0.2", false, "10.0.0.2");
        AgentMessage.Peers all = sent();
        assertTrue(all.all());
        assertEquals(List.of(1L, 2L), all.peers().stream().map(Peer::number).toList());
        register(N2, "10.0.0.9", "10.0.0.2", false, "10.0.0.9");
        AgentMessage.Peers change = sent();
        assertFalse(change.all());
        assertEquals(List.of("2 at 10.0.0.9"), change.peers().stream()
                .map(peer -> peer.number() + " at " + peer.address()).toList());
    }

    @Test void portsAreClosedBeforeTheKernelCeasesToForward() {
        register(N1, "10.0.0.1", "10.0.0.1", false, "10.0.0.1");
        List<Class<?>> kinds = settle().stream().<Class<?>>map(Object::getClass).toList();
        assertEquals(kinds.indexOf(AgentMessage.PortBackends.class) + 1,
                kinds.indexOf(AgentMessage.Peers.class));
    }

    @Test void oneRuleGivesTheAddressOfANode() {
        assertEquals("10.1.0.1", host("10.0.0.1", "10.1.0.1", false, "10.0.0.1", "10.1.0.1"),
                "the advertised address, not the source");
        assertEquals("10.0.0.7", host("10.0.0.7", "10.1.0.1", false, "10.0.0.7"),
                "the host has lost that address");
        assertEquals("203.0.113.1", host("10.0.0.1", "203.0.113.1", true, "10.0.0.1"),
                "an elastic address");
        assertEquals("203.0.113.1", host("203.0.113.1", "203.0.113.1", false, "10.0.0.1"));
        assertEquals("10.8.0.1", host("203.0.113.1", "10.8.0.1", true, "10.8.0.1"),
                "--data-path-addr in a VPN");
        assertEquals("241.0.0.1", host("203.0.113.1", "192.168.1.4", false, "192.168.1.4"),
                "behind a NAT");
    }

    @Test void nodesOnOneMachineHaveNoTunnel() {
        register(N1, "10.0.0.1", "10.0.0.1", false, "10.0.0.1");
        register(N2, "10.0.0.1", "10.0.0.1", false, "10.0.0.1");
        assertEquals(List.of(false, false), sent().peers().stream().map(Peer::tunnel).toList());
    }

    @Test void onlyTheAddressOfAnotherHostIsReportedAsTaken() {
        register(N1, "10.0.0.1", "10.0.0.1", false, "10.0.0.1");
        assertEquals(List.of("n2"), taken("10.0.0.2", "10.0.0.1", "10.0.0.2"));
        assertEquals(List.of(), taken("127.0.0.1", "10.0.0.1", "10.0.0.1"), "one machine");
        assertEquals(List.of(), taken("10.0.0.1", "10.0.0.1", "10.9.0.2"), "n1 is its NAT");
        register(N1, "10.0.0.1", "203.0.113.1", true, "10.0.0.1");
        assertEquals(List.of(), taken("10.0.0.2", "203.0.113.1", "10.0.0.2"), "behind one NAT");
    }

    private List<String> taken(String source, String address, String own) {
        register(N2, source, address, true, own);
        settle();
        return NodeProblems.takenAddresses(committed.nodes()).stream().map(Problem::subject)
                .toList();
    }
}
