package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.Allocation;
import sim.SiteRoutes;
import sim.TestObjects;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.DataPath;
import swarm.core.model.Dependency;
import swarm.core.model.Task;
import swarm.core.routes.SavedRoutes;

/// The cost of a step follows its input, not the number of tasks or services.
class AgentCostTest extends SteppedAgent {
    /// The numbers of the calls for images that are not answered.
    private final List<Long> pulls = new ArrayList<>();

    @Test
    void eventOfOneContainerCostsTheSameAmongManyTasks() {
        grant("s");
        long few = bytesOfAnEvent(10);
        long many = bytesOfAnEvent(1_000);
        assertTrue(many < 2 * few, many + " bytes allocated, against " + few);
    }

    /// `SiteRulesTest` has the way from the agent's outputs to the kernel's rules.
    @Test
    void taskOfAnotherNodeCostsTheSameOnALargeSite() {
        grant("s");
        step(new AgentInput.DataPathRead(
                new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true)));
        long few = bytesOfAReplacement(100);
        long many = bytesOfAReplacement(10_000);
        assertTrue(many < 2 * few, many + " bytes allocated, against " + few);
    }

    @Test
    void answerCostsTheSameHoweverManyTasksWaitForTheEngine() {
        grant("s");
        long few = bytesOfAnAnswer(300);
        long many = bytesOfAnAnswer(3_000);
        assertTrue(many < 2 * few, many + " bytes allocated, against " + few);
    }

    @Test
    void stepCostsTheSameHoweverManyTasksWaitForASecret() {
        grant("s");
        long few = bytesOfATick(10);
        long many = bytesOfATick(300);
        assertTrue(many < 2 * few, many + " bytes allocated, against " + few);
    }

    private long bytesOfAReplacement(int services) {
        SiteRoutes site = new SiteRoutes(services);
        run(3 * services / SiteRoutes.NODES);
        send(site.all());
        Iterator<List<SavedRoutes>> replacements =
                Stream.iterate(1, nth -> nth + 1).map(site::replacement).limit(10).toList()
                        .iterator();
        return Allocation.leastOf(() -> replacements.next().forEach(this::send));
    }

    private void send(SavedRoutes routes) {
        Stream.of(routes.peers(), routes.backends(), routes.networks())
                .filter(message -> routes.peers().all() || message != routes.peers())
                .forEach(message -> step(new AgentInput.FromManager(message)));
    }

    /// Assigns new tasks, and answers one of the calls for their images at a time.
    private long bytesOfAnAnswer(int tasks) {
        pulls.addAll(calls(step(assignAll("s", 1, IntStream.range(0, tasks)
                .mapToObj(i -> TestObjects.task("t" + i, "n1", "run")).toArray(Task[]::new)))));
        return Allocation.leastOf(() ->
                step(new AgentInput.CallFinished(pulls.removeFirst(), new EngineAnswer.Done())));
    }

    private long bytesOfATick(int tasks) {
        List<Dependency> key = List.of(TestObjects.secret("key", "x"));
        pulls.addAll(calls(step(assignAll("s", 1, IntStream.range(0, tasks)
                .mapToObj(i -> TestObjects.task("t" + i, "n1", key)).toArray(Task[]::new)))));
        while (!pulls.isEmpty()) {
            pulls.addAll(calls(step(
                    new AgentInput.CallFinished(pulls.removeFirst(), new EngineAnswer.Done()))));
        }
        return Allocation.leastOf(() -> step(new AgentInput.Tick()));
    }

    private static List<Long> calls(List<AgentOutput> out) {
        return out.stream().filter(output -> output instanceof AgentOutput.Call(
                        long _, EngineCall.EnsureImage _))
                .map(output -> ((AgentOutput.Call) output).callId()).toList();
    }

    private long bytesOfAnEvent(int tasks) {
        run(tasks);
        return Allocation.leastOf(() -> answer(step(new AgentInput.FromEngine(
                new EngineEvent.ContainerChanged("id-t1", "web.1.t1"))), EngineCall.Inspect.class,
                new EngineAnswer.Inspected(container("t1"))));
    }
}
