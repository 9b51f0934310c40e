package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// The messages match the state of the swarm.
final class MessagesTest {
    @Test void managerThatLeavesIsToldWhetherTheSwarmContinues() {
        for (int managers = 2; managers <= 7; managers++) {
            for (int up = 0; up < managers; up++) {
                int left = managers - 1;
                String message = Messages.leavingManager(managers, up);
                assertEquals(up >= left / 2 + 1, message.contains("The swarm goes on"), message);
                assertEquals(up < left / 2 + 1, message.contains("will be inaccessible"), message);
                boolean hasQuorum = up + 1 > managers / 2;
                assertEquals(!hasQuorum, message.contains("init --force-new-cluster`"), message);
            }
        }
    }
}
