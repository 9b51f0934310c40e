package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// Which tasks are deleted, and when. (swarmkit manager/orchestrator/taskreaper)
final class TaskReaperTest {
    /// Runs only the reaper: no task is replaced or scheduled.
    private final LeaderFixture leader = new LeaderFixture(() -> List.of(new TaskReaper()));

    private void history(long limit) {
        leader.configure(limit);
    }

    private TaskId task(ServiceId service, long slot, TaskState state, TaskState desired) {
        leader.now++;
        Service of = leader.view.service(service).orElseThrow();
        Change.Create made = LeaderFixtures.task(Slot.numbered(of.id(), slot), of, desired,
                leader.view, new Moment(leader.now, leader.wallClock(), new Random(leader.now)));
        if (made.object() instanceof Task task) {
            Task placed = state.before(TaskState.ASSIGNED) ? task : task.withNode(new NodeId("n1"));
            leader.write(new Change.Create(placed.withStatus(
                    task.status().withState(leader.wallClock(), state, ""))));
        }
        return new TaskId(made.object().key());
    }

    private List<TaskId> left(ServiceId service) {
        return leader.tasks(service).stream().map(Task::id).toList();
    }

    @Test void onlyDeadTasksAboveTheLimitAreDeleted() {
        leader.node("n1");
        history(0);
        for (TaskState state : List.of(TaskState.NEW, TaskState.PENDING, TaskState.ASSIGNED,
                TaskState.ACCEPTED, TaskState.PREPARING, TaskState.READY, TaskState.STARTING,
                TaskState.RUNNING, TaskState.COMPLETE, TaskState.SHUTDOWN, TaskState.FAILED,
                TaskState.REJECTED, TaskState.ORPHANED)) {
            ServiceId web = leader.service("web" + state, 0, "");
            task(web, 1, state, TaskState.SHUTDOWN);
            TaskId wanted = task(web, 1, state.before(TaskState.ASSIGNED) ? TaskState.ASSIGNED
                    : state, TaskState.RUNNING);
            leader.pass(1_000);
            boolean kept = !state.before(TaskState.ASSIGNED) && !state.after(TaskState.RUNNING);
            assertEquals(kept ? 2 : 1, left(web).size(), "dead in " + state);
            assertEquals(wanted, left(web).getLast(), "what is wanted stays, whatever its state");
        }
    }

    @Test void oldestTasksOfEachSlotAreDeletedFirst() {
        history(2);
        ServiceId web = leader.service("web", 0, "");
        List<TaskId> made = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            made.add(task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN));
            made.add(task(web, 2, TaskState.FAILED, TaskState.SHUTDOWN));
        }
        leader.pass(1_000);
        assertEquals(made.subList(2, 6), left(web));
    }

    /// If the task were in a transaction twice, the whole transaction would be refused.
    @Test void removedTaskIsDeletedOnceWithItsHistory() {
        history(0);
        leader.node("n1");
        ServiceId web = leader.service("web", 0, "");
        task(web, 1, TaskState.FAILED, TaskState.REMOVE);
        task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        TaskId newest = task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        leader.pass(1_000);
        assertEquals(List.of(newest), left(web));
    }

    @Test void currentTaskCountsInTheHistory() {
        history(2);
        ServiceId web = leader.service("web", 0, "");
        task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        TaskId second = task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        TaskId third = task(web, 1, TaskState.RUNNING, TaskState.RUNNING);
        leader.pass(1_000);
        assertEquals(List.of(second, third), left(web));
    }

    @Test void historyIsOneLongerThanTheRestartLimit() {
        history(1);
        ServiceId web = leader.service("web", 0, "'RestartPolicy':{'MaxAttempts':2}");
        for (int i = 0; i < 5; i++) {
            task(web, 1, TaskState.SHUTDOWN, TaskState.SHUTDOWN);
        }
        leader.pass(1_000);
        assertEquals(3, left(web).size());
    }

    @Test void negativeLimitKeepsTheWholeHistory() {
        history(-1);
        ServiceId web = leader.service("web", 0, "");
        for (int i = 0; i < 9; i++) {
            task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        }
        leader.pass(1_000);
        assertEquals(9, left(web).size());
    }

    @Test void removedTasksAreDeletedOnceTheyStopped() {
        leader.node("n1");
        ServiceId web = leader.service("web", 0, "");
        TaskId running = task(web, 1, TaskState.RUNNING, TaskState.REMOVE);
        task(web, 2, TaskState.SHUTDOWN, TaskState.REMOVE);
        task(web, 3, TaskState.PENDING, TaskState.REMOVE);
        leader.pass(1_000);
        assertEquals(List.of(running), left(web));
        leader.report(leader.tasks(web).getFirst(), TaskState.SHUTDOWN);
        leader.pass(1_000);
        assertEquals(List.of(), left(web));
    }

    @Test void removedTaskOfADeletedNodeIsDeleted() {
        NodeId n1 = leader.node("n1");
        ServiceId web = leader.service("web", 0, "");
        task(web, 1, TaskState.RUNNING, TaskState.REMOVE);
        leader.pass(1_000);
        assertEquals(1, left(web).size());
        leader.write(Change.Delete.of(leader.view.node(n1).orElseThrow()));
        leader.pass(1_000);
        assertEquals(List.of(), left(web));
    }

    @Test void newLeaderDeletesTheHistoryLeftByTheOld() {
        history(1);
        ServiceId web = leader.service("web", 0, "");
        for (int i = 0; i < 3; i++) {
            task(web, 1, TaskState.FAILED, TaskState.SHUTDOWN);
        }
        leader.elect();
        leader.pass(250);
        assertEquals(1, left(web).size());
    }

    @Test void historyIsDeletedInBatches() {
        history(1);
        ServiceId web = leader.service("web", 0, "");
        for (int slot = 1; slot <= 300; slot++) {
            task(web, slot, TaskState.FAILED, TaskState.SHUTDOWN);
            task(web, slot, TaskState.FAILED, TaskState.SHUTDOWN);
            task(web, slot, TaskState.RUNNING, TaskState.RUNNING);
        }
        leader.pass(1_000);
        assertEquals(300, left(web).size());
    }
}
