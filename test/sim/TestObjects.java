package sim;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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
                List.of(address), 1_500, relayed, true, true, 0, false);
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
        List<FileReference.Secret> files = secrets.stream().map(secret -> new FileReference.Secret(
                Optional.of(new FileReference.Target(secret.id(), "0", "0", 0440)), secret.id(),
                secret.spec().name())).toList();
        ContainerSpec spec = new Container("busybox", "run").secrets(files).build();
        return task(id, node, spec.withEnv(List.of("A=1")), RestartPolicy.DEFAULTS);
    }

    public static ContainerSpec container(String image, String... args) {
        return new Container(image, args).build();
    }

    /// Returns a container with a value in most fields.
    public static ContainerSpec fullContainer() {
        return new ContainerSpec("registry.example/app:1@sha256:" + "0".repeat(64),
                new TreeMap<>(Map.of("label", "value")), List.of("/bin/app"),
                List.of("serve", "--all"), "host", List.of(),
                "/srv", "1000:1000", List.of("audio"), "SIGQUIT", true, true, true,
                List.of(new Mount(Optional.of(Mount.Type.TMPFS), "", "/tmp", true, "",
                        Optional.empty(), Optional.empty(),
                        Optional.of(new Mount.TmpfsOptions(1 << 20, 0700, List.of())))),
                Optional.of(0L), Optional.of(new ContainerSpec.Healthcheck(
                        List.of("CMD", "true"), 1, 2, 3, 4, 5)), List.of("a:10.0.0.1"),
                Optional.of(new ContainerSpec.DnsConfig(List.of("10.0.0.53"), List.of("lan"),
                        List.of())), List.of(new FileReference.Secret(Optional.of(
                        new FileReference.Target("key", "1", "2", 0400)), "id", "key")),
                List.of(new FileReference.Config(Optional.empty(), "id", "page")), "default",
                Optional.of(false), new TreeMap<>(Map.of("net.core.x", "1")),
                List.of("CAP_NET_RAW"), List.of("CAP_CHOWN"),
                List.of(new ContainerSpec.Ulimit("nofile", 2, 1)), "c2VjcmV0", Optional.empty(), 0);
    }

    /// Builds a [ContainerSpec]. No other file of the tests calls that record's constructor, so a
    /// new field changes only this one.
    public static final class Container {
        private final String image;
        private final List<String> args;
        /// The fields of these names; empty or false unless they were set.
        private String dir = "";
        private String stopSignal = "";
        private boolean tty;
        private List<FileReference.Secret> secrets = List.of();

        public Container(String image, String... args) {
            this.image = image;
            this.args = List.of(args);
        }

        public Container dir(String path) {
            dir = path;
            return this;
        }

        public Container stopSignal(String name) {
            stopSignal = name;
            return this;
        }

        public Container tty() {
            tty = true;
            return this;
        }

        Container secrets(List<FileReference.Secret> files) {
            secrets = files;
            return this;
        }

        public ContainerSpec build() {
            return new ContainerSpec(image, new TreeMap<>(), List.of(), args, "", List.of(), dir,
                    "", List.of(), stopSignal, tty, false, false, List.of(), Optional.empty(),
                    Optional.empty(), List.of(), Optional.empty(), secrets, List.of(), "",
                    Optional.empty(), new TreeMap<>(), List.of(), List.of(), List.of(), "",
                    Optional.empty(), 0);
        }
    }
}
