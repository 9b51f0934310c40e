package swarm.core.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.DataWait;
import swarm.core.model.HostProbe;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.planner.Action.Wait;
import swarm.core.slots.LostWriters;
import swarm.core.slots.SlotFacts;
import swarm.core.slots.SlotState;
import swarm.core.store.View;
import swarm.json.Json;

/// The planner's wait in a slot, and the one task that shows it as `Status.Wait`: the candidate,
/// or else the current task, or else the newest one. It is not part of `Status.Err`, because
/// Docker's clients take any text there for a failure.
public record SlotWait(SlotState slot, Task task, Wait reason) {
    /// Returns the wait that a task shows. Empty if its slot lacks nothing, or is about to change.
    static Optional<SlotWait> of(View view, Task task) {
        if (serves(view, task) || hasSuccessor(view, task)) {
            return Optional.empty();
        }
        Optional<SlotState> slot = ShownTask.slot(view, task);
        if (slot.isEmpty() || !isWanted(slot.get()) || !shows(task, slot.get())) {
            return Optional.empty();
        }
        if (SlotFacts.untimed(slot.get()).planner().decide() instanceof Wait reason
                && !message(reason).isEmpty()) {
            return Optional.of(new SlotWait(slot.get(), task, reason));
        }
        return Optional.empty();
    }

    /// Returns the problem of a task that waits because a lost one may write to its data.
    public static Optional<Problem> waitForWriter(View view, Task task) {
        return of(view, task).flatMap(SlotWait::dataInUse);
    }

    static boolean serves(View view, Task task) {
        return task.serves() && view.nodeOf(task).filter(node -> !node.down()).isPresent();
    }

    /// A task that has completed an earlier run of a job is still wanted, but is not a successor.
    private static boolean hasSuccessor(View view, Task task) {
        return task.shouldStop() && view.tasksIn(Slot.of(task)).stream().anyMatch(other ->
                other.wanted() && other.jobIteration().equals(task.jobIteration()));
    }

    private static boolean isWanted(SlotState slot) {
        if (!slot.service().isGlobal()) {
            return slot.isLive();
        }
        return slot.slot().node().flatMap(slot.view()::node).filter(node -> !node.drained())
                .filter(slot.service().spec().taskTemplate()::allows).isPresent();
    }

    private static boolean shows(Task task, SlotState slot) {
        if (task.desiredState() == TaskState.REMOVE) {
            return false;
        }
        Task shown = slot.candidate().or(slot::current).orElse(slot.tasks().getLast());
        return shown.id().equals(task.id());
    }

    /// Clients may decide by the name.
    Json.Obj json() {
        return Json.obj().with("Name", name()).with("Message", message());
    }

    String name() {
        return Messages.lowerCase(reason);
    }

    /// Returns the rest of a sentence about the slot.
    String message() {
        boolean hasItsNode = reason == Wait.FOR_NODE && slot.service().isGlobal();
        return hasItsNode ? "waits for its node" : message(reason);
    }

    private static String message(Wait reason) {
        return switch (reason) {
            case NONE, COMPLETED, UNWANTED -> "";
            case FOR_NODE -> "waits for a suitable node";
            case FOR_HOME -> "waits for the node with its data";
            case FOR_PREPARATION -> "waits for its image and container";
            case FOR_COPY -> "waits for the copy of its volumes";
            case FOR_RESTART_DELAY -> "waits for its restart delay";
            case FOR_ROLLBACK -> "waits for a rollback";
            case FOR_LOST_NODE -> "waits for a lost node, where it may still run";
            case FOR_OLD_TASK -> "waits for the old task to stop";
            case FOR_START -> "waits to be running and healthy";
            case NO_ATTEMPT_LEFT -> "has no restart attempt left";
            case NOT_REPEATED -> "was stopped, and has the restart condition none";
        };
    }

    /// Returns the task whose end has led to the wait: this one, or the one that it replaces.
    Optional<Task> failure() {
        if (!task.status().err().isEmpty() || TaskApi.engineError(slot.view(), task).isPresent()) {
            return Optional.of(task);
        }
        int index = slot.tasks().indexOf(task);
        if (index == 0 || task.shouldStop() || !task.state().before(TaskState.RUNNING)) {
            return Optional.empty();
        }
        Task old = slot.tasks().get(index - 1);
        boolean hasFailed = old.state().failure() && !old.status().err().isEmpty();
        boolean isRepeated = old.state() == TaskState.COMPLETE && !slot.service().isJob()
                && old.spec().equals(task.spec());
        return hasFailed || isRepeated ? Optional.of(old) : Optional.empty();
    }

    /// Returns the problem of a candidate that waits because a lost task may write to its data.
    Optional<Problem> dataInUse() {
        boolean isReplicatedJob = slot.service().isJob() && !slot.service().isGlobal();
        if (reason != Wait.FOR_LOST_NODE || !slot.storage(task).hasData() && !isReplicatedJob) {
            return Optional.empty();
        }
        SlotFacts facts = SlotFacts.untimed(slot);
        List<Task> writers = new ArrayList<>(facts.stopping());
        slot.current().ifPresent(writers::addFirst);
        for (Task writer : writers) {
            Optional<Node> node = slot.view().nodeOf(writer);
            if (node.isPresent() && !node.get().reports() && !node.get().drained()) {
                boolean isUp =
                        LostWriters.hostOf(node.get(), slot, facts.next()) == HostProbe.ANSWERS;
                DataWait wait = facts.lostWait(node.get());
                return Optional.of(isUp ? dataInUseOnLiveHost(writer, node.get())
                        : dataInUse(writer, node.get(), wait.until()));
            }
        }
        return Optional.empty();
    }

    private Problem dataInUseOnLiveHost(Task writer, Node node) {
        String until = "only if the host stops answering, or the node is drained or removed";
        return dataInUse(writer, node, until).withRemedy("Start the "
                + (node.down() ? "daemon" : "engine") + " on " + node.description().hostname()
                + ". Or stop the task's container there, and run `swarm node update "
                + "--availability drain " + slot.view().nameOrId(node) + "`.");
    }

    private Problem dataInUse(Task writer, Node node, String until) {
        String host = node.description().hostname();
        boolean hasData = slot.storage(task).hasData();
        String awaited = !hasData ? host
                : "data on " + SlotRecord.describe(host, SlotRecord.sources(writer, node));
        return Problem.Kind.DATA_IN_USE.about(slot.view().nameOrId(node), "waiting for " + awaited
                + ": the node " + (node.down() ? "is down" : "has lost its engine")
                + ", and its task may still " + (hasData ? "write" : "finish")
                + "; this one starts " + until).withSubject(host);
    }
}
