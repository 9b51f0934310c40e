package swarm.core.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Ids;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.UpdateStatus;
import swarm.core.model.Version;
import swarm.core.orchestrator.PortAllocator;
import swarm.core.orchestrator.Rollback;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.json.Json;

/// Creates, updates and removes services. A spec is validated before it reaches the
/// manager's thread, which only compares it with the current state. The orchestrator removes
/// the tasks of a removed service.
final class ServiceWrites {
    private static final String AUTH = "x-registry-auth";

    private ServiceWrites() { }

    static Route create(ApiRequest request) {
        return RequestBody.read(request, ServiceSpec.class, spec -> {
            Optional<ApiResponse> broken = ServiceValidation.validate(spec);
            ServiceSpec stored = withAuth(SpecDefaults.stored(spec), request.header(AUTH));
            return new Route.Write((latestView, moment) ->
                    broken.or(() -> ServiceValidation.validate(
                                    latestView, Optional.empty(), stored))
                    .<WriteResult>map(WriteResult.Refuse::new)
                    .orElseGet(() -> create(latestView,
                            moment, ServiceNetworks.identified(latestView, stored))));
        });
    }

    private static WriteResult create(View latestView, Moment moment, ServiceSpec spec) {
        if (latestView.serviceNamed(spec.name()).isPresent()) {
            return new WriteResult.Refuse(
                    GrpcCode.ALREADY_EXISTS.error("name conflicts with an existing "
                            + "object: service " + spec.name() + " already exists"));
        }
        ServiceSpec named = !spec.name().isEmpty() ? spec
                : spec.withName(NameGenerator.generate(latestView, moment.random()));
        ServiceId id = new ServiceId(Ids.random(moment.random()));
        Service service =
                new Service(id, Version.NONE, moment.wallClock(), moment.wallClock(), named,
                        Optional.empty(), Service.Endpoint.of(named), Optional.empty(),
                        switch (named.modeOrReplicated()) {
                            case ServiceMode.Replicated _, ServiceMode.Global _ -> Optional.empty();
                            case ServiceMode.ReplicatedJob _, ServiceMode.GlobalJob _ ->
                                    Optional.of(new Service.JobStatus(Version.NONE,
                                            moment.wallClock()));
                        }, Version.NONE);
        return published(latestView, service, Change.Create::new,
                ApiResponse.json(201, ServiceNetworks.warned(Json.obj().with("ID", id.text()),
                        latestView, named)));
    }

    /// Proposes a service with its published ports, or refuses it if a port is not available.
    private static WriteResult published(View latestView, Service service,
            Function<Service, Change> change, ApiResponse answer) {
        return PortAllocator.conflict(service, latestView).map(GrpcCode.INVALID_ARGUMENT::error)
                .<WriteResult>map(WriteResult.Refuse::new).orElseGet(() -> new WriteResult.Propose(
                        List.of(change.apply(PortAllocator.allocate(service, latestView))),
                        answer));
    }

    /// An update request: the new spec with its validation error, and the options of the request.
    private record UpdateRequest(ServiceSpec spec, Optional<ApiResponse> invalid, Version version,
            String auth, String authFrom, String rollback) {
        /// Returns a copy with the ids of the swarm's networks.
        UpdateRequest on(View latestView) {
            return new UpdateRequest(ServiceNetworks.identified(latestView, spec), invalid, version,
                    auth, authFrom, rollback);
        }
    }

    static Route update(String id, ApiRequest request) {
        return RequestBody.update("service", request, ServiceSpec.class, (spec, version) -> {
            UpdateRequest update = new UpdateRequest(SpecDefaults.stored(spec),
                    ServiceValidation.validate(spec), version,
                    request.header(AUTH), request.value("registryAuthFrom"),
                    request.value("rollback"));
            return new Route.Write((latestView, moment) -> Lookup.service(latestView, id).fold(
                    service -> update(latestView, service, update.on(latestView), moment),
                    WriteResult.Refuse::new));
        });
    }

    private static WriteResult update(View latestView, Service service, UpdateRequest update,
            Moment moment) {
        return unknownOption(service, update).or(update::invalid)
                .or(() -> changed(service, update.spec()))
                .or(() -> unable(service, update))
                .or(() -> ServiceValidation.validate(latestView, Optional.of(service),
                        update.rollback().equals("previous")
                        ? service.previousSpec().orElseThrow() : update.spec()))
                .or(() -> rollbackError(service, update, latestView))
                .<WriteResult>map(WriteResult.Refuse::new)
                .orElseGet(() -> published(latestView,
                        updated(service, update, moment).nextJobIteration(moment.wallClock()),
                        Change.Update::new,
                        ApiResponse.json(200, ServiceNetworks.warned(Json.obj()
                                .with("Warnings", Json.NULL), latestView, update.spec()))));
    }

    private static Optional<ApiResponse> rollbackError(Service service, UpdateRequest update,
            View latestView) {
        if (!update.rollback().equals("previous")) {
            return Optional.empty();
        }
        return Rollback.obstacle(service, latestView).map(GrpcCode.FAILED_PRECONDITION::error);
    }

    private static Optional<ApiResponse> unknownOption(Service service, UpdateRequest update) {
        Optional<String> auth = switch (update.authFrom()) {
            case "", "spec" -> Optional.empty();
            case "previous-spec" -> service.previousSpec().isPresent() ? Optional.empty()
                    : Optional.of("service does not have a previous spec");
            default -> Optional.of("unsupported registryAuthFrom value");
        };
        Optional<String> rollback = switch (update.rollback()) {
            case "", "none", "previous" -> Optional.empty();
            default -> Optional.of("unrecognized rollback option " + update.rollback());
        };
        Optional<String> error = update.auth().isEmpty() && auth.isPresent() ? auth : rollback;
        return error.map(text -> ApiResponse.error(500, text));
    }

    /// Returns an error if the update changes the mode or the name. Neither can be changed.
    private static Optional<ApiResponse> changed(Service service, ServiceSpec spec) {
        if (spec.modeOrReplicated().getClass() != service.spec().modeOrReplicated().getClass()) {
            return Optional.of(GrpcCode.UNIMPLEMENTED.error("service mode change is not allowed"));
        }
        if (!spec.name().equals(service.spec().name())) {
            return Optional.of(GrpcCode.UNIMPLEMENTED.error("renaming services is not supported"));
        }
        return Optional.empty();
    }

    private static Optional<ApiResponse> unable(Service service, UpdateRequest update) {
        if (update.rollback().equals("previous") && service.previousSpec().isEmpty()) {
            return Optional.of(GrpcCode.FAILED_PRECONDITION.error("service " + service.key()
                    + " does not have a previous spec"));
        }
        return service.version().equals(update.version()) ? Optional.empty()
                : Optional.of(GrpcCode.outOfSequence());
    }

    private static Service updated(Service service, UpdateRequest update, Moment moment) {
        boolean rollback = update.rollback().equals("previous");
        return rollback ? service.withSpec(service.previousSpec().orElseThrow(),
                Optional.of(new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED,
                        Optional.of(moment.wallClock()), Optional.empty(),
                        "manually requested rollback")))
                : service.withSpec(withAuth(update.spec(), auth(service, update)),
                Optional.empty());
    }

    /// Returns the registry credentials of the request, otherwise those stored with the service.
    private static String auth(Service service, UpdateRequest update) {
        ServiceSpec from = update.authFrom().equals("previous-spec")
                ? service.previousSpec().orElse(service.spec()) : service.spec();
        return update.auth().isEmpty() ? from.taskTemplate().containerSpec()
                .map(ContainerSpec::registryAuth).orElse("") : update.auth();
    }

    private static ServiceSpec withAuth(ServiceSpec spec, String auth) {
        return spec.taskTemplate().containerSpec().map(container -> spec.withTemplate(
                spec.taskTemplate().withContainer(container.withRegistryAuth(auth)))).orElse(spec);
    }

    static Route remove(String id) {
        return new Route.Write((latestView, _) -> Lookup.service(latestView, id)
                .<WriteResult>fold(service -> new WriteResult.Propose(
                        List.of(Change.Delete.of(service)), ApiResponse.empty(200)),
                        WriteResult.Refuse::new));
    }
}
