package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// A task that has outlasted a failed update is treated as if there had been no update.
final class FailedReplacementTest {
    private static final String ONE_ATTEMPT =
            "'RestartPolicy':{'Condition':'on-failure','MaxAttempts':1}";
    private final DataFixture db = new DataFixture(ONE_ATTEMPT, "");

    private void rollBackAfterRejections(int rejections) {
        db.leader.update(DB, spec(1, "missing", ONE_ATTEMPT,
                "'UpdateConfig':{'FailureAction':'continue'}"));
        for (int i = 0; i < rejections; i++) {
            db.leader.report(db.newest(), TaskState.REJECTED);
            db.leader.pass(6_000);
        }
        db.rollBack();
        db.run(10_000);
        assertEquals(db.first, db.assertRunsOn(db.home));
    }

    @Test void itHasItsOwnAttempts() {
        rollBackAfterRejections(2);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void itDoesNotRunAgainOnceItHasCompleted() {
        rollBackAfterRejections(1);
        db.leader.report(db.first, TaskState.COMPLETE);
        db.run(10_000);
        db.leader.elect();
        db.run(10_000);
        assertEquals(List.of(), db.leader.desired(DB));
    }

    @Test void updatePausesWhenNoFurtherTaskCanReplaceAnOldOne() {
        for (String policy : List.of("'Condition':'none'", "'MaxAttempts':2")) {
            for (String action : List.of("'continue'", "'rollback','MaxFailureRatio':1")) {
                String restart = "'RestartPolicy':{" + policy + "}";
                DataFixture db = new DataFixture(DataFixture.mounting("", 1, "i", restart, ""));
                db.leader.update(DB, DataFixture.mounting("", 1, "bad", restart,
                        "'UpdateConfig':{'Order':'start-first','FailureAction':" + action + "}"));
                db.run(100_000);
                assertTrue(db.leader.view.service(DB).orElseThrow().updatePaused());
                List<Task> tasks = db.leader.tasks(DB);
                db.leader.elect();
                db.run(100_000);
                assertEquals(tasks, db.leader.tasks(DB));
                assertEquals(List.of(db.first), db.running());
            }
        }
    }
}
