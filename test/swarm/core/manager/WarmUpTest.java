package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// The warm-up covers the first steps of a leader, up to a task that is assigned to a node.
final class WarmUpTest {
    @Test void warmUpEndsWithAnAssignedTask() {
        View like = new SingleManager(10_000).manager.committed();
        View end = WarmUp.run(like, new Random(1), Instant.EPOCH);
        Task task = end.tasks().getFirst();
        assertEquals(like.nodes().getFirst().id(), task.nodeId().orElseThrow());
        assertEquals(TaskState.ASSIGNED, task.status().state());
        assertEquals(1, task.networks().size());
    }
}
