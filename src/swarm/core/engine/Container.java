package swarm.core.engine;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;

/// A container as reported by its engine. `exitCode` is only valid once the container has stopped.
/// `health` is absent without a health check. `error` says why it could not be started.
/// `addresses` are present if it has an address of its own and ports for other nodes. `volumes`
/// are the names and host paths of the data that it can write to. `healthOutput` is the end of
/// what its last failed health check has printed, on one line.
public record Container(String id, String name, SortedMap<String, String> labels, State state,
        long pid, long exitCode, boolean oomKilled, String error,
        Optional<Health> health, List<PortConfig> ports,
        Optional<PortAddresses> addresses, List<String> volumes, String healthOutput) {

    /// A container without addresses and volumes.
    public Container(String id, String name, SortedMap<String, String> labels, State state,
            long pid, long exitCode, boolean oomKilled, String error,
            Optional<Health> health, List<PortConfig> ports) {
        this(id, name, labels, state, pid, exitCode, oomKilled, error, health, ports,
                Optional.empty(), List.of(), "");
    }

    /// Docker's labels with the id of the task, and with the name of its container.
    public static final String TASK = "com.docker.swarm.task.id";
    public static final String TASK_NAME = "com.docker.swarm.task.name";
    /// The label of a user's container that was created on an overlay network: [#attachment].
    public static final String ATTACHMENT = "com.docker.swarm.attachment";

    /// The container's status, as named by Docker.
    public enum State { CREATED, RUNNING, PAUSED, RESTARTING, REMOVING, EXITED, DEAD }

    /// The result of the health check.
    public enum Health {
        STARTING, HEALTHY, UNHEALTHY,
        /// The container was paused, and the probes since then have not decided.
        UNKNOWN,
        /// Enough probes have failed only if those in the start period count. They do once the
        /// container has been healthy.
        UNHEALTHY_IN_START_PERIOD
    }

    /// Returns whether the container was created for a task. The name shows that its labels were
    /// not copied by hand or by a tool, and [IdLabels] that they are not those of its image.
    public boolean isTask() {
        return labels.containsKey(TASK) && name.equals(labels.get(TASK_NAME));
    }

    /// Returns the id by which managers know a user's container on an overlay network. Labels
    /// cannot be added, so one that was connected after its creation is known by the engine's id.
    public String attachment() {
        return labels.getOrDefault(ATTACHMENT, id);
    }

    /// Returns whether the container's process exists, even if it is paused.
    public boolean alive() {
        return state == State.RUNNING || state == State.PAUSED || state == State.RESTARTING;
    }
}
