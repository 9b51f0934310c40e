package swarm.core.api;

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
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateStatus;
import swarm.core.planner.Action.Wait;
import swarm.core.replies.ServiceSummary;
import swarm.core.replies.TaskError;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// Serves `GET /tasks?summary=1`: a [ServiceSummary] for each service.
final class TaskSummary {
    private static final BinaryOperator<Task> LATER =
            BinaryOperator.maxBy(Comparator.comparing(task -> task.status().timestamp()));

    private TaskSummary() { }

    /// Walks the tasks once, which is several times as fast as looking up those of each service.
    /// The items are in the order of their names, which leaves the client little to sort.
    static ApiResponse list(View view) {
        Map<String, List<Task>> byService = new LinkedHashMap<>();
        for (Task task : view.tasks()) {
            byService.computeIfAbsent(task.serviceId().text(), _ -> new ArrayList<>()).add(task);
        }
        return ApiResponse.records(() -> view.serviceTable().withNamePrefix("").map(service ->
                of(service, byService.getOrDefault(service.key(), List.of()), view)));
    }

    private static ServiceSummary of(Service service, List<Task> tasks, View view) {
        Optional<UpdateStatus> update = service.updateStatus().map(status -> new UpdateStatus(
                status.state(), Optional.empty(), Optional.empty(), status.message()));
        ServiceSummary.Counts counts = ServiceApi.status(view, service, tasks)
                .withProblems(ServiceProblems.of(service, tasks, view));
        List<TaskError> errors =
                withErrors(tasks, view).stream().map(task -> error(task, view)).toList();
        return new ServiceSummary(service.key(), spec(service.spec()), update, service.jobStatus(),
                counts, byNode(tasks, view), doneSlots(service, tasks, view), errors,
                waits(tasks, view));
    }

    private static List<ServiceSummary.Waiting> waits(List<Task> tasks, View view) {
        List<Task> idle = tasks.stream().filter(task -> !SlotWait.serves(view, task)).toList();
        if (idle.isEmpty()) {
            return List.of();
        }
        TreeSet<Slot> served = new TreeSet<>();
        tasks.stream().filter(task -> SlotWait.serves(view, task)).map(Slot::of)
                .forEach(served::add);
        TreeMap<Wait, List<SlotWait>> alike = new TreeMap<>();
        for (Task task : idle) {
            if (!served.contains(Slot.of(task)) && !waitsForData(task, view)) {
                SlotWait.of(view, task).ifPresent(wait ->
                        alike.computeIfAbsent(wait.reason(), _ -> new ArrayList<>()).add(wait));
            }
        }
        return alike.values().stream().map(waits -> summed(waits, view)).toList();
    }

    private static boolean waitsForData(Task task, View view) {
        List<Problem> problems = TaskApi.problem(view, task).stream().toList();
        return task.wanted() && (Problem.Kind.DATA_AWAITED.isIn(problems)
                || Problem.Kind.DATA_IN_USE.isIn(problems));
    }

    private static ServiceSummary.Waiting summed(List<SlotWait> alike, View view) {
        SlotWait one = alike.stream().filter(wait -> wait.failure().isPresent()).findFirst()
                .orElse(alike.getFirst());
        return new ServiceSummary.Waiting(one.name(), one.message(), alike.size(),
                shownSlot(one.task()), nodeId(one.task()),
                one.failure().map(task -> error(task, view)));
    }

    private static ServiceSummary.Spec spec(ServiceSpec spec) {
        Optional<ServiceSummary.Template> template = spec.taskTemplate().placement()
                .map(Placement::maxReplicas).filter(most -> most > 0)
                .map(most -> new ServiceSummary.Template(new ServiceSummary.Limit(most)));
        return new ServiceSummary.Spec(spec.name(), Optional.of(spec.modeOrReplicated()), template);
    }

    private static SortedMap<String, Long> byNode(List<Task> tasks, View view) {
        TreeMap<String, Long> counts = new TreeMap<>();
        for (Task task : tasks) {
            if (task.state() == TaskState.RUNNING) {
                view.nodeOf(task).filter(node -> !node.down())
                        .ifPresent(node -> counts.merge(node.key(), 1L, Long::sum));
            }
        }
        return counts;
    }

    /// Only numbered slots count, because a global service does not desire a task that is done.
    private static long doneSlots(Service service, List<Task> tasks, View view) {
        return tasks.stream().filter(task -> task.slot() > 0 && isDone(task)).map(Slot::of)
                .distinct().map(slot -> SlotState.of(service, slot, view))
                .filter(slot -> slot.roles().restarts().phase() == SlotRoles.Phase.COMPLETED)
                .count();
    }

    private static boolean isDone(Task task) {
        return task.state() == TaskState.COMPLETE && task.jobIteration().isEmpty()
                && task.spec().restart().conditionOrAny() != RestartPolicy.Condition.ANY;
    }

    private static List<Task> withErrors(List<Task> tasks, View view) {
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
        failed.stream().filter(Task::shouldStop).reduce(LATER).ifPresent(found::add);
        found.sort(Comparator.comparing(Task::id));
        return found;
    }

    private static TaskError error(Task task, View view) {
        TaskStatus status =
                TaskApi.problem(view, task).map(task.status()::withProblem).orElse(task.status());
        return new TaskError(shownSlot(task), nodeId(task), ShownTask.desiredState(view, task),
                TaskError.Status.of(status));
    }

    /// The slots of jobs count from 0.
    private static long shownSlot(Task task) {
        return Math.max(0, task.slot() - (task.jobIteration().isPresent() ? 1 : 0));
    }

    private static String nodeId(Task task) {
        return task.nodeId().map(NodeId::text).orElse("");
    }
}
