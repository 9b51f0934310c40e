package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.NewTask;
import swarm.core.store.Change;
import swarm.json.Json;

/// Jobs run to completion. (swarmkit manager/orchestrator/jobs)
final class JobLoopTest {
    private static final ServiceId JOB = new ServiceId("job");
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId n1 = leader.node("n1");
    private final NodeId n2 = leader.node("n2");

    private void job(String mode, String restart) {
        create(mode, LeaderFixtures.template("i", restart));
    }

    private void create(String mode, String template) {
        ServiceSpec spec = LeaderFixture.spec("job",
                "'Mode':{" + mode + "},'TaskTemplate':{" + template + "}");
        leader.write(new Change.Create(new Service(JOB, Version.NONE, Instant.EPOCH, Instant.EPOCH,
                spec, Optional.empty(), Service.Endpoint.NONE, Optional.empty(), Optional.of(
                        new Service.JobStatus(Version.NONE, Instant.EPOCH)), Version.NONE)));
        leader.runAgents();
    }

    private List<Task> running() {
        return leader.tasks(JOB).stream().filter(task -> task.state() == TaskState.RUNNING)
                .toList();
    }

    private long count(TaskState state) {
        return leader.tasks(JOB).stream().filter(task -> task.state() == state).count();
    }

    private void end(TaskState state) {
        leader.report(running().getFirst(), state);
        leader.runAgents();
    }

    /// "should create MaxConcurrent number of tasks", "should create no more than the tasks needed
    /// to reach TotalCompletions", "should assign each task to a unique slot".
    @Test void jobRunsAtMostMaxConcurrentTasks() {
        job("'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':3}", "");
        assertEquals(2, running().size());
        assertTrue(running().stream().allMatch(t -> t.desiredState() == TaskState.COMPLETE));
        end(TaskState.COMPLETE);
        assertEquals(2, running().size());
        end(TaskState.COMPLETE);
        assertEquals(1, running().size());
        end(TaskState.COMPLETE);
        leader.pass(60_000);
        assertEquals(List.of(1L, 2L, 3L),
                leader.tasks(JOB).stream().map(Task::slot).sorted().toList());
        assertEquals(3, count(TaskState.COMPLETE));
    }

    /// "should only restart tasks MaxAttempt times", "should not restart tasks if the Condition is
    /// RestartOnNone".
    @Test void failedTaskIsRestartedAsOftenAsItsPolicyAllows() {
        job("'ReplicatedJob':{}", "'MaxAttempts':2,'Delay':1000000000");
        for (int i = 0; i < 3; i++) {
            end(TaskState.FAILED);
            leader.pass(1_100);
            leader.runAgents();
        }
        leader.setStatus(n1, Node.Availability.PAUSE);
        leader.pass(60_000);
        assertEquals(3, leader.tasks(JOB).size());
        assertEquals(3, count(TaskState.FAILED));
    }

    /// The newest task of a slot is the one created last, whatever the leaders' clocks say.
    @Test void nextLeaderWhoseClockIsBehindReplacesOnce() {
        job("'ReplicatedJob':{}", "");
        leader.clockBehindMs = 3_600_000;
        leader.elect();
        end(TaskState.FAILED);
        leader.pass(5_000);
        leader.runAgents();
        assertEquals(2, leader.tasks(JOB).size());
        end(TaskState.COMPLETE);
        assertEquals(2, leader.tasks(JOB).size());
    }

    /// Replacing them takes several decisions. No task counts as restarted before it is.
    @Test void tasksThatFailTogetherAreEachRestartedOnce() {
        job("'ReplicatedJob':{'MaxConcurrent':150,'TotalCompletions':150}",
                "'MaxAttempts':1,'Delay':0");
        leader.apply(running().stream().map(task -> new Change.Update(task.withStatus(
                task.status().withState(leader.wallClock(), TaskState.FAILED, ""))))
                .toArray(Change[]::new));
        leader.pass(1_000);
        leader.runAgents();
        assertEquals(150, running().size());
    }

    /// "should remove all tasks belonging to the previous service iteration".
    @Test void changedSpecStartsANewIteration() {
        job("'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':2}", "");
        end(TaskState.COMPLETE);
        Task before = running().getFirst();
        Service job = leader.view.service(JOB).orElseThrow();
        leader.write(new Change.Update(job.withSpec(job.spec(), Optional.empty())
                .nextJobIteration(Instant.EPOCH)));
        assertEquals(TaskState.REMOVE, leader.current(before).desiredState());
        assertTrue(NewTask.isOutdated(before, leader.view.service(JOB).orElseThrow(), leader.view));
        leader.runAgents();
        assertEquals(2, running().size());
        assertTrue(running().stream().allMatch(
                task -> task.jobIteration().equals(Optional.of(new Version(1)))));
    }

    @Test void taskOfALostNodeRunsOnAnotherOnlyAfterADrain() {
        job("'ReplicatedJob':{}", "");
        Task first = running().getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(3_600_000);
        leader.runAgents();
        assertEquals(List.of(first), running());
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.pass(30_000);
        leader.runAgents();
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        assertEquals(List.of(Optional.of(n2)), running().stream().map(Task::nodeId).toList());
    }

    @Test void taskThatMustNotBeRestartedEndsWithItsNode() {
        job("'ReplicatedJob':{}", "'Condition':'none'");
        Task first = running().getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(29_000);
        assertEquals(first, leader.current(first));
        leader.pass(1_000);
        leader.setStatus(n1, Node.State.READY);
        assertEquals(List.of(TaskState.SHUTDOWN),
                leader.tasks(JOB).stream().map(Task::desiredState).toList());
    }

    @Test void taskCompletesOnADrainedNode() {
        job("'ReplicatedJob':{}", "");
        Task first = running().getFirst();
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.pass(3_600_000);
        assertEquals(List.of(first), leader.tasks(JOB));
    }

    @Test void taskOnADrainedNodeOutlastsOnlyAShortLossOfThatNode() {
        createWithDataThatMayBeLeft();
        Task first = running().getFirst();
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(29_000);
        leader.runAgents();
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(List.of(first), leader.tasks(JOB));
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(30_000);
        leader.runAgents();
        assertEquals(List.of(Optional.of(n2)),
                running().stream().filter(Task::wanted).map(Task::nodeId).toList());
    }

    private void createWithDataThatMayBeLeft() {
        create("'ReplicatedJob':{}},'Labels':{'swarm.data':'local'",
                "'ContainerSpec':{'Image':'i','Mounts':[{'Source':'/srv'}]}");
    }

    @Test void taskWithDataOutlastsAShortLossOfItsNode() {
        createWithDataThatMayBeLeft();
        Task first = running().getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(119_000);
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(List.of(first), leader.tasks(JOB));
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(120_000);
        leader.runAgents();
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        assertEquals(List.of(Optional.of(n2)), running().stream().map(Task::nodeId).toList());
    }

    /// The container fails while its node is drained, before the agent has been told to stop it.
    @Test void taskThatFailsDuringADrainIsReplaced() {
        job("'GlobalJob':{}", "");
        Task first = running().getFirst();
        NodeId node = first.nodeId().orElseThrow();
        leader.setStatus(node, Node.Availability.DRAIN);
        leader.report(first, TaskState.FAILED);
        leader.setStatus(node, Node.Availability.ACTIVE);
        leader.runAgents();
        assertEquals(2, running().size());
    }

    /// "should create a task for each node", "should only create tasks for nodes that need them".
    @Test void globalJobCompletesOnceOnEachNode() {
        job("'GlobalJob':{}", "");
        assertEquals(2, running().size());
        end(TaskState.COMPLETE);
        end(TaskState.COMPLETE);
        leader.setStatus(n2, Node.State.DOWN);
        leader.setStatus(n2, Node.State.READY);
        assertEquals(0, running().size());
        leader.node("n3");
        leader.runAgents();
        assertEquals(1, running().size());
        leader.remove(JOB);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(List.of(), leader.tasks(JOB));
    }

    /// Docker's client lists no service at all if one has a negative count.
    @Test void lateResultOfAGlobalJobCountsAsCompleted() {
        job("'GlobalJob':{}", "");
        List<Task> tasks = running();
        leader.setStatus(n1, Node.Availability.DRAIN);
        tasks.forEach(task -> leader.report(task, TaskState.COMPLETE));
        leader.setStatus(n1, Node.Availability.ACTIVE);
        leader.runAgents();
        assertEquals(0, status().num("DesiredTasks"));
        assertEquals(2, status().num("CompletedTasks"));
        for (Json task : get("/tasks").asArr()) {
            assertEquals("complete", task.asObj().str("DesiredState"));
        }
    }

    @Test void lostTaskAndItsReplacementAreOneCompletion() {
        job("'ReplicatedJob':{'MaxConcurrent':1,'TotalCompletions':2}", "");
        Task lost = running().getFirst();
        leader.setStatus(lost.nodeId().orElseThrow(), Node.State.DOWN);
        leader.setStatus(lost.nodeId().orElseThrow(), Node.Availability.DRAIN);
        leader.pass(60_000);
        leader.runAgents();
        assertEquals(2, running().size());
        running().forEach(task -> leader.report(task, TaskState.COMPLETE));
        assertEquals(1, status().num("CompletedTasks"));
    }

    private Json.Obj status() {
        return get("/services?status=true").asArr().getFirst().asObj().obj("ServiceStatus");
    }

    private Json get(String target) {
        return Json.parseOrNull(LeaderFixtures.ask(leader, "GET", target, "").body());
    }
}
