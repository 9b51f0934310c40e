package swarm.core.agent;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;

/// Applies the leader's assignments to the machines of the tasks, and acknowledges them once they
/// are saved. A change applies only to the set before it. So after a gap in the numbers, changes
/// are ignored until a full set has been received again.
final class Assignments {
    private final ManagerSession session;
    private final TaskDriver tasks;
    private final DependencyStore files;

    /// The number of the last assignments; 0 before the first, and after a full set was requested.
    private long lastNumber;
    /// True once this session has brought the full set. Nothing is removed before that.
    private boolean hasFullSet;

    Assignments(ManagerSession session, TaskDriver tasks, DependencyStore files) {
        this.session = session;
        this.tasks = tasks;
        this.files = files;
    }

    boolean hasFullSet() {
        return hasFullSet;
    }

    void onSession() {
        lastNumber = 0;
        hasFullSet = false;
    }

    void onAll(AgentMessage.AssignAll all, long now, List<AgentOutput> out) {
        Set<TaskId> gone = new TreeSet<>(tasks.machines.ids());
        for (Task task : all.tasks()) {
            gone.remove(task.id());
            tasks.assign(task, now);
        }
        gone.forEach(tasks::forget);
        hasFullSet = true;
        accept(all.number(), out);
    }

    void onChanges(AgentMessage.AssignChanges changes, long now, List<AgentOutput> out) {
        if (follows(changes.number(), out)) {
            changes.changed().forEach(task -> tasks.assign(task, now));
            changes.gone().forEach(tasks::forget);
            accept(changes.number(), out);
        }
    }

    void onDependency(AgentMessage.AssignDependency needed, List<AgentOutput> out) {
        if (follows(needed.number(), out)) {
            files.hold(needed.file());
            tasks.machines.wakeFor(needed.file());
            acknowledge(needed.number(), out);
        }
    }

    void askForAll(List<AgentOutput> out) {
        acknowledge(0, out);
    }

    /// Returns true if a message is the next one. If messages were missed, requests all assignments
    /// again, once.
    private boolean follows(long number, List<AgentOutput> out) {
        if (lastNumber != 0 && number != lastNumber + 1) {
            out.add(new AgentOutput.Event(
                    new AgentEvent.AssignmentsMissed(number, lastNumber + 1)));
            askForAll(out);
        }
        return lastNumber != 0;
    }

    private void accept(long number, List<AgentOutput> out) {
        files.dropUnused();
        out.add(tasks.saveNow());
        acknowledge(number, out);
    }

    private void acknowledge(long number, List<AgentOutput> out) {
        lastNumber = number;
        out.add(new AgentOutput.ToManager(new AgentMessage.AssignmentsAck(session.id(), number)));
    }
}
