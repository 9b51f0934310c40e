package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.json.Json;

/// Plays sequences of [BuildStep]s on a manager and a worker, and checks the [BuildPromises].
/// Docker's swarm sends no images, so it does not play. Each sequence has a stack and an image of
/// its own. The stack has one task, which begins on the manager, and only one host is active.
final class BuildPlayer {
    /// The containerd store of an engine before Docker 28 cannot keep the first promise.
    static final List<String> BOTH_STORES = List.of("installed", "sid+containerd");

    private static final int MANAGER = 0;
    private static final int HOSTS = 2;
    /// It has no base image, which a prune would remove.
    private static final String DOCKERFILE = """
            FROM scratch
            COPY busybox source /
            LABEL stack=%s content=%d
            STOPSIGNAL SIGKILL
            CMD ["/busybox", "sleep", "1d"]
            """;
    private static final String STACK = """
            version: "3.8"
            services:
              app:
                image: %s
                environment: [SETTING=%d]
                deploy:
                  restart_policy: {delay: 100ms}
                  update_config: {monitor: 1ms}
                  rollback_config: {monitor: 1ms}
            """;

    private final Hosts hosts;
    private final Path dir;
    private final String stack;
    /// No registry listens there.
    private final String image;
    private final BuildPromises promises;
    /// The content of the source, and the value of the stack's variable.
    private int source;
    private int setting;
    /// The host that is not drained.
    private int active = MANAGER;
    /// The running container when the last step had ended.
    private String container = "";

    private BuildPlayer(Hosts hosts, Path dir, String stack, boolean classicStore) {
        this.promises = new BuildPromises(classicStore);
        this.hosts = hosts;
        this.dir = dir;
        this.stack = stack;
        this.image = "127.0.0.1:1/" + stack + ":latest";
    }

    /// Returns the first broken promise of each sequence that has one. `engine` is a word of
    /// `SWARM_TEST_DOCKERD`.
    static List<String> failures(String engine, List<List<BuildStep>> sequences)
            throws IOException {
        List<String> failures = new ArrayList<>();
        Path dir = TempDirectory.make("swb");
        try (Hosts hosts = new Hosts(HOSTS, engine)) {
            hosts.startDaemons();
            hosts.docker("swarm init --advertise-addr " + hosts.address(MANAGER));
            hosts.join("worker");
            CommandResult.run("sh", "-c", "cp $(command -v busybox) " + dir).ok();
            for (int i = 0; i < sequences.size(); i++) {
                System.out.println(engine + ", sequence " + i + ": " + sequences.get(i));
                String prefix = engine + ", sequence " + i + ", ";
                new BuildPlayer(hosts, dir, "shop" + i, !engine.endsWith("+containerd"))
                        .play(sequences.get(i))
                        .ifPresent(failure -> failures.add(prefix + failure));
            }
        } finally {
            TempDirectory.remove(dir);
        }
        return failures;
    }

    /// Returns the step that breaks a promise, and how.
    private Optional<String> play(List<BuildStep> steps) throws IOException {
        String place = "the first deployment";
        try {
            activate(MANAGER);
            playStep(BuildStep.BUILD_CHANGE);
            playStep(BuildStep.DEPLOY);
            for (int i = 0; i < steps.size(); i++) {
                place = "step " + i + ", " + steps.get(i);
                playStep(steps.get(i));
            }
            return Optional.empty();
        } catch (AssertionError broken) {
            System.err.println(place + ": " + broken.getMessage() + "\n" + hosts.describe());
            return Optional.of(place + ": " + broken.getMessage());
        } finally {
            hosts.docker("stack rm " + stack);
            Lab.await("the task has ended", () -> hosts.containers().isEmpty());
        }
    }

    private void playStep(BuildStep step) throws IOException {
        switch (step) {
            case BUILD_CHANGE -> build(++source);
            case BUILD_SAME -> build(source);
            case DEPLOY -> deploy(setting);
            case DEPLOY_SETTING -> deploy(setting + 1);
            case IMAGE_PRUNE -> prune("image");
            case SYSTEM_PRUNE -> prune("system");
            case IMAGE_PRUNE_ALL -> pruneAll("image");
            case SYSTEM_PRUNE_ALL -> pruneAll("system");
            case RMI -> {
                hosts.engine(MANAGER, "rmi " + image + " || true");
                promises.onRemovalOfTag(active == MANAGER, tag());
            }
            case ROLLBACK -> rollBack();
            case CRASH -> crash();
            case DRAIN -> {
                activate(HOSTS - 1 - active);
                awaitTask();
            }
        }
        promises.checkTag(tag());
    }

    private void build(int content) throws IOException {
        if (!Files.exists(dir.resolve(stack + content))) {
            Files.writeString(dir.resolve("source"), stack + content);
            Files.writeString(dir.resolve(stack + content), DOCKERFILE.formatted(stack, content));
        }
        hosts.net().sh(MANAGER, "cd %s; DOCKER_HOST=%s %s build -q -t %s -f %s .".formatted(dir,
                hosts.engineAddress(MANAGER), TestEngine.buildx(dir), image, stack + content));
        promises.onBuild(content);
    }

    private void deploy(int value) throws IOException {
        boolean setsVariable = !service().isEmpty() && !template(service().getFirst().obj("Spec"))
                .texts("Env").contains("SETTING=" + value);
        setting = value;
        Path file = Files.writeString(dir.resolve("stack.yml"), STACK.formatted(image, setting));
        hosts.docker("stack deploy -c " + file + " " + stack);
        boolean bringsContent = promises.onDeployment();
        String before = container;
        awaitTask();
        if (!setsVariable && !bringsContent) {
            assertEquals(before, container, "the container after an unchanged deployment");
        }
    }

    private void crash() throws IOException {
        hosts.engine(active, "kill " + container);
        Lab.await("the container has ended", () -> list(active, "/containers/json").stream()
                .noneMatch(running -> running.str("Id").equals(container)));
        awaitTask();
    }

    private void prune(String what) throws IOException {
        onEachEngine(what + " prune -f");
        promises.onPrune(active == MANAGER);
    }

    private void pruneAll(String what) throws IOException {
        onEachEngine(what + " prune -af");
        promises.onPruneOfAll(active == MANAGER, tag());
    }

    /// An operator who is told that the build is gone deploys a new one.
    private void rollBack() throws IOException {
        if (!promises.canRollBack()) {
            return;
        }
        boolean isGone = hosts.docker("service rollback -d " + stack + "_app 2>&1")
                .contains("the previous build was deleted");
        promises.onRollback(isGone);
        if (isGone) {
            build(++source);
            deploy(setting);
        } else {
            awaitTask();
        }
    }

    private void activate(int host) throws IOException {
        hosts.docker("node update --availability active " + Hosts.name(host));
        hosts.docker("node update --availability drain " + Hosts.name(HOSTS - 1 - host));
        active = host;
    }

    private void onEachEngine(String command) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            hosts.engine(host, command);
        }
    }

    /// Waits until the only container is on the active host and has the service's spec. Then checks
    /// its content.
    private void awaitTask() throws IOException {
        Lab.await("the task runs on " + Hosts.name(active), () -> {
            List<Json.Obj> running = list(active, "/containers/json");
            return running.size() == 1 && list(HOSTS - 1 - active, "/containers/json").isEmpty()
                    && isCurrent(running.getFirst().str("Id"));
        });
        Json.Obj running = list(active, "/containers/json").getFirst();
        container = running.str("Id");
        assertEquals(promises.deployed(), content(running), "the content that runs");
        promises.onRunning(active == MANAGER);
    }

    private boolean isCurrent(String containerId) throws IOException {
        Json.Obj wanted = template(service().getFirst().obj("Spec"));
        return hosts.list("/tasks").stream()
                .filter(task -> task.obj("Spec").obj("ContainerSpec").equals(wanted))
                .filter(task -> task.str("DesiredState").equals("running"))
                .map(task -> task.obj("Status"))
                .filter(status -> status.str("State").equals("running"))
                .anyMatch(status -> status.obj("ContainerStatus").str("ContainerID")
                        .equals(containerId));
    }

    private List<Json.Obj> service() throws IOException {
        return hosts.list("/services");
    }

    private static Json.Obj template(Json.Obj spec) {
        return spec.obj("TaskTemplate").obj("ContainerSpec");
    }

    /// Returns the content of the image that has the tag on the manager.
    private Optional<Integer> tag() throws IOException {
        try (ApiClient engine = new ApiClient(hosts.engineAddress(MANAGER))) {
            return Optional.of(engine.ask("GET", "/images/" + image + "/json", ""))
                    .filter(found -> found.status() != 404)
                    .map(found -> content(found.ok().json().asObj().obj("Config")));
        }
    }

    private static int content(Json.Obj labelled) {
        return Integer.parseInt(labelled.obj("Labels").str("content"));
    }

    private List<Json.Obj> list(int host, String path) throws IOException {
        try (ApiClient engine = new ApiClient(hosts.engineAddress(host))) {
            return engine.list(path);
        }
    }
}
