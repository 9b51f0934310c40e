package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.migration.Migration;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.StoreEvent;
import swarm.core.volumes.RestoredHost;

/// What a slot stores, and what a leader does that finds no roles.
final class StoredRolesTest {
    private static final String MOST_MEMORY =
            "'Resources':{'Reservations':{'MemoryBytes':3000000000}}";
    private static final String SLOW = "'UpdateConfig':{'Parallelism':1,'Delay':10000000000";

    private static ServiceSpec stateless(long replicas, String image, String template,
            String more) {
        return DataFixture.mounting("", replicas, image, template, more);
    }

    /// Elects a leader after one that could not write the roles to the log.
    private static void electWithoutRoles(LeaderFixture leader) {
        leader.apply(leader.view.slotRecords().stream()
                .map(record -> new Change.Update(record.withRoles(Optional.empty())))
                .toArray(Change[]::new));
        leader.elect();
    }

    private static long created(DataFixture db) {
        return db.leader.events.stream()
                .filter(event -> event instanceof StoreEvent.Created(Task _)).count();
    }

    @Test void firstTasksNeedNoRecord() {
        DataFixture db = new DataFixture(stateless(3, "i", "", ""));
        assertEquals(3, db.running().size());
        assertEquals(List.of(), db.leader.view.slotRecords());
    }

    @Test void updateGoesOnWithoutRolesAfterEachOfItsSteps() {
        for (String config : List.of(SLOW + "}", SLOW + ",'Order':'start-first'}")) {
            DataFixture db = new DataFixture(stateless(2, "i", "", config));
            db.leader.update(DB, stateless(2, "j", "", config));
            electWithoutRoles(db.leader);
            db.leader.report(db.newest(), TaskState.READY);
            electWithoutRoles(db.leader);
            db.run(1_000);
            electWithoutRoles(db.leader);
            db.run(8_000);
            assertEquals(3, created(db), "the second slot waits for the delay");
            db.run(30_000);
            assertEquals(4, created(db));
            assertTrue(db.leader.view.service(DB).orElseThrow()
                    .updateIs(UpdateStatus.State.COMPLETED));
        }
    }

    @Test void waitForDataAndMoveGoOnWithoutRoles() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.setStatus(db.home, Node.State.DOWN);
        electWithoutRoles(db.leader);
        db.run(119_000);
        assertEquals(List.of(), db.running());
        db.run(2_000);
        Task away = db.assertRunsOn(db.spare);
        electWithoutRoles(db.leader);
        db.run(5_000);
        assertEquals(away, db.assertRunsOn(db.spare));
        db.leader.setStatus(db.home, Node.State.READY);
        db.run(1_000);
        assertEquals(away, db.assertRunsOn(db.spare));
    }

    @Test void attemptsAndFinishedWorkOutlastTheLossOfRoles() {
        String policy = "'RestartPolicy':{'Condition':'on-failure','MaxAttempts':1}";
        for (TaskState end : List.of(TaskState.FAILED, TaskState.COMPLETE)) {
            DataFixture db = new DataFixture(stateless(1, "i", policy, ""));
            for (TaskState state : List.of(TaskState.FAILED, end)) {
                db.leader.report(db.running().getFirst(), state);
                electWithoutRoles(db.leader);
                db.run(6_000);
            }
            assertEquals(2, created(db));
        }
    }

    @Test void ownVersionNeedsNoHistoryAndHasTheLastPlacement() {
        DataFixture db = new DataFixture(stateless(1, "i", "", DataFixture.START_FIRST));
        String here = "'Placement':{'Constraints':['node.id==n9']}";
        db.leader.configure(0);
        db.run(6_000);
        db.leader.update(DB, stateless(1, "i", here, DataFixture.START_FIRST));
        db.leader.update(DB, stateless(1, "bad", "", DataFixture.START_FIRST));
        db.run(1_000);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(6_000);
        assertEquals("i", db.assertRunsOn(db.home).spec().container().image());
    }

    @Test void updateOfSlotsThatHaveNeverRunIsMonitored() {
        DataFixture db = new DataFixture(
                stateless(2, "i", "'Placement':{'Constraints':['node.id==x']}", ""));
        db.leader.update(DB, stateless(2, "bad", "", ""));
        db.run(1_000);
        assertTrue(db.leader.view.service(DB).orElseThrow().updatePaused());
    }

    @Test void startFirstStopsFirstWhereTheHomeHasRoomForOneTask() {
        DataFixture db = new DataFixture(MOST_MEMORY, DataFixture.START_FIRST);
        db.leader.update(DB, DataFixture.spec(1, "j", MOST_MEMORY, DataFixture.START_FIRST));
        db.assertWaitsForTheFirstTask();
    }

    @Test void pausedUpdateStopsNoFurtherTask() {
        String both = "'UpdateConfig':{'Parallelism':2}";
        DataFixture db = new DataFixture(stateless(2, "i", "", both));
        List<Task> before = db.running();
        db.leader.update(DB, stateless(2, "bad", "", both));
        db.leader.report(db.newest(), TaskState.REJECTED);
        db.run(10_000);
        assertEquals(before, db.running());
    }

    @Test void pendingTaskOfAnEarlierReleaseIsKeptAndWaitsForTheLostWriter() {
        DataFixture db = new DataFixture(DataFixture.mounting(DataFixture.NFS, 1, "i", "", ""));
        db.leader.setStatus(db.spare, Node.Availability.PAUSE);
        db.leader.setStatus(db.home, Node.State.DOWN);
        Task pending = db.pending();
        db.leader.apply(new Change.TaskUpdate(pending.withDesired(TaskState.RUNNING)));
        electWithoutRoles(db.leader);
        db.leader.setStatus(db.spare, Node.Availability.ACTIVE);
        db.run(29_000);
        assertEquals(List.of(), db.running());
        db.run(2_000);
        assertEquals(pending.id(), db.assertRunsOn(db.spare).id());
    }

    @Test void errorOfAnEarlierReleaseGetsItsKind() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.State.DOWN);
        Task typed = db.pending();
        Migration migration = new Migration();
        db.leader.apply(new Change.TaskUpdate(
                typed.withStatus(typed.status().withErr(typed.status().err()))));
        migration.onStart(db.pending(), db.leader.view, db.leader.moment());
        db.leader.apply(migration.decide(db.leader.view, db.leader.moment()).getFirst().changes()
                .toArray(Change[]::new));
        assertEquals(typed.problem(), db.pending().problem());
    }

    @Test void formerImageOfAnEarlierReleaseLosesItsName() {
        DataFixture db = new DataFixture("", "");
        Service stored = db.leader.view.services().iterator().next();
        db.leader.apply(new Change.Update(stored.withFormerDigests("app:1@sha256:a")));
        Migration migration = new Migration();
        migration.onStart(db.leader.view.service(stored.id()).orElseThrow(), db.leader.view,
                db.leader.moment());
        db.leader.apply(migration.decide(db.leader.view, db.leader.moment()).getFirst().changes()
                .toArray(Change[]::new));
        Service converted = db.leader.view.service(stored.id()).orElseThrow();
        assertTrue(converted.hasHad("sha256:a"));
        assertEquals(stored.specVersion(), converted.specVersion());
    }

    @Test void restoredHostStartsItsSlotAtOnce() {
        DataFixture db = new DataFixture(stateless(1, "i", "", "'Labels':{'swarm.data':'pinned'}"));
        Node self = db.leader.view.node(db.spare).orElseThrow();
        db.leader.write(Change.Delete.of(self));
        db.leader.write(new RestoredHost("n9", new TreeMap<>())
                .succeed(db.leader.view.node(db.home).orElseThrow(), self, db.leader.view)
                .toArray(Change[]::new));
        db.run(500);
        db.assertRunsOn(db.spare);
    }

    @Test void delayOfAnUpdateBeginsAgainIfAHostEndsTheNewTask() {
        DataFixture db = new DataFixture(stateless(2, "i", "", SLOW + "}"));
        db.leader.update(DB, stateless(2, "j", "", SLOW + "}"));
        db.run(5_000);
        db.leader.report(db.newest(), TaskState.SHUTDOWN);
        db.run(9_000);
        assertEquals(4, created(db));
        db.run(2_000);
        assertEquals(5, created(db));
    }

    @Test void successorHoldsTheRoomAtHomeWhileTheOldTaskStops() {
        DataFixture db = new DataFixture(MOST_MEMORY, "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        assertEquals(Optional.of(db.home), db.newest().nodeId());
        db.assertWaitsForTheFirstTask();
    }

    @Test void nodeThatHasMissedARollbackContinuesIt() {
        String global = "'Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':{'Image':'%s'}}";
        DataFixture db = new DataFixture(LeaderFixture.spec("db", global.formatted("i")));
        db.leader.update(DB, LeaderFixture.spec("db", global.formatted("j")));
        db.run(10_000);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.rollBack();
        db.run(10_000);
        db.leader.setStatus(db.home, Node.State.READY);
        db.run(10_000);
        assertEquals(List.of("i", "i"),
                db.running().stream().map(task -> task.spec().container().image()).toList());
        assertTrue(db.leader.view.service(DB).orElseThrow()
                .updateIs(UpdateStatus.State.ROLLBACK_COMPLETED));
    }

    @Test void retriesOfAFailingUpdateLetALostReplicaRecover() {
        String config = "'UpdateConfig':{'FailureAction':'continue'}";
        DataFixture db = new DataFixture(stateless(1, "i", "", config));
        db.leader.update(DB, stateless(1, "missing", "", config));
        db.leader.report(db.newest(), TaskState.REJECTED);
        db.leader.setStatus(db.home, Node.State.DOWN);
        Task slow = db.newest();
        db.leader.pass(60_000);
        assertEquals(slow, db.newest());
        db.leader.report(slow, TaskState.RUNNING);
        assertEquals("missing", db.newest().spec().container().image());
    }
}
