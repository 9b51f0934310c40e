package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// The messages about a node's role and the managers' addresses.
class MembershipTest extends DispatcherFixture {
    @Test
    void daemonThatIsKilledWhileItRegistersDoesNotKeepTheNextOneOut() {
        dispatcher.onMessage(new AgentId(N1, "killed"), "10.0.0.1",
                new AgentMessage.Register(DESCRIPTION), now);
        dispatcher.onLinkClosed(new AgentId(N1, "killed"));
        settle();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertInstanceOf(AgentMessage.Session.class, settle().getFirst());
    }

    @Test
    void membershipComesWithTheSessionAndWhenTheFullSetIsAskedFor() {
        setRaftMember("n2", 7, "10.0.0.2:2377");
        commit();
        startLeader();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        AgentMessage.RoleAndManagers first = membership(settle()).getFirst();
        assertEquals(Node.Role.WORKER, first.role());
        assertEquals(List.of("10.0.0.2:2377"), first.managers());
        receive(N1, new AgentMessage.AssignmentsAck(first.session(), 1));
        assertEquals(List.of(), settle());
        receive(N1, new AgentMessage.AssignmentsAck(first.session(), 0));
        assertEquals(List.of(first), membership(settle()), "the link may be another");
    }

    @Test
    void membershipIsSentAgainWhenAManagerJoinsOrLeavesRaftOnceCommitted() {
        register();
        setRaftMember("n2", 7, "10.0.0.2:2377");
        setRaftMember("n1", 8, "10.0.0.1:2377");
        assertEquals(List.of(), nextMessages(), "not committed yet");
        commit();
        assertEquals(List.of("10.0.0.2:2377", "10.0.0.1:2377"),
                membership(nextMessages()).getFirst().managers(),
                "as they would stand for election");
        change(Change.Delete.of(latestView.node(new NodeId("n2")).orElseThrow()));
        commit();
        assertEquals(List.of("10.0.0.1:2377"), membership(nextMessages()).getFirst().managers());
        assertEquals(List.of(), nextMessages());
    }

    @Test
    void membershipIsSentAgainOnlyToTheNodeWhoseRoleChanges() {
        register();
        Node.Spec spec = node(latestView).spec();
        change(new Change.Update(node(latestView).withSpec(new Node.Spec("named", spec.labels(),
                spec.role(), Node.Availability.DRAIN))));
        commit();
        assertEquals(List.of(), nextMessages());
        change(new Change.Update(node(latestView).withSpec(new Node.Spec("named", spec.labels(),
                Node.Role.MANAGER, Node.Availability.DRAIN))));
        commit();
        assertEquals(Node.Role.MANAGER, membership(nextMessages()).getFirst().role());
    }

    private void setRaftMember(String node, long raftId, String addr) {
        Node row = latestView.node(new NodeId(node)).orElseThrow();
        change(new Change.Update(new Node(row.id(), row.version(), row.createdAt(),
                row.updatedAt(), row.spec(), row.description(), row.status(),
                Optional.of(new Node.Manager(raftId, addr)))));
    }

    private static List<AgentMessage.RoleAndManagers> membership(
            List<AgentMessage.ToAgent> messages) {
        return messages.stream().filter(AgentMessage.RoleAndManagers.class::isInstance)
                .map(AgentMessage.RoleAndManagers.class::cast).toList();
    }
}
