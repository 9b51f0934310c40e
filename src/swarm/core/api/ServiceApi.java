package swarm.core.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.replies.Deployment;
import swarm.core.replies.ServiceSummary.Counts;
import swarm.core.store.View;
import swarm.core.volumes.Sharing;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Serves the reads of services; [ServiceWrites] changes them.
final class ServiceApi {
    private static final List<String> FILTERS = List.of("id", "label", "mode", "name", "runtime");

    private ServiceApi() { }

    static Route list(ApiRequest request) throws ApiException {
        boolean status = request.flag("status");
        return Filters.list(request, FILTERS, filters -> (view, _) -> ApiResponse.list(() ->
                filters.candidates(view.serviceTable()).filter(service -> matches(filters, service))
                .map(service -> IngressNetwork.listed(view, service))
                .map(service -> status ? withStatus(service, view) : json(service, false))));
    }

    private static Json withStatus(Service service, View view) {
        Counts counts =
                status(view, service).withProblems(SecretConfigApi.oldContent(service, view));
        return json(service, false).with("ServiceStatus", RecordCodec.toJson(counts, JsonView.API));
    }

    private static boolean matches(Filters filters, Service service) {
        return filters.prefixed("id", service.key())
                && filters.prefixed("name", service.spec().name())
                && filters.labelled("label", service.spec().labels())
                && filters.has("runtime", "container")
                && filters.has("mode", mode(service.spec().modeOrReplicated()));
    }

    private static String mode(ServiceMode mode) {
        return switch (mode) {
            case ServiceMode.Replicated _ -> "replicated";
            case ServiceMode.Global _ -> "global";
            case ServiceMode.ReplicatedJob _ -> "replicated-job";
            case ServiceMode.GlobalJob _ -> "global-job";
        };
    }

    /// Returns the numbers of desired, running and completed tasks.
    ///
    /// Departs: Docker counts a task as running until its status changes, even on a node that
    /// Docker knows to be down.
    static Counts status(View view, Service service) {
        return status(view, service, view.tasksOf(service.id()));
    }

    /// The same for a caller that has all tasks of the service.
    static Counts status(View view, Service service, List<Task> all) {
        Optional<Version> iteration = service.jobStatus().map(Service.JobStatus::jobIteration);
        List<Task> tasks = all.stream()
                .filter(task -> task.jobIteration().equals(iteration)).toList();
        long running = tasks.stream().filter(task -> task.countsAsRunning() && heard(view, task))
                .count();
        Predicate<Task> isDone =
                task -> iteration.isPresent() && task.state() == TaskState.COMPLETE;
        // A lost task may complete, and its replacement too.
        long completed = tasks.stream().filter(isDone).map(Slot::of).distinct().count();
        TaskState goal = iteration.isPresent() ? TaskState.COMPLETE : TaskState.RUNNING;
        long desired = switch (service.spec().modeOrReplicated()) {
            case ServiceMode.Replicated replicated -> replicated.replicas().orElse(1L);
            case ServiceMode.ReplicatedJob job -> job.maxConcurrent().orElse(1L);
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> tasks.stream()
                    .filter(isDone.negate())
                    .filter(task -> ShownTask.desiredState(view, task) == goal).count();
        };
        return new Counts(running, desired, completed, List.of());
    }

    private static boolean heard(View view, Task task) {
        return task.nodeId().flatMap(view::node).map(Node::status).map(Node.Status::state)
                .filter(state -> state != Node.State.DOWN && state != Node.State.DISCONNECTED)
                .isPresent();
    }

    static Route inspect(String id, ApiRequest request) {
        return new Route.Read((view, quorum) -> {
            Service service = Lookup.service(view, id);
            Json.Obj json =
                    json(IngressNetwork.shown(view, service), request.flag("insertDefaults"));
            if (request.flag("deployment")) {
                Deployment deployment = new StoredDeployments(view, quorum.asOf())
                        .of(service, view.tasksOf(service.id()));
                json = json.with("Deployment", RecordCodec.toJson(deployment, JsonView.API));
            }
            return ApiResponse.json(200, !request.flag("warnings") ? json
                    : json.with("Warnings", Json.arr(new Sharing(service, view).warnings())));
        });
    }

    private static Json.Obj json(Service service, boolean defaults) {
        Json.Obj json = RecordCodec.toJson(service, JsonView.API).asObj();
        Json.Obj spec = !defaults ? json.obj("Spec")
                : RecordCodec.toJson(SpecDefaults.inForce(service.spec()), JsonView.API).asObj();
        Json.Obj shown = json.with("Spec", shown(spec));
        if (service.onlyPublishes()) {
            // Docker always has this key for a published port, and clients read it without a test.
            shown = shown.with("Endpoint",
                    json.obj("Endpoint").with("VirtualIPs", new Json.Arr(List.of())));
        }
        return service.previousSpec().isEmpty() ? shown
                : shown.with("PreviousSpec", shown(json.obj("PreviousSpec")));
    }

    /// Returns a spec as the API shows it: with the runtime, which Docker shows here but not in
    /// tasks. The template always has the networks, because client 29 knows no other place.
    private static Json shown(Json.Obj spec) {
        Json.Obj template = spec.obj("TaskTemplate");
        Json.Obj shown = template.without("Networks").with("Runtime", "container");
        Optional<Json> networks = template.find("Networks");
        if (networks.isPresent()) {
            shown = shown.with("Networks", networks.get());
        }
        return spec.with("TaskTemplate", shown);
    }
}
