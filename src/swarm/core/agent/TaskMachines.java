package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;

/// The machines of a node's tasks. Most tasks run or have ended, and change only when an input
/// concerns them. Their machines are idle, and a step of the agent advances only the others.
///
/// Invariant: an idle machine does not change. A caller wakes the machine that it changes, and all
/// of them if it changes something that running or ended tasks depend on.
final class TaskMachines {
    /// By task. Added by assignments; removed when the task is no longer assigned and its container
    /// was removed.
    private final SortedMap<TaskId, TaskMachine> all = new TreeMap<>();

    /// Those that are not idle.
    private final SortedMap<TaskId, TaskMachine> active = new TreeMap<>();

    /// The idle ones by the id of their container.
    private final SortedMap<String, TaskMachine> idle = new TreeMap<>();

    void add(TaskMachine machine) {
        all.put(machine.id(), machine);
        active.put(machine.id(), machine);
    }

    Set<TaskId> ids() {
        return all.keySet();
    }

    /// Returns all machines, to be read.
    Collection<TaskMachine> all() {
        return all.values();
    }

    Collection<TaskMachine> active() {
        return active.values();
    }

    /// Makes the machine of a task active, and returns it.
    Optional<TaskMachine> wake(TaskId id) {
        Optional<TaskMachine> found = Optional.ofNullable(all.get(id));
        found.ifPresent(machine -> {
            active.put(id, machine);
            machine.containerId().ifPresent(idle::remove);
        });
        return found;
    }

    /// Makes all machines active, and returns them.
    Collection<TaskMachine> wakeAll() {
        active.putAll(all);
        idle.clear();
        return active();
    }

    /// Makes the machines active whose container has this id or this name, and returns them.
    List<TaskMachine> wakeFor(String containerId, String name) {
        Optional.ofNullable(idle.get(containerId)).map(TaskMachine::id).ifPresent(this::wake);
        wake(new TaskId(name.substring(name.lastIndexOf('.') + 1)));
        return active().stream().filter(machine -> machine.hasContainer(containerId)
                || machine.task().containerName().equals(name)).toList();
    }

    /// Makes a machine idle if it has nothing to do or to wait for.
    void idleIfDone(TaskMachine machine, long now, boolean alone) {
        TaskState state = machine.status().state();
        if ((state == TaskState.RUNNING || state.terminal()) && !machine.forgotten()
                && !machine.ending() && machine.nextCall(now).isEmpty()
                && machine.deadline(now, alone) == NEVER) {
            active.remove(machine.id());
            machine.containerId().ifPresent(id -> idle.put(id, machine));
        }
    }

    /// Removes the machines that have finished, and returns their tasks.
    List<TaskId> removeFinished() {
        List<TaskId> finished =
                active().stream().filter(TaskMachine::finished).map(TaskMachine::id).toList();
        finished.forEach(all::remove);
        finished.forEach(active::remove);
        return finished;
    }

    long deadline(long now, boolean alone) {
        return active().stream().mapToLong(machine -> machine.deadline(now, alone)).min()
                .orElse(NEVER);
    }

    /// Returns the problem of a node that is `alone`, without a manager that answers.
    List<Problem> problemsIf(boolean alone) {
        if (!alone) {
            return List.of();
        }
        String waiting = all().stream().anyMatch(TaskMachine::awaitsManager)
                ? ", and after a boot its tasks wait until one assigns them again" : "";
        return List.of(Problem.Kind.NO_MANAGER.of("no leader answers this node" + waiting));
    }
}
