package swarm.core.decisions;

import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.api.StoredDeployments;
import swarm.core.model.ContainerSpec;
import swarm.core.model.LoggedTask;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateStatus;
import swarm.core.store.View;
import swarm.runtime.LogLine;

/// The lines for the changes of services and of their updates. `view` has the changes.
record ServiceLines(View view, Consumer<LogLine> log) {
    private record ServiceCreated(String service, String image, Optional<Long> replicas,
            ServiceId id) { }

    private record ServiceScaled(String service, Optional<Long> from, Optional<Long> to) { }

    private record ServiceRemoved(String service, ServiceId id) { }

    private record UpdateStarted(String service, String image) { }

    private record UpdateCompleted(String service, String image) { }

    /// An update or a rollback has paused. `node`, `kind` and `exitCode` are the failed task's.
    private record UpdatePaused(String service, String node, String kind, long exitCode,
            String cause) { }

    /// A rollback that the operator has requested has no failed task.
    private record RollbackStarted(String service, String node, String kind, long exitCode,
            String cause) { }

    private record RollbackCompleted(String service, String image) { }

    void onCreated(Service service) {
        log.accept(LogLine.info(new ServiceCreated(service.spec().name(), image(service),
                replicas(service), service.id())));
    }

    void onUpdated(Service old, Service service) {
        if (!replicas(old).equals(replicas(service))) {
            log.accept(LogLine.info(
                    new ServiceScaled(service.spec().name(), replicas(old), replicas(service))));
        }
        if (!old.updateStatus().equals(service.updateStatus())) {
            service.updateStatus().map(status -> progress(service, status)).ifPresent(log);
        }
    }

    void onDeleted(Service service) {
        log.accept(LogLine.info(new ServiceRemoved(service.spec().name(), service.id())));
    }

    private LogLine progress(Service service, UpdateStatus status) {
        String name = service.spec().name();
        String node = Decisions.name(view, status.failure().flatMap(UpdateStatus.FailedTask::node));
        Optional<TaskStatus> failure = status.failure().map(UpdateStatus.FailedTask::status);
        String kind = failure.map(LoggedTask::kind).orElse("");
        long exitCode = failure.map(LoggedTask::exitCode).orElse(0L);
        return switch (status.state()) {
            case UPDATING -> LogLine.info(new UpdateStarted(name, image(service)));
            case COMPLETED -> LogLine.info(new UpdateCompleted(name, image(service)));
            case PAUSED, ROLLBACK_PAUSED -> LogLine.warningIf(isIncident(service, failure),
                    new UpdatePaused(name, node, kind, exitCode, status.message()));
            case ROLLBACK_STARTED -> LogLine.warningIf(service.isRolledBackAutomatically(),
                    new RollbackStarted(name, node, kind, exitCode, status.message()));
            case ROLLBACK_COMPLETED -> LogLine.info(new RollbackCompleted(name, image(service)));
        };
    }

    /// Each release of a migration or a periodic task pauses, when its task exits with 0.
    private boolean isIncident(Service paused, Optional<TaskStatus> failure) {
        boolean exitedWith0 = failure.filter(end -> end.state() == TaskState.COMPLETE).isPresent();
        return !exitedWith0 || StoredDeployments.failsByPause(view, paused);
    }

    private static String image(Service service) {
        return service.spec().taskTemplate().containerSpec().map(ContainerSpec::image).orElse("");
    }

    private static Optional<Long> replicas(Service service) {
        return switch (service.spec().modeOrReplicated()) {
            case ServiceMode.Replicated mode -> Optional.of(mode.replicas().orElse(1L));
            case ServiceMode.ReplicatedJob job -> job.totalCompletions();
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> Optional.empty();
        };
    }
}
