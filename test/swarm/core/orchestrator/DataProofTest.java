package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.NOT_HOME;
import static swarm.core.orchestrator.DataFixture.PROVED_MS;
import static swarm.core.orchestrator.DataFixture.START_FIRST;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.TaskState;

/// A healthy task with data is not stopped for a replacement that has not proved itself.
final class DataProofTest {
    private static final String CONTINUE = "'UpdateConfig':{'FailureAction':'continue'}";

    private static DataFixture cutOff(DataFixture db) {
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(120_000);
        return db;
    }

    /// Lets three replacements run for a while and end, and a fourth one begin.
    private static void attempts(DataFixture db, long runsMs, TaskState end) {
        for (int i = 0; i < 3; i++) {
            db.run(runsMs);
            db.leader.report(db.newest(), end);
            db.leader.pass(5_000);
        }
        db.run(1_000);
        assertEquals(TaskState.RUNNING, db.newest().state());
    }

    @Test void nodeReturnsDuringAnAttempt() {
        for (long runsMs : List.of(3_000L, 20_000L)) {
            for (TaskState end : List.of(TaskState.FAILED, TaskState.COMPLETE)) {
                DataFixture db = cutOff(new DataFixture("", ""));
                attempts(db, runsMs, end);
                db.leader.setStatus(db.home, Node.State.READY);
                db.run(2 * PROVED_MS);
                db.assertRunsOn(db.home);
            }
        }
    }

    @Test void nodeReturnsWithoutItsTaskDuringAnAttempt() {
        for (TaskState end : List.of(TaskState.FAILED, TaskState.COMPLETE)) {
            DataFixture db = cutOff(new DataFixture("", ""));
            attempts(db, 3_000, end);
            db.leader.report(db.first, TaskState.FAILED);
            db.leader.setStatus(db.home, Node.State.READY);
            db.leader.report(db.newest(), end);
            db.run(6_000);
            db.assertRunsOn(db.home);
        }
    }

    @Test void updateWhileTheNodeIsCutOffEndsOnTheData() {
        for (String config : List.of(CONTINUE, CONTINUE.replace("}", ",'Order':'start-first'}"))) {
            DataFixture db = cutOff(new DataFixture("", config));
            db.leader.update(DB, spec(1, "j", "", config));
            attempts(db, 3_000, TaskState.FAILED);
            assertEquals(List.of(db.home), db.homes());
            db.leader.setStatus(db.home, Node.State.READY);
            db.run(2 * PROVED_MS);
            assertEquals("j", db.assertRunsOn(db.home).spec().container().image());
        }
    }

    @Test void startFirstOnAnotherNodeWaitsForTheProofThroughFurtherUpdates() {
        DataFixture db = new DataFixture("", START_FIRST);
        db.leader.update(DB, spec(1, "i", NOT_HOME, START_FIRST));
        db.run(3_000);
        db.leader.update(DB, spec(1, "j", NOT_HOME, START_FIRST));
        db.leader.elect();
        db.run(20_000);
        assertEquals(List.of(db.home), db.homes());
        db.run(PROVED_MS);
        assertEquals("j", db.assertRunsOn(db.spare).spec().container().image());
    }

    @Test void startFirstKeepsTheOldTaskWhileASupersededOneStops() {
        DataFixture db = new DataFixture("", START_FIRST);
        db.leader.update(DB, spec(1, "j", "", START_FIRST));
        db.leader.update(DB, spec(1, "bad", "", START_FIRST));
        db.run(30_000);
        assertEquals(db.first, db.assertRunsOn(db.home));
    }

    @Test void newLeaderBeginsTheProofAgain() {
        DataFixture db = cutOff(new DataFixture("", ""));
        db.run(20_000);
        db.leader.elect();
        db.run(29_000);
        assertEquals(List.of(db.home), db.homes());
        db.run(1_000);
        db.assertRunsOn(db.spare);
        assertEquals(List.of(db.spare), db.homes());
    }

    @Test void replacementOnALostNodeProvesNothing() {
        DataFixture db = cutOff(new DataFixture("'RestartPolicy':{'MaxAttempts':1}", ""));
        db.run(1_000);
        db.leader.setStatus(db.spare, Node.State.DOWN);
        db.run(2 * PROVED_MS);
        assertEquals(List.of(db.home), db.homes());
    }

    /// The node `n0` joins later and wins every tie.
    @Test void updateFollowsATaskThatIsProvingItself() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(1_000);
        db.leader.node("n0");
        db.leader.update(DB, spec(1, "j", "", ""));
        db.run(1_000);
        db.assertRunsOn(db.spare);
    }
}
