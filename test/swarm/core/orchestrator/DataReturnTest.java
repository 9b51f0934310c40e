package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.START_FIRST;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A slot with data returns to its node while that node is reachable.
final class DataReturnTest {
    private static final String HOST_PORT = "'EndpointSpec':{'Ports':[{'TargetPort':1,"
            + "'PublishedPort':5432,'PublishMode':'host'}]}";
    private static final String MOST_MEMORY = "'Resources':{'Reservations':{'MemoryBytes':"
            + (3L << 30) + "}}";
    private static final String ONE_PER_NODE = "'Placement':{'MaxReplicas':1}";

    @Test void afterEachRestartHoweverOftenItFails() {
        DataFixture db = new DataFixture("", "");
        for (int i = 0; i < 12; i++) {
            db.leader.report(db.assertRunsOn(db.home), TaskState.FAILED);
            db.run(6_000);
        }
    }

    @Test void afterAnUpdateAndARollbackInEitherOrder() {
        for (String order : List.of("stop-first", "start-first")) {
            String config = "'UpdateConfig':{'FailureAction':'rollback','Order':'" + order + "'}";
            DataFixture db = new DataFixture("", config);
            db.leader.update(DB, spec(1, "i", "'ForceUpdate':1", config));
            db.run(10_000);
            assertNotEquals(db.first.id(), db.assertRunsOn(db.home).id());
            db.leader.update(DB, spec(1, "bad", "", config));
            db.run(20_000);
            assertEquals("i", db.assertRunsOn(db.home).spec().container().image());
            assertEquals(List.of(), db.leader.view.tasksOn(db.spare));
        }
    }

    @Test void eachOfSeveralSlotsAfterAScaleToZero() {
        DataFixture db = new DataFixture("", "");
        db.leader.node("n2");
        db.leader.update(DB, spec(5, "i", "", ""));
        db.run(1_000);
        TreeMap<Long, NodeId> before = db.nodesBySlot();
        db.leader.update(DB, spec(0, "i", "", ""));
        db.run(1_000);
        assertEquals(List.of(), db.leader.tasks(DB));
        db.leader.node("n0");
        db.leader.update(DB, spec(5, "i", "", ""));
        db.run(1_000);
        assertEquals(before, db.nodesBySlot());
    }

    /// Slots 1 and 2 share a node, so a service without data would give up slot 2 first.
    @Test void scalingDownKeepsTheSlotsThatAScaleUpFromZeroCreates() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.spare, Node.Availability.PAUSE);
        db.leader.update(DB, spec(2, "i", "", ""));
        db.leader.setStatus(db.spare, Node.Availability.ACTIVE);
        db.leader.update(DB, spec(3, "i", "", ""));
        db.run(1_000);
        db.leader.update(DB, spec(2, "i", "", ""));
        assertEquals(List.of(1L, 2L), List.copyOf(db.nodesBySlot().keySet()));
    }

    @Test void onlyAfterTheOldTaskHasEndedEvenUnderANewLeader() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DB, spec(1, "j", "", ""));
        db.assertWaitsForTheFirstTask();
        db.run(1_000);
        db.assertRunsOn(db.home);
    }

    @Test void whenItsOwnOldTaskFillsTheNode() {
        for (String order : List.of("'UpdateConfig':{}", START_FIRST)) {
            for (List<String> tight : List.of(List.of(MOST_MEMORY, order),
                    List.of(ONE_PER_NODE, order), List.of("", order + "," + HOST_PORT))) {
                DataFixture db = new DataFixture(tight.get(0), tight.get(1));
                db.leader.update(DB, spec(1, "j", tight.get(0), tight.get(1)));
                db.run(1_000);
                assertEquals("j", db.assertRunsOn(db.home).spec().container().image());
            }
        }
    }

    @Test void startFirstKeepsTheOldTaskAtTheLimitOfReplicasIfTheNewOneFails() {
        DataFixture db = new DataFixture(ONE_PER_NODE, START_FIRST);
        db.leader.update(DB, spec(1, "bad", ONE_PER_NODE, START_FIRST));
        db.run(30_000);
        assertEquals(db.first.id(), db.assertRunsOn(db.home).id());
    }

    @Test void newSlotDoesNotTakeThePlaceThatAnUpdateFrees() {
        DataFixture db = new DataFixture(ONE_PER_NODE, "");
        db.leader.setStatus(db.spare, Node.Availability.DRAIN);
        db.leader.update(DB, spec(2, "j", ONE_PER_NODE, "'UpdateConfig':{'Parallelism':0}"));
        db.run(1_000);
        assertEquals(List.of("1 j"), db.running().stream()
                .map(task -> task.slot() + " " + task.spec().container().image()).toList());
    }

    @Test void otherServiceDoesNotTakeTheRoomThatAFailureFrees() {
        DataFixture db = new DataFixture(MOST_MEMORY, "");
        db.leader.service("a", 2, "'ContainerSpec':{'Image':'i'}," + MOST_MEMORY);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(6_000);
        db.assertRunsOn(db.home);
    }

    @Test void updateLeavesTheTaskOnAPausedNodeUntilItIsActive() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.PAUSE);
        db.leader.update(DB, spec(1, "j", "", ""));
        db.run(200_000);
        assertEquals(List.of(db.first), db.running());
        assertTrue(db.pending().status().err().contains("the node is paused"));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(1_000);
        assertEquals("j", db.assertRunsOn(db.home).spec().container().image());
    }

    @Test void constraintMovesALabelledSlotAtOnceAndARollbackLeavesItThere() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.update(DB, spec(1, "j", DataFixture.NOT_HOME, DataFixture.LOCAL));
        db.run(1_000);
        db.assertRunsOn(db.spare);
        db.leader.node("n0");
        db.rollBack();
        db.run(10_000);
        assertEquals("i", db.assertRunsOn(db.spare).spec().container().image());
    }

    @Test void startFirstKeepsTheOldTaskWhileASupersededOneStops() {
        DataFixture db = new DataFixture("", START_FIRST);
        db.leader.update(DB, spec(1, "j", "", START_FIRST));
        db.leader.update(DB, spec(1, "bad", "", START_FIRST));
        db.run(30_000);
        assertEquals(db.first, db.assertRunsOn(db.home));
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

    @Test void slotThatNeverRanIsNotBound() {
        LeaderFixture leader = LeaderFixtures.all();
        leader.node("n1");
        NodeId other = leader.node("n2");
        leader.service("db", spec(1, "i", "", ""));
        leader.report(leader.desired(DB).getFirst(), TaskState.REJECTED);
        assertEquals(Optional.of(other), leader.desired(DB).getFirst().nodeId());
    }

    @Test void failedStartBindsNoSlot() {
        assertFalse(isBoundAfter(failed -> failed.withProblem(Problem.Kind.START_FAILED.of("no"))));
        assertFalse(isBoundAfter(failed -> failed.withStartError("no file")));
        assertTrue(isBoundAfter(failed -> failed.withErr("task: non-zero exit (1)")));
    }

    private static boolean isBoundAfter(UnaryOperator<TaskStatus> error) {
        LeaderFixture leader = LeaderFixtures.all();
        leader.node("n1");
        leader.service("db", spec(1, "i", "", ""));
        Task task = leader.desired(DB).getFirst();
        leader.report(task, TaskState.READY);
        leader.write(new Change.Update(leader.current(task).withStatus(error.apply(
                task.status().withState(task.createdAt(), TaskState.FAILED, "")
                        .withContainer(new TaskStatus.ContainerStatus("c", 0, 1))))));
        return leader.view.slotRecord("db/1").flatMap(SlotRecord::home).isPresent();
    }

    @Test void serviceWithTheSameNameAndVolumeFollowsOnceTheOldTaskHasEnded() {
        DataFixture db = new DataFixture("", "");
        db.leader.remove(DB);
        ServiceId again = db.leader.service("again", spec(1, "j", "", ""));
        db.leader.report(db.leader.desired(again).getFirst(), TaskState.READY);
        assertEquals(TaskState.READY, db.leader.desired(again).getFirst().desiredState());
        db.run(1_000);
        assertEquals(Optional.of(db.home), db.leader.desired(again).getFirst().nodeId());
        db.leader.remove(again);
        db.run(1_000);
        Task unrelated = db.leader.desired(db.leader.service("unrelated", LeaderFixture.replicated(
                "db", 1, "'ContainerSpec':{'Image':'i','Mounts':[{'Source':'/srv'}]}", "")))
                .getFirst();
        assertEquals(Optional.of(db.spare), unrelated.nodeId());
    }
}
