package swarm.core.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Roles;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.planner.Action.Wait;
import swarm.core.slots.SlotState;
import swarm.core.store.View;
import swarm.core.volumes.VolumeProblems;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// `GET /tasks?summary=1`: the tasks summed up by service, for `swarm status`. Each item is a part
/// of what `/services?status=true` lists, with these further members:
///
/// - `TasksByNode`: the number of running tasks on each node that is not down.
/// - `DoneSlots`: the number of slots whose task has succeeded and is not meant to restart.
/// - `Tasks`: the wanted tasks that wait for data or have left it, and the latest other error of a
///   task that should run and of one that should not.
/// - `Waits`: each [SlotWait] of the slots that do not serve, unless `Tasks` has it as a wait for
///   data. It has their `Count`, and the `Slot`, `NodeID` and `Failure` of one of them.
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
        return ApiResponse.list(() -> view.serviceTable().withNamePrefix("").map(service ->
                of(service, byService.getOrDefault(service.key(), List.of()), view)));
    }

    private static Json of(Service service, List<Task> tasks, View view) {
        LinkedHashMap<String, Json> members = new LinkedHashMap<>();
        members.put("ID", new Json.Str(service.key()));
        members.put("Spec", spec(service.spec()));
        service.updateStatus().ifPresent(update -> members.put("UpdateStatus",
                json(update).without("StartedAt").without("CompletedAt")));
        service.jobStatus().ifPresent(job -> members.put("JobStatus", json(job)));
        members.put("ServiceStatus", ProblemsJson.added(
                ServiceApi.status(view, service, tasks).asObj(),
                problems(service, tasks, view)));
        members.put("TasksByNode", byNode(tasks, view));
        members.put("DoneSlots", Json.Num.of(doneSlots(service, tasks, view)));
        members.put("Tasks", new Json.Arr(withErrors(tasks, view).stream()
                .map(task -> brief(task, view)).toList()));
        List<Json> waits = waits(tasks, view);
        if (!waits.isEmpty()) {
            members.put("Waits", new Json.Arr(waits));
        }
        return new Json.Obj(members);
    }

    private static List<Json> waits(List<Task> tasks, View view) {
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

    private static Json summed(List<SlotWait> alike, View view) {
        SlotWait one = alike.stream().filter(wait -> wait.failure().isPresent()).findFirst()
                .orElse(alike.getFirst());
        Json.Obj json = withPlace(one.json().with("Count", alike.size()), one.task());
        return one.failure().map(task -> json.with("Failure", brief(task, view))).orElse(json);
    }

    private static List<Problem> problems(Service service, List<Task> tasks, View view) {
        List<Problem> problems = new ArrayList<>(SecretConfigApi.oldContent(service, view));
        for (Task task : tasks) {
            if (task.serves() && Storage.of(task, service) == Storage.LOCAL) {
                strayData(task, view).forEach(problems::add);
            }
        }
        misplaced(service, tasks, view).ifPresent(problems::add);
        problems.addAll(VolumeProblems.of(service, tasks, view));
        problems.addAll(warnings(tasks, view));
        return problems;
    }

    /// Returns each warning about the present containers once, with the first slot that has it.
    private static List<Problem> warnings(List<Task> tasks, View view) {
        Map<Problem, List<Task>> alike = new LinkedHashMap<>();
        for (Task task : tasks) {
            if (task.wanted() && task.occupiesNode()) {
                task.status().warnings().forEach(warning ->
                        alike.computeIfAbsent(warning, _ -> new ArrayList<>()).add(task));
            }
        }
        List<Problem> warnings = new ArrayList<>();
        alike.forEach((warning, warned) -> {
            Task first = Collections.min(warned, Comparator.comparing(Task::slot));
            String host = view.nodeOf(first).map(node -> node.description().hostname()).orElse("");
            String name = first.slot() > 0 ? SlotRecord.name(first) : first.serviceName();
            String more = warned.size() > 1 ? " (and " + (warned.size() - 1) + " more)" : "";
            warnings.add(new Problem(warning.kind(), host,
                    name + " on " + host + more + ": " + warning.cause(), warning.remedy()));
        });
        return warnings;
    }

    private static Optional<Problem> misplaced(Service service, List<Task> tasks, View view) {
        List<Task> staying = tasks.stream().filter(task -> staysMisplaced(task, service, view))
                .sorted(Comparator.comparing(Task::slot)).toList();
        if (staying.isEmpty()) {
            return Optional.empty();
        }
        Task first = staying.getFirst();
        String slot = SlotRecord.name(first);
        String more = staying.size() > 1 ? " (and " + (staying.size() - 1) + " more)" : "";
        String host = view.nodeOf(first).orElseThrow().description().hostname();
        String restart = Storage.of(first, service) == Storage.LOCAL
                ? "it again elsewhere, without its data, run `swarm service move " + slot + " NODE`"
                : "all tasks again, run `swarm service update --force " + first.serviceName() + "`";
        return Optional.of(Problem.Kind.MISPLACED.about(host, slot + more + " stays on " + host
                + " against its constraints, because it has data and the restart condition none.")
                .withRemedy("Let it finish, or let the node meet them again. To start " + restart
                        + "."));
    }

    private static boolean staysMisplaced(Task task, Service service, View view) {
        boolean runsOnce = task.spec().restart().conditionOrAny() == RestartPolicy.Condition.NONE;
        if (!runsOnce || service.isJob() || !SlotWait.serves(view, task)) {
            return false;
        }
        boolean allowed = service.spec().taskTemplate().allows(view.nodeOf(task).orElseThrow());
        if (allowed || !Storage.of(task, service).hasData()) {
            return false;
        }
        return !SlotState.of(service, Slot.of(task), view).isOutdated();
    }

    private static Stream<Problem> strayData(Task task, View view) {
        return view.slotRecord(SlotRecord.key(task))
                .filter(record -> record.home().equals(task.nodeId())).stream()
                .flatMap(record -> record.away().stream()
                        .filter(away -> !away.equals(record.node()))
                        .flatMap(away -> view.node(away).stream())
                        .map(away -> record.strayData(task, away)));
    }

    private static Json.Obj json(Record value) {
        return RecordCodec.toJson(value, JsonView.API).asObj();
    }

    private record BriefSpec(String name, ServiceMode mode) { }

    private static Json spec(ServiceSpec spec) {
        Json.Obj brief = json(new BriefSpec(spec.name(), spec.modeOrReplicated()));
        long most = spec.taskTemplate().placement().map(Placement::maxReplicas).orElse(0L);
        return most == 0 ? brief : brief.with("TaskTemplate",
                Json.obj().with("Placement", Json.obj().with("MaxReplicas", most)));
    }

    private static Json byNode(List<Task> tasks, View view) {
        TreeMap<String, Json> counts = new TreeMap<>();
        for (Task task : tasks) {
            if (task.state() == TaskState.RUNNING) {
                view.nodeOf(task).filter(node -> !node.down()).ifPresent(node -> counts.merge(
                        node.key(), Json.Num.of(1), (sum, _) -> Json.Num.of(sum.asNum() + 1)));
            }
        }
        return new Json.Obj(counts);
    }

    /// Only numbered slots count, because a global service does not desire a task that is done.
    private static long doneSlots(Service service, List<Task> tasks, View view) {
        return tasks.stream().filter(task -> task.slot() > 0 && isDone(task)).map(Slot::of)
                .distinct().map(slot -> SlotState.of(service, slot, view))
                .filter(slot -> slot.roles().restarts().phase() == Roles.Phase.COMPLETED).count();
    }

    private static boolean isDone(Task task) {
        return task.state() == TaskState.COMPLETE && task.jobIteration().isEmpty()
                && task.spec().restart().conditionOrAny() != RestartPolicy.Condition.ANY;
    }

    private static List<Task> withErrors(List<Task> tasks, View view) {
        List<Task> found = new ArrayList<>();
        TreeMap<Boolean, Task> latest = new TreeMap<>();
        for (Task task : tasks) {
            Optional<Problem> problem = TaskApi.problem(view, task);
            if (problem.isPresent() && problem.get().concernsData()) {
                if (task.wanted()) {
                    found.add(task);
                }
            } else if (problem.isPresent() || !task.status().err().isEmpty()) {
                latest.merge(task.shouldStop(), task, LATER);
            }
        }
        found.addAll(latest.values());
        found.sort(Comparator.comparing(Task::id));
        return found;
    }

    /// Returns the members of a task that describe its error.
    private static Json brief(Task task, View view) {
        Optional<Problem> problem = TaskApi.problem(view, task);
        Json.Obj status = json(problem.map(task.status()::withProblem).orElse(task.status()));
        return withPlace(Json.obj(), task)
                .with("DesiredState", Messages.lowerCase(ShownTask.desiredState(view, task)))
                .with("Status", ProblemsJson.added(status, problem.stream().toList()));
    }

    /// The slots of jobs count from 0.
    private static Json.Obj withPlace(Json.Obj json, Task task) {
        return json
                .with("Slot", Math.max(0, task.slot() - (task.jobIteration().isPresent() ? 1 : 0)))
                .with("NodeID", task.nodeId().map(NodeId::text).orElse(""));
    }
}
