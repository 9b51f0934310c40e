package bench;

import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import run.Argument;
import swarm.json.Json;
import swarm.runtime.NodeTimeouts;

/// The recovery from lost hosts in both products, with real containers on three managers and two
/// workers. In each round a worker is killed, the leader is killed, and the next leader is cut off.
/// Each loss comes at a random moment between two heartbeats, and the host returns before the next.
///
/// `N` is the number of rounds, and `FORM` selects one side. The sides with `-1s` have a heartbeat
/// of one second and no restart delay, and lose only workers.
record Failover(String side, StackHosts hosts, Figures figures) {
    private static final List<String> SIDES = List.of("swarm", "docker", "swarm-1s", "docker-1s");
    private static final int HOSTS = 5;
    private static final int MANAGERS = 3;
    private static final long DOCKER_HEARTBEAT_MS = 5_000;

    static String run() throws IOException {
        List<String> sides = new Argument("FORM", System.getProperty("bench.form", ""))
                .among(SIDES);
        long rounds = new Argument("N", System.getProperty("bench.n", ""))
                .number(1, 100, 10);
        Figures figures = new Figures();
        for (String side : sides) {
            if (side.startsWith("swarm")) {
                try (Installation installed = Installation.make()) {
                    measure(side, Optional.of(installed), rounds, figures);
                }
            } else {
                measure(side, Optional.empty(), rounds, figures);
            }
        }
        return "ms after the loss of a host, " + rounds + " rounds\n" + figures.table();
    }

    private static void measure(String side, Optional<Installation> ours, long rounds,
            Figures figures) throws IOException {
        try (StackHosts hosts = new StackHosts(HOSTS, ours)) {
            Failover failover = new Failover(side, hosts, figures);
            hosts.initFlags = failover.isTuned() ? " --dispatcher-heartbeat 1s" : "";
            hosts.form(MANAGERS);
            for (int round = 0; round < rounds; round++) {
                failover.killWorker(MANAGERS + round % (HOSTS - MANAGERS));
                if (!failover.isTuned()) {
                    failover.killLeader();
                    failover.cutLeader();
                }
            }
        }
    }

    private boolean isTuned() {
        return side.endsWith("-1s");
    }

    private void killWorker(int worker) throws IOException {
        String service = spreadService();
        awaitRandomMoment();
        long begun = System.nanoTime();
        hosts.kill(worker);
        awaitMoved(service, worker);
        figures.took(side + ": worker killed, its task runs elsewhere", begun);
        hosts.boot(worker);
        removeService();
    }

    private void killLeader() throws IOException {
        String service = spreadService();
        awaitRandomMoment();
        int leader = hosts.leader();
        long begun = System.nanoTime();
        hosts.kill(leader);
        awaitWrite(leader);
        figures.took(side + ": leader killed, a change is accepted", begun);
        awaitMoved(service, leader);
        figures.took(side + ": leader killed, its task runs elsewhere", begun);
        hosts.boot(leader);
        removeService();
    }

    /// The kernel of a host without a cable cannot tell the others that the daemon is gone.
    private void cutLeader() throws IOException {
        spreadService();
        awaitRandomMoment();
        int leader = hosts.leader();
        hosts.engines.net().isolate(leader);
        long begun = System.nanoTime();
        awaitWrite(leader);
        figures.took(side + ": leader cut off, a change is accepted", begun);
        hosts.engines.net().heal(leader);
        removeService();
    }

    /// Returns a new service with a container on each host, which shows that all hosts work. A host
    /// that has just returned may get no task, and the service is then created again.
    private String spreadService() throws IOException {
        AtomicReference<String> service = new AtomicReference<>();
        StackHosts.await("each host has a task", () -> {
            service.set(accepted("service create -d --no-resolve-image --stop-signal KILL "
                    + (isTuned() ? "--restart-delay 0s " : "") + "--replicas " + HOSTS
                    + " busybox:lab sleep 1d"));
            StackHosts.await("all tasks run",
                    () -> hostsOf(service.get(), _ -> true).size() >= HOSTS);
            boolean spread = Set.copyOf(hostsOf(service.get(), _ -> true)).size() == HOSTS;
            if (!spread) {
                removeService();
            }
            return spread;
        });
        return service.get();
    }

    /// Removes the service, once every manager shows that the lost host has returned.
    private void removeService() throws IOException {
        StackHosts.await("all nodes have returned",
                () -> IntStream.range(0, MANAGERS).allMatch(this::showsAllNodes));
        accepted("service ls -q | xargs -r docker service rm");
    }

    /// Repeats a command until it succeeds, and returns its output. The return of a manager may
    /// cause another election.
    private String accepted(String arguments) throws IOException {
        AtomicReference<String> output = new AtomicReference<>();
        StackHosts.await("docker " + arguments + " succeeds", () -> {
            try {
                output.set(hosts.docker(0, arguments));
                return true;
            } catch (AssertionError refused) {
                return false;
            }
        });
        return output.get();
    }

    private boolean showsAllNodes(int manager) {
        try {
            return StackHosts.list(hosts.api(manager), "/nodes").stream().allMatch(node ->
                    node.obj("Status").str("State").equals("ready")
                    && !node.obj("ManagerStatus").str("Reachability").equals("unreachable"));
        } catch (IOException noLeader) {
            return false;
        }
    }

    /// Waits for a heartbeat, with which nodes learn of the managers, and a random part of another.
    private void awaitRandomMoment() throws IOException {
        long standardMs =
                side.equals("swarm") ? NodeTimeouts.STANDARD.unitMs() : DOCKER_HEARTBEAT_MS;
        long periodMs = isTuned() ? 1_000 : standardMs;
        Lab.pause(Duration.ofMillis(periodMs + new Random().nextLong(periodMs)));
    }

    private void awaitMoved(String service, int lost) throws IOException {
        StackHosts.await("the task has moved",
                () -> hostsOf(service, host -> host != lost).size() >= HOSTS);
    }

    /// Returns the host of each running container of a service, among the hosts that are `asked`.
    private List<Integer> hostsOf(String service, IntPredicate asked) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (int host : IntStream.range(0, HOSTS).filter(asked).toArray()) {
            for (Json.Obj each : StackHosts.list(hosts.engines.host(host), "/containers/json")) {
                if (each.obj("Labels").str("com.docker.swarm.service.id").equals(service)) {
                    found.add(host);
                }
            }
        }
        return found;
    }

    /// Asks one of the remaining managers, chosen at random, until it accepts a write.
    private void awaitWrite(int lost) throws IOException {
        String api = hosts.api((lost + new Random().nextInt(1, MANAGERS)) % MANAGERS);
        StackHosts.await("a write is accepted", () -> {
            try (Containers manager = new Containers(api)) {
                manager.call("POST", "/configs/create",
                        Json.obj().with("Name", "c" + System.nanoTime()).with("Data", "eA=="));
                return true;
            } catch (IOException refused) {
                return false;
            }
        });
    }
}
