package swarm.core.agent;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;

/// Reports the containers of tasks that the engine fails to stop or to remove. Their machines
/// repeat the calls. [UnassignedContainers] does both for the containers without a task.
final class StuckContainers {
    /// By task, for as long as the failed call is needed.
    private final SortedMap<TaskId, Entry> failed = new TreeMap<>();

    private record Entry(EngineCall call, String container, FailedRemoval removal) {
        boolean isNeededFor(Container shown) {
            return shown.alive() || call instanceof EngineCall.Remove;
        }
    }

    /// Takes an answer, after the machine has.
    void onAnswer(TaskMachine machine, EngineCall made, EngineAnswer answer) {
        boolean ends = made instanceof EngineCall.Stop || made instanceof EngineCall.Remove;
        if (ends && answer instanceof EngineAnswer.Failed failure) {
            Entry first = new Entry(made, machine.task().containerName(), FailedRemoval.NONE);
            FailedRemoval before = failed.getOrDefault(machine.id(), first).removal();
            failed.put(machine.id(),
                    new Entry(made, first.container(), before.after(failure.message())));
        }
        if (failed.containsKey(machine.id())
                && machine.container().filter(failed.get(machine.id())::isNeededFor).isEmpty()) {
            failed.remove(machine.id());
        }
    }

    /// Returns the problem of the first container that is stuck.
    List<Problem> problems() {
        return failed.values().stream().filter(entry -> entry.removal().stuck()).limit(1)
                .map(entry -> entry.removal().problem(entry.container())).toList();
    }
}
