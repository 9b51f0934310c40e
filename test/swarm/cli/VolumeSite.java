package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import swarm.core.model.Cluster;
import swarm.core.model.Epoch;
import swarm.core.model.Mount;
import swarm.core.model.MountTable;
import swarm.core.model.MoveNote;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.Shares;
import swarm.core.store.Change;
import swarm.core.store.View;
import swarm.core.volumes.NodeNotes;
import swarm.json.Json;

/// A swarm in memory with the hosts a, b and c, on which a test types commands. The engines create
/// the volumes of their tasks, and report them.
final class VolumeSite {
    private static final int CREATE_S = 2;
    private static final int REST_S = 40;

    final MemorySwarm swarm = new MemorySwarm("id", "a", "b", "c");
    final LeaderFixture leader = swarm.leader;
    final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    /// The volumes of each engine.
    private final TreeMap<NodeId, TreeMap<String, Volume.Driver>> engines = new TreeMap<>();
    /// The nodes that neither report their volumes nor keep notes.
    final TreeSet<NodeId> silent = new TreeSet<>();

    VolumeSite() {
        world.daemon = Optional.of(swarm);
        swarm.fix("GET /v1.41/info", "{'Swarm':{'LocalNodeState':'active','NodeID':'ida',"
                + "'ControlAvailable':true}}");
        swarm.before = _ -> pass(1);
        leader.configure(1);
        leader.view.nodes().forEach(node -> engines.put(node.id(), new TreeMap<>()));
        pass(1);
    }

    /// Adds a node with the name of a host. The other methods know it by `alias`.
    void join(String alias, String host) {
        swarm.join(swarm.id(alias), host);
        engines.put(swarm.id(alias), new TreeMap<>());
    }

    /// Lets a node report the volumes and notes of a host's engine.
    void giveEngine(String host, String alias) {
        engines.put(swarm.id(alias), engines.get(swarm.id(host)));
    }

    /// Creates a service. Its image is its name without digits.
    void create(String name, String flags) {
        run(name, flags + " " + name.replaceAll("\\d", ""));
    }

    /// Creates a service from flags, an image and a command. So little time passes that the next
    /// one belongs to the same deployment.
    void run(String name, String words) {
        String result = attempt("service create -d --no-resolve-image --name " + name + " " + words,
                CREATE_S);
        assertTrue(result.startsWith("0 "), result);
    }

    /// Lets a host report its network file systems, as its agent and the dispatcher do.
    void mount(String host, Map<String, MountTable.Entry> entries) {
        Node node = leader.view.node(swarm.id(host)).orElseThrow();
        Node.Description last = node.description();
        Node.Engine engine = last.engine().withMounts(new MountTable(new TreeMap<>(entries)));
        leader.write(new Change.Update(node.withDescription(new Node.Description(last.hostname(),
                last.platform(), last.resources(), engine, last.tlsInfo())
                .orLastKnown(last, Shares.neededOn(node, leader.view)))));
    }

    /// The same while only one host takes new tasks.
    void createOn(String host, String name, String flags) {
        List<NodeId> others =
                engines.keySet().stream().filter(node -> !node.equals(swarm.id(host))).toList();
        others.forEach(node -> leader.setStatus(node, Node.Availability.PAUSE));
        create(name, flags);
        others.forEach(node -> leader.setStatus(node, Node.Availability.ACTIVE));
    }

    /// Runs a command that must succeed, lets the swarm come to rest, and returns the output.
    String type(String line) {
        String result = attempt(line);
        assertTrue(result.startsWith("0 "), result);
        return result.substring(2);
    }

    /// Returns the exit status, the errors and the output.
    String attempt(String line) {
        return attempt(line, REST_S);
    }

    private String attempt(String line, int seconds) {
        world.out.setLength(0);
        world.err.setLength(0);
        int status = world.run(line.split(" "));
        pass(seconds);
        return status + " " + world.err + world.out;
    }

    /// Returns the problems that `swarm status` shows, each as its cause and its remedy.
    List<String> problems() {
        attempt("status --format json");
        return Json.parseOrNull(world.out.toString().getBytes(StandardCharsets.UTF_8)).asObj()
                .arr("Problems").stream().map(Json::asObj)
                .map(problem -> problem.str("Cause") + " " + problem.str("Remedy")).toList();
    }

    /// Types the commands in the sentence of the only problem that begins with these words. They
    /// must end the problem. NODE stands for host b.
    void follow(String words) {
        assertEquals(1, problems().size(), problems().toString());
        String problem = problems().getFirst();
        String sentence = problem.substring(problem.indexOf(words)).split("\\. ")[0];
        Pattern.compile("`swarm ([^`]+)`").matcher(sentence).results()
                .forEach(command -> type(command.group(1)));
        assertEquals(List.of(), problems());
    }

    /// Returns the hosts of a service's running tasks in the order of their slots, as one word.
    String hosts(String service) {
        return leader.view.tasksOf(leader.view.serviceNamed(service).orElseThrow().id()).stream()
                .filter(Task::serves).sorted(Comparator.comparingLong(Task::slot))
                .map(task -> leader.view.nodeOf(task).orElseThrow().description().hostname())
                .collect(Collectors.joining());
    }

    void createVolume(String host, String name, Map<String, String> options) {
        engines.get(swarm.id(host)).put(name, Volume.Driver.of("local", new TreeMap<>(options)));
    }

    /// Lets all engines list a volume of a storage plugin.
    void createPluginVolume(String name) {
        engines.values().forEach(all -> all.put(name, Volume.Driver.of("ceph", new TreeMap<>())));
    }

    /// Starts or stops a container that is not a task, and writes to a volume.
    void compose(String host, String name, boolean runs) {
        engines.get(swarm.id(host)).put(name,
                Volume.Driver.of("local", new TreeMap<>()).withBusy(runs));
        pass(2);
    }

    /// Lets a host list the whole copy of a move, on which no task has started.
    void finishCopy(String host, String name) {
        engines.get(swarm.id(host)).put(name,
                Volume.Driver.of("local", new TreeMap<>()).withUnused(true));
        pass(2);
    }

    /// Returns the names of the notes that a host's engine has.
    List<String> notes(String host) {
        return engines.get(swarm.id(host)).keySet().stream()
                .filter(name -> MoveNote.Kept.parse(name).isPresent()).toList();
    }

    /// Sets the store back, and leaves the engines as they are. A restore also begins an epoch.
    void setBack(View backup, boolean isRestore) {
        leader.view = backup;
        leader.elect();
        if (isRestore) {
            Cluster cluster = backup.cluster().orElseThrow();
            leader.write(new Change.Update(cluster.withEpoch(
                    new Epoch(cluster.epoch().number() + 2, "", "", leader.wallClock()))));
        }
    }

    void removeVolume(String host, String name) {
        engines.get(swarm.id(host)).remove(name);
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            leader.runAgents();
            leader.view.tasks().stream().filter(Task::occupiesNode).forEach(this::createVolumes);
            engines.forEach(this::report);
            leader.pass(1_000);
        }
    }

    private void report(NodeId node, TreeMap<String, Volume.Driver> volumes) {
        if (silent.contains(node)) {
            return;
        }
        NodeNotes notes = new NodeNotes(node, leader.view);
        notes.wanted().forEach(name -> volumes.put(name, Volume.Driver.of("", new TreeMap<>())));
        notes.obsolete().forEach(volumes::remove);
        swarm.volumes.onReport(node, volumes);
    }

    private void createVolumes(Task task) {
        for (Mount mount : task.spec().mounts()) {
            SortedMap<String, String> options = mount.volumeOptions()
                    .flatMap(Mount.VolumeOptions::driverConfig).map(Mount.DriverConfig::options)
                    .orElse(new TreeMap<>());
            String name = mount.source().replace("{{.Task.Slot}}", "" + task.slot());
            if (!name.isEmpty() && !name.startsWith("/")) {
                engines.get(task.nodeId().orElseThrow())
                        .putIfAbsent(name, Volume.Driver.of("local", options));
            }
        }
    }
}
