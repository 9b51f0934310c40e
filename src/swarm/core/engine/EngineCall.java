package swarm.core.engine;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.ContainerSpec;
import swarm.core.model.FetchOrder;
import swarm.core.model.HostSettings;
import swarm.core.model.KeptVolumes;
import swarm.core.model.Network;
import swarm.core.model.PortConfig;
import swarm.core.model.ResourceRequirements;
import swarm.core.model.TaskId;
import swarm.core.model.TaskSpec;

/// The calls to an engine. Containers are named after their task, so if the result of a call is
/// lost, inspecting the name shows whether it succeeded.
public sealed interface EngineCall {
    /// Describes the engine and the machine's resources. Returns `Described`.
    record Describe() implements EngineCall { }

    /// Lists all containers, running or not, that have this label with this value, or with any if
    /// the value is empty, and those that have one of the `ids`. Returns `Listed`.
    record ListContainers(String label, String value, List<String> ids) implements EngineCall {
        public ListContainers(String label, String value) {
            this(label, value, List.of());
        }

        public boolean matches(SortedMap<String, String> labels) {
            return value.isEmpty() ? labels.containsKey(label) : value.equals(labels.get(label));
        }
    }

    /// Lists the named volumes. Returns `Volumes`, or `Done` from an engine that cannot have any.
    /// It first creates the `wanted` notes that are missing, and then deletes the `obsolete` ones.
    record ListVolumes(List<String> wanted, List<String> obsolete) implements EngineCall {
        public ListVolumes() {
            this(List.of(), List.of());
        }
    }

    /// Finds out which of these containers do not run, without asking the engine. Returns `Ended`.
    record FindEnded(List<String> containerIds) implements EngineCall { }

    /// Inspects a container by name or id. Returns `Inspected`, or fails with NOT_FOUND.
    /// With `orRemoved`, a removed container is returned as exited if its exit code is still known.
    record Inspect(String container, boolean orRemoved) implements EngineCall {
        public Inspect(String container) {
            this(container, false);
        }
    }

    /// Makes sure that the node has the image: pulls it if it is missing or has no digest.
    /// `registryAuth` is Docker's X-Registry-Auth, or empty. `version` is the same for all tasks of
    /// one version of a service. A `restart` runs a version again, and must not need a manager for
    /// an image that the node has. Returns `Done`, or `InProgress` every half minute.
    record EnsureImage(String image, String registryAuth, String version, boolean restart)
            implements EngineCall { }

    /// Makes sure that the node has the data for the task of a move, whose image is present.
    /// Returns `Done` once all of it is on the disk. Returns `InProgress` only after its checks,
    /// because the old task is stopped then. A failure leaves no part of a copy for a task to find.
    record FetchVolumes(TaskId task, FetchOrder copy) implements EngineCall { }

    /// Creates a container without starting it. Returns `Created`, or fails with
    /// CONFLICT if the name is in use.
    record Create(ContainerRequest request) implements EngineCall { }

    /// Starts a container, unless it is running already. Returns `Done`. With `needsClient`, it
    /// returns `InProgress` while no client is attached to the container.
    record Start(String container, boolean needsClient) implements EngineCall {
        public Start(String container) {
            this(container, false);
        }
    }

    /// Stops a container with its stop signal, and kills it after the grace period. Returns `Done`,
    /// also if it has stopped already. Without `graceNs` the period is the one that the engine has
    /// stored with the container, or else the default.
    record Stop(String container, Optional<Long> graceNs) implements EngineCall {
        public Stop(String container, long graceNs) {
            this(container, Optional.of(graceNs));
        }
    }

    /// Removes a container, running or not, with its anonymous volumes. Returns `Done`,
    /// also if it does not exist.
    record Remove(String container) implements EngineCall { }

    /// Everything needed to create a container: the task's spec with expanded templates, the
    /// labels, the ports to bind on the host (those of mode ingress only at `address`), the node's
    /// own network by its name in the engine, those of the swarm, the secrets and configs, and
    /// what the container gets of the host. With `kept`, it gets its slot's kept volumes.
    record ContainerRequest(String name, ContainerSpec spec, SortedMap<String, String> labels,
            Optional<ResourceRequirements> resources, Optional<TaskSpec.LogDriver> logDriver,
            List<PortConfig> hostPorts, String address, String network, List<Endpoint> networks,
            List<ContainerFile> files, HostSettings host, Optional<KeptVolumes.NameParts> kept) {
        /// The network of a container that asks for none.
        public static final String DEFAULT_NETWORK = "default";

        /// A request for a container whose volumes end with it.
        public ContainerRequest(String name, ContainerSpec spec, SortedMap<String, String> labels,
                Optional<ResourceRequirements> resources, Optional<TaskSpec.LogDriver> logDriver,
                List<PortConfig> hostPorts, String address, String network, List<Endpoint> networks,
                List<ContainerFile> files, HostSettings host) {
            this(name, spec, labels, resources, logDriver, hostPorts, address, network, networks,
                    files, host, Optional.empty());
        }

        public ContainerRequest withHostPorts(List<PortConfig> ports) {
            return new ContainerRequest(name, spec, labels, resources, logDriver, ports, address,
                    network, networks, files, host, kept);
        }
    }

    /// A container's place on a network of the swarm: its address ("" if the engine chooses it),
    /// the further names by which the other containers find it, and the engine's options for its
    /// interface.
    record Endpoint(Network network, String address, List<String> aliases,
            SortedMap<String, String> driverOpts) { }

    /// A secret or config as a file in the container, with its owner there.
    record ContainerFile(String path, String uid, String gid, long mode, byte[] data) { }
}
