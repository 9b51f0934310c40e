package swarm.core.slots;

import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Ids;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// Creates tasks from a service. They start in PENDING and skip NEW, because nothing has to be
/// allocated in between. Docker shows the same state and message.
public final class NewTask {
    private static final String MESSAGE = "pending task scheduling";

    private NewTask() { }

    /// Creates the first task of a numbered slot.
    public static Change.Create first(long slot, Service service, View view, Moment moment) {
        return create(Slot.numbered(service.id(), slot), service, TaskState.RUNNING, view, moment);
    }

    /// Creates a task in a slot of the service. The scheduler assigns a node
    /// unless the slot has one.
    public static Change.Create create(Slot slot, Service service, TaskState desired, View view,
            Moment moment) {
        TaskId id = new TaskId(Ids.random(moment.random()));
        return new Change.Create(
                task(id, slot, service, view, moment.wallClock()).withDesired(desired));
    }

    /// Returns a task that is not to be stored, for questions about the slot's next one.
    static Task sample(Slot slot, Service service, View view) {
        return task(new TaskId(service.key()), slot, service, view, Instant.EPOCH);
    }

    private static Task task(TaskId id, Slot slot, Service service, View view, Instant now) {
        return new Task(id, Version.NONE, now, now, new TreeMap<>(), template(service, view),
                service.id(), slot.slot(), slot.node(),
                TaskStatus.of(now, TaskState.PENDING, MESSAGE), TaskState.RUNNING,
                service.jobStatus().map(Service.JobStatus::jobIteration), service.spec().name(),
                service.spec().labels(), Optional.of(service.spec().endpoint()),
                service.specVersion(), Version.NONE);
    }

    /// Returns whether the service would now create a different task. Tasks of the current spec
    /// version are up to date without a comparison. For other versions, registry credentials
    /// count only before the task is prepared or after it ended, and placement only if the
    /// task's node violates the constraints, or if a rollback returns it to its data. A
    /// job's task of another iteration is outdated. (swarmkit orchestrator/task.go)
    public static boolean isOutdated(Task task, Service service, View view) {
        if (task.specVersion().equals(service.specVersion())) {
            return false;
        }
        TaskSpec wanted = template(service, view);
        boolean prepared = !task.state().before(TaskState.READY) && !task.state().terminal();
        TaskSpec own = prepared ? task.spec().withContainer(task.spec().container()
                .withRegistryAuth(wanted.container().registryAuth())) : task.spec();
        boolean fits = view.nodeOf(task).filter(wanted::allows).isPresent()
                && !(service.rollingBack() && Storage.of(task, service) == Storage.LOCAL
                        && SlotState.of(service, Slot.of(task), view).isAway(task));
        return !(fits ? own.withPlacement(wanted.placement()) : own).equals(wanted)
                || !task.endpoint().equals(Optional.of(service.spec().endpoint()))
                || !task.jobIteration().equals(
                        service.jobStatus().map(Service.JobStatus::jobIteration));
    }

    /// Returns the service's template, with the swarm's default log driver
    /// if the service sets none.
    private static TaskSpec template(Service service, View view) {
        TaskSpec spec = service.spec().taskTemplate();
        Optional<TaskSpec.LogDriver> common = view.settings().taskDefaults().logDriver();
        return spec.logDriver().isPresent() || common.isEmpty() ? spec
                : spec.withLogDriver(common.get());
    }
}
