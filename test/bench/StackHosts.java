package bench;

import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import run.ProcessorTime;
import swarm.json.Json;

/// New hosts with engines. With a program they run our daemons, and otherwise their swarm is
/// Docker's.
final class StackHosts implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    /// Between two looks, which take processor time from what is measured.
    private static final Duration PAUSE = Duration.ofMillis(100);
    /// user, nice, system, irq and softirq. (proc_stat(5))
    private static final List<Integer> BUSY_FIELDS = List.of(1, 2, 3, 6, 7);
    private static final long TICK_MS = 10;

    final DockerSwarm engines;
    final int count;
    /// The settings that differ from the defaults, each after a space.
    String initFlags = "";
    /// The command that runs our program; empty for Docker.
    private final List<String> program;
    private final List<Lab> daemons = new ArrayList<>();

    StackHosts(int count, Optional<Installation> ours) throws IOException {
        this(count, ours.map(Installation::program).stream().toList());
    }

    StackHosts(int count, List<String> program) throws IOException {
        this.engines = DockerSwarm.unformed(count - 1, DockerSwarm.USUAL_ENGINE);
        this.count = count;
        this.program = program;
    }

    boolean isOurs() {
        return !program.isEmpty();
    }

    /// Forms a swarm. The first hosts are its managers.
    void form(int managers) throws IOException {
        for (int host = 0; isOurs() && host < count; host++) {
            daemons.add(Lab.ofContainers(engines.host(host)));
            startDaemon(host);
        }
        docker(0, "swarm init --advertise-addr " + engines.net().address(0) + initFlags);
        for (int host = 1; host < count; host++) {
            docker(host, "swarm join --advertise-addr %s --token %s %s".formatted(
                    engines.net().address(host),
                    docker(0, "swarm join-token -q " + (host < managers ? "manager" : "worker")),
                    engines.net().address(0)));
        }
        awaitReady(count);
    }

    void awaitReady(int nodes) throws IOException {
        await(nodes + " nodes are ready", () -> list(api(0), "/nodes").stream()
                .filter(node -> node.obj("Status").str("State").equals("ready")).count() == nodes);
    }

    /// Returns the host of the leader.
    int leader() throws IOException {
        String addr = list(api(0), "/nodes").stream().map(node -> node.obj("ManagerStatus"))
                .filter(manager -> manager.bool("Leader")).findFirst().orElseThrow().str("Addr");
        return IntStream.range(0, count).filter(host ->
                addr.startsWith(engines.net().address(host) + ":")).findFirst().orElseThrow();
    }

    /// Kills a host's daemon and its engine.
    void kill(int host) throws IOException {
        ProcessHandle.of(engines.pid(host)).orElseThrow().destroyForcibly();
        if (isOurs()) {
            daemons.get(host).kill();
        }
    }

    /// Kills a host's daemon, and stops its engine with its containers.
    void halt(int host) throws IOException {
        if (isOurs()) {
            daemons.get(host).kill();
        }
        engines.halt(host, "TERM");
    }

    /// Kills all that runs on a host whose cable is out, and empties its kernel. Its disk loses
    /// nothing.
    void cutPower(int host) throws IOException {
        List<ProcessHandle> running = new ArrayList<>();
        for (String pid : CommandResult.run("ip", "netns", "pids", engines.net().name(host)).ok()
                .lines()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(process -> {
                running.add(process);
                process.descendants().forEach(running::add);
            });
        }
        if (isOurs()) {
            daemons.get(host).kill();
        }
        engines.halt(host, "KILL");
        running.forEach(ProcessHandle::destroyForcibly);
        CommandResult.run("sh", "-ec", "cut -d' ' -f2 /proc/mounts | grep \"^$0/\" | sort -r "
                + "| xargs -rn1 umount -l; rm -rf $0/exec",
                engines.dataRoot(host).getParent().toString()).ok();
        engines.net().reset(host);
    }

    /// Restarts the process that has a host's membership. Docker's ends its containers for that.
    void restartDaemon(int host) throws IOException {
        if (isOurs()) {
            daemons.get(host).stop();
            startDaemon(host);
        } else {
            engines.restart(host);
        }
    }

    /// Starts the engine and then the daemon, as systemd does.
    void boot(int host) throws IOException {
        engines.restart(host);
        if (isOurs()) {
            startDaemon(host);
        }
    }

    private void startDaemon(int host) throws IOException {
        List<String> command = new ArrayList<>(engines.net().on(host));
        command.addAll(List.of("env", "_JAVA_OPTIONS="
                + System.getenv().getOrDefault("SWARM_TEST_JAVA_OPTIONS", "")));
        command.addAll(program);
        command.add("daemon");
        daemons.get(host).startProgram(command);
    }

    /// Returns processor times so far, in ms: of the machine, of our running daemons, and of the
    /// programs that these have run.
    long[] processorMs() throws IOException {
        String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +");
        long[] ms = new long[3];
        BUSY_FIELDS.forEach(field -> ms[0] += TICK_MS * Long.parseLong(ticks[field]));
        for (Lab daemon : daemons.stream().filter(Lab::alive).toList()) {
            long ownMs = ProcessorTime.ownMs(Path.of("/proc/" + daemon.pid()));
            ms[1] += ownMs;
            ms[2] += (long) new HostUsage(List.of(daemon.pid())).processorMs() - ownMs;
        }
        return ms;
    }

    Lab daemon(int host) {
        return daemons.get(host);
    }

    /// Returns the address at which a host serves the swarm's API.
    String api(int host) {
        return isOurs() ? daemons.get(host).host() : engines.host(host);
    }

    /// Runs the docker client against a host. A shell reads the arguments.
    String docker(int host, String arguments) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST", api(host)),
                List.of("sh", "-ec", "docker " + arguments)).ok().text();
    }

    static List<Json.Obj> list(String api, String path) throws IOException {
        try (Containers client = new Containers(api)) {
            return client.read(path).asArr().stream().map(Json::asObj).toList();
        }
    }

    static void await(String what, Lab.Condition condition) throws IOException {
        Lab.await(what, PATIENCE, () -> {
            boolean holds = condition.holds();
            Lab.pause(holds ? Duration.ZERO : PAUSE);
            return holds;
        });
    }

    @Override public void close() throws IOException {
        try (engines) {
            for (Lab daemon : daemons) {
                daemon.kill();
                daemon.close();
            }
        }
    }
}
