package swarm.core.agent;

import java.util.Optional;
import swarm.core.engine.Container;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// The container of a task as the agent last observed it: its id and the result of the last
/// inspection. After any event that may have changed the container, this is stale. Nothing is
/// decided on stale data; the engine is asked first.
///
/// `docker pause` and `docker commit` end no task. A container that is restarted by hand fails its
/// task if it was seen stopped, or has other ports afterwards.
final class ObservedContainer {
    /// The container that was created or found; empty if there is none.
    private Optional<String> id = Optional.empty();

    /// The result of the last inspection; empty if there is no container, or if it was only
    /// created.
    private Optional<Container> shown = Optional.empty();

    /// True if the container must be inspected before the other fields are used. Set by anything
    /// that may have changed the container, and cleared when the inspection is requested.
    private boolean isStale;

    /// True if the name belongs to a container of another owner.
    private boolean foreign;

    /// False while the kernel does not route other nodes to the container's ports.
    private boolean routed = true;

    ObservedContainer(boolean doubted) {
        this.isStale = doubted;
    }

    void markStale() {
        isStale = true;
    }

    void setRouted(boolean now) {
        routed = now;
    }

    void onInspecting() {
        isStale = false;
    }

    void onCreated(String containerId) {
        id = Optional.of(containerId);
        shown = Optional.empty();
        foreign = false;
    }

    void onInspected(Container container, boolean ours) {
        foreign = !ours;
        id = ours ? Optional.of(container.id()) : Optional.empty();
        shown = ours ? Optional.of(container) : Optional.empty();
    }

    void onRemoved() {
        id = Optional.empty();
        shown = Optional.empty();
        foreign = false;
    }

    boolean isStale() {
        return isStale;
    }

    boolean foreign() {
        return foreign;
    }

    Optional<String> id() {
        return id;
    }

    Optional<Container> shown() {
        return shown;
    }

    /// Adds the container to a status, from its start on: users look into one that is not healthy
    /// yet. Other nodes reach its ports at `address`.
    TaskStatus addedTo(TaskStatus status, String address) {
        if (status.state().before(TaskState.STARTING) || id.isEmpty()) {
            return status;
        }
        TaskStatus seen = status.withContainer(new TaskStatus.ContainerStatus(id.get(),
                shown.map(Container::pid).orElse(0L), shown.map(Container::exitCode).orElse(0L)));
        return status.state() == TaskState.RUNNING && alive()
                ? seen.withPorts(TaskStatus.PortStatus.of(shown.orElseThrow().ports(), address))
                : seen;
    }

    boolean alive() {
        return shown.filter(Container::alive).isPresent();
    }

    boolean ended() {
        return in(Container.State.EXITED) || in(Container.State.DEAD);
    }

    /// Returns why an ended container has failed, or empty if it succeeded. Departs: a container
    /// that was stopped as unhealthy and then exits with 0 is a failure here. Docker calls it
    /// complete, and a policy of `on-failure` then never replaces it.
    Optional<String> failure(boolean unhealthy) {
        Container container = shown.orElseThrow();
        String cause = unhealthy ? "dockerexec: unhealthy container" : container.error();
        if (container.exitCode() == 0) {
            return unhealthy ? Optional.of(cause) : Optional.empty();
        }
        String exit = "task: non-zero exit (" + container.exitCode() + ")";
        return Optional.of(cause.isEmpty() ? exit : exit + ": " + cause);
    }

    /// Returns why the running container is not the one that was reported as running; empty if it
    /// is. Clients are sent to the reported ports, and a run is reported as running only once. An
    /// agent creates a second container if it has lost both the first one and its last statuses.
    Optional<String> contradiction(TaskStatus reported, String name) {
        if (!alive() || reported.state() != TaskState.RUNNING || ofOtherRun(reported.run())
                || reported.containerStatus().isEmpty()) {
            return Optional.empty();
        }
        Container container = shown.orElseThrow();
        TaskStatus.ContainerStatus known = reported.containerStatus().get();
        if (!known.containerId().equals(container.id())) {
            return Optional.of("No such container: " + name);
        }
        boolean samePorts = container.ports().containsAll(reported.portStatus().inner())
                && container.ports().containsAll(reported.portStatus().ports());
        return known.pid() == container.pid() || samePorts ? Optional.empty()
                : Optional.of("the container was restarted, and has other ports now");
    }

    /// True if a live container can be reached, and no longer waits for its first health check.
    boolean serves() {
        return routed && !awaitsHealth();
    }

    boolean awaitsHealth() {
        return hasHealthCheck() && !health(Container.Health.HEALTHY);
    }

    boolean oomKilled() {
        return shown.filter(Container::oomKilled).isPresent();
    }

    boolean hasHealthCheck() {
        return shown.flatMap(Container::health).isPresent();
    }

    boolean leaving() {
        return in(Container.State.REMOVING);
    }

    boolean health(Container.Health health) {
        return shown.flatMap(Container::health).equals(Optional.of(health));
    }

    /// True if a listing shows the container otherwise than the last inspection did. Of its health
    /// only a failure counts: its event may have been lost, and after a pause there is none.
    boolean differsFrom(Optional<Container> listed) {
        Optional<Container.Health> bad = Optional.of(Container.Health.UNHEALTHY);
        return listed.filter(Container::alive).isPresent() != alive()
                || listed.isPresent() != id.isPresent()
                || listed.flatMap(Container::health).equals(bad)
                && !health(Container.Health.UNHEALTHY);
    }

    /// True if the container belongs to another run than this one.
    boolean ofOtherRun(long run) {
        return shown.filter(container -> ContainerLabels.run(container) != run).isPresent();
    }

    private boolean in(Container.State state) {
        return shown.filter(container -> container.state() == state).isPresent();
    }
}
