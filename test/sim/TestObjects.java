package sim;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Backend;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Dependency;
import swarm.core.model.FileReference;
import swarm.core.model.Mount;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.RestartPolicy;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.store.SharedMap;

/// Objects of the swarm in which everything is left out that a test does not need.
public final class TestObjects {
    private TestObjects() { }

    /// Returns the settings of a new swarm with a heartbeat of 1 s.
    public static ClusterSpec settings() {
        ClusterSpec usual = ClusterSpec.initial();
        return new ClusterSpec(usual.name(), usual.labels(), usual.orchestration(), usual.raft(),
                new ClusterSpec.Dispatcher(1_000_000_000), usual.caConfig(), usual.taskDefaults(),
                usual.encryptionConfig());
    }

    /// Returns a swarm with these settings.
    public static Cluster cluster() {
        return new Cluster("c", Version.NONE, Instant.EPOCH, Instant.EPOCH, settings(),
                TlsInfo.NONE, false, List.of(), 24, 4789, new Cluster.JoinTokens("w", "m"),
                Cluster.Signer.of("key"), "", InitialLog.EPOCH, false);
    }

    public static Node node(String id, Node.State state) {
        return new Node(new NodeId(id), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new Node.Spec("", new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE),
                Node.Description.EMPTY, new Node.Status(state, "", ""), Optional.empty());
    }

    /// Returns a task of the service `web` that is assigned to a node and is to run.
    public static Task task(String id, String node, String... args) {
        return task(id, node, container("busybox", args), RestartPolicy.DEFAULTS);
    }

    public static Task task(String id, String node, ContainerSpec container,
            RestartPolicy restart) {
        TaskSpec spec = new TaskSpec(Optional.of(container), Optional.empty(),
                Optional.of(restart), Optional.empty(), Optional.empty(), 0, "container",
                List.of(), Optional.empty());
        return new Task(new TaskId(id), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new TreeMap<>(), spec, new ServiceId("service"), 1,
                Optional.of(new NodeId(node)), TaskStatus.of(Instant.EPOCH, TaskState.ASSIGNED,
                        "scheduler assigned task to node"), TaskState.RUNNING, Optional.empty(),
                "web", new TreeMap<>(), Optional.empty(), new Version(1), Version.NONE);
    }

    /// Returns a network whose addresses begin with `10.0.` and this number.
    public static Network network(String name, int number, boolean internal) {
        TreeMap<String, String> options = new TreeMap<>();
        options.put(Network.VXLAN_OPTION, "" + (4_096 + number));
        String prefix = "10.0." + number + ".";
        return new Network("id-" + name, Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new Network.Spec(name, new TreeMap<>(), new Network.Driver("overlay",
                        new TreeMap<>()), internal, false, "swarm"),
                new Network.Driver("overlay", options), new Network.AddressRanges(
                        new Network.Driver("default", new TreeMap<>()),
                        List.of(new Network.AddressRange(prefix + "0/24", "", prefix + "1"))),
                List.of());
    }

    /// Returns the network with the option `encrypted`.
    public static Network encrypted(Network plain) {
        Network.Spec spec = plain.spec();
        return new Network(plain.id(), plain.version(), plain.createdAt(), plain.updatedAt(),
                new Network.Spec(spec.name(), spec.labels(), spec.driverConfiguration(),
                        spec.internal(), true, spec.scope(), true, Optional.empty()),
                plain.driverState(), plain.ipamOptions(), List.of());
    }

    public static SharedMap<TaskId, Backend> byTask(List<Backend> backends) {
        SharedMap<TaskId, Backend> all = SharedMap.empty();
        for (Backend backend : backends) {
            all = all.with(backend.task(), backend);
        }
        return all;
    }

    /// Returns the node `nN` at 10.77.0.N, which has the tunnel for published ports.
    public static Peer peer(int number, boolean relayed) {
        String address = "10.77.0." + number;
        return new Peer(new NodeId("n" + number), "node" + number, number, address, address,
                List.of(address), 1_500, relayed, true, true, 0);
    }

    /// Returns a secret. If a template driver is given, each task expands the text.
    public static Dependency secret(String id, String text, String... driver) {
        return new Dependency(id, Version.NONE, Instant.EPOCH, Instant.EPOCH, new Dependency.Spec(
                id, new TreeMap<>(), text.getBytes(StandardCharsets.UTF_8), Arrays.stream(driver)
                .findFirst().map(name -> new Mount.DriverConfig(name, new TreeMap<>()))),
                StoredObject.Kind.SECRET);
    }

    /// Returns a task that has these secrets as files with their names.
    public static Task task(String id, String node, List<Dependency> secrets) {
        ContainerSpec plain = container("busybox", "run");
        return task(id, node, new ContainerSpec(plain.image(), plain.labels(), List.of(),
                plain.args(), "", List.of("A=1"), "", "", List.of(), "", false, false, false,
                List.of(), Optional.empty(), Optional.empty(), List.of(), Optional.empty(),
                secrets.stream().map(secret -> new FileReference.Secret(Optional.of(
                        new FileReference.Target(secret.id(), "0", "0", 0440)), secret.id(),
                        secret.spec().name())).toList(), List.of(), "", Optional.empty(),
                new TreeMap<>(), List.of(), List.of(), List.of(), "", Optional.empty(), 0),
                RestartPolicy.DEFAULTS);
    }

    public static ContainerSpec container(String image, String... args) {
        return new ContainerSpec(image, new TreeMap<>(), List.of(), List.of(args), "", List.of(),
                "", "", List.of(), "", false, false, false, List.of(), Optional.empty(),
                Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), "",
                Optional.empty(), new TreeMap<>(), List.of(), List.of(), List.of(), "",
                Optional.empty(), 0);
    }
}
