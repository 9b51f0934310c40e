package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import org.junit.jupiter.api.Test;
import swarm.core.raft.Entry;
import swarm.core.raft.RaftOutput;

/// How much of a long log a manager applies before it answers the other managers.
class ApplyQueueTest {
    private final ApplyQueue queue = new ApplyQueue();

    /// Takes a step in which entries of 1 KiB are committed. Returns the number that it applies.
    private int step(boolean catchUp, int committed) {
        queue.begin(catchUp);
        queue.add(new RaftOutput.Committed(Collections.nCopies(committed,
                new Entry(1, 1, Entry.Kind.COMMAND, new byte[1_024]))));
        int applied = 0;
        while (queue.next().isPresent()) {
            applied++;
        }
        return applied;
    }

    @Test void messagesDoNotWorkOffABacklogAndDoNotAddToIt() {
        assertEquals(32, step(false, 5_000));
        assertEquals(0, step(false, 0), "a heartbeat");
        assertEquals(3, step(false, 3), "three writes");
        assertEquals(32, step(false, 1_000));
        assertEquals(32, step(true, 0), "the round's tick");
    }
}
