package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.RouteOutput;

/// Orders an agent's outputs, so that its thread never waits for the disk. An output that acts on
/// a task, or confirms an order, waits until all earlier saves are durable. All others pass at
/// once: a node with a slow disk is not a lost node, and still reports a task that has crashed.
///
/// The disk writes one batch of saves at a time. The next batch has only the newest save of each
/// file, so an output waits for at most two batches.
public final class SaveQueue {
    private final Consumer<List<AgentOutput>> disk;
    private final Consumer<AgentOutput> world;

    /// The batch that the disk writes, and the one that follows; without saves if there is none.
    private Batch writing = new Batch();
    private Batch next = new Batch();

    /// Saves, and the outputs that wait for them.
    private record Batch(List<AgentOutput> saves, List<AgentOutput> held) {
        Batch() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    /// `disk` begins to write saves, and has [#onSaved] called later. `world` performs the rest.
    public SaveQueue(Consumer<List<AgentOutput>> disk, Consumer<AgentOutput> world) {
        this.disk = disk;
        this.world = world;
    }

    /// Takes the outputs of a step.
    public void addAll(List<AgentOutput> outputs) {
        outputs.forEach(this::add);
        writeNext();
    }

    /// Performs the outputs that have waited for the batch which is now written.
    public void onSaved() {
        List<AgentOutput> due = writing.held;
        writing = new Batch();
        due.forEach(world);
        writeNext();
    }

    private void add(AgentOutput output) {
        Batch last = next.saves.isEmpty() ? writing : next;
        if (isSave(output)) {
            next.saves.removeIf(older -> older.getClass() == output.getClass());
            next.saves.add(output);
        } else if (last.saves.isEmpty() || !needsEarlierSaves(output)) {
            world.accept(output);
        } else {
            // Reports are repeated, and would pile up behind a disk that hangs.
            last.held.removeIf(older -> isReport(older) && isReport(output));
            last.held.add(output);
        }
    }

    private void writeNext() {
        if (writing.saves.isEmpty() && !next.saves.isEmpty()) {
            writing = next;
            next = new Batch();
            disk.accept(writing.saves);
        }
    }

    private static boolean isSave(AgentOutput output) {
        return switch (output) {
            case AgentOutput.Save _, AgentOutput.SaveTimeouts _, AgentOutput.RoleAndManagers _,
                    AgentOutput.Traffic(RouteOutput.SaveNumbers _) -> true;
            case AgentOutput _ -> false;
        };
    }

    private static boolean needsEarlierSaves(AgentOutput output) {
        return switch (output) {
            case AgentOutput.Call call -> !onlyReads(call.call());
            case AgentOutput.ToManager(AgentMessage.UpdateTaskStatus report) ->
                report.reports().stream().anyMatch(SaveQueue::promisesNoRestart);
            case AgentOutput.ToManager(AgentMessage.AssignmentsAck _),
                    AgentOutput.Event(AgentEvent.ReadyToStop _) -> true;
            case AgentOutput _ -> false;
        };
    }

    /// The next daemon keeps that promise only if the task's end, or the order to stop, is saved.
    private static boolean promisesNoRestart(AgentMessage.StatusReport report) {
        TaskState state = report.status().state();
        return state.terminal() && state != TaskState.FAILED;
    }

    private static boolean isReport(AgentOutput output) {
        return output instanceof AgentOutput.ToManager(AgentMessage.UpdateTaskStatus _);
    }

    private static boolean onlyReads(EngineCall call) {
        return switch (call) {
            case EngineCall.Describe _, EngineCall.ListContainers _, EngineCall.ListVolumes _,
                    EngineCall.FindEnded _, EngineCall.Inspect _ -> true;
            case EngineCall _ -> false;
        };
    }
}
