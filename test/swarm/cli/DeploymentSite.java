package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A swarm in memory with the hosts a and b, whose containers take time to start, end and stop. The
/// swarm's time follows that of the client. The image decides what a container does:
/// - `absent` cannot be pulled;
/// - `crash` exits with 3 after two seconds, and `once` and `again` exit with 0;
/// - `late` exits with 3 after twelve seconds, which is after the default monitoring period;
/// - any other runs until it is stopped, which takes longer than the default monitoring period.
final class DeploymentSite {
    private static final long STEP_MS = 200;
    private static final long RUN_MS = 2_000;
    private static final long LATE_MS = 12_000;
    private static final long STOP_MS = 7_000;
    /// More pauses than any command here needs, so that one that hangs fails its test.
    private static final int PAUSES_MAX = 2_000;

    final MemorySwarm swarm = new MemorySwarm("id", "a", "b");
    final LeaderFixture leader = swarm.leader;
    final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    /// The warnings about each container that is created from now on.
    List<Problem> warnings = List.of();
    /// Whether the daemon answers as Docker's does, without deployments.
    boolean lacksDeployments;
    /// Runs before each request.
    Runnable beforeRequest = () -> { };
    /// The running containers, and the images of those that have exited with 0.
    private final TreeMap<TaskId, Container> containers = new TreeMap<>();
    private final TreeMap<TaskId, String> results = new TreeMap<>();
    private final TreeMap<TaskId, Long> stopsAt = new TreeMap<>();

    private record Container(String image, long startMs) { }

    DeploymentSite() {
        leader.clockBehindMs = Duration.between(world.now(), leader.wallClock()).toMillis();
        swarm.agents = () -> { };
        swarm.fix("GET /info", "{'Swarm':{'ControlAvailable':true}}");
        world.daemon = Optional.of((method, target, body, headers) -> {
            catchUp();
            beforeRequest.run();
            String path = target.replace("/v1.41", "");
            return swarm.ask(method, lacksDeployments ? path.replace("?deployment=1", "") : path,
                    body, headers);
        });
    }

    /// Runs a command, and returns its exit status.
    int run(String line) {
        world.out.setLength(0);
        world.err.setLength(0);
        world.pausesMax = PAUSES_MAX;
        return world.run(line.split(" +"));
    }

    /// Runs a command that must end with this status. Returns its output, then its errors.
    String expect(int status, String line) {
        assertEquals(status, run(line), () -> line + "\n" + world.out + world.err);
        return world.out.toString() + world.err;
    }

    void create(String flagsAndImage) {
        expect(0, "service create -d --no-resolve-image --name web " + flagsAndImage);
    }

    void update(String flags) {
        expect(0, "service update -d --no-resolve-image " + flags + " web");
    }

    /// Lets one container of this image exit with 1.
    void crash(String image) {
        TaskId id = containers.keySet().stream()
                .filter(task -> containers.get(task).image().equals(image)).toList().getFirst();
        report(leader.view.task(id).orElseThrow(), TaskState.FAILED, "task: non-zero exit (1)");
    }

    /// Lets the engine of a host stop answering. Its containers go on.
    void hangEngine(String host) {
        Node node = leader.view.node(swarm.id(host)).orElseThrow();
        Node.Description said = node.description();
        Node.Engine engine = new Node.Engine(said.engine().engineVersion(), said.engine().labels(),
                said.engine().plugins(), "the engine does not answer", List.of());
        leader.write(new Change.Update(node.withDescription(new Node.Description(said.hostname(),
                said.platform(), said.resources(), engine, said.tlsInfo()))));
    }

    void pass(long ms) {
        world.pause(ms);
        catchUp();
    }

    /// Lets an hour pass, in which the leader changes and the task history is deleted.
    void passAnHour() {
        leader.configure(0);
        pass(30_000);
        world.pause(3_600_000);
        leader.pass(3_600_000);
        leader.elect();
        pass(10_000);
    }

    /// Returns the images of the running containers, sorted, and then those of the results.
    String images() {
        return (sorted(containers.values().stream().map(Container::image).toList()) + " "
                + sorted(results.values().stream().map(image -> "+" + image).toList())).strip();
    }

    private static String sorted(List<String> words) {
        return words.stream().sorted().collect(Collectors.joining(" "));
    }

    private void catchUp() {
        while (leader.wallClock().isBefore(world.now())) {
            leader.pass(STEP_MS);
            leader.view.tasks().forEach(task -> leader.view.task(task.id()).ifPresent(this::step));
        }
    }

    private void step(Task task) {
        if (!task.occupiesNode() || !leader.view.nodeOf(task).orElseThrow().reports()) {
            return;
        }
        String image = task.spec().container().image().replace(":latest", "");
        if (containers.containsKey(task.id())) {
            stepContainer(task, containers.get(task.id()));
        } else if (task.shouldStop()) {
            report(task, TaskState.SHUTDOWN, "");
        } else if (image.equals("absent")) {
            report(task, TaskState.REJECTED, "No such image: absent");
        } else if (task.state().before(TaskState.READY)) {
            report(task.withStatus(task.status().withWarnings(warnings)), TaskState.READY, "");
        } else if (task.mayStart()) {
            containers.put(task.id(), new Container(image, leader.now));
            report(task, TaskState.RUNNING, "");
        }
    }

    private void stepContainer(Task task, Container container) {
        boolean isOver = leader.now - container.startMs() >= RUN_MS;
        boolean isLate = leader.now - container.startMs() >= LATE_MS;
        if (isOver && container.image().equals("crash")
                || isLate && container.image().equals("late")) {
            report(task, TaskState.FAILED, "task: non-zero exit (3)");
        } else if (isOver && container.image().matches("once|again")) {
            results.put(task.id(), container.image());
            report(task, TaskState.COMPLETE, "");
        } else if (task.shouldStop()
                && leader.now >= stopsAt.computeIfAbsent(task.id(), _ -> leader.now + STOP_MS)) {
            report(task, TaskState.SHUTDOWN, "");
        }
    }

    private void report(Task task, TaskState state, String error) {
        if (state.terminal()) {
            containers.remove(task.id());
        }
        TaskStatus status = task.status().ended(leader.wallClock(), state, error);
        leader.write(new Change.TaskUpdate(
                task.withStatus(status.withAppliedAt(leader.wallClock()))));
    }
}
