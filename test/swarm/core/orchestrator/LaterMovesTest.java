package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.Volume;
import swarm.core.model.WantedTask;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.volumes.LaterMoves;
import swarm.core.volumes.RestoreMarks;
import swarm.core.volumes.RestoredHost;

/// A swarm that is restored from a backup in which `db` runs on `n9`.
class LaterMovesTest {
    private static final WantedTask LATER = new WantedTask("db/1", new TaskId("later"), true);
    private static final NodeId RESTORED = new NodeId("manager");
    private static final String OLD = "waiting for a choice: the data on n9 (volume rows1) may be "
            + "old, because ";

    private DataFixture db = new DataFixture("", "");
    private LeaderFixture leader = restored();

    private LeaderFixture restored() {
        db.leader.write(new Change.Update(db.leader.view.cluster().orElseThrow()
                .withEpoch(new Epoch(2, "", db.home.text(), db.leader.wallClock()))));
        markNodes(db.leader);
        db.leader.elect();
        return db.leader;
    }

    private static void markNodes(LeaderFixture leader) {
        leader.write(RestoreMarks.mark(leader.view, RESTORED, leader.wallClock())
                .toArray(Change[]::new));
    }

    private List<Change> changes(NodeId id, Instant now, WantedTask... tasks) {
        return new LaterMoves(leader.view.node(id).orElseThrow(), leader.view)
                .fromTasks(List.of(tasks), now);
    }

    private void register(NodeId id, WantedTask... tasks) {
        leader.apply(changes(id, leader.wallClock(), tasks).toArray(Change[]::new));
        Node node = leader.view.node(id).orElseThrow();
        leader.write(new Change.Update(
                node.withDescription(node.description().withProblems(List.of()))));
    }

    private void assertWaits(String cause) {
        db.run(5_000);
        leader.elect();
        leader.pass(3_600_000);
        assertEquals(List.of(), db.running());
        assertEquals(cause, db.pending().status().err());
    }

    private void assertRunsAfterMoveTo(NodeId node) {
        leader.write(SlotState.of(leader.view.service(DataFixture.DB).orElseThrow(),
                Slot.of(db.first), leader.view).withHome(leader.view.node(node).orElseThrow())
                .save().orElseThrow());
        db.run(5_000);
        db.assertRunsOn(node);
    }

    @Test void taskThatHasStayedGoesOn() {
        register(db.spare);
        register(db.home, WantedTask.of(db.first));
        db.run(5_000);
        assertEquals(db.first.id(), db.assertRunsOn(db.home).id());
    }

    @Test void laterTaskAtTheHomeIsNoMove() {
        assertEquals(List.of(), changes(db.home, leader.wallClock(),
                new WantedTask("db/1", LATER.id(), false)));
    }

    @Test void slotWaitsIfItsHomeHasNoTaskOfIt() {
        register(db.home);
        register(db.spare);
        assertWaits(OLD + "the task stopped there after the swarm's backup");
        assertRunsAfterMoveTo(db.home);
    }

    @Test void laterNodeIsNamedIfItReportsLast() {
        register(db.home);
        register(db.spare, LATER);
        assertWaits(OLD + "the task may have moved to n1 after the swarm's backup");
        assertRunsAfterMoveTo(db.spare);
    }

    @Test void laterNodeIsNamedIfItReportsFirst() {
        register(db.spare, LATER);
        register(db.home);
        assertWaits(OLD + "the task may have moved to n1 after the swarm's backup");
    }

    @Test void taskThatWasNotStartedOrIsInTheBackupIsNoMove() {
        assertEquals(List.of(), changes(db.spare, leader.wallClock(),
                new WantedTask("db/1", LATER.id(), false), WantedTask.of(db.first),
                new WantedTask("no slot", LATER.id(), true)));
    }

    @Test void lateNodeSpeaksOnlyForItsOwnHomes() {
        Instant late = leader.wallClock().plus(Duration.ofDays(2));
        assertEquals(List.of(), changes(db.spare, late, LATER));
        assertEquals(1, changes(db.home, late).size());
    }

    @Test void slotThatMayLeaveItsDataDoesNotWait() {
        db = new DataFixture("", DataFixture.LOCAL);
        leader = restored();
        assertEquals(List.of(), changes(db.home, leader.wallClock()));
        assertEquals(List.of(), changes(db.spare, leader.wallClock(), LATER));
    }

    @Test void firstTaskOnTheRestoredHostWaitsForEachWorker() {
        register(db.home, WantedTask.of(db.first));
        leader.report(db.first, TaskState.FAILED);
        leader.setStatus(db.spare, Node.State.DOWN);
        assertWaits("waiting for n1, because the task may have moved there after the swarm's "
                + "backup");
        leader.write(Change.Delete.of(leader.view.node(db.spare).orElseThrow()));
        db.run(5_000);
        db.assertRunsOn(db.home);
    }

    @Test void taskThatHasRunSinceTheRestoreWaitsForNoWorker() {
        register(db.home, WantedTask.of(db.first));
        register(db.spare);
        leader.report(db.first, TaskState.FAILED);
        db.run(10_000);
        Task second = db.assertRunsOn(db.home);
        markNodes(leader);
        leader.report(second, TaskState.FAILED);
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    private List<Change> fromVolumeOnSpare(String name) {
        RestoredHost host = new RestoredHost("n1",
                new TreeMap<>(Map.of(name, Volume.Driver.of("", new TreeMap<>()))));
        Node node = leader.view.node(db.spare).orElseThrow();
        return new LaterMoves(node, leader.view)
                .fromVolumes(host.localVolumes(), "n1");
    }

    @Test void oldCopyOnTheRestoredHostHoldsASlotWhoseHomeCannotTell() {
        leader.write(new Change.Create(Volume.expected(db.spare, "rows1")));
        assertEquals(List.of(), fromVolumeOnSpare("rows1"));
        leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(5_000);
        assertEquals(List.of(), fromVolumeOnSpare("other"));
        leader.write(fromVolumeOnSpare("rows1").toArray(Change[]::new));
        leader.setStatus(db.home, Node.Availability.ACTIVE);
        register(db.home);
        register(db.spare);
        assertWaits(OLD + "the task may have moved to n1 after the swarm's backup");
    }
}
