package swarm.core.decisions;

import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.api.SlotWait;
import swarm.core.model.LoggedTask;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;
import swarm.runtime.LogLine;

/// The lines for the changes of slots and of their tasks. `view` has the changes.
///
/// Each line is in the series of its origin: of the node if that has failed its tasks, and
/// otherwise of the service. So a flood is counted, and hides no other incident.
record SlotLines(View view, Consumer<LogLine> log) {
    /// The lines of one service before they are counted. Three show that a failure repeats.
    private static final int SERVICE_LINES_MAX = 3;
    /// The same for one node. They show where the tasks of a small host have gone.
    private static final int NODE_LINES_MAX = 10;

    private record TaskFailed(String slot, String node, String kind, long exitCode,
            TaskId task) { }

    /// The node has restarted the task by itself, while no manager answered.
    private record TaskRestartedByNode(String slot, String node, long restarts, TaskId task) { }

    /// `task` on the node `to` does the slot's work now. `data` names what it has left behind.
    private record TaskReplaced(String slot, String from, String to, String cause, String data,
            TaskId task) { }

    private record SlotGaveUp(String slot, String node, String cause) { }

    private record SlotWaitsForData(String slot, String node, String cause) { }

    void onTask(Task old, Task task) {
        long restarts = task.status().run() - old.status().run();
        if (restarts > 0) {
            logForNode("restarted", node(task), task, LogLine.warning(
                    new TaskRestartedByNode(slot(task), node(task), restarts, task.id())));
        }
        boolean hasJustEnded = !old.state().terminal() || restarts > 0;
        if (hasJustEnded && hasFailed(task) && (old.wanted() || old.has(Problem.Kind.UNHEALTHY))) {
            onFailed(task);
        }
        newDataWait(old, task).ifPresent(wait -> onDataWait(task, wait));
    }

    /// `before` is empty for a slot that has had only its first task.
    void onRecord(Optional<SlotRoles> before, SlotRecord record) {
        Optional<Task> last = record.roles().flatMap(now -> now.own().task()).flatMap(view::task);
        if (last.isEmpty()) {
            return;
        }
        Task task = last.get();
        Optional<SlotRoles> old = before.filter(roles -> roles.service().equals(task.serviceId()));
        old.flatMap(roles -> replacedBy(task, roles))
                .ifPresent(former -> onReplaced(former, task, record));
        SlotRoles.Phase phase = record.roles().orElseThrow().restarts().phase();
        if (old.filter(roles -> roles.restarts().phase() == phase).isEmpty()) {
            onPhase(task, phase);
        }
    }

    /// Returns the task whose place this one has just taken. An update clears the last task of a
    /// slot whose version has failed, so the history is asked then.
    private Optional<Task> replacedBy(Task task, SlotRoles before) {
        if (before.own().task().isEmpty() && before.progress().isPresent()) {
            return view.tasksIn(Slot.of(task)).stream().filter(Task::shouldStop)
                    .filter(Task::hasRun).max(Task.BY_AGE);
        }
        return before.own().task().filter(id -> !id.equals(task.id())).flatMap(view::task);
    }

    private void onFailed(Task task) {
        String kind = LoggedTask.kind(task.status());
        long exitCode = LoggedTask.exitCode(task.status());
        LogLine line =
                LogLine.warning(new TaskFailed(slot(task), node(task), kind, exitCode, task.id()));
        if (task.has(Problem.Kind.INTERRUPTED)) {
            logForNode("failed", node(task), task, line);
        } else {
            logForService("failed " + kind, task, line);
        }
    }

    /// Returns the wait that begins with a change. The scheduler stores the wait for a node. The
    /// wait for a lost writer of shared data is not stored, and begins when the task is prepared.
    private Optional<Problem> newDataWait(Task old, Task task) {
        if (task.has(Problem.Kind.DATA_AWAITED)) {
            return task.problem().filter(_ -> !old.status().err().equals(task.status().err()));
        }
        boolean justPrepared = task.state() == TaskState.READY && old.state() != TaskState.READY;
        if (justPrepared && Storage.of(task.spec(), task.serviceLabels()) == Storage.SHARED) {
            return view.task(task.id()).flatMap(stored -> SlotWait.waitForWriter(view, stored));
        }
        return Optional.empty();
    }

    /// The wait for a daemon that restarts in order is not an incident.
    private void onDataWait(Task task, Problem wait) {
        boolean restarts = view.nodeTable().named(wait.subject()).stream()
                .anyMatch(node -> node.description().stopping() && !node.down());
        logForNode("waits", wait.subject(), task, LogLine.warningIf(!restarts,
                new SlotWaitsForData(slot(task), wait.subject(), wait.cause())));
    }

    /// The incident that has led to a replacement has its own warning. Lost data is a new one.
    private void onReplaced(Task former, Task task, SlotRecord record) {
        Optional<String> ofNode = causeInNode(former);
        String cause = ofNode.orElseGet(() -> causeInService(former, task, record));
        boolean hasMoved = !former.nodeId().equals(task.nodeId());
        String data = hasMoved ? record.noteFor(task).map(Problem::cause).orElse("") : "";
        LogLine line = LogLine.warningIf(!data.isEmpty(),
                new TaskReplaced(slot(task), node(former), node(task), cause, data, task.id()));
        if (ofNode.isPresent()) {
            logForNode(data.isEmpty() ? cause : "left data", node(former), task, line);
        } else {
            logForService(cause, task, line);
        }
    }

    private Optional<String> causeInNode(Task former) {
        Optional<Node> node = view.nodeOf(former);
        if (former.endedByItself()) {
            return Optional.empty();
        }
        if (node.isEmpty() || node.get().left()) {
            return Optional.of("its node has left the swarm");
        }
        if (node.get().invalid()) {
            return Optional.of(node.get().down() ? "its node is down" : "its node is drained");
        }
        if (isUnfit(former)) {
            return Optional.of("its node no longer meets the constraints");
        }
        return former.has(Problem.Kind.INTERRUPTED)
                ? Optional.of("its host or engine was stopped") : Optional.empty();
    }

    private String causeInService(Task former, Task task, SlotRecord record) {
        if (!former.specVersion().equals(task.specVersion()) && !hasFailed(former)) {
            boolean rollsBack = view.service(task.serviceId()).filter(Service::isRolledBack)
                    .isPresent();
            return rollsBack ? "rollback" : "update";
        }
        if (former.endedByItself()) {
            return hasFailed(former) ? "it has failed" : "it has exited with 0";
        }
        if (Slot.of(task).node().isPresent()) {
            return "its node takes tasks again";
        }
        return record.transfer().isPresent() ? "rebalance" : "it was stopped or moved";
    }

    private void onPhase(Task task, SlotRoles.Phase phase) {
        switch (phase) {
            case GIVEN_UP -> logForService("gave up", task,
                    gaveUp(task, "its restart policy allows no further attempt"));
            case ABANDONED -> logForNode("gave up", node(task), task,
                    gaveUp(task, "its task was stopped or lost, and must not run twice"));
            case OPEN, DELAYED, COMPLETED, SUPERSEDED -> { }
        }
    }

    private LogLine gaveUp(Task task, String cause) {
        return LogLine.warning(new SlotGaveUp(slot(task), node(task), cause));
    }

    /// A task that is stopped for its constraints is REJECTED, as in Docker, but has not failed.
    private static boolean hasFailed(Task task) {
        return task.state().failure() && !isUnfit(task);
    }

    private static boolean isUnfit(Task task) {
        return task.problem().equals(task.status().unfit().problem());
    }

    private void logForService(String topic, Task task, LogLine line) {
        log.accept(line.limited(topic + " in " + task.serviceName(), SERVICE_LINES_MAX));
    }

    private void logForNode(String topic, String node, Task task, LogLine line) {
        log.accept(line.limited(topic + " on " + node, NODE_LINES_MAX, task.serviceName()));
    }

    private String slot(Task task) {
        return LoggedTask.slot(task, node(task));
    }

    private String node(Task task) {
        return Decisions.name(view, task.nodeId());
    }
}
