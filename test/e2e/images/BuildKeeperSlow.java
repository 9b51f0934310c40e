package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sim.TestObjects;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.View;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerEngine;
import swarm.node.images.BuildKeeper;

/// Which builds a manager holds, sweep by sweep. The shared engine has the containerd store.
class BuildKeeperSlow {
    private static TestEngine dockerd;

    private final LeaderFixture leader = new LeaderFixture(List::of);
    private DockerEngine engine;
    private BuildKeeper keeper;
    private Optional<View> latest = Optional.empty();
    private String id;

    @BeforeAll static void startDockerd() throws IOException {
        dockerd = TestEngine.start(Map.of("SWARM_TEST_DOCKERD", ImageStoresSlow.containerdKind()));
    }

    @AfterAll static void stopDockerd() throws IOException {
        if (dockerd != null) {
            dockerd.close();
        }
    }

    @BeforeEach void build(@TempDir Path state) throws IOException {
        engine = new DockerEngine(Endpoint.parse(dockerd.host()), "test", state.resolve("test"),
                Path.of("s.sock"));
        keeper = new BuildKeeper(engine.images(), () -> latest);
        id = dockerd.build("app", 1);
    }

    @AfterEach void close() {
        engine.close();
    }

    private boolean exists() throws IOException {
        return engine.images().inspect(id).isPresent();
    }

    private Instant namedAt() throws IOException {
        return engine.images().origins().own("app").orElseThrow().namedAt();
    }

    @Test void holdDoesNotMakeABuildNewerButAFurtherTagOfTheUserDoes() throws IOException {
        Instant built = namedAt();
        engine.images().origins().rememberBuild(id);
        assertEquals(built, namedAt());
        dockerd.docker("tag", "app", "app:again").ok();
        assertTrue(namedAt().isAfter(built));
    }

    @Test void buildIsReleasedOnlyOnceTheLatestViewHasNotNamedItEither() throws IOException {
        View empty = leader.view;
        engine.images().origins().rememberBuild(id);
        dockerd.build("app", 1);
        latest = Optional.of(empty);
        keeper.sweep(empty);
        assertTrue(exists(), "its service is about to be written");
        latest = Optional.empty();
        keeper.sweep(empty);
        assertTrue(exists(), "no leader answers");
        ServiceId service = leader.service("app", spec("app:latest@" + id));
        latest = Optional.of(leader.view);
        keeper.sweep(empty);
        assertTrue(exists(), "this manager is behind");
        leader.update(service, spec("other"));
        latest = Optional.of(leader.view);
        keeper.sweep(empty);
        assertTrue(exists(), "a rollback needs it");
        leader.remove(service);
        latest = Optional.of(leader.view);
        keeper.sweep(leader.view);
        assertFalse(exists());
    }

    @Test void holdThatAPruneHasRemovedReturns() throws IOException {
        engine.images().origins().rememberBuild(id);
        dockerd.docker("rmi", hold(id)).ok();
        leader.service("app", spec("app:latest@" + id));
        keeper.sweep(leader.view);
        dockerd.build("app", 1);
        assertTrue(exists());
    }

    @Test void equalBuildKeepsTheTagOnlyWhileItRuns(@TempDir Path files) throws IOException {
        String build = "echo 'FROM busybox:lab' | DOCKER_HOST=%s %s build -q -t equal:1 -"
                .formatted(dockerd.host(), TestEngine.buildx(files));
        String first = CommandResult.run("sh", "-c", build).ok().text();
        engine.images().origins().rememberBuild(first);
        String second = CommandResult.run("sh", "-c", build).ok().text();
        assertNotEquals(first, second);
        String container = dockerd.docker("run", "-d", "equal:1", "sleep", "1d").ok().text();
        engine.images().origins().giveTagBack("equal:1@" + first);
        assertEquals(second, engine.images().origins().own("equal:1").orElseThrow().id());
        dockerd.docker("rm", "-f", container).ok();
        engine.images().origins().giveTagBack("equal:1@" + first);
        assertEquals(first, engine.images().origins().own("equal:1").orElseThrow().id());
    }

    /// Docker 26 lists no manifests, and inspects both builds alike.
    @Test void buildForFurtherPlatformsKeepsTheTag(@TempDir Path files) throws IOException {
        Path context = Files.createDirectory(files.resolve("context"));
        Files.writeString(context.resolve("Dockerfile"), "FROM scratch\nCOPY Dockerfile /\n");
        String build = "DOCKER_HOST=%s %s build -q -t wide:1 %s"
                .formatted(dockerd.host(), TestEngine.buildx(files), context);
        String first = CommandResult.run("sh", "-c", build).ok().text();
        engine.images().origins().rememberBuild(first);
        String wide = CommandResult.run("sh", "-c",
                build + " --platform linux/amd64,linux/arm64").ok().text();
        assertTrue(engine.images().origins().sameContent(first, wide));
        engine.images().origins().giveTagBack("wide:1@" + first);
        assertEquals(wide, engine.images().origins().own("wide:1").orElseThrow().id());
    }

    @Test void classicStorePrunesNeitherThePreviousBuildNorTheUsersTag(@TempDir Path state)
            throws IOException {
        try (TestEngine classic = TestEngine.start(Map.of("SWARM_TEST_DOCKERD", "installed"));
                DockerEngine adapter = new DockerEngine(Endpoint.parse(classic.host()), "test",
                        state.resolve("test"), Path.of("s.sock"))) {
            String previous = classic.build("app", 1);
            adapter.images().origins().rememberBuild(previous);
            String current = classic.build("app", 1);
            adapter.images().origins().rememberBuild(current);
            adapter.images().origins().keepIfBuild("app@" + previous);
            classic.docker("system", "prune", "-f").ok();
            assertTrue(adapter.images().inspect(previous).isPresent());

            assertOnlyAPruneDeletesAnUnusedBuild(classic, adapter, previous, current);

            classic.docker("create", "app").ok();
            assertNotEquals(0, classic.docker("rmi", "app").status());
            classic.docker("image", "prune", "-af").ok();
            assertEquals(current, classic.docker("images", "-q", "--no-trunc", "app").text());
        }
    }

    /// Only an ended task names `old`, and `current` has a hold beside its tag, as under 0.10.0. In
    /// the end the node is no longer a manager.
    private void assertOnlyAPruneDeletesAnUnusedBuild(TestEngine classic, DockerEngine adapter,
            String old, String current) throws IOException {
        leader.service("app", spec("app:latest@" + current));
        Task task = TestObjects.task("ended", leader.node("one").text());
        leader.write(new Change.Create(task.withSpec(spec("app:latest@" + old).taskTemplate())
                .withStatus(task.status().reached(Instant.EPOCH, TaskState.SHUTDOWN))));
        classic.docker("tag", current, hold(current)).ok();
        BuildKeeper sweeps = new BuildKeeper(adapter.images(), () -> Optional.of(leader.view));
        sweeps.sweep(leader.view);
        sweeps.sweep(leader.view);
        assertEquals("[]", classic.docker("inspect", "-f", "{{.RepoTags}}", old).ok().text());
        assertEquals(List.of(), adapter.images().holds().all());
        adapter.images().holds().keep(old);
        assertEquals(List.of(old), adapter.images().holds().all());
        adapter.images().holds().releaseAllThatStay();
        assertEquals(List.of(), adapter.images().holds().all());
    }

    private static String hold(String build) {
        return "0-0.invalid/swarm-held:" + shortId(build);
    }

    private static String shortId(String build) {
        return build.replace("sha256:", "").substring(0, 12);
    }

    private static ServiceSpec spec(String image) {
        ServiceSpec spec = LeaderFixture.spec("app", "");
        return spec.withTemplate(spec.taskTemplate().withContainer(TestObjects.container(image)));
    }
}
