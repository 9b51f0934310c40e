package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.spec;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.DataLocation;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.scheduler.Scheduler;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Snapshot;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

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
        db.leader.apply(Change.Delete.of(db.leader.view.dataLocations().getFirst()));
        db.leader.elect();
        assertEquals(List.of(db.home),
                db.leader.view.dataLocations().stream().map(DataLocation::node).toList());
    }

    @Test void onceEveryManagerCanReadIt() {
        OldestManager gate = new OldestManager();
        LeaderFixture leader = new LeaderFixture(() -> List.of(new ReplicatedLoop(new Restarter()),
                gate));
        NodeId home = leader.node("n9");
        leader.service("db", spec(1, "i", "", ""));
        leader.runAgents();
        leader.node("n1");
        leader.report(leader.desired(DB).getFirst(), TaskState.FAILED);
        leader.pass(60_000);
        assertEquals(Optional.of(home), leader.desired(DB).getFirst().nodeId());
        assertEquals(List.of(), leader.view.dataLocations());
        gate.release = 3;
        leader.pass(5_000);
        assertEquals(1, leader.view.dataLocations().size());
    }

    @Test void noChangeOfItIsEncodedForAnEarlierRelease() throws JsonException {
        DataLocation stored = db.leader.view.dataLocations().getFirst();
        Transaction all = Transaction.of(List.of(new Change.Create(stored),
                new Change.Update(stored), Change.Delete.of(stored)));
        assertEquals(List.of(), RecordCodec.fromBytes(Transaction.class,
                RecordCodec.toBytes(all, JsonView.node(2))).changes());
    }

    @Test void moveIsStoredOnceAlthoughAManagerCannotReadTheWayBack() {
        OldestManager gate = new OldestManager();
        gate.release = 3;
        LeaderFixture leader = new LeaderFixture(() -> {
            Restarter restarter = new Restarter();
            return List.of(new ReplicatedLoop(restarter), new Updater(restarter), gate);
        });
        leader.node("n9");
        leader.service("db", spec(1, "i", "", ""));
        leader.runAgents();
        NodeId spare = leader.node("n1");
        leader.update(DB, spec(1, "i", DataFixture.NOT_HOME, ""));
        leader.runAgents();
        leader.pass(600_000);
        assertEquals(spare, leader.view.dataLocation("db/1").orElseThrow().node());
        assertEquals(2, leader.events.stream()
                .filter(event -> event.object() instanceof DataLocation).count());
    }

    /// The oldest location has the last key, so the order of reading must not decide.
    @Test void newLeaderReadsThoseOfRemovedServicesInStepsAndDropsTheOldest() {
        for (int i = 10_000; i >= 0; i--) {
            db.leader.apply(new Change.Create(new DataLocation("gone/" + (100_000 + i),
                    Version.NONE, Instant.EPOCH, new ServiceId("gone"), db.home, "n9",
                    List.of("rows"), Optional.empty())));
        }
        Scheduler scheduler = new Scheduler();
        Moment moment = new Moment(0, Instant.EPOCH, new Random(1));
        scheduler.onStart(db.leader.view, moment);
        assertEquals(List.of(), scheduler.decide(db.leader.view, moment));
        assertEquals(0, scheduler.deadline());
        db.leader.elect();
        assertEquals(10_001, db.leader.view.dataLocations().size());
        assertEquals(Optional.empty(), db.leader.view.dataLocation("gone/110000"));
    }

    /// A scheduler whose transactions lose what a manager of this release cannot read.
    private static final class OldestManager implements ControlLoop {
        private final Scheduler scheduler = new Scheduler();
        private int release = 2;

        @Override public void onStart(View view, Moment moment) {
            scheduler.onStart(view, moment);
        }

        @Override public void onEvent(StoreEvent event, View view) {
            scheduler.onEvent(event, view);
        }

        @Override public List<Transaction> decide(View view, Moment moment) {
            return scheduler.decide(view, moment).stream().map(this::readable)
                    .filter(rest -> !rest.changes().isEmpty()).toList();
        }

        private Transaction readable(Transaction wanted) {
            try {
                return RecordCodec.fromBytes(Transaction.class,
                        RecordCodec.toBytes(wanted, JsonView.node(release)));
            } catch (JsonException e) {
                throw new AssertionError(e);
            }
        }

        @Override public long deadline() {
            return scheduler.deadline();
        }
    }

    @Test void tasksNameTheOldNodeFromTheMoveUntilTheNextUpdate() {
        assertEquals(Optional.empty(), note(db.first));
        db.leader.write(Change.Delete.of(db.leader.view.node(db.home).orElseThrow()));
        Optional<String> left = Optional.of("old data is on n9 (volume rows1)");
        assertEquals(left, note(db.leader.desired(DB).getFirst()));
        db.run(DataFixture.PROVED_MS);
        db.leader.report(db.assertRunsOn(db.spare), TaskState.FAILED);
        db.run(6_000);
        assertEquals(left, note(db.assertRunsOn(db.spare)));
        db.leader.update(DB, spec(1, "j", "", ""));
        db.run(1_000);
        assertEquals(Optional.empty(), note(db.assertRunsOn(db.spare)));
    }

    private Optional<String> note(Task task) {
        return db.leader.view.dataLocation("db/1").orElseThrow().noteFor(task)
                .map(Problem::cause);
    }
}
