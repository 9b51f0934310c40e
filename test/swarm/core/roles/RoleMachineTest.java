package swarm.core.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.protocol.Greeting;
import swarm.core.protocol.RpcReply;

/// A certificate that is out of date, and a manager whose epoch is over. Other changes of the role
/// are in `sim.worlds.RoleSimulationTest`.
class RoleMachineTest {
    private static final RoleInput TICK = new RoleInput.Tick();
    private static final RoleInput FAILED = new RoleInput.Failed("no leader");
    private static final RoleOutput SIGN = new RoleOutput.SignCertificate();
    private static final RoleInput RECORD = new RoleInput.NodeRecord(
            new RpcReply.IssuedCertificate(Optional.of(Node.Role.WORKER), Optional.empty(), "new"));

    private final RoleMachine machine = new RoleMachine(new Random(1), 0);

    @Test
    void certificateIsReplacedWithinSecondsAfterTheClockWasSet() {
        assertEquals(List.of(), machine.step(0, self(false, false), TICK));
        assertTrue(machine.deadline() <= 5_000);
        assertTrue(asks(machine.step(5_000, self(false, true), TICK)));
        assertTrue(machine.step(5_001, self(false, true), RECORD)
                .contains(new RoleOutput.SaveCertificate("new")));
    }

    @Test
    void managerSignsItsCertificateOnlyIfItIsOutOfDateAndNoLeaderDoes() {
        assertFalse(machine.step(0, self(true, true), TICK).contains(SIGN));
        assertTrue(machine.step(1, self(true, true), FAILED).contains(SIGN));
        assertFalse(machine.step(2, self(true, false), FAILED).contains(SIGN));
        assertFalse(machine.step(3, self(false, true), FAILED).contains(SIGN));
    }

    @Test
    void nodeWithAWrongClockAsksAboutOnceAMinute() {
        int requests = 0;
        for (long now = 0; now < 600_000; now = machine.deadline()) {
            if (asks(machine.step(now, self(false, true), TICK))) {
                requests++;
                machine.step(now, self(false, true), RECORD);
            }
        }
        assertTrue(requests >= 10 && requests <= 15, "" + requests);
    }

    /// A record with a raft id is that of a forced copy of this node, which nobody has promoted.
    @Test
    void supersededManagerGivesUpItsLogOnlyIfItIsPromoted() {
        assertFalse(resigns(Node.Role.WORKER, Optional.empty()));
        assertFalse(resigns(Node.Role.MANAGER, Optional.of(new Node.Manager(2, "b:1"))));
        assertTrue(resigns(Node.Role.MANAGER, Optional.empty()));
        assertTrue(asks(machine.step(0, self(false, false), TICK)), "the next step follows");
    }

    private boolean resigns(Node.Role role, Optional<Node.Manager> member) {
        RoleMachine.Self before = self(true, false);
        RoleMachine.Self superseded = new RoleMachine.Self(before.member(), false, true,
                before.others(), before.certificate(),
                new EpochStatus(new SavedEpoch(Epoch.NONE, Optional.of(Epoch.NONE)),
                        new TreeMap<>(), Greeting.Leader.NONE, Optional.empty()));
        machine.step(0, superseded, new RoleInput.Hint());
        assertTrue(asks(machine.step(0, superseded, TICK)));
        return machine.step(0, superseded, new RoleInput.NodeRecord(
                new RpcReply.IssuedCertificate(Optional.of(role), member, "new")))
                .contains(new RoleOutput.Resign());
    }

    private static boolean asks(List<RoleOutput> outputs) {
        return outputs.stream().anyMatch(RoleOutput.AskForRecord.class::isInstance);
    }

    private static RoleMachine.Self self(boolean manager, boolean outOfDate) {
        return new RoleMachine.Self(new Node.Manager(manager ? 1 : 0, "a:1"), manager, true,
                List.of("b:1"), new RoleMachine.Certificate(manager, "", false, outOfDate),
                new EpochStatus(new SavedEpoch(Epoch.NONE, Optional.empty()), new TreeMap<>(),
                        Greeting.Leader.NONE, Optional.empty()));
    }
}
