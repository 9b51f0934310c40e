package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.RestartPolicy;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// An agent removes what its daemon has run as an earlier node, and nothing of another daemon.
class FormerNodeTest {
    private static final String OLD = "db.1.old";
    private static final ContainerSpec WRITER = LeaderFixture.replicated("db", 1, "'ContainerSpec':"
            + "{'Image':'busybox','Args':['stubborn'],'Mounts':[{'Source':'/srv'}]}", "")
            .taskTemplate().container();

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @ParameterizedTest(name = "{0}")
    @CsvSource({
            "of an earlier swarm,         old/n0,     /state, n1.host, false",
            "of an earlier node,          cluster/n0, /state, n1.host, false",
            "of version 0.8.0,            old/n0,     /state,        , false",
            "of a second daemon,          cluster/n2, /other, n1.host, true",
            "of one with the same path,   cluster/n2, /state, n2.host, true",
            "of a daemon on another host, cluster/n2, '',     n1.host, true",
            "of version 0.6.0,            cluster/n2,       ,        , true",
            "of the engine's own swarm,             ,       ,        , true"})
    void onlyContainersOfThisDaemonAreRemoved(String name, String owner, String home,
            String hostname, boolean stays) {
        startBeside(owner, home, hostname);
        world.run(60_000);
        assertEquals(stays, host.engine().find(OLD).isPresent(), name);
        assertEquals(stays, AgentWorld.runningContainers(host).contains(OLD), name);
    }

    @Test
    void nothingIsRemovedBeforeAManagerHasAnswered() {
        world.cut(host, true);
        startBeside("old/n0", "/state", "n1.host");
        world.run(60_000);
        assertTrue(AgentWorld.runningContainers(host).contains(OLD));
    }

    @Test
    void onlyATaskOnTheSameDataWaitsForTheGracePeriod() {
        world.change(List.of(
                new Change.Create(TestObjects.task("t1", "n1", WRITER, RestartPolicy.DEFAULTS)),
                new Change.Create(TestObjects.task("t2", "n1", "run").withSlot(2))));
        startBeside("old/n0", "/state", "n1.host");
        world.run(8_000);
        assertEquals(List.of(OLD, "web.2.t2"), List.copyOf(AgentWorld.runningContainers(host)));
        assertTrue(world.task("t1").status().err().startsWith("waiting for " + OLD));
        world.run(8_000);
        assertEquals(List.of("web.1.t1", "web.2.t2"),
                List.copyOf(AgentWorld.runningContainers(host)));
    }

    @Test
    void containerFromBeforeARenameIsReportedWhileATaskHasItsVolume() {
        startBeside("cluster/n0", "/state", "former.host");
        world.change(List.of(new Change.Create(TestObjects.task("t2", "n1", "run").withSlot(2))));
        world.run(8_000);
        assertEquals("", host.problems(world.now()));
        world.change(List.of(
                new Change.Create(TestObjects.task("t1", "n1", WRITER, RestartPolicy.DEFAULTS))));
        world.run(2_000);
        assertTrue(host.problems(world.now()).contains("(/srv) has two writers"));
        host.engine().kill(OLD);
        world.run(30_000);
        assertEquals("", host.problems(world.now()));
    }

    @Test
    void finalRemovalStopsAllAtOnceAndKillsNoneWhoseStopHasFailed() {
        FinalRemoval removal =
                new FinalRemoval(List.of(SteppedAgent.container("a"), SteppedAgent.container("b")));
        assertEquals(List.of(new AgentOutput.Call(1, new EngineCall.Stop("id-a", Optional.empty())),
                new AgentOutput.Call(2, new EngineCall.Stop("id-b", Optional.empty()))),
                removal.step(0, List.of()));
        assertEquals(List.of(new AgentOutput.Call(3, new EngineCall.Remove("id-b"))),
                removal.step(0, List.of(new AgentInput.CallFinished(1,
                        new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE, "busy")),
                        new AgentInput.CallFinished(2, new EngineAnswer.Done()))));
        assertFalse(removal.finished(0));
        removal.step(0, List.of(new AgentInput.CallFinished(3, new EngineAnswer.Done())));
        assertTrue(removal.finished(0));
        assertEquals(Optional.of("web.1.a: busy"), removal.failure());
    }

    @Test
    void finalRemovalPassesRemovalsThatHangAndEndsWithoutThem() {
        FinalRemoval removal = new FinalRemoval(IntStream.range(0, 12)
                .mapToObj(i -> SteppedAgent.container("t" + i)).toList());
        List<AgentInput.CallFinished> stopped = removal.step(0, List.of()).stream()
                .map(stop -> new AgentInput.CallFinished(stop.callId(), new EngineAnswer.Done()))
                .toList();
        int removals = removal.step(0, stopped).size();
        long now = 0;
        while (!removal.finished(now)) {
            now = removal.deadline();
            assertTrue(now < 60_000, "it waits until " + now);
            removals += removal.step(now, List.of()).size();
        }
        assertEquals(12, removals);
        assertEquals(Optional.of("web.1.t0: the engine does not answer"), removal.failure());
    }

    /// Starts the agent beside a running container with these labels, of which null is left out.
    private void startBeside(String owner, String home, String hostname) {
        TreeMap<String, String> labels =
                new TreeMap<>(Map.of(Container.TASK, "old", Container.TASK_NAME, OLD));
        labels.compute("io.swarm.owner", (_, _) -> owner);
        labels.compute("io.swarm.home", (_, _) -> home);
        labels.compute("io.swarm.host", (_, _) -> hostname);
        world.killAgent(host);
        host.engine().addContainer(new EngineCall.ContainerRequest(OLD, WRITER, labels,
                Optional.empty(), Optional.empty(), List.of(), "", "default", List.of(), List.of(),
                HostSettings.NONE), true);
        world.startAgent(host);
    }
}
