package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.LogOptions;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.slots.SlotStorage;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Serves `/tasks`, which is read-only, and routes the requests for logs.
final class TaskApi {
    private static final List<String> FILTERS = List.of("_up-to-date", "desired-state", "id",
            "label", "name", "node", "runtime", "service");
    /// Seconds since 1970 with an optional fraction. Longer numbers are not accepted as a time.
    private static final String TIME = "-?[0-9]{1,18}(\\.[0-9]{1,9})?";

    private TaskApi() { }

    static Route list(ApiRequest request) throws ApiException {
        if (request.flag("summary")) {
            return Filters.list(request, List.of(),
                    _ -> (view, quorum) -> TaskSummary.list(view, quorum.asOf()));
        }
        return Filters.list(request, FILTERS, filters -> (view, _) -> resolved(view, filters));
    }

    /// Answers a list request. Services and nodes are looked up as in all other requests; the first
    /// one that is not found makes the error.
    private static ApiResponse resolved(View view, Filters filters) throws ApiException {
        TreeSet<ServiceId> services = new TreeSet<>();
        TreeSet<NodeId> nodes = new TreeSet<>();
        for (String name : filters.of("service")) {
            services.add(Lookup.service(view, name).id());
        }
        for (String name : filters.of("node")) {
            nodes.add(Lookup.node(view, name).id());
        }
        filters.checkValues("desired-state",
                Arrays.stream(TaskState.values()).map(Messages::lowerCase).toList());
        return ApiResponse.list(() -> {
            ListedStates desired = new ListedStates(view);
            return candidates(view, filters, services, nodes)
                    .filter(task -> !leftOver(view, task) && matches(view, filters, task, desired))
                    .map(task -> json(view, task, desired));
        });
    }

    /// Returns the tasks of the given services and nodes in the order of ids, by the narrowest
    /// index.
    private static Stream<Task> candidates(View view, Filters filters, TreeSet<ServiceId> services,
            TreeSet<NodeId> nodes) {
        if (services.isEmpty() && nodes.isEmpty()) {
            return filters.candidates(view.taskTable());
        }
        Stream<Task> tasks = services.isEmpty()
                ? nodes.stream().flatMap(id -> view.tasksOn(id).stream())
                : services.stream().flatMap(id -> view.tasksOf(id).stream());
        return tasks.filter(task -> nodes.isEmpty()
                || task.nodeId().filter(nodes::contains).isPresent())
                .sorted(Comparator.comparing(Task::id));
    }

    /// Returns whether the task has ended and its service was removed. Such a task is soon deleted.
    /// `docker stack rm` waits for ever if it is listed first and then deleted.
    private static boolean leftOver(View view, Task task) {
        return task.state().terminal() && view.service(task.serviceId()).isEmpty();
    }

    private static boolean matches(View view, Filters filters, Task task, ListedStates desired) {
        return filters.prefixed("id", task.key())
                && filters.prefixed("name", task.containerName())
                && filters.labelled("label", task.serviceLabels())
                && filters.has("runtime", "container")
                && (filters.of("desired-state").isEmpty()
                        || filters.has("desired-state", Messages.lowerCase(desired.of(task))))
                && (filters.of("_up-to-date").isEmpty() || ShownTask.isUpToDate(view, task));
    }

    static Route inspect(String id) {
        return new Route.Read((view, _) ->
                ApiResponse.json(200, json(view, Lookup.task(view, id), new ListedStates(view))));
    }

    static Optional<Problem> problem(View view, Task task) {
        return shownStatus(view, task).problem();
    }

    /// Returns the status with the task's most urgent problem. Only the last of these is stored.
    /// The error of a task that waits for its data has the remedy too, because Docker's clients
    /// show nothing else.
    static TaskStatus shownStatus(View view, Task task) {
        TaskStatus status = task.status();
        if (task.has(Problem.Kind.DATA_AWAITED) && task.wanted()) {
            Problem awaited = storedProblem(view, task).orElseThrow();
            return status.withErr(awaited.text()).explainedBy(awaited);
        }
        return engineError(view, task).or(() -> dataInUse(view, task))
                .or(() -> oldData(view, task)).map(status::withProblem)
                .or(() -> storedProblem(view, task).map(status::explainedBy)).orElse(status);
    }

    /// Returns the error of the engine that is to start the task.
    static Optional<Problem> engineError(View view, Task task) {
        if (!task.state().before(TaskState.RUNNING)) {
            return Optional.empty();
        }
        return view.nodeOf(task).filter(node -> !node.engineError().isEmpty()).map(node ->
                Problem.Kind.ENGINE.about(node.description().hostname(), node.engineError()));
    }

    private static Optional<Problem> dataInUse(View view, Task task) {
        if (task.desiredState() != TaskState.READY || task.state() != TaskState.READY) {
            return Optional.empty();
        }
        return SlotWait.of(view, task).flatMap(SlotWait::dataInUse);
    }

    private static Optional<Problem> storedProblem(View view, Task task) {
        if (task.couldNotStart()) {
            return ShownTask.slot(view, task).filter(slot -> slot.isPinned(task))
                    .flatMap(slot -> new DataRemedies(task, slot.record(), view).unstartable())
                    .or(task::problem);
        }
        if (!task.has(Problem.Kind.DATA_AWAITED)) {
            return task.problem();
        }
        return view.slotRecord(SlotRecord.key(task))
                .flatMap(slot -> task.problem().map(new DataRemedies(task, slot, view)::awaited))
                .or(task::problem);
    }

    /// Returns a task as the API shows it. The slots of jobs count from 0 for Docker's clients.
    private static Json json(View view, Task task, ListedStates desired) {
        Task told = task.withStatus(shownStatus(view, task)).withDesired(desired.of(task));
        Task shown = told.jobIteration().isPresent() && told.slot() > 0
                ? told.withSlot(told.slot() - 1) : told;
        Json.Obj json = RecordCodec.toJson(shown, JsonView.API).asObj();
        Json.Obj status = ProblemsJson.added(json.obj("Status"), told.problem().stream().toList());
        Optional<SlotWait> wait = SlotWait.of(view, task);
        if (wait.isPresent()) {
            status = status.with("Wait", wait.get().json());
        }
        return IngressNetwork.shown(view, task, json.with("Status", status));
    }

    private static Optional<Problem> oldData(View view, Task task) {
        boolean current = task.desiredState().before(TaskState.SHUTDOWN)
                && !task.state().terminal() && task.status().err().isEmpty();
        return view.service(task.serviceId())
                .filter(service -> current && SlotStorage.of(task, service, view) == Storage.LOCAL)
                .flatMap(_ -> view.slotRecord(SlotRecord.key(task)))
                .flatMap(slot -> slot.noteFor(task).map(new DataRemedies(task, slot, view)::left));
    }

    static Route logs(boolean task, String id, ApiRequest request) throws ApiException {
        String tail = request.value("tail");
        refuseIf(!request.flag("stdout") && !request.flag("stderr"), 400,
                "Bad parameters: you must choose at least one stream");
        refuseIf(!tail.matches("|all|[0-9]{1,18}"), 500,
                "tail value must be a positive integer or \"all\"");
        request.checkTimes(TIME, 500);
        return new Route.Logs(new Route.LogTarget(task, id, new LogOptions(
                request.flag("stdout"), request.flag("stderr"), request.flag("follow"),
                request.flag("timestamps"), request.value("since"), request.value("until"),
                tail.isEmpty() ? "all" : tail, request.flag("details"))));
    }
}
