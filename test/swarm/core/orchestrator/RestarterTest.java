package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// Whether, when and how often finished tasks are replaced. (swarmkit manager/orchestrator/restart)
final class RestarterTest {
    private final LeaderFixture leader = LeaderFixtures.all();
    /// The node of all tasks.
    private NodeId node;

    @BeforeEach void aNode() {
        node = leader.node("n1");
    }

    private ServiceId service(String restart) {
        ServiceId web = leader.service("web", 1, LeaderFixtures.template("i", restart));
        leader.runAgents();
        return web;
    }

    private Task newest(ServiceId service) {
        return leader.tasks(service).getLast();
    }

    private Task end(ServiceId service, TaskState state) {
        Task task = newest(service);
        leader.report(task, state);
        return leader.current(task);
    }

    /// Fails the newest task and lets its replacement start.
    private void failAndStart(ServiceId service) {
        end(service, TaskState.FAILED);
        leader.pass(200);
        leader.runAgents();
    }

    @Test void anyReplacesFailedAndCompleteAlike() {
        for (TaskState state : List.of(TaskState.FAILED, TaskState.COMPLETE)) {
            ServiceId web = leader.service("web" + state, 1, LeaderFixtures.template("i", ""));
            leader.runAgents();
            Task old = end(web, state);
            assertEquals(TaskState.SHUTDOWN, old.desiredState());
            assertEquals(TaskState.READY, newest(web).desiredState());
            assertEquals(old.slot(), newest(web).slot());
        }
    }

    @Test void onFailureReplacesOnlyFailures() {
        ServiceId web = service("'Condition':'on-failure'");
        Task done = end(web, TaskState.COMPLETE);
        assertEquals(TaskState.SHUTDOWN, done.desiredState());
        leader.update(web, leader.view.service(web).orElseThrow().spec());
        leader.pass(60_000);
        assertEquals(List.of(done), leader.tasks(web));
        leader.update(web, LeaderFixture.replicated("web", 1, LeaderFixtures.template("j",
                "'Condition':'on-failure'"), ""));
        leader.runAgents();
        leader.pass(60_000);
        assertEquals(TaskState.RUNNING, newest(web).state());
        end(web, TaskState.FAILED);
        assertEquals(TaskState.READY, newest(web).desiredState());
    }

    @Test void noneReplacesNothingUntilTheSpecChanges() {
        ServiceId web = service("'Condition':'none'");
        Task failed = end(web, TaskState.FAILED);
        leader.update(web, leader.view.service(web).orElseThrow().spec());
        leader.pass(60_000);
        assertEquals(List.of(failed), leader.tasks(web));
        leader.update(web, LeaderFixture.replicated("web", 1,
                LeaderFixtures.template("j", "'Condition':'none'"), ""));
        leader.runAgents();
        assertEquals(TaskState.RUNNING, newest(web).state());
        assertEquals(2, leader.tasks(web).size());
    }

    @Test void finishedSlotStillCounts() {
        ServiceId web = service("'Condition':'none'");
        end(web, TaskState.COMPLETE);
        leader.update(web, LeaderFixture.replicated("web", 2,
                LeaderFixtures.template("i", "'Condition':'none'"), ""));
        assertEquals(List.of(2L), leader.desired(web).stream().map(Task::slot).toList());
    }

    @Test void replacementStartsAfterTheDelayAndNotBefore() {
        ServiceId web = service("");
        end(web, TaskState.FAILED);
        leader.runAgents();
        assertEquals(TaskState.READY, newest(web).state(), "prepared while the delay passes");
        leader.pass(4_990);
        assertEquals(TaskState.READY, newest(web).desiredState());
        leader.pass(10);
        assertEquals(TaskState.RUNNING, newest(web).desiredState());
    }

    @Test void longDelayGoesOnUnderNewLeadersWhateverTheirClocksSay() {
        ServiceId web = service("'Delay':60000000000");
        end(web, TaskState.FAILED);
        for (long behindMs : List.of(180_000L, -180_000L)) {
            leader.pass(20_000);
            leader.clockBehindMs = behindMs;
            leader.elect();
        }
        leader.pass(19_990);
        assertEquals(TaskState.READY, newest(web).desiredState());
        leader.pass(10);
        assertEquals(TaskState.RUNNING, newest(web).desiredState());
    }

    @Test void replacementThatFailsBeforeItsStartWaitsForIt() {
        ServiceId web = service("");
        end(web, TaskState.FAILED);
        Task second = end(web, TaskState.REJECTED);
        assertEquals(2, leader.tasks(web).size(), "no tight loop");
        leader.pass(5_000);
        assertEquals(TaskState.SHUTDOWN, leader.current(second).desiredState());
        assertEquals(3, leader.tasks(web).size());
        assertEquals(TaskState.READY, newest(web).desiredState());
    }

    @Test void replacementOnANodeThatIsLostBeforeItsStartIsReplaced() {
        ServiceId web = service("");
        end(web, TaskState.FAILED);
        leader.runAgents();
        Task second = newest(web);
        leader.setStatus(node, Node.State.DOWN);
        leader.node("n2");
        leader.pass(5_000);
        leader.runAgents();
        assertEquals(TaskState.RUNNING, newest(web).state());
        assertEquals(Optional.empty(), leader.view.task(second.id()));
    }

    @Test void crashLoopRestartsOncePerDelayAndKeepsItsHistoryShort() {
        ServiceId web = service("");
        int made = 0;
        for (int i = 0; i < 40; i++) {
            leader.runAgents();
            if (newest(web).state() == TaskState.RUNNING) {
                end(web, TaskState.FAILED);
                made++;
            }
            leader.pass(1_000);
            assertTrue(leader.tasks(web).size() <= 6, "history is bounded");
        }
        assertEquals(8, made);
    }

    @Test void attemptsAreCountedPerSlotAndAnewForEachSpec() {
        ServiceId web = service("'MaxAttempts':1,'Delay':100000000");
        failAndStart(web);
        assertEquals(TaskState.RUNNING, newest(web).state());
        end(web, TaskState.FAILED);
        leader.pass(10_000);
        assertEquals(List.of(), leader.desired(web));
        leader.update(web, LeaderFixture.replicated("web", 1,
                LeaderFixtures.template("j", "'MaxAttempts':1,'Delay':100000000"), ""));
        leader.runAgents();
        failAndStart(web);
        assertEquals(TaskState.RUNNING, newest(web).state());
        end(web, TaskState.FAILED);
        assertEquals(List.of(), leader.desired(web));
    }

    @Test void attemptsTravelWithTheTaskAndThoseOfItsAgentCountOnce() {
        ServiceId web = service("'MaxAttempts':3,'Delay':100000000");
        failAndStart(web);
        Task second = newest(web);
        assertEquals(1, second.status().attempts());
        leader.write(new Change.TaskUpdate(
                second.withStatus(second.status().withRun(2).withAttempts(2))));
        leader.elect();
        failAndStart(web);
        assertEquals(3, newest(web).status().attempts());
        end(web, TaskState.FAILED);
        assertEquals(List.of(), leader.desired(web));
    }

    @Test void newLeaderCountsTheSameAttempts() {
        ServiceId web = service("'MaxAttempts':2,'Delay':100000000");
        failAndStart(web);
        leader.elect();
        failAndStart(web);
        assertEquals(TaskState.RUNNING, newest(web).state());
        leader.elect();
        end(web, TaskState.FAILED);
        assertEquals(List.of(), leader.desired(web));
    }

    @Test void newLeaderDoesNotTakeOtherSlotsForRestarts() {
        ServiceId web = leader.service("web", 4,
                LeaderFixtures.template("i", "'MaxAttempts':1,'Delay':100000000"));
        leader.runAgents();
        leader.elect();
        for (Task task : leader.desired(web)) {
            leader.report(task, TaskState.FAILED);
        }
        assertEquals(4, leader.desired(web).size());
    }

    @Test void onlyRestartsWithinTheWindowCount() {
        ServiceId web = service("'MaxAttempts':1,'Window':500000000,'Delay':1000000");
        failAndStart(web);
        leader.pass(1_000);
        failAndStart(web);
        assertEquals(TaskState.RUNNING, newest(web).state(), "the first restart was long ago");
        end(web, TaskState.FAILED);
        leader.pass(10_000);
        assertEquals(List.of(), leader.desired(web));
    }

    @Test void rejectedAndFailedTasksAreReplacedAtTheStartOfALeader() {
        ServiceId web = leader.service("web", 2, LeaderFixtures.template("i", ""));
        leader.runAgents();
        List<Task> tasks = leader.tasks(web);
        leader.now++;
        leader.apply(new Change.Update(tasks.getFirst().withStatus(
                        tasks.getFirst().status()
                        .withState(leader.wallClock(), TaskState.FAILED, ""))),
                new Change.Update(tasks.getLast().withStatus(
                        tasks.getLast().status()
                        .withState(leader.wallClock(), TaskState.REJECTED, ""))));
        leader.elect();
        assertEquals(4, leader.tasks(web).size());
        for (Task task : tasks) {
            assertEquals(TaskState.SHUTDOWN, leader.current(task).desiredState());
        }
        assertTrue(leader.desired(web).stream()
                .allMatch(task -> task.desiredState() == TaskState.READY));
    }

    /// All tasks are lost just after an update to a version that does not start.
    @Test void replacementsOfAnotherVersionAreWatchedAsItsUpdate() {
        String back = "'UpdateConfig':{'FailureAction':'rollback','MaxFailureRatio':0.5}";
        ServiceId web = leader.service("web",
                LeaderFixture.replicated("web", 2, LeaderFixtures.template("i", ""), back));
        leader.runAgents();
        leader.apply(new Change.Update(leader.view.service(web).orElseThrow().withSpec(
                LeaderFixture.replicated("web", 2, LeaderFixtures.template("bad", ""), back),
                Optional.empty())));
        leader.now++;
        for (Task task : leader.tasks(web)) {
            leader.apply(new Change.Update(task.withStatus(
                    task.status().withState(leader.wallClock(), TaskState.FAILED, ""))));
        }
        leader.settle();
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), update(web));
        for (int i = 0; i < 300; i++) {
            leader.runAgents("bad");
            leader.pass(100);
        }
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), update(web));
        assertTrue(leader.desired(web).stream()
                .allMatch(task -> task.state() == TaskState.RUNNING));
    }

    private Optional<UpdateStatus.State> update(ServiceId service) {
        return leader.view.service(service).flatMap(Service::updateStatus).map(UpdateStatus::state);
    }
}
