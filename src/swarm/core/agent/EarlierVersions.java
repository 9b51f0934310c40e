package swarm.core.agent;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import swarm.core.engine.EngineCall;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// The versions of services that had a container on this node before the agent's session. Another
/// task of such a version is a restart, not an update. The engine's adapter records the versions
/// for which it gets an image, but release 0.6.0 did not, and a full disk prevents it.
final class EarlierVersions {
    private final Set<String> saved = new TreeSet<>();
    /// Those of the last full set of assignments, which has the tasks' history.
    private final Set<String> assigned = new TreeSet<>();

    /// Returns a text that is the same for all tasks of one version of a service.
    static String of(Task task) {
        return task.serviceId().text() + " " + task.specVersion().index();
    }

    void onRestored(SavedTasks.SavedTask restored) {
        if (hadContainer(restored.status())) {
            saved.add(of(restored.task()));
        }
    }

    void onAssigned(List<Task> all) {
        assigned.clear();
        for (Task task : all) {
            if (hadContainer(task.status())) {
                assigned.add(of(task));
            }
        }
    }

    /// Returns the call, as a restart if it asks for the image of one of these versions.
    EngineCall mark(EngineCall call) {
        if (call instanceof EngineCall.EnsureImage(String image, String auth, String version, _)
                && (saved.contains(version) || assigned.contains(version))) {
            return new EngineCall.EnsureImage(image, auth, version, true);
        }
        return call;
    }

    private static boolean hadContainer(TaskStatus status) {
        return status.containerStatus().isPresent() || status.state().after(TaskState.PREPARING)
                && !status.state().after(TaskState.COMPLETE);
    }
}
