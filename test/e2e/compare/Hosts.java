package e2e.compare;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestNetwork;
import e2e.compare.Observation.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import run.TestPaths;
import swarm.json.Json;

/// Hosts whose containers end with their engines. They form Docker's swarms until
/// `startDaemons`, and ours afterwards. Host 0 is the manager.
final class Hosts implements AutoCloseable {
    static final int COUNT = 3;

    private final int count;
    private final DockerSwarm engines;
    private final List<Lab> daemons = new ArrayList<>();

    Hosts() throws IOException {
        this(COUNT, DockerSwarm.USUAL_ENGINE);
    }

    /// `engine` is a word of `SWARM_TEST_DOCKERD`.
    Hosts(int count, String engine) throws IOException {
        this.count = count;
        engines = DockerSwarm.unformed(count - 1, engine);
    }

    /// Returns the first engine that `SWARM_TEST_DOCKERD` names, or else the usual ones.
    static List<String> namedEngineOr(List<String> usual) {
        String named = System.getenv().getOrDefault("SWARM_TEST_DOCKERD", "").split(" ")[0];
        return named.isEmpty() ? usual : List.of(named);
    }

    static String name(int host) {
        return "node" + (host + 1);
    }

    void startDaemons() throws IOException {
        startDaemons(TestPaths.jar());
    }

    void startDaemons(String jar) throws IOException {
        for (int host = 0; host < count; host++) {
            daemons.add(Lab.ofContainers(engines.host(host)));
            daemon(host).install(jar);
            startDaemon(host);
        }
    }

    void startDaemon(int host) throws IOException {
        daemon(host).start(engines.net().on(host), "--hostname", name(host));
    }

    Lab daemon(int host) {
        return daemons.get(host);
    }

    TestNetwork net() {
        return engines.net();
    }

    /// Returns the pid of a host's engine, and then that of our daemon if there is one.
    List<Long> pids(int host) throws IOException {
        long engine = engines.pid(host);
        return daemons.isEmpty() ? List.of(engine) : List.of(engine, daemon(host).pid());
    }

    String address(int host) {
        return engines.net().address(host);
    }

    /// Joins the other hosts to the swarm of host 0, each as a `worker` or a `manager`.
    void join(String role) throws IOException {
        String token = docker("swarm join-token -q " + role);
        for (int host = 1; host < count; host++) {
            run(api(host), "swarm join --advertise-addr %s --token %s %s"
                    .formatted(address(host), token, address(0)));
        }
        Lab.await("all nodes are ready", this::ready);
    }

    boolean ready() throws IOException {
        return list("/nodes").stream()
                .filter(node -> node.obj("Status").str("State").equals("ready")).count() == count;
    }

    /// Ends the swarm, and removes its containers and volumes.
    void clear() throws IOException {
        docker("service ls -q | xargs -r docker service rm");
        Lab.await("the tasks have ended", () -> containers().isEmpty());
        for (int host = count - 1; host >= 0; host--) {
            run(api(host), "swarm leave --force");
            engine(host, "container prune -f");
            engine(host, "volume ls -q | xargs -r docker volume rm");
        }
    }

    /// Restarts our daemon. Docker's swarm has none besides the engine, and is left alone.
    void restartDaemon(int host) throws IOException {
        if (!daemons.isEmpty()) {
            daemon(host).stop();
            startDaemon(host);
        }
    }

    /// Restores the manager from a backup of this moment. Docker's backup is the state directory of
    /// its stopped engine, so that engine only restarts.
    void restore() throws IOException {
        if (daemons.isEmpty()) {
            restartEngine(0);
            docker("swarm init --force-new-cluster --advertise-addr " + address(0));
            return;
        }
        restoreDaemon();
    }

    /// Backs up our manager, deletes its state directory while its containers run, and restores it.
    void restoreDaemon() throws IOException {
        restoreDaemon(backUp());
    }

    Path backUp() throws IOException {
        Path backup = daemon(0).dir().resolve("saved");
        daemon(0).shell("echo word | swarm backup '" + backup + "'").ok();
        return backup;
    }

    void restoreDaemon(Path backup) throws IOException {
        daemon(0).kill();
        TempDirectory.remove(daemon(0).state());
        startDaemon(0);
        daemon(0).shell("echo word | swarm restore --advertise-addr %s '%s'"
                .formatted(address(0), backup)).ok();
        Files.delete(backup);
    }

    boolean runsOurs() {
        return !daemons.isEmpty();
    }

    /// Kills the process that has the host's membership: our daemon, or Docker's engine.
    void kill(int host) throws IOException {
        if (runsOurs()) {
            daemon(host).kill();
        } else {
            engines.halt(host, "KILL");
        }
    }

    /// Starts that process again.
    void revive(int host) throws IOException {
        if (runsOurs()) {
            startDaemon(host);
        } else {
            restartEngine(host);
        }
    }

    /// Ends all that runs on a host. Its containers get their stop signal.
    void shutDown(int host) throws IOException {
        if (runsOurs()) {
            daemon(host).kill();
        }
        engines.halt(host, "TERM");
    }

    void boot(int host) throws IOException {
        restartEngine(host);
        if (runsOurs()) {
            startDaemon(host);
        }
    }

    Path state(int host) {
        return runsOurs() ? daemon(host).state() : engines.dataRoot(host).resolve("swarm");
    }

    void restartEngine(int host) throws IOException {
        engines.restart(host);
    }

    /// Drops the host's packets for a time. The engine's own firewall rules stay.
    void disconnect(int host, Duration time) throws IOException {
        String rules = "iptables -w %1$s INPUT -i eth0 -j DROP && "
                + "iptables -w %1$s OUTPUT -o eth0 -j DROP";
        engines.net().sh(host, rules.formatted("-I"));
        Lab.pause(time);
        engines.net().sh(host, rules.formatted("-D"));
    }

    /// Returns the running containers of all engines.
    List<Container> containers() throws IOException {
        List<Container> running = new ArrayList<>();
        for (int host = 0; host < count; host++) {
            for (Json.Obj row : list(engines.host(host), "/containers/json")) {
                List<String> written = row.arr("Mounts").stream().map(Json::asObj)
                        .filter(mount -> mount.bool("RW") && mount.str("Type").equals("volume"))
                        .map(mount -> mount.str("Name")).sorted().toList();
                running.add(new Container(row.obj("Labels").str("com.docker.swarm.service.name"),
                        row.str("Id").substring(0, 12), host, written));
            }
        }
        return running;
    }

    /// Returns a list of the manager's API.
    List<Json.Obj> list(String path) throws IOException {
        return list(api(0), path);
    }

    /// Runs the docker client against the manager. A shell reads the arguments.
    String docker(String arguments) throws IOException {
        return run(api(0), arguments);
    }

    /// Like `docker`, against a host's engine.
    String engine(int host, String arguments) throws IOException {
        return run(engines.host(host), arguments);
    }

    /// Returns the tasks and the daemons' last lines, to explain a failure.
    String describe() throws IOException {
        StringBuilder text = new StringBuilder(
                docker("service ls -q | xargs -r docker service ps --no-trunc 2>&1 || true"));
        for (int host = 0; host < daemons.size(); host++) {
            text.append("\n").append(name(host)).append(":\n").append(daemon(host).logTail());
        }
        return text.toString();
    }

    String engineAddress(int host) {
        return engines.host(host);
    }

    String api(int host) {
        return daemons.isEmpty() ? engines.host(host) : daemon(host).host();
    }

    private static List<Json.Obj> list(String api, String path) throws IOException {
        try (ApiClient client = new ApiClient(api)) {
            return client.list(path);
        }
    }

    private static String run(String api, String arguments) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST", api),
                List.of("sh", "-ec", "docker " + arguments)).ok().text();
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
