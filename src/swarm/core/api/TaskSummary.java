package swarm.core.api;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateStatus;
import swarm.core.planner.Action.Wait;
import swarm.core.replies.Deployment;
import swarm.core.replies.ServiceSummary;
import swarm.core.replies.TaskError;
import swarm.core.scheduler.UnmetDemands;
import swarm.core.slots.NewTask;
import swarm.core.slots.SlotState;
import swarm.core.store.View;
import swarm.core.volumes.Sharing;

/// Serves `GET /tasks?summary=1`: a [ServiceSummary] for each service.
final class TaskSummary {
    private static final BinaryOperator<Task> LATER =
            BinaryOperator.maxBy(Comparator.comparing(task -> task.status().timestamp()));

    private final View view;
    private final UnmetDemands demands;
    private final StoredDeployments deployments;

    private TaskSummary(View view, Instant now) {
        this.view = view;
        this.demands = new UnmetDemands(view);
        this.deployments = new StoredDeployments(view, now);
    }

    /// Walks the tasks once, which is several times as fast as looking up those of each service.
    /// The items are in the order of their names, which leaves the client little to sort.
    static ApiResponse list(View view, Instant now) {
        Map<String, List<Task>> byService = new LinkedHashMap<>();
        for (Task task : view.tasks()) {
            byService.computeIfAbsent(task.serviceId().text(), _ -> new ArrayList<>()).add(task);
        }
        TaskSummary summary = new TaskSummary(view, now);
        return ApiResponse.records(() -> view.serviceTable().withNamePrefix("").map(service ->
                summary.of(service, byService.getOrDefault(service.key(), List.of()))));
    }

    private ServiceSummary of(Service service, List<Task> tasks) {
        Optional<UpdateStatus> update = service.updateStatus().map(status -> new UpdateStatus(
                status.state(), Optional.empty(), Optional.empty(), status.message()));
        List<Problem> problems = new ArrayList<>(ServiceProblems.of(service, tasks, view));
        demands.of(service).ifPresent(problems::add);
        ServiceSummary.Counts counts = ServiceApi.status(view, service, tasks)
                .withProblems(problems);
        Predicate<Task> isLost = task ->
                service.isGlobal() && view.nodeOf(task).filter(Node::reports).isEmpty();
        List<Task> lost = tasks.stream().filter(isLost).toList();
        ServiceSummary.Counts ofLost = ServiceApi.status(view, service, lost);
        long lostSlots = lost.isEmpty() ? 0 : ofLost.desiredTasks() - ofLost.runningTasks();
        List<Task> others = tasks.stream().filter(isLost.negate()).toList();
        List<TaskError> errors = withErrors(service, others).stream().map(this::error).toList();
        Optional<Deployment> deployment = service.updatePaused() || service.isRolledBack()
                ? Optional.of(deployments.of(service, tasks)) : Optional.empty();
        Sharing sharing = new Sharing(service, view);
        SortedMap<String, Long> byNode = byNode(tasks);
        return new ServiceSummary(service.key(), spec(service.spec()), update, service.jobStatus(),
                counts, byNode, SlotApi.tiedTo(service, tasks, view), sharing.partners(tasks),
                byNode.size() > 1 && sharing.separatesReplicas(), doneSlots(service, tasks),
                lostSlots, errors, waits(others), deployment);
    }

    private List<ServiceSummary.Waiting> waits(List<Task> tasks) {
        List<Task> idle = tasks.stream().filter(task -> !SlotWait.serves(view, task)).toList();
        if (idle.isEmpty()) {
            return List.of();
        }
        TreeSet<Slot> served = new TreeSet<>();
        tasks.stream().filter(task -> SlotWait.serves(view, task)).map(Slot::of)
                .forEach(served::add);
        TreeMap<Wait, List<SlotWait>> alike = new TreeMap<>();
        for (Task task : idle) {
            if (!served.contains(Slot.of(task)) && !waitsForData(task)) {
                Optional<SlotWait> found =
                        SlotWait.of(view, task).filter(wait -> !wait.slot().isBetweenRuns());
                found.ifPresent(wait ->
                        alike.computeIfAbsent(wait.reason(), _ -> new ArrayList<>()).add(wait));
            }
        }
        return alike.values().stream().map(this::summed).toList();
    }

    private boolean waitsForData(Task task) {
        List<Problem> problems = TaskApi.problem(view, task).stream().toList();
        return task.wanted() && (Problem.Kind.DATA_AWAITED.isIn(problems)
                || Problem.Kind.DATA_IN_USE.isIn(problems));
    }

    private ServiceSummary.Waiting summed(List<SlotWait> alike) {
        SlotWait one = alike.stream().filter(wait -> wait.failure().isPresent()).findFirst()
                .orElse(alike.getFirst());
        return new ServiceSummary.Waiting(one.name(), one.message(), alike.size(),
                ShownTask.slotNumber(one.task()), ShownTask.nodeId(one.task()),
                one.failure().map(this::error));
    }

    private static ServiceSummary.Spec spec(ServiceSpec spec) {
        Optional<ServiceSummary.Template> template = spec.taskTemplate().placement()
                .map(Placement::maxReplicas).filter(most -> most > 0)
                .map(most -> new ServiceSummary.Template(new ServiceSummary.Limit(most)));
        return new ServiceSummary.Spec(spec.name(), Optional.of(spec.modeOrReplicated()), template);
    }

    private SortedMap<String, Long> byNode(List<Task> tasks) {
        TreeMap<String, Long> counts = new TreeMap<>();
        for (Task task : tasks) {
            if (task.countsAsRunning()) {
                view.nodeOf(task).filter(node -> !node.down())
                        .ifPresent(node -> counts.merge(node.key(), 1L, Long::sum));
            }
        }
        return counts;
    }

    /// Only numbered slots count, because a global service does not desire a task that is done.
    private long doneSlots(Service service, List<Task> tasks) {
        return tasks.stream().filter(task -> task.slot() > 0 && isDone(task, service))
                .map(Slot::of).distinct().map(slot -> SlotState.of(service, slot, view))
                .filter(slot -> slot.roles().restarts().phase() == SlotRoles.Phase.COMPLETED
                        || slot.isBetweenRuns())
                .count();
    }

    private static boolean isDone(Task task, Service service) {
        return task.state() == TaskState.COMPLETE && task.jobIteration().isEmpty()
                && task.spec().restart().expectsCompletion(service.spec().endpoint());
    }

    private List<Task> withErrors(Service service, List<Task> tasks) {
        List<Task> found = new ArrayList<>();
        List<Task> failed = new ArrayList<>();
        for (Task task : tasks) {
            Optional<Problem> problem = TaskApi.problem(view, task);
            if (problem.isPresent() && problem.get().concernsData()) {
                if (task.wanted()) {
                    found.add(task);
                }
            } else if (problem.isPresent() || !task.status().err().isEmpty()) {
                failed.add(task);
            }
        }
        failed.stream().filter(Task::wanted).reduce(LATER).ifPresent(found::add);
        failed.stream().filter(task -> task.shouldStop() && task.nodeId().isPresent())
                .filter(task -> !hasEndedMove(task))
                .reduce(LATER).flatMap(task -> unlessCorrected(task, service))
                .ifPresent(found::add);
        found.sort(Comparator.comparing(Task::id));
        return found;
    }

    /// The slot reports why its move was undone, until the next move. The task's error would stay
    /// longer, and may say to delete a volume that has the data by then.
    private static boolean hasEndedMove(Task task) {
        return task.copy().isPresent() && task.state() == TaskState.REJECTED;
    }

    /// Returns a failed task, unless an update has completed that replaces its spec. The failure
    /// that has led to an automatic rollback stays as advice, because nothing else shows that.
    private Optional<Task> unlessCorrected(Task failed, Service service) {
        if (!NewTask.isOutdated(failed, service, view)) {
            return Optional.of(failed);
        }
        TaskStatus status = failed.status();
        String cause = status.problem().map(Problem::cause).orElse(status.err());
        return service.updateStatus().flatMap(update -> switch (update.state()) {
            case COMPLETED -> Optional.empty();
            case ROLLBACK_COMPLETED -> Optional.of(
                    failed.withStatus(status.explainedBy(Problem.Kind.ROLLED_BACK.of(cause))))
                    .filter(_ -> service.isRolledBackAutomatically());
            case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED -> Optional.of(failed);
        });
    }

    private TaskError error(Task task) {
        TaskStatus status = TaskApi.shownStatus(view, task);
        if (task.state() == TaskState.PENDING && status.problem().isEmpty()) {
            status = demands.of(task).map(status::explainedBy).orElse(status);
        }
        return ShownTask.error(view, task, status);
    }
}
