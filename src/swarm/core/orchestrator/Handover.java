package swarm.core.orchestrator;

import java.util.Optional;
import swarm.core.model.DataLocation;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// The rules by which a slot with data passes from one task to the next. No loop of this package
/// stops a running task for a replacement that may lack its data. The scheduler does that, once the
/// replacement has proved itself.
final class Handover {
    private Handover() { }

    /// Returns whether `old` runs on although its replacement `next` has a node. That is so if
    /// `next` has an empty volume, or shares its storage with a task that cannot be stopped.
    static boolean needsProof(Task old, Task next, Service service, View view) {
        return old.state() == TaskState.RUNNING && elsewhere(next, old)
                && Storage.of(next, service).hasData() && switch (Storage.of(old, service)) {
                    case LOCAL -> !isHome(next, service, view).orElse(false);
                    case SHARED -> SlotReconciler.onUnreachableNode(old, view);
                    case NONE -> false;
                };
    }

    /// Returns whether `next` has left the data of `old` only because that node was lost. If the
    /// node is back, `next` is withdrawn, and an update begins again there.
    static boolean standsIn(Task old, Task next, Service service, View view) {
        return elsewhere(next, old) && Storage.of(next, service) == Storage.LOCAL
                && isHome(old, service, view).orElse(false)
                && old.spec().placement().equals(next.spec().placement())
                && view.nodeOf(old).filter(next.spec()::allows).isPresent();
    }

    /// Returns whether a task is away from its data for a reason that the service's spec has taken
    /// back: by a rollback, or by dropping the constraint that sent it away.
    static boolean isRecalled(Task task, Service service, View view) {
        return !isHome(task, service, view).orElse(true) && (service.rollingBack()
                || view.dataLocation(DataLocation.key(task))
                        .flatMap(location -> view.node(location.node()))
                        .filter(home -> DataLocation.recalls(home, task, service)).isPresent());
    }

    /// Returns whether a task with local data is on the node that has it; empty if none is stored.
    static Optional<Boolean> isHome(Task task, Service service, View view) {
        return view.dataLocation(DataLocation.key(task))
                .filter(location -> Storage.of(task, service) == Storage.LOCAL
                        && location.belongsTo(task))
                .map(location -> task.nodeId()
                        .equals(Optional.of(location.under(service, view::node).node())));
    }

    private static boolean elsewhere(Task next, Task old) {
        return next.nodeId().isPresent() && !next.nodeId().equals(old.nodeId());
    }
}
