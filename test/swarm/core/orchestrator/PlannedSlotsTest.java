package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;

/// Stories in which a slot must know its version, the roles of its tasks, and whose turn it is.
final class PlannedSlotsTest extends AppStories {
    private static final String NEVER_RESTARTED = "'Condition':'none'";
    private static final String LONG_DELAY = "'Delay':40000000000";
    private static final String START_FIRST = "'Order':'start-first'";
    private static final String PAUSE = "'FailureAction':'pause'";

    @Test void finishedWorkIsNotRepeatedAfterAFailedRebalance() {
        start(2, "'Condition':'on-failure'", PAUSE);
        failRebalance(leader.node("n2"));
        running().forEach(task -> leader.report(task, TaskState.COMPLETE));
        run(60);
        assertEquals(List.of(), images());
    }

    @Test void workThatCompletesAsItsNodeIsDrainedIsNotRepeated() {
        endInADrain(TaskState.COMPLETE);
        assertEquals(List.of(), images());
        deploy("new");
        run(10);
        assertEquals(List.of("new"), images());
    }

    @Test void workThatFailsAsItsNodeIsDrainedIsTriedAgain() {
        endInADrain(TaskState.FAILED);
        assertEquals(List.of("old"), images());
    }

    private void endInADrain(TaskState end) {
        start(1, "'Condition':'on-failure'", PAUSE);
        Task task = newest();
        leader.node("n2");
        leader.setStatus(n1, Node.Availability.DRAIN);
        assertTrue(leader.current(task).shouldStop());
        leader.report(task, end);
        run(60);
    }

    @Test void anUpdateWhoseTaskCompletesDuringAGapIsNotRepeated() {
        endTheNewTaskDuringAGap("on-failure", TaskState.COMPLETE);
        assertEquals(List.of("old"), images());
        assertEquals("paused", updateState());
        rollBack();
        run(60);
        assertEquals(List.of("old"), images());
        deploy("new");
        run(60);
        assertEquals(List.of("new"), images());
    }

    /// With a health check, such a task is never reported as running.
    @Test void aVersionThatExitsAtOnceBesideTheOldTaskEndsNoReplica() {
        start(3, "'Condition':'on-failure'", START_FIRST);
        deploy("new");
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.COMPLETE);
        run(60);
        assertEquals("paused", updateState());
        assertEquals(List.of("old", "old", "old"), images());
    }

    @Test void anUpdateWhoseTaskFailsDuringAGapIsTriedAgain() {
        endTheNewTaskDuringAGap("on-failure", TaskState.FAILED);
        assertEquals(List.of("new"), images());
    }

    @Test void anUpdateWhoseTaskAlwaysRestartsIsTriedAgainAfterAGap() {
        endTheNewTaskDuringAGap("any", TaskState.COMPLETE);
        assertEquals(List.of("new"), images());
    }

    private void endTheNewTaskDuringAGap(String condition, TaskState end) {
        start(1, "'Condition':'" + condition + "'", START_FIRST);
        deploy("new");
        Task task = newest();
        leader.report(task, TaskState.READY);
        leader.report(task, TaskState.STARTING);
        leader.setStatus(n1, Node.State.DOWN);
        assertTrue(leader.current(task).shouldStop());
        leader.setStatus(n1, Node.State.READY);
        leader.report(task, end);
        leader.elect();
        run(60);
    }

    @Test void aCrashedTaskIsReplacedAfterFailedRebalances() {
        start(2, "'MaxAttempts':1", PAUSE);
        NodeId n2 = leader.node("n2");
        failRebalance(n2);
        failRebalance(n2);
        crashAll();
        run(10);
        assertEquals(List.of("old", "old"), images());
    }

    @Test void oldReplicasRestartInTheirOwnVersionWhileAnUpdateIsPaused() {
        start(3, "", PAUSE);
        deploy("missing");
        run(20);
        assertEquals("paused", updateState());
        crashAll();
        run(10);
        assertEquals(List.of("old", "old", "old"), images());
        assertEquals("paused", updateState());
    }

    @Test void aHealthyTaskDoesNotStopForASuccessorThatMustStillWait() {
        start(1, LONG_DELAY, "'FailureAction':'continue'");
        deploy("new");
        leader.report(newest(), TaskState.REJECTED);
        for (int second = 0; second < 60; second++) {
            run(1);
            assertEquals(1, running().size(), "running tasks in second " + second);
        }
        assertEquals(List.of("new"), images());
    }

    @Test void aNewLeaderKeepsTheDelayOfAnUpdate() {
        start(2, "", "'Delay':60000000000");
        deploy("new");
        run(10);
        leader.elect();
        run(45);
        assertEquals(List.of("new", "old"), images());
        run(20);
        assertEquals(List.of("new", "new"), images());
    }

    @Test void crashesAfterTheMonitoringPeriodDoNotRollBackAnUpdateThatStillWaits() {
        start(2, "", "'FailureAction':'rollback'");
        deploy("new");
        leader.setStatus(n1, Node.Availability.PAUSE);
        run(600);
        assertEquals(List.of("new", "old"), images());
        leader.report(running().getFirst(), TaskState.FAILED);
        leader.setStatus(n1, Node.Availability.ACTIVE);
        leader.report(newest(), TaskState.REJECTED);
        run(120);
        assertEquals(List.of("new", "new"), images());
    }

    @Test void theFirstDeployAfterARegistrysOutageCompletes() {
        start(2, LONG_DELAY, PAUSE);
        missingImage = "new";
        deploy("new");
        run(10);
        assertEquals("paused", updateState());
        missingImage = "missing";
        deploy("new");
        run(120);
        assertEquals("completed", updateState());
        assertEquals(List.of("new", "new"), images());
    }

    @Test void aTaskThatIsNeverRestartedEndsOnADeadHostAndIsNotRepeated() {
        start(1, NEVER_RESTARTED, PAUSE);
        leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        run(25);
        assertEquals(1, leader.desired(app).size());
        run(10);
        assertEquals(0, leader.desired(app).size());
        assertEquals(1, leader.tasks(app).size());
    }

    @Test void anUpdateThatLosesANewTaskWhichIsNeverRestartedPausesAndKeepsTheReplica() {
        NodeId n2 = loseTheStartingTaskOfAnUpdate();
        run(60);
        assertEquals("paused", updateState());
        leader.setStatus(n2, Node.State.READY);
        run(10);
        assertEquals(List.of("old"), images());
    }

    @Test void removingTheNodeOfSuchATaskCostsNoReplica() {
        ask("DELETE", "/nodes/" + loseTheStartingTaskOfAnUpdate().text() + "?force=1", "");
        run(60);
        assertEquals(List.of("old"), images());
        assertEquals("paused", updateState());
    }

    @Test void theOldTaskOfALostNodeIsReplacedAfterAnUpdateHasUsedUpItsAttempts() {
        start(1, "'MaxAttempts':1", "'FailureAction':'continue'");
        deploy("missing");
        run(60);
        assertEquals("paused", updateState());
        leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        run(10);
        assertEquals(List.of("old"), images());
    }

    @Test void aPinnedSlotStaysWhereItsFirstTaskWasAllowedToStart() {
        leader.configure(5);
        create(1, "{'Type':'volume','Source':'rows','Target':'/d'}", "", PAUSE);
        leader.report(newest(), TaskState.READY);
        assertEquals(TaskState.RUNNING, newest().desiredState());
        leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        leader.setStatus(n1, Node.Availability.DRAIN);
        run(300);
        assertEquals(List.of(), images());
        leader.setStatus(n1, Node.State.READY);
        leader.setStatus(n1, Node.Availability.ACTIVE);
        run(10);
        assertEquals(n1, running().getFirst().nodeId().orElseThrow());
    }

    @Test void aTaskThatIsDrainedBeforeItIsHealthySaysWhyItIsNotRepeated() {
        create(1, "", NEVER_RESTARTED, PAUSE);
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.STARTING);
        leader.node("n2");
        leader.setStatus(n1, Node.Availability.DRAIN);
        run(60);
        assertEquals(List.of(), images());
        assertEquals("not_repeated", ask("GET", "/tasks/" + newest().id().text(), "")
                .obj("Status").obj("Wait").str("Name"));
    }

    @Test void scalingDownOnSharedStorageKeepsTheRunningTask() {
        leader.node("n2");
        create(2, DataFixture.NFS, "", PAUSE);
        run(1);
        Task second = running().getLast();
        leader.setStatus(running().getFirst().nodeId().orElseThrow(), Node.State.DOWN);
        run(5);
        change("\"Replicas\":2", "\"Replicas\":1");
        run(60);
        assertEquals(List.of(second.id()), running().stream().map(Task::id).toList());
    }

    @Test void scalingDownRemovesALostTaskThatHasNoSuccessor() {
        leader.node("n2");
        start(2, NEVER_RESTARTED, PAUSE);
        Task second = running().getLast();
        leader.setStatus(running().getFirst().nodeId().orElseThrow(), Node.State.DOWN);
        run(5);
        change("\"Replicas\":2", "\"Replicas\":1");
        run(60);
        assertEquals(List.of(second.id()), running().stream().map(Task::id).toList());
    }

    @Test void scalingDownDuringAnUpdateKeepsTheOnlyRunningTask() {
        start(2, LONG_DELAY, PAUSE);
        Task first = running().getFirst();
        deploy("new");
        leader.report(running().getLast(), TaskState.FAILED);
        change("\"Replicas\":2", "\"Replicas\":1");
        assertTrue(leader.current(first).serves());
    }

    @Test void aRollbackDoesNotRepeatATaskThatADrainHasEnded() {
        start(1, NEVER_RESTARTED, PAUSE);
        leader.setStatus(n1, Node.Availability.DRAIN);
        run(5);
        deploy("new");
        rollBack();
        leader.setStatus(n1, Node.Availability.ACTIVE);
        run(30);
        assertEquals(List.of(), images());
    }

    @Test void aRollbackRepeatsATaskThatItsFailedUpdateHasStopped() {
        start(1, NEVER_RESTARTED, PAUSE);
        deploy("new");
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.REJECTED);
        run(5);
        rollBack();
        run(30);
        assertEquals(List.of("old"), images());
    }

    @Test void aGlobalTaskReturnsFromADrainInItsOwnVersionWhileAnUpdateIsPaused() {
        app = new ServiceId(ask("POST", "/services/create", "{'Name':'app','Mode':{'Global':{}},"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'old'}}}").str("ID"));
        run(1);
        deploy("missing");
        run(10);
        leader.setStatus(n1, Node.Availability.DRAIN);
        run(10);
        leader.setStatus(n1, Node.Availability.ACTIVE);
        run(10);
        assertEquals(List.of("old"), images());
    }

    @Test void aRebalanceLeavesATaskThatHasMovedSinceItsPlan() {
        start(4, "", PAUSE);
        leader.node("n2");
        ask("POST", "/swarm/rebalance", ask("GET", "/swarm/rebalance/plan", "").text());
        leader.setStatus(n1, Node.State.DOWN);
        run(1);
        List<Task> moved = running();
        run(60);
        assertTrue(moved.equals(running()), "a task was replaced on its own node");
    }

    @Test void aHealthyTaskDoesNotStopForASuccessorWhoseEngineIsLost() {
        DataFixture db = new DataFixture("", "");
        db.leader.update(DataFixture.DB, DataFixture.spec(1, "new", "", ""));
        db.describeEngine(_ -> Node.Engine.in("no answer"));
        db.leader.report(db.newest(), TaskState.READY);
        assertFalse(db.leader.current(db.first).shouldStop());
        db.describeEngine(_ -> Node.Description.EMPTY.engine());
        db.run(1_000);
        assertEquals("new", db.assertRunsOn(db.home).spec().container().image());
    }

    @Test void aStartedSuccessorWithDataOutlastsARestartOfItsEngine() {
        create(1, "{'Type':'bind','Source':'/srv','Target':'/d'}", "", START_FIRST);
        change("\"Labels\":\\{", "\"Labels\":{\"swarm.data\":\"shared\"");
        run(1);
        NodeId n2 = leader.node("n2");
        leader.setStatus(n1, Node.Availability.PAUSE);
        deploy("new");
        Task successor = newest();
        leader.report(successor, TaskState.READY);
        assertEquals(TaskState.RUNNING, leader.current(successor).desiredState());
        DataFixture.describeEngine(leader, n2, _ -> Node.Engine.in("no answer"));
        assertEquals(TaskState.RUNNING, leader.current(successor).desiredState());
    }

    @Test void aMovedSlotWaitsForItsOldTaskWhileThatEngineRestarts() {
        DataFixture db = new DataFixture("", "");
        LeaderFixtures.ask(db.leader, "POST",
                "/services/db/move?copy=0&slot=1&node=" + db.spare, "");
        db.leader.report(db.newest(), TaskState.READY);
        assertTrue(db.leader.current(db.first).shouldStop());
        db.describeEngine(_ -> Node.Engine.in("no answer"));
        db.leader.pass(600_000);
        assertEquals(TaskState.READY, db.newest().desiredState());
        db.leader.report(db.first, TaskState.SHUTDOWN);
        assertEquals(TaskState.RUNNING, db.newest().desiredState());
    }

    @Test void anUpdateDoesNotStopTheReplacementOfALostTaskWhileItStarts() {
        start(1, "", PAUSE);
        leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        Task replacement = newest();
        leader.report(replacement, TaskState.STARTING);
        deploy("missing");
        leader.report(replacement, TaskState.RUNNING);
        run(20);
        assertEquals("paused", updateState());
        assertEquals(replacement.id(), running().getFirst().id());
    }

    @Test void aNodeThatMeetsTheConstraintsAgainIsNotAvoided() {
        String template = "'ContainerSpec':{'Image':'old'},"
                + "'Placement':{'Constraints':['node.labels.closed!=yes']}";
        app = leader.service("app", 1, template);
        run(1);
        leader.node("n2");
        leader.label(n1, "closed", "yes");
        run(1);
        leader.label(n1, "closed", "no");
        leader.update(app, LeaderFixture.replicated("app", 2, template, ""));
        run(1);
        assertEquals(n1, running().getLast().nodeId().orElseThrow());
    }

    @Test void aNodeThatRejectsATaskIsStillAvoidedInARollback() {
        start(1, "", "'FailureAction':'continue'");
        leader.rejecting.add(leader.node("n2"));
        change("\"Replicas\":1", "\"Replicas\":2");
        run(10);
        deploy("new");
        run(40);
        rollBack();
        run(20);
        assertEquals("rollback_completed", updateState());
    }

    @Test void aRepairedNodeGetsTheReplicasOfTheNextScaling() {
        start(1, "", "'Parallelism':1");
        NodeId n2 = leader.node("n2");
        leader.rejecting.add(n2);
        change("\"Replicas\":1", "\"Replicas\":2");
        run(10);
        assertEquals(n1, newest().nodeId().orElseThrow());
        leader.rejecting.clear();
        change("\"Replicas\":2", "\"Replicas\":3");
        assertEquals(n2, newest().nodeId().orElseThrow());
    }

    private NodeId loseTheStartingTaskOfAnUpdate() {
        start(1, NEVER_RESTARTED, START_FIRST);
        NodeId n2 = leader.node("n2");
        leader.setStatus(n1, Node.Availability.PAUSE);
        deploy("new");
        leader.setStatus(n1, Node.Availability.ACTIVE);
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.STARTING);
        leader.setStatus(n2, Node.State.DOWN);
        return n2;
    }

    private void failRebalance(NodeId target) {
        List<Task> before = running();
        Json.Obj plan = ask("GET", "/swarm/rebalance/plan", "");
        assertFalse(plan.arr("Moves").isEmpty());
        leader.rejecting.add(target);
        ask("POST", "/swarm/rebalance", plan.text());
        run(30);
        leader.rejecting.clear();
        assertEquals(before, running());
    }
}
