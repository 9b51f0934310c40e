package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.json.Json;

/// Stories of releases that meet an absent node, a bad version, or each other.
final class ReleaseStoriesTest extends AppStories {
    private static final String GLOBAL = "'Global':{}";
    private static final String PAUSES = "'FailureAction':'pause'";
    private static final String ROLLS_BACK = "'FailureAction':'rollback'";

    @Test void releasesPassAReplicaThatWaitsForANode() {
        NodeId n3 = onePerNode();
        leader.setStatus(n3, Node.Availability.DRAIN);
        for (String image : List.of("second", "third")) {
            deploy(image);
            run(30);
            assertEquals(List.of(image, image), images());
            assertEquals("updating", updateState());
        }
        leader.setStatus(n3, Node.Availability.ACTIVE);
        run(30);
        assertEquals(List.of("third", "third", "third"), images());
        assertEquals("completed", updateState());
    }

    @Test void aReplicaThatLosesItsNodeInItsTurnTakesAnotherTurnLater() {
        onePerNode();
        deploy("new");
        NodeId lost = newest().nodeId().orElseThrow();
        leader.setStatus(lost, Node.State.DOWN);
        assertEquals(2, leader.desired(app).stream().filter(this::isNew).count());
        leader.setStatus(lost, Node.State.READY);
        leader.desired(app).stream().filter(this::isNew)
                .forEach(task -> leader.report(task, TaskState.READY));
        assertEquals(2, running().stream().filter(Task::wanted).count(), "one at a time");
        run(30);
        assertEquals(List.of("new", "new", "new"), images());
    }

    @Test void anUpdateStopsNoSecondReplicaWhileTheHostOfTheFirstIsBrieflyAway() {
        onePerNode();
        deploy("new");
        NodeId away = newest().nodeId().orElseThrow();
        leader.report(newest(), TaskState.READY);
        leader.setStatus(away, Node.State.DOWN);
        run(25);
        assertEquals(List.of("old", "old"), images());
        run(30);
        assertEquals(List.of("new", "new"), images(), "a long absence delays no other replica");
    }

    @Test void anUpdateStopsNoSecondReplicaWhileTheHostOfAStartingTaskIsBrieflyAway() {
        onePerNode();
        deploy("new");
        Task next = newest();
        leader.report(next, TaskState.READY);
        running().stream().filter(Task::shouldStop)
                .forEach(old -> leader.report(old, TaskState.SHUTDOWN));
        assertTrue(leader.current(next).mayStart());
        leader.setStatus(next.nodeId().orElseThrow(), Node.State.DOWN);
        run(25);
        assertEquals(List.of("old", "old"), images());
        run(30);
        assertEquals(List.of("new", "new"), images());
    }

    @ParameterizedTest
    @ValueSource(strings = {"'Replicated':{'Replicas':3}", GLOBAL})
    void anUpdateKeepsItsDelayWhenTheHostOfTheNewTaskIsLost(String mode) {
        leader.node("n2");
        leader.node("n3");
        createAs(mode, mode.equals(GLOBAL) ? "'Placement':{}" : "'Placement':{'MaxReplicas':1}",
                "'Delay':60000000000");
        run(10);
        deploy("new");
        run(5);
        leader.setStatus(newest().nodeId().orElseThrow(), Node.State.DOWN);
        run(50);
        assertEquals(List.of("old", "old"), images());
        run(100);
        assertEquals(List.of("new", "new"), images(), "the delay ends without the host");
    }

    @Test void releasesPassAReplicaThatWaitsForALostWriter() {
        leader.node("n2");
        create(2, DataFixture.NFS, "", PAUSES);
        change("\"Labels\":\\{\\}", "\"Labels\":{\"swarm.data-wait\":\"forever\"}");
        run(10);
        leader.setStatus(n1, Node.State.DOWN);
        deploy("new");
        run(20);
        assertEquals(List.of("new"), images());
        assertEquals("updating", updateState());
        leader.setStatus(n1, Node.State.READY);
        run(20);
        assertEquals(List.of("new", "new"), images());
        assertEquals("completed", updateState());
    }

    private boolean isNew(Task task) {
        return task.spec().container().image().equals("new");
    }

    private NodeId onePerNode() {
        leader.node("n2");
        NodeId n3 = leader.node("n3");
        createAs("'Replicated':{'Replicas':3}", "'Placement':{'MaxReplicas':1}", PAUSES);
        run(10);
        return n3;
    }

    @Test void aPausedUpdateKeepsNoVersionWhoseProgramFailsAtOnce() {
        create(3, "", "", PAUSES);
        leader.runAgents();
        crashAll();
        correctWithOneFailure();
    }

    @Test void aPausedUpdateKeepsNoVersionWhoseImageIsMissing() {
        missingImage = "old";
        create(3, "", "", PAUSES);
        run(2);
        correctWithOneFailure();
    }

    private void correctWithOneFailure() {
        deploy("new");
        Task first = leader.desired(app).stream().filter(this::isNew).findFirst().orElseThrow();
        leader.report(first, TaskState.READY);
        leader.report(first, TaskState.FAILED);
        run(30);
        assertEquals("paused", updateState());
        assertEquals(List.of("new", "new", "new"), images());
    }

    @Test void aVersionThatHasServedIsKeptHoweverOftenItFailsLater() {
        start(2, "", PAUSES);
        deploy("good");
        run(10);
        deploy("missing");
        for (int i = 0; i < 3; i++) {
            run(6);
            assertEquals(List.of("good", "good"), images());
            crashAll();
        }
    }

    @Test void aReturningNodeDoesNotUndoACompletedUpdate() {
        rejectOnAReturningNode("any");
    }

    @Test void aReturningNodeGetsATaskThatRunsOnceAfterARejection() {
        rejectOnAReturningNode("none");
    }

    @Test void aSlotThatHasGivenUpPausesTheUpdateAlsoWhileItsNodeIsDown() {
        NodeId n2 = leader.node("n2");
        createAs(GLOBAL, "'RestartPolicy':{'Condition':'none'}", "'FailureAction':'continue'");
        run(10);
        leader.rejecting.add(n2);
        deploy("new");
        run(2);
        leader.setStatus(n2, Node.State.DOWN);
        run(20);
        assertEquals("paused", updateState());
    }

    private void rejectOnAReturningNode(String condition) {
        NodeId n2 = leader.node("n2");
        createAs(GLOBAL, "'RestartPolicy':{'Condition':'" + condition + "'}", ROLLS_BACK);
        run(10);
        leader.setStatus(n2, Node.State.DOWN);
        deploy("new");
        run(30);
        Json.Obj completed = ask("GET", "/services/app", "").obj("UpdateStatus");
        assertEquals("completed", completed.str("State"));
        leader.rejecting.add(n2);
        leader.setStatus(n2, Node.State.READY);
        run(10);
        leader.rejecting.clear();
        run(30);
        assertEquals(completed, ask("GET", "/services/app", "").obj("UpdateStatus"));
        assertEquals(List.of("new", "new"), images());
    }

    @Test void aGlobalUpdateWaitsUntilANodeHasTriedIt() {
        createAs(GLOBAL, "'RestartPolicy':{}", ROLLS_BACK);
        run(10);
        leader.setStatus(n1, Node.State.DOWN);
        deploy("missing");
        run(60);
        assertEquals("updating", updateState());
        leader.setStatus(n1, Node.State.READY);
        run(30);
        assertEquals("rollback_completed", updateState());
        assertEquals(List.of("old"), images());
    }

    @Test void aGlobalTaskThatRunsOnceReturnsAfterAQuickReboot() {
        createAs(GLOBAL, "'RestartPolicy':{'Condition':'none'}", PAUSES);
        run(10);
        Task task = newest();
        leader.write(new Change.Update(task.withStatus(task.status()
                .withState(leader.wallClock(), TaskState.FAILED, "")
                .withProblem(Problem.Kind.INTERRUPTED.of("the host was restarted")))));
        run(10);
        assertEquals(List.of("old"), images());
    }

    @Test void theWorkOfADroppedStandInIsNotRepeatedWithoutHistory() {
        leader.configure(0);
        start(1, "'Condition':'on-failure'", PAUSES);
        Task first = newest();
        NodeId n2 = leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        Task standIn = newest();
        assertEquals(n2, standIn.nodeId().orElseThrow());
        leader.setStatus(n1, Node.State.READY);
        assertTrue(leader.current(standIn).shouldStop());
        leader.report(standIn, TaskState.COMPLETE);
        deploy("missing");
        run(10);
        leader.report(first, TaskState.FAILED);
        run(30);
        assertEquals(List.of(), images());
    }

    @Test void completedWorkIsNotRepeatedByAnUpdateThatContinues() {
        start(1, "'Condition':'on-failure'", "'Order':'start-first','FailureAction':'continue'");
        deploy("new");
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.COMPLETE);
        run(60);
        assertEquals("paused", updateState());
        assertEquals(List.of("old"), images());
    }

    @Test void aVersionThatExitsAtOnceBesideALostTaskPausesItsUpdate() {
        start(1, "'Condition':'on-failure'", "'Order':'start-first'");
        leader.node("n2");
        deploy("new");
        leader.setStatus(n1, Node.State.DOWN);
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.COMPLETE);
        run(60);
        assertEquals("paused", updateState());
    }

    @Test void completedWorkIsNotRepeatedWhenTheOldVersionFails() {
        start(1, "'Condition':'on-failure'", "'Order':'start-first'");
        Task old = newest();
        deploy("new");
        leader.report(newest(), TaskState.READY);
        leader.report(newest(), TaskState.COMPLETE);
        leader.report(old, TaskState.FAILED);
        run(60);
        assertEquals(List.of(), images());
    }

    @Test void onlyAChangeOfTheSpecRefusesAWrite() {
        start(2, "", PAUSES);
        long beforeRelease = version();
        deploy("new");
        long whileUpdating = version();
        run(30);
        assertTrue(version() > whileUpdating);
        assertEquals(500, rollBackAt(beforeRelease));
        assertEquals(500, rollBackAt(version() + 1));
        assertEquals(200, rollBackAt(whileUpdating));
        assertEquals(500, rollBackAt(whileUpdating));
    }

    /// The client would send the bad version again.
    @Test void anAutomaticRollbackRefusesAWriteOfTheSpecBeforeIt() {
        start(1, "", ROLLS_BACK);
        deploy("missing");
        Json.Obj read = ask("GET", "/services/app", "");
        run(30);
        assertEquals(500, LeaderFixtures.ask(leader, "POST", "/services/app/update?version="
                + read.obj("Version").num("Index"), read.obj("Spec").text()).status());
    }

    private long version() {
        return ask("GET", "/services/app", "").obj("Version").num("Index");
    }

    private int rollBackAt(long version) {
        return LeaderFixtures.ask(leader, "POST",
                "/services/app/update?rollback=previous&version=" + version,
                ask("GET", "/services/app", "").obj("Spec").text()).status();
    }

    private void createAs(String mode, String template, String update) {
        app = new ServiceId(ask("POST", "/services/create", """
                {'Name':'app','Mode':{%s},'TaskTemplate':{'ContainerSpec':{'Image':'old'},%s},
                'UpdateConfig':{'Parallelism':1,%s}}""".formatted(mode, template, update))
                .str("ID"));
    }
}
