package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.LOCAL;
import static swarm.core.orchestrator.DataFixture.spec;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateProgress;
import swarm.core.scheduler.Scheduler;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Snapshot;
import swarm.json.JsonException;

/// The store remembers the node of a slot's data when no task shows it.
final class DataMemoryTest {
    private final DataFixture db = new DataFixture("", "");

    private void restartFromASnapshot() throws JsonException {
        db.leader.view = Snapshot.read(Snapshot.write(db.leader.view));
        db.leader.elect();
    }

    @Test void afterAScaleToZero() throws JsonException {
        db.leader.update(DB, spec(0, "i", "", ""));
        db.run(1_000);
        assertEquals(List.of(), db.leader.tasks(DB));
        restartFromASnapshot();
        db.leader.update(DB, spec(1, "j", "", ""));
        db.run(1_000);
        db.assertRunsOn(db.home);
    }

    @Test void afterTheRemovalOfTheService() throws JsonException {
        db.leader.remove(DB);
        db.run(1_000);
        restartFromASnapshot();
        ServiceId again = db.leader.service("again", spec(1, "i", "", ""));
        assertEquals(Optional.of(db.home), db.leader.desired(again).getFirst().nodeId());
    }

    /// The scheduler may run after the slot has got its turn, and before the planner.
    @Test void whileAWaitingTaskIsOutdated() {
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(10_000);
        Task waiting = db.pending();
        db.leader.apply(new Change.Update(db.leader.view.service(DB).orElseThrow()
                .withSpec(spec(1, "j", DataFixture.NOT_HOME, LOCAL), Optional.empty())));
        db.leader.apply(SlotState.of(db.leader.view.service(DB).orElseThrow(), Slot.of(waiting),
                db.leader.view).withStage(UpdateProgress.Stage.TURN).save().orElseThrow());

        Scheduler scheduler = new Scheduler();
        scheduler.onStart(db.leader.view, db.leader.moment());
        scheduler.onStart(waiting, db.leader.view, db.leader.moment());
        assertEquals(List.of(), scheduler.decide(db.leader.view, db.leader.moment()));

        db.leader.settle();
        db.run(10_000);
        assertEquals("j", db.assertRunsOn(db.spare).spec().container().image());
    }

    @Test void whileASlotWithoutHistoryWaits() throws JsonException {
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.report(db.first, TaskState.FAILED);
        db.leader.write(Change.Delete.of(db.leader.current(db.first)));
        restartFromASnapshot();
        db.run(60_000);
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(1_000);
        db.assertRunsOn(db.home);
    }

    @Test void stateOfAnEarlierReleaseGetsItFromTheTasks() {
        db.leader.apply(Change.Delete.of(db.leader.view.slotRecords().getFirst()));
        db.leader.elect();
        assertEquals(List.of(db.home),
                db.homes());
    }

    /// The oldest location has the last key, so the order of reading must not decide.
    @Test void newLeaderReadsThoseOfRemovedServicesInStepsAndDropsTheOldest() {
        for (int i = 10_000; i >= 0; i--) {
            db.leader.apply(new Change.Create(SlotRecord.empty("gone/" + (100_000 + i), DB)
                    .withHome(new ServiceId("gone"), db.leader.view.node(db.home).orElseThrow(),
                            List.of("rows"))));
        }
        SlotReaper reaper = new SlotReaper();
        Moment moment = new Moment(0, Instant.EPOCH, new Random(1));
        reaper.onStart(db.leader.view, moment);
        assertEquals(List.of(), reaper.decide(db.leader.view, moment));
        assertEquals(0, reaper.deadline());
        db.leader.elect();
        assertEquals(10_001, db.leader.view.slotRecords().size());
        assertEquals(Optional.empty(), db.leader.view.slotRecord("gone/110000"));
    }

    @Test void tasksNameTheOldNodeFromTheMoveUntilAForcedUpdate() {
        db.leader.update(DB, spec(1, "i", "", LOCAL));
        assertEquals(Optional.empty(), note(db.first));
        db.leader.write(Change.Delete.of(db.leader.view.node(db.home).orElseThrow()));
        Optional<String> left = Optional.of("old data is on n9 (volume rows1)");
        assertEquals(left, note(db.leader.desired(DB).getFirst()));
        db.run(DataFixture.PROVED_MS);
        db.leader.report(db.assertRunsOn(db.spare), TaskState.FAILED);
        db.run(6_000);
        assertEquals(left, note(db.assertRunsOn(db.spare)));
        db.leader.update(DB, spec(1, "j", "", LOCAL));
        db.run(1_000);
        assertEquals(left, note(db.assertRunsOn(db.spare)));
        db.leader.update(DB, spec(1, "j", "'ForceUpdate':1", LOCAL));
        db.run(1_000);
        assertEquals(Optional.empty(), note(db.assertRunsOn(db.spare)));
    }

    private Optional<String> note(Task task) {
        return db.leader.view.slotRecord("db/1").orElseThrow().noteFor(task)
                .map(Problem::cause);
    }
}
