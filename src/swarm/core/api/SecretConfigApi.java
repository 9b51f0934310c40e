package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.GrpcCode.ALREADY_EXISTS;
import static swarm.core.api.GrpcCode.INVALID_ARGUMENT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.core.model.Dependency;
import swarm.core.model.FileReference;
import swarm.core.model.Ids;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.orchestrator.Rollback;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Serves `/secrets` and `/configs`. They differ in their size limits, and a secret's data is never
/// shown. (swarmkit manager/controlapi/secret.go, config.go)
enum SecretConfigApi {
    SECRET(StoredObject.Kind.SECRET, 512_000, List.of("id", "label", "name", "names")),
    CONFIG(StoredObject.Kind.CONFIG, 1_024_000, List.of("id", "label", "name"));

    private static final String NAME = "[a-zA-Z0-9]([a-zA-Z0-9._-]{0,62}[a-zA-Z0-9])?";
    private static final String ONLY_LABELS = "only updates to Labels are allowed";

    private final StoredObject.Kind kind;
    private final int bytesMax;
    private final List<String> filters;

    SecretConfigApi(StoredObject.Kind kind, int bytesMax, List<String> filters) {
        this.kind = kind;
        this.bytesMax = bytesMax;
        this.filters = filters;
    }

    Route list(ApiRequest request) throws ApiException {
        return Filters.list(request, filters, asked -> (view, _) -> ApiResponse.list(() ->
                asked.candidates(view.dependencyTable(kind)).filter(some -> matches(asked, some))
                        .map(this::json)));
    }

    private static boolean matches(Filters asked, Dependency some) {
        List<String> names = asked.of("names");
        return !some.superseded()
                && asked.prefixed("id", some.id()) && asked.prefixed("name", some.spec().name())
                && (names.isEmpty() || names.contains(some.spec().name()))
                && asked.labelled("label", some.spec().labels());
    }

    private Json json(Dependency some) {
        Json.Obj json = RecordCodec.toJson(some, JsonView.API).asObj();
        return this == CONFIG ? json : json.with("Spec", json.obj("Spec").without("Data"));
    }

    Route inspect(String id) {
        return new Route.Read((view, _) ->
                ApiResponse.json(200, json(Lookup.dependency(view, kind, id))));
    }

    Route create(ApiRequest request) throws ApiException {
        Dependency.Spec spec = RequestBody.read(request, Dependency.Spec.class);
        return Route.write((latestView, moment) -> {
            check(spec);
            refuseIf(!latestView.dependencyTable(kind).named(spec.name()).isEmpty(), ALREADY_EXISTS,
                    Messages.lowerCase(kind) + " " + spec.name() + " already exists");
            Dependency made = made(spec, moment);
            return new WriteResult.Propose(List.of(new Change.Create(made)),
                    ApiResponse.json(201, Json.obj().with("ID", made.id())));
        });
    }

    private void check(Dependency.Spec spec) throws ApiException {
        refuseIf(spec.name().isEmpty(), INVALID_ARGUMENT, "name must be provided");
        refuseIf(!spec.name().matches(NAME), INVALID_ARGUMENT, "invalid name, only 64 "
                + "[a-zA-Z0-9-_.] characters allowed, and the start and end character must be "
                + "[a-zA-Z0-9]");
        refuseIf(spec.data().length == 0 || spec.data().length >= bytesMax, INVALID_ARGUMENT,
                Messages.lowerCase(kind) + " data must be larger than 0 and less than " + bytesMax
                + " bytes");
    }

    private Dependency made(Dependency.Spec spec, Moment moment) {
        return new Dependency(Ids.random(moment.random()), Version.NONE, moment.wallClock(),
                moment.wallClock(), spec, kind);
    }

    /// Changes the labels, or rotates the data. A client may omit unchanged data, because it
    /// cannot read a secret's.
    Route update(String id, ApiRequest request) throws ApiException {
        Dependency.Spec spec = RequestBody.read(request, Dependency.Spec.class);
        Version version = RequestBody.version(request, Messages.lowerCase(kind));
        return Route.write((latestView, moment) -> {
            Dependency old = Lookup.dependency(latestView, kind, id);
            refuseIf(!spec.name().equals(old.spec().name()), INVALID_ARGUMENT, ONLY_LABELS);
            boolean rotates = "true".equalsIgnoreCase(spec.labels().get(Dependency.ROTATE));
            boolean omitted = spec.data().length == 0
                    && !(rotates && meansEmptyFile(request, spec, old));
            boolean same = omitted || Arrays.equals(spec.data(), old.spec().data());
            if (!same) {
                refuseIf(!rotates, INVALID_ARGUMENT, ONLY_LABELS + "; to change the content, add "
                        + "the label " + Dependency.ROTATE + "=true");
                check(spec);
            }
            GrpcCode.checkSequence(old.version().equals(version) && !old.superseded());
            return new WriteResult.Propose(same
                    ? List.of(new Change.Update(old.withLabels(spec.labels())))
                    : List.of(new Change.Update(old.withSuperseded(true)),
                            successor(spec, latestView, moment)), ApiResponse.empty(200));
        });
    }

    /// Whether an update without data comes from an empty file. Docker's client omits empty data,
    /// and sends updates only for `stack deploy`. A config that is written back has its data.
    private boolean meansEmptyFile(ApiRequest request, Dependency.Spec spec, Dependency old) {
        return request.dockerRelease().isPresent()
                || this == CONFIG && spec.labels().equals(old.spec().labels());
    }

    /// Superseded data that is given again keeps its id, so the tasks that have it run on.
    private Change successor(Dependency.Spec spec, View latestView, Moment moment) {
        return latestView.superseded(kind, spec.name())
                .filter(old -> old.spec().name().equals(spec.name())
                        && Arrays.equals(old.spec().data(), spec.data())
                        && old.spec().templating().equals(spec.templating())).findFirst()
                .<Change>map(old ->
                        new Change.Update(old.withLabels(spec.labels()).withSuperseded(false)))
                .orElseGet(() -> new Change.Create(made(spec, moment)));
    }

    /// Returns a problem for each secret or config of a service that has newer content. A job has
    /// none, nor has a service that has run once and ended: the remedy would run them again.
    static List<Problem> oldContent(Service service, View view) {
        List<Problem> problems = new ArrayList<>();
        for (FileReference file : service.spec().taskTemplate().container().files()) {
            boolean isOld = view.dependency(file.id()).filter(Dependency::superseded).isPresent();
            if (isOld && !service.isJob() && !hasEnded(service, view)) {
                // Version 0.6.0 removes the new content while the old one is in use.
                boolean removed = view.dependencyTable(file.kind()).named(file.name()).isEmpty();
                String first = removed ? "The new one was removed. Create it again, and"
                        : "For the new one,";
                String kind = Messages.lowerCase(file.kind());
                FileReference.Target target = file.file().orElseThrow();
                problems.add(Problem.Kind.OLD_CONTENT.of(service.spec().name()
                        + " has the old content of " + kind + " " + file.name() + "."
                        + (service.isRolledBack() ? " It was rolled back, so check the new "
                                + "content first." : ""))
                        .withRemedy(String.format(Locale.ROOT, first + " run `swarm "
                                + "service update --%1$s-rm %2$s --%1$s-add source=%2$s,"
                                + "target=%3$s,uid=%4$s,gid=%5$s,mode=0%6$o %7$s`.", kind,
                                file.name(), target.name(), target.uid(), target.gid(),
                                target.mode(), service.spec().name())));
            }
        }
        return problems;
    }

    private static boolean hasEnded(Service service, View view) {
        List<Task> tasks = view.tasksOf(service.id());
        boolean runsOnce = service.spec().taskTemplate().restart().conditionOrAny()
                != RestartPolicy.Condition.ANY;
        return runsOnce && tasks.stream().allMatch(task -> task.state().terminal())
                && tasks.stream().anyMatch(task -> task.state() == TaskState.COMPLETE);
    }

    /// Returns the services that use a secret or config, also with its old content. Lists show only
    /// the newest content, which therefore has to stay for them.
    private List<String> users(Dependency file, View latestView) {
        String name = file.spec().name();
        List<Dependency> contents = new ArrayList<>(List.of(file));
        if (!file.superseded()) {
            latestView.superseded(kind, name).filter(old -> old.spec().name().equals(name))
                    .forEach(contents::add);
        }
        return contents.stream().flatMap(content -> latestView.servicesUsing(content).stream())
                .map(service -> service.spec().name()).distinct().toList();
    }

    /// The replicas that a paused update has not reached restart in their own version.
    private static Optional<String> pausedUser(Dependency file, View latestView) {
        return latestView.tasksUsing(file)
                .flatMap(task -> latestView.service(task.serviceId()).stream())
                .filter(Service::updatePaused).findFirst()
                .map(service -> "old tasks of service " + service.spec().name()
                        + ", whose update is paused; deploy a version that runs first");
    }

    Route remove(String id) {
        return Route.write((latestView, moment) -> {
            Dependency some = Lookup.dependency(latestView, kind, id);
            List<String> names = users(some, latestView);
            String noun = names.size() == 1 ? "service" : "services";
            Optional<String> users = names.isEmpty()
                    ? Rollback.user(some, latestView, moment).or(() -> pausedUser(some, latestView))
                    : Optional.of("the following " + noun + ": " + String.join(", ", names));
            if (users.isPresent()) {
                throw INVALID_ARGUMENT.exception(Messages.lowerCase(kind) + " '"
                        + some.spec().name() + "' is in use by " + users.get());
            }
            return new WriteResult.Propose(Change.Delete.of(some), 204);
        });
    }
}
