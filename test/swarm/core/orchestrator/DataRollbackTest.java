package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.NOT_HOME;
import static swarm.core.orchestrator.DataFixture.PROVED_MS;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;

/// A rollback returns a slot to the data from which the update has moved it, and to no other.
final class DataRollbackTest {
    private static void assertRolledBack(DataFixture db) {
        db.run(10_000);
        assertTrue(db.leader.view.service(DB).orElseThrow()
                .updateIs(UpdateStatus.State.ROLLBACK_COMPLETED));
    }

    @Test void afterAWrongConstraintHoweverLongTheTaskHasRun() {
        for (String order : List.of("stop-first", "start-first")) {
            String config = "'UpdateConfig':{'Order':'" + order + "'},'RollbackConfig':{'Order':'"
                    + order + "'}";
            for (String image : List.of("i", "j")) {
                for (long ms : List.of(1_000L, 2 * PROVED_MS)) {
                    DataFixture db = new DataFixture("", config);
                    db.leader.update(DB, spec(1, image, NOT_HOME, config));
                    db.run(ms);
                    db.leader.elect();
                    db.rollBack();
                    assertRolledBack(db);
                    Task task = db.assertRunsOn(db.home);
                    assertEquals(Optional.empty(),
                            db.leader.view.slotRecord("db/1").orElseThrow().noteFor(task));
                }
            }
        }
    }

    /// Such an update may also overtake a rollback. The second slot's turn comes after the time
    /// that its task would need to prove itself.
    @Test void alsoIfAnUpdateDropsTheConstraintBeforeTheTasksHaveProvedThemselves() {
        DataFixture db = new DataFixture(spec(2, "i", "", ""));
        db.leader.update(DB, spec(2, "j", NOT_HOME, "'UpdateConfig':{'Parallelism':0}"));
        db.run(3_000);
        assertEquals(List.of(db.spare, db.spare), List.copyOf(db.nodesBySlot().values()));
        db.leader.update(DB,
                spec(2, "j", "", "'UpdateConfig':{'Parallelism':1,'Delay':60000000000}"));
        db.run(4 * PROVED_MS);
        assertEquals(List.of(db.home, db.home), List.copyOf(db.nodesBySlot().values()));
    }

    @Test void alsoIfTheNodeIsPausedAtTheTimeOfThatUpdate() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "i", NOT_HOME, ""));
        db.run(3_000);
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.update(DB, spec(1, "i", "", ""));
        db.run(10_000);
        db.assertRunsOn(db.spare);
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void alsoIfADrainHasMovedTheSlotAgain() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "i", NOT_HOME, ""));
        db.run(PROVED_MS);
        db.leader.node("n0");
        db.leader.setStatus(db.spare, Node.Availability.DRAIN);
        db.run(2 * PROVED_MS);
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.home);
    }

    @Test void alsoIfNoNodeCouldTakeTheUpdateForLongerThanTheWait() {
        DataFixture db = waitingForItsPausedHome();
        db.leader.setStatus(db.spare, Node.Availability.PAUSE);
        db.leader.update(DB, spec(1, "j", NOT_HOME, ""));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(130_000);
        db.leader.setStatus(db.spare, Node.Availability.ACTIVE);
        db.run(3_000);
        db.assertRunsOn(db.spare);
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.home);
    }

    @Test void alsoIfTheUpdateCameBeforeTheFirstStartAfterAScaleToZero() {
        DataFixture db = waitingForItsPausedHome();
        db.leader.update(DB, spec(1, "j", NOT_HOME, ""));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(2 * PROVED_MS);
        db.assertRunsOn(db.spare);
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.home);
    }

    /// Returns a slot that has a home, and no task that has run.
    private static DataFixture waitingForItsPausedHome() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(0, "i", "", ""));
        db.run(1_000);
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.update(DB, spec(1, "i", "", ""));
        db.run(1_000);
        return db;
    }

    @Test void byItselfIfTheProgramFailsOnTheEmptyVolume() {
        String config = "'UpdateConfig':{'FailureAction':'rollback'}";
        DataFixture db = new DataFixture("", config);
        db.leader.update(DB, spec(1, "i", NOT_HOME, config));
        db.run(3_000);
        db.leader.report(db.assertRunsOn(db.spare), TaskState.FAILED);
        assertRolledBack(db);
        db.assertRunsOn(db.home);
    }

    @Test void notAfterAMoveThatTheLossOfTheNodeCaused() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "j", "", ""));
        db.run(10_000);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(120_000 + PROVED_MS);
        db.leader.setStatus(db.home, Node.State.READY);
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.spare);
    }

    /// Dropping the constraint replaces no task, and leads to the first spec again.
    @Test void notAfterAMoveThatALaterUpdateHasKept() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "i", NOT_HOME, ""));
        db.run(PROVED_MS);
        db.leader.update(DB, spec(1, "i", "", ""));
        db.leader.update(DB, spec(1, "bad", "", ""));
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.spare);
    }

    /// The update is also a forced one, so its rollback lowers `ForceUpdate`.
    @Test void slotThatAnEndedRollbackHasNotReachedNamesItsOldData() {
        String slowly = "'RollbackConfig':{'Parallelism':1,'Delay':60000000000}";
        for (long replicas : List.of(0L, 2L)) {
            DataFixture db = new DataFixture(spec(2, "i", "", slowly));
            db.leader.update(DB, spec(2, "i", "'ForceUpdate':1," + NOT_HOME, slowly));
            db.run(2 * PROVED_MS);
            db.rollBack();
            db.run(3_000);
            db.leader.update(DB, spec(replicas, "i", "", slowly));
            db.run(3_000);
            db.leader.update(DB, spec(2, "i", "", slowly));
            db.run(2 * PROVED_MS);
            assertEquals(List.of(db.home, db.spare), List.copyOf(db.nodesBySlot().values()));
            assertEquals(List.of(2L), slotsThatNameOldData(db));
            db.leader.update(DB, spec(2, "i", "'ForceUpdate':1", slowly));
            db.run(PROVED_MS);
            assertEquals(List.of(), slotsThatNameOldData(db));
        }
    }

    @Test void moveThatARollbackDoesNotUndoIsStillNamed() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "i", "'ForceUpdate':1", ""));
        db.run(10_000);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(120_000 + PROVED_MS);
        db.rollBack();
        Task unstarted = db.newest();
        assertEquals(TaskState.ASSIGNED, unstarted.state());
        assertTrue(db.leader.view.slotRecord("db/1").orElseThrow().noteFor(unstarted).isPresent());
        assertRolledBack(db);
        db.assertRunsOn(db.spare);
        assertEquals(List.of(1L), slotsThatNameOldData(db));
    }

    private static List<Long> slotsThatNameOldData(DataFixture db) {
        return db.running().stream().filter(task -> db.leader.view.slotRecord(SlotRecord.key(task))
                .orElseThrow().noteFor(task).isPresent()).map(Task::slot).toList();
    }

    /// The node `n0` joins later and wins every tie.
    @Test void notToANodeThatHasBeenDrained() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "j", NOT_HOME, ""));
        db.run(PROVED_MS);
        db.leader.node("n0");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.rollBack();
        assertRolledBack(db);
        db.assertRunsOn(db.spare);
    }

    /// The waiting task of slot 2 is of an earlier spec version, and yet not outdated.
    @Test void startFirstGoesOnAfterTheRollbackOfAnUpdateThatDidNotReachTheSlot() {
        DataFixture db = new DataFixture(spec(2, "i", "", ""));
        String config = "'UpdateConfig':{'Order':'start-first','Parallelism':%d},"
                + "'RollbackConfig':{'Order':'start-first'}";
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.update(DB, spec(2, "j", "", config.formatted(2)));
        db.leader.update(DB, spec(2, "k", "", config.formatted(1)));
        db.rollBack();
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(10_000);
        assertEquals(List.of("j", "j"),
                db.running().stream().map(task -> task.spec().container().image()).toList());
    }
}
