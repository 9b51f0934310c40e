package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Generation;
import swarm.core.model.MoveNote;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// An agent starts no task that is older than a note which names another home.
class OldDataTest {
    private static final Generation MOVE = new Generation(1, 50);

    @ParameterizedTest
    @CsvSource({"rows,true,49,0", "/srv,true,49,1", "web/1,true,49,0", "rows,true,50,1",
            "rows,false,49,1", "other,true,49,1"})
    void noteHoldsOnlyAnOlderTaskWhoseDataHasLeft(String subject, boolean left, long index,
            int running) {
        AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
        AgentWorld.Host host = world.host("n1");
        world.run(1_000);
        world.cut(host, true);
        MoveNote moved = new MoveNote(left, "web/1", "n2", MOVE);
        String note = MoveNote.Kept.of(subject, moved, "cluster").name();
        host.engine().volumes().create(note, "", new TreeMap<>());
        Task task = task().withGeneration(Optional.of(new Generation(1, index)));
        world.change(List.of(new Change.Create(task)));
        world.killAgent(host);
        world.cut(host, false);
        world.startAgent(host);
        world.run(10_000);
        assertEquals(running, AgentWorld.runningContainers(host).size());
    }

    private static Task task() {
        return TestObjects.task("t1", "n1", LeaderFixture.replicated("web", 1, "'ContainerSpec':"
                + "{'Image':'busybox','Args':['run'],'Mounts':[{'Source':'/srv'},"
                + "{'Type':'volume','Source':'rows','Target':'/d'}]}", "").taskTemplate()
                .container(), RestartPolicy.DEFAULTS);
    }
}
