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

/// A certificate that is out of date. Changes of the role are in `sim.worlds.RoleSimulationTest`.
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
