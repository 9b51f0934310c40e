package swarm.core.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.protocol.RpcReply;

/// The actions of a node whose role differs from its node record.
class RoleActionTest {
    private static final String HERE = "10.0.0.1:2377";

    private static RoleAction next(long raftMember, boolean runs,
            RpcReply.IssuedCertificate issuedCertificate) {
        return RoleAction.next(new Node.Manager(raftMember, HERE), runs, issuedCertificate);
    }

    private static RpcReply.IssuedCertificate record(Node.Role role, long raftMember, String addr) {
        return new RpcReply.IssuedCertificate(Optional.of(role),
                raftMember == 0 ? Optional.empty()
                : Optional.of(new Node.Manager(raftMember, addr)), "pem");
    }

    @Test void nodeWithoutARecordLeaves() {
        RpcReply.IssuedCertificate none =
                new RpcReply.IssuedCertificate(Optional.empty(), Optional.empty(), "");
        assertEquals(RoleAction.LEAVE, next(0, false, none));
        assertEquals(RoleAction.LEAVE, next(7, true, none));
    }

    @Test void promotedWorkerStartsItsManager() {
        assertEquals(RoleAction.BEGIN, next(0, false, record(Node.Role.MANAGER, 0, "")));
        assertEquals(RoleAction.REST, next(0, false, record(Node.Role.WORKER, 0, "")));
    }

    /// The manager has joined raft, but could not open its port.
    @Test void managerThatDoesNotRunIsStartedAgain() {
        assertEquals(RoleAction.BEGIN, next(7, false, record(Node.Role.MANAGER, 7, HERE)));
    }

    @Test void demotedManagerStaysUntilRaftHasRemovedIt() {
        assertEquals(RoleAction.STAY, next(7, true, record(Node.Role.WORKER, 7, HERE)));
        assertEquals(RoleAction.RESIGN, next(7, true, record(Node.Role.WORKER, 0, "")));
    }

    @Test void managerWithAnotherRaftIdInItsRecordStopsEvenIfItShouldBeAManager() {
        assertEquals(RoleAction.RESIGN, next(7, true, record(Node.Role.MANAGER, 0, "")));
        assertEquals(RoleAction.RESIGN, next(7, true, record(Node.Role.MANAGER, 8, HERE)));
    }

    @Test void managerReportsANewAddress() {
        assertEquals(RoleAction.REST, next(7, true, record(Node.Role.MANAGER, 7, HERE)));
        assertEquals(RoleAction.MOVE, next(7, true, record(Node.Role.MANAGER, 7, "10.0.0.9:2377")));
    }
}
