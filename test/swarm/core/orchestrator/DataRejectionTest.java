package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// A node on which a slot's tasks cannot start counts as lost for that slot.
final class DataRejectionTest {
    /// Lets time pass while these nodes start no task. `end` is the state that they report.
    private static void refuse(DataFixture db, List<NodeId> nodes, TaskState end, long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            for (Task task : db.leader.desired(DB)) {
                if (task.state() == TaskState.ASSIGNED && nodes.contains(task.nodeId().get())) {
                    db.leader.write(new Change.Update(task.withStatus(task.status()
                            .withState(db.leader.wallClock(), end, "").withStartError("no path"))));
                }
            }
            db.leader.pass(500);
        }
    }

    private static DataFixture failed(String more) {
        DataFixture db = new DataFixture("", more);
        db.leader.report(db.first, TaskState.FAILED);
        return db;
    }

    @Test void slotTriesAgainDuringTheWaitAndThenMoves() {
        for (TaskState end : List.of(TaskState.REJECTED, TaskState.FAILED)) {
            DataFixture db = failed(DataFixture.LOCAL);
            refuse(db, List.of(db.home), end, 119_500);
            assertEquals(List.of(), db.leader.view.tasksOn(db.spare));
            refuse(db, List.of(db.home), end, 15_000);
            db.run(5_000);
            db.assertRunsOn(db.spare);
        }
    }

    @Test void withoutAWaitItMovesAfterTheFirstRejection() {
        DataFixture db = failed("'Labels':{'swarm.data-wait':'0s'}");
        refuse(db, List.of(db.home), TaskState.REJECTED, 6_000);
        db.run(5_000);
        db.assertRunsOn(db.spare);
    }

    /// As with a registry that is away: the fault is not the node's.
    @Test void slotReturnsIfTheOtherNodeRejectsItToo() {
        DataFixture db = failed(DataFixture.LOCAL);
        refuse(db, List.of(db.home, db.spare), TaskState.REJECTED, 180_000);
        db.run(6_000);
        db.assertRunsOn(db.home);
    }

    @Test void startThatSucceedsEndsTheWait() {
        DataFixture db = failed(DataFixture.LOCAL);
        refuse(db, List.of(db.home), TaskState.REJECTED, 60_000);
        db.run(600_000);
        db.assertRunsOn(db.home);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(119_000);
        assertEquals(Optional.empty(), db.newest().nodeId());
    }

    /// The slot needs a task, so it returns each turn for which it finds no node.
    @Test void returnedTurnsDoNotBeginTheWaitAgain() {
        DataFixture db = excludedByAnUpdate("continue");
        db.leader.report(db.first, TaskState.FAILED);
        refuse(db, List.of(db.home), TaskState.REJECTED, 59_000);
        assertEquals(List.of(), db.leader.view.tasksOn(db.spare));
        refuse(db, List.of(db.home), TaskState.REJECTED, 30_000);
        db.run(5_000);
        db.assertRunsOn(db.spare);
    }

    @Test void crashesAtAnExcludedHomeDoNotBeginTheWaitAgain() {
        DataFixture db = excludedByAnUpdate("continue");
        for (int crashes = 0; crashes < 2; crashes++) {
            assertEquals(List.of(), db.leader.view.tasksOn(db.spare));
            db.leader.report(db.running().getFirst(), TaskState.FAILED);
            db.run(40_000);
        }
        db.assertRunsOn(db.spare);
    }

    @Test void pauseOfTheUpdateEndsTheWait() {
        DataFixture db = excludedByAnUpdate("pause");
        db.leader.report(db.first, TaskState.FAILED);
        db.run(120_000);
        db.assertRunsOn(db.home);
        db.leader.update(DB, DataFixture.spec(1, "j", DataFixture.NOT_HOME, waits("pause")));
        db.run(59_000);
        assertEquals(List.of(), db.leader.view.tasksOn(db.spare));
        db.run(10_000);
        db.assertRunsOn(db.spare);
    }

    private static DataFixture excludedByAnUpdate(String failureAction) {
        DataFixture db = new DataFixture("", waits(failureAction));
        db.run(DataFixture.PROVED_MS);
        db.leader.update(DB, DataFixture.spec(1, "i", DataFixture.NOT_HOME, waits(failureAction)));
        return db;
    }

    private static String waits(String failureAction) {
        return "'Labels':{'swarm.data-wait':'1m'},'UpdateConfig':{'FailureAction':'" + failureAction
                + "'}";
    }
}
