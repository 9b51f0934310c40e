package e2e.compare;

import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import run.TestPaths;
import swarm.json.Json;

/// The services of a comparison, and the number of containers that each should have.
final class Workload implements AutoCloseable {
    /// The arguments of `service create` for each kind of service. A network needs `dnsrr`, because
    /// Docker's virtual addresses need IPVS.
    static final Map<String, String> SERVICES = new TreeMap<>(Map.of(
            "db", "--mount src=rows,dst=/data --constraint node.role==worker --network back "
                    + "--endpoint-mode dnsrr --health-cmd true --health-interval 2s %s writer",
            "web", "--replicas 2 --update-order start-first %s server",
            "agent", "--mode global --mount src=positions,dst=/data %s writer",
            "queue", "--restart-max-attempts 2 --constraint node.role==worker %s server",
            "backup", "--mount src=rows,dst=/data,ro %s writer",
            "member", "--mount src=members,dst=/data %s server",
            "ballast", "%s server",
            "job", "--mode replicated-job --restart-condition on-failure %s once",
            "migration", "--restart-condition none %s once"));
    /// A mount below /run is not data, so the journal does not change how tasks are replaced.
    static final Path SHARED = Path.of("/run/compare");
    private static final Duration POLL = Duration.ofMillis(400);
    /// A swarm has settled after this many equal polls, which outlast the restart delay.
    private static final int QUIET_POLLS = 3;
    private static final List<String> STARTING = List.of("new", "pending", "assigned", "accepted",
            "preparing", "ready", "starting");

    private final Hosts hosts;
    private final Map<String, Integer> replicas = new TreeMap<>();
    private final List<String> jobs = new ArrayList<>();

    Workload(Hosts hosts) throws IOException {
        this.hosts = hosts;
        createJournal();
        hosts.docker("network create -d overlay back");
        hosts.docker("secret create password " + SHARED.resolve("word"));
    }

    /// Creates the shared directory with the program, its journal and the content of its secret.
    static void createJournal() throws IOException {
        Files.createDirectory(SHARED);
        Files.createFile(SHARED.resolve("journal"));
        Files.writeString(SHARED.resolve("word"), "word");
        Files.copy(TestPaths.dir().resolve("e2e/compare/program.sh"),
                SHARED.resolve("program.sh"));
    }

    /// Creates a service with further flags. Its name is its kind, with or without a number.
    void create(String name, String flags) throws IOException {
        hosts.docker("service create -d --no-resolve-image --restart-delay 1s --secret password "
                + "--mount type=bind,src=" + SHARED + ",dst=/lab --name " + name + " "
                + SERVICES.get(name.replaceAll("\\d", ""))
                        .formatted(flags + " busybox:lab sh /lab/program.sh") + " " + name);
    }

    void expect(String service, int containers) {
        replicas.put(service, containers);
    }

    /// Starts a job and a migration, which run until `finishJobs`.
    void startJobs(int number) throws IOException {
        Files.createFile(SHARED.resolve("busy"));
        for (String job : List.of("job" + number, "migration" + number)) {
            jobs.add(job);
            create(job, "");
        }
        for (String job : jobs) {
            Lab.await(job + " has started", () -> !new Observation(List.of(), journal())
                    .notes("start", job).isEmpty());
        }
    }

    void finishJobs() throws IOException {
        Files.delete(SHARED.resolve("busy"));
    }

    Observation observe() throws IOException {
        return new Observation(hosts.containers(), journal());
    }

    static List<String> journal() throws IOException {
        return Files.readAllLines(SHARED.resolve("journal"));
    }

    List<Harm> harmsSince(Observation before, int step) throws IOException {
        return observe().harmsSince(before, step, replicas, jobs);
    }

    /// Waits until all services are complete and nothing changes, or until the patience ends. The
    /// latter is not an error: `harmsSince` then reports the services that are short.
    void settle() throws IOException {
        long deadline = System.nanoTime() + Duration.ofSeconds(Lab.PATIENCE_S).toNanos();
        Observation last = observe();
        int quiet = 0;
        while (quiet < QUIET_POLLS && System.nanoTime() - deadline < 0) {
            Lab.pause(POLL);
            Observation now = observe();
            quiet = now.equals(last) && complete(now) && idle() ? quiet + 1 : 0;
            last = now;
        }
    }

    /// `queue` is left to `idle`, because Docker may have used up its attempts.
    private boolean complete(Observation now) {
        return replicas.keySet().stream().allMatch(service -> service.equals("queue")
                || now.of(service).size() >= replicas.get(service));
    }

    /// Whether the manager shows no update in progress, and every task on a node as it should be.
    private boolean idle() throws IOException {
        int running = 0;
        for (Json.Obj task : hosts.list("/tasks")) {
            String state = task.obj("Status").str("State");
            boolean wanted = !task.str("DesiredState").matches("shutdown|remove");
            if (wanted ? STARTING.contains(state) && !task.str("NodeID").isEmpty()
                    : state.equals("running")) {
                return false;
            }
            running += state.equals("running") ? 1 : 0;
        }
        return running == hosts.containers().size() && hosts.ready()
                && hosts.list("/services").stream().noneMatch(service -> service
                        .obj("UpdateStatus").str("State").matches("updating|rollback_started"));
    }

    @Override public void close() throws IOException {
        TempDirectory.remove(SHARED);
    }
}
