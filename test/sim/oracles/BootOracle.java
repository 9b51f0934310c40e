package sim.oracles;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.SimEngine;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;

/// Checks the agents of one host, from their inputs and outputs and from what the engine knows:
/// - After a loss of power or a reboot, a task starts only once a manager has sent it again.
/// - A task completes only if its program has ended by itself.
/// - A program that has succeeded since the last boot does not count as stopped by one, unless the
///   agent asked for its start before it knew of that boot. It cannot tell then when it ran.
public final class BootOracle {
    private final SimEngine engine;
    /// The names of the containers whose tasks a manager has sent since the host has had power.
    private final TreeSet<String> confirmed = new TreeSet<>();
    private int powerLosses;
    /// The boot that the engine has named last, and the one at the last start of each container.
    private String knownBoot = "";
    private final TreeMap<String, String> startedIn = new TreeMap<>();

    public BootOracle(SimEngine engine) {
        this.engine = engine;
    }

    public void onInput(AgentInput input) {
        if (powerLosses != engine.powerLosses) {
            powerLosses = engine.powerLosses;
            confirmed.clear();
        }
        if (input instanceof AgentInput.CallFinished(long _, EngineAnswer.Described described)) {
            knownBoot = described.boot();
        }
        List<Task> sent = switch (input) {
            case AgentInput.FromManager(AgentMessage.AssignAll all) -> all.tasks();
            case AgentInput.FromManager(AgentMessage.AssignChanges some) -> some.changed();
            case AgentInput _ -> List.of();
        };
        sent.forEach(task -> confirmed.add(task.containerName()));
    }

    public void onOutput(AgentOutput output) {
        switch (output) {
            case AgentOutput.Call(long _, EngineCall.Start start) -> checkStart(start.container());
            case AgentOutput.Event(AgentEvent.TaskMoved moved) -> moved.status().containerStatus()
                    .ifPresent(container -> checkEnd(moved.status(), container.containerId()));
            case AgentOutput _ -> { }
        }
    }

    private void checkStart(String id) {
        startedIn.put(id, knownBoot);
        for (Container container : engine.containers()) {
            Violation.unless(!container.id().equals(id) || confirmed.contains(container.name()),
                    "a task starts after a boot, and no manager has confirmed it");
        }
    }

    private void checkEnd(TaskStatus status, String id) {
        Violation.unless(status.state() != TaskState.COMPLETE
                        || engine.byNameOrId(id).filter(its -> !its.finished).isEmpty(),
                "a task has completed, and its container was stopped");
        Violation.unless(!status.err().contains("its host or engine was stopped")
                || !engine.isOfThisBoot(id)
                || !startedIn.getOrDefault(id, knownBoot).equals(knownBoot),
                "a task has failed for a boot that was not");
    }
}
