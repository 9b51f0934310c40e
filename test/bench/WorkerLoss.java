package bench;

import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import swarm.json.Json;

/// The time until the tasks of a worker that is cut off run elsewhere, on three hosts with real
/// engines. Docker's swarm is measured twice: with its defaults, and with a heartbeat of one
/// second and without the restart delay, which this program skips for a lost node.
final class WorkerLoss {
    private static final int HOSTS = 3;
    private static final int LOST = 2;
    /// Docker's defaults take about 20 s, and its agent returns after a long back-off.
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /// Longer than Docker's default heartbeat. A node learns of a new period with a heartbeat.
    private static final Duration NEW_PERIOD = Duration.ofSeconds(6);

    private final Figures figures;
    private final int tries;
    private final Duration patience;
    private final TestNetwork net;
    /// The address of the manager's API.
    private final String manager;
    private final String lostNode;

    private WorkerLoss(Figures figures, RunSize size, TestNetwork net, String manager,
            String lostNode) {
        this.figures = figures;
        this.tries = size.of(3, 1);
        this.patience = size.patience(PATIENCE);
        this.net = net;
        this.manager = manager;
        this.lostNode = lostNode;
    }

    static String run(RunSize size) throws IOException {
        Figures figures = new Figures(size);
        try (TestCluster ours = TestCluster.onEngines(1, HOSTS - 1)) {
            docker(ours.node(0).host(), "swarm", "update", "--dispatcher-heartbeat", "1s");
            new WorkerLoss(figures, size, ours.net(), ours.node(0).host(), ours.id(LOST))
                    .measure("swarm, heartbeat 1 s");
        }
        try (DockerSwarm docker = DockerSwarm.of(HOSTS - 1)) {
            WorkerLoss loss = new WorkerLoss(figures, size, docker.net(), docker.host(0),
                    docker(docker.host(LOST), "info", "--format", "{{.Swarm.NodeID}}"));
            loss.measure("Docker's defaults");
            docker(docker.host(0), "swarm", "update", "--dispatcher-heartbeat", "1s");
            Lab.pause(NEW_PERIOD);
            loss.measure("Docker, heartbeat 1 s, no delay", "--restart-delay", "0s");
        }
        return "ms until a lost worker's tasks run elsewhere\n" + figures.table();
    }

    private void measure(String variant, String... flags) throws IOException {
        List<String> create = new ArrayList<>(List.of("service", "create", "--detach", "--name",
                "web", "--replicas", "" + HOSTS, "--no-resolve-image", "--stop-signal", "KILL"));
        create.addAll(List.of(flags));
        create.addAll(List.of("busybox:lab", "sleep", "1000001"));
        try (Containers api = new Containers(manager)) {
            for (int i = 0; i < tries; i++) {
                awaitTaskOnWorker(api, create);
                long begun = System.nanoTime();
                net.isolate(LOST);
                Lab.await("all tasks run elsewhere", patience, () -> running(api).stream()
                        .filter(node -> !node.equals(lostNode)).count() == HOSTS);
                figures.took(variant, begun);
                net.heal(LOST);
                docker(manager, "service", "rm", "web");
            }
        }
    }

    /// Creates the service until the worker gets a task. One that was lost may get none for a time.
    private void awaitTaskOnWorker(Containers api, List<String> create) throws IOException {
        Lab.await("the worker has a task", patience, () -> {
            Lab.await("the worker is ready, without tasks", patience, () -> running(api).isEmpty()
                    && api.read("/nodes/" + lostNode).asObj().obj("Status").str("State")
                    .equals("ready"));
            docker(manager, create.toArray(String[]::new));
            Lab.await("all tasks run", patience, () -> running(api).size() == HOSTS);
            boolean spread = running(api).contains(lostNode);
            if (!spread) {
                docker(manager, "service", "rm", "web");
            }
            return spread;
        });
    }

    /// Returns the node of each task that should run and does.
    private static List<String> running(Containers api) throws IOException {
        return api.read("/tasks").asArr().stream().map(Json::asObj)
                .filter(task -> task.str("DesiredState").equals("running")
                        && task.obj("Status").str("State").equals("running"))
                .map(task -> task.str("NodeID")).toList();
    }

    private static String docker(String host, String... args) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST", host),
                Stream.concat(Stream.of("docker"), Stream.of(args)).toList()).ok().text();
    }
}
