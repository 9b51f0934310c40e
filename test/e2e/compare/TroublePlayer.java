package e2e.compare;

import e2e.ApiClient;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Plays one [Trouble] on a new swarm with the default settings, while a client writes. The swarm
/// has three single replicas and a service of three.
final class TroublePlayer implements AutoCloseable {
    private static final int LEADER = 0;
    private static final int VICTIM = 2;
    private static final int CONTAINERS = 6;
    /// Longer than either product needs to declare a node down and to replace its tasks.
    private static final Duration WATCHED = Duration.ofSeconds(30);
    /// Longer than a heartbeat, with which nodes learn of all managers.
    private static final Duration REST = Duration.ofSeconds(6);
    private static final Duration DEPLOYMENT = Duration.ofSeconds(400);
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");

    /// The harms, and how long it took until new tasks ran during the trouble.
    record Result(long starts, int failedWrites, int writes, OptionalLong deployedS) {
        boolean isWorseThan(Result dockers) {
            boolean startsContainer = starts > 0 && dockers.starts == 0;
            boolean failsWrite = failedWrites > 0 && dockers.failedWrites == 0;
            boolean hangs = deployedS.isEmpty() && dockers.deployedS.isPresent();
            return startsContainer || failsWrite || hangs;
        }

        @Override public String toString() {
            String end = deployedS.isPresent() ? "after " + deployedS.getAsLong() + " s" : "never";
            return "%d needless starts, %d of %d writes failed, new tasks ran %s"
                    .formatted(starts, failedWrites, writes, end);
        }
    }

    private final Hosts hosts;
    /// The programs and control groups that make the trouble.
    private final List<Process> programs = new ArrayList<>();
    private final List<Path> groups = new ArrayList<>();
    /// The manager that the client uses, and the first host that is not lost.
    private int asked = 1;
    private int first;
    private int writes;
    private int failedWrites;

    private TroublePlayer() throws IOException {
        hosts = new Hosts();
    }

    static Result play(Trouble trouble, boolean ours) throws IOException {
        try (TroublePlayer player = new TroublePlayer()) {
            if (ours) {
                player.hosts.startDaemons();
            }
            return player.play(trouble);
        }
    }

    private Result play(Trouble trouble) throws IOException {
        asked = trouble == Trouble.WORKERS_DISK ? LEADER : asked;
        deploy(trouble == Trouble.WORKERS_DISK ? "worker" : "manager");
        long lost = trouble == Trouble.LEADER_LOST ? running(LEADER, "old") : 0;
        Instant begun = Instant.now();
        inject(trouble);
        writeFor(WATCHED);
        OptionalLong deployedS = deployMore(trouble == Trouble.TENTH_OF_A_CORE ? 24 : 3);
        long needless = Math.max(0, startsSince(begun) - lost);
        return new Result(needless, failedWrites, writes, deployedS);
    }

    private void deploy(String role) throws IOException {
        hosts.docker("swarm init --advertise-addr " + hosts.address(LEADER));
        hosts.join(role);
        hosts.docker("network create -d overlay back");
        for (int service = 0; service < 4; service++) {
            write("/services/create", service("old", service, service == 0 ? 3 : 1));
        }
        Lab.await("all tasks run", () -> hosts.containers().size() == CONTAINERS);
        Lab.pause(REST);
    }

    /// The network needs `dnsrr`, because Docker's virtual addresses need IPVS.
    private static String service(String label, int number, int replicas) {
        return """
                {"Name":"%s%d","Mode":{"Replicated":{"Replicas":%d}},
                 "EndpointSpec":{"Mode":"dnsrr"},"TaskTemplate":{"Networks":[{"Target":"back"}],
                   "ContainerSpec":{"Image":"busybox:lab","Args":["sleep","1d"],
                     "Labels":{"%1$s":"yes"}}}}""".formatted(label, number, replicas);
    }

    private void inject(Trouble trouble) throws IOException {
        switch (trouble) {
            case LINK_AWAY_6S -> hosts.disconnect(VICTIM, Duration.ofSeconds(6));
            case LINK_AWAY_9S -> hosts.disconnect(VICTIM, Duration.ofSeconds(9));
            case FOLLOWER_STALLS -> {
                signal(VICTIM, "STOP");
                Lab.pause(Duration.ofSeconds(7));
                signal(VICTIM, "CONT");
            }
            case LEADERS_DISK -> slowSyncs(2_000, LEADER);
            case ALL_DISKS -> slowSyncs(2_000, 0, 1, 2);
            case LEADER_LOST -> {
                slowSyncs(900, 1, 2);
                hosts.net().isolate(LEADER);
                first = 1;
            }
            case WORKERS_DISK -> slowSyncs(5_000, VICTIM);
            case TENTH_OF_A_CORE -> limitProcessors();
            case PACKET_LOSS -> hosts.net().sh(VICTIM, "for way in 'INPUT -i' 'OUTPUT -o'; do "
                    + "iptables -w -I $way eth0 -m statistic --mode random --probability 0.2 "
                    + "-j DROP; done");
            case FULL_UPLINK -> fillUplink();
            case SWITCH_AWAY -> hosts.net().switchOffFor(Duration.ofSeconds(20));
        }
    }

    private void signal(int host, String signal) throws IOException {
        for (long pid : hosts.pids(host)) {
            Lab.signal(signal, pid);
        }
    }

    /// Delays the syncs of the process that has the swarm's state.
    private void slowSyncs(long ms, int... slow) throws IOException {
        for (int host : slow) {
            long pid = hosts.pids(host).getLast();
            start(host, "strace -f -p " + pid + " -e trace=fsync,fdatasync "
                    + "-e inject=fsync,fdatasync:delay_enter=" + 1_000 * ms);
            Lab.await("strace is attached", () ->
                    !Files.readString(Path.of("/proc/" + pid, "status")).contains("TracerPid:\t0"));
        }
    }

    /// The daemons of each host share 10 ms of each 100, in version 1 or 2 of control groups.
    private void limitProcessors() throws IOException {
        boolean old = Files.isDirectory(GROUPS.resolve("cpu"));
        for (int host = 0; host < Hosts.COUNT; host++) {
            Path group = Files.createTempDirectory(old ? GROUPS.resolve("cpu") : GROUPS, "swarm");
            groups.add(group);
            Files.writeString(group.resolve(old ? "cpu.cfs_quota_us" : "cpu.max"), "10000");
            for (long pid : hosts.pids(host)) {
                Files.writeString(group.resolve("cgroup.procs"), "" + pid);
            }
        }
    }

    /// An upload fills a line of 1 Mbit/s whose queue holds a second.
    private void fillUplink() throws IOException {
        hosts.net().sh(VICTIM, "tc qdisc add dev eth0 root tbf rate 1mbit burst 10k latency 1s");
        start(asked, "busybox nc -l -p 9999");
        Lab.await("the server listens", () -> hosts.net().sh(asked, "ss -ltn").contains(":9999"));
        start(VICTIM, "busybox nc " + hosts.address(asked) + " 9999 </dev/zero");
    }

    private void start(int host, String command) throws IOException {
        List<String> words = new ArrayList<>(hosts.net().on(host));
        words.addAll(List.of("sh", "-c", "exec " + command + " >/dev/null 2>&1"));
        programs.add(new ProcessBuilder(words).start());
    }

    private void writeFor(Duration time) throws IOException {
        Instant end = Instant.now().plus(time);
        while (Instant.now().isBefore(end)) {
            write("/configs/create", "{\"Name\":\"c" + writes + "\",\"Data\":\"eA==\"}");
            Lab.pause(Duration.ofSeconds(1));
        }
    }

    private void write(String path, String body) {
        writes++;
        try (ApiClient client = new ApiClient(hosts.api(asked))) {
            failedWrites += client.ask("POST", path, body).status() == 201 ? 0 : 1;
        } catch (IOException unanswered) {
            failedWrites++;
        }
    }

    /// Returns the seconds until the tasks of a new service run; empty if they never do.
    private OptionalLong deployMore(int replicas) throws IOException {
        Instant begun = Instant.now();
        write("/services/create", service("new", 0, replicas));
        while (Instant.now().isBefore(begun.plus(DEPLOYMENT))) {
            Lab.pause(Duration.ofSeconds(2));
            if (running(0, "new") + running(1, "new") + running(2, "new") >= replicas) {
                return OptionalLong.of(Duration.between(begun, Instant.now()).toSeconds());
            }
        }
        return OptionalLong.empty();
    }

    private long running(int host, String label) throws IOException {
        return hosts.engine(host, "ps -qf label=" + label).lines().count();
    }

    /// Counts events, because a second copy may be removed again.
    private long startsSince(Instant begun) throws IOException {
        long starts = 0;
        for (int host = first; host < Hosts.COUNT; host++) {
            starts += hosts.engine(host, "events -f event=start -f label=old --since " + begun
                    + " --until " + Instant.now()).lines().count();
        }
        return starts;
    }

    @Override public void close() throws IOException {
        programs.forEach(Process::destroyForcibly);
        hosts.close();
        for (Path group : groups) {
            Lab.await("the control group is removed", group.toFile()::delete);
        }
    }
}
