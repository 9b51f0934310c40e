package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// `swarm status` with the summary of a real store.
class StatusSummaryTest {
    private final MemorySwarm swarm = new MemorySwarm("id-", "one", "two");
    private final LeaderFixture leader = swarm.leader;

    /// Returns the exit status and the output.
    private String status(String... words) {
        swarm.fix("GET /info", "{'Swarm':{'ControlAvailable':true}}");
        ScriptedEnvironment world = new ScriptedEnvironment("world.json");
        world.daemon = Optional.of((method, target, body, headers) -> swarm.ask(method,
                target.substring("/v1.41".length()), body, headers));
        return world.run(words) + " " + world.out + world.err;
    }

    private List<Task> run(String name, int replicas, String template) {
        swarm.call("POST /services/create", """
                {'Name':'%s','Mode':{'Replicated':{'Replicas':%d}},'TaskTemplate':{%s,
                'ContainerSpec':{'Image':'x','Mounts':[{'Type':'volume','Source':'%s{{.Task.Slot}}',
                'Target':'/v'}]}}}""".formatted(name, replicas, template, name));
        return leader.tasks(leader.view.serviceNamed(name).orElseThrow().id());
    }

    private void assertCheck(int expected) {
        String shown = status("status", "--check");
        assertTrue(shown.startsWith(expected + " 2 nodes"), shown);
    }

    @Test
    void summaryShowsWhyTasksWait() {
        run("db", 4, "'Placement':{'MaxReplicas':3}");
        run("nowhere", 5, "'Placement':{'Constraints':['node.labels.a==b']}");
        leader.setStatus(swarm.id("two"), Node.State.DOWN);
        String shown = status("status");
        assertTrue(shown.contains("and 1 more: waiting for data on two")
                && shown.contains("is pending: no suitable node"), shown);
    }

    @Test
    void summaryDoesNotGrowWithTheTasks() {
        run("web", 100, "'Placement':{'MaxReplicas':25}");
        String summary = swarm.call("GET /tasks?summary=1", "").text();
        assertTrue(summary.length() < 1_000, summary);
    }

    @Test
    void tasksThatHaveSucceededAndAreNotMeantToRestartPassTheCheck() {
        leader.configure(0);
        List<Task> once = run("once", 2, "'RestartPolicy':{'Condition':'none'}");
        leader.report(once.getFirst(), TaskState.COMPLETE);
        run("migrate", 2, "'RestartPolicy':{'Condition':'on-failure'}")
                .forEach(task -> leader.report(task, TaskState.COMPLETE));
        leader.pass(10_000);
        assertCheck(0);
        leader.report(once.getLast(), TaskState.FAILED);
        assertCheck(1);
    }

    @Test
    void taskThatARebootHasEndedIsReplacedWithoutDelayAndPassesTheCheck() {
        Task first = run("web", 1, "'RestartPolicy':{}").getFirst();
        leader.write(new Change.TaskUpdate(first.withStatus(first.status()
                .ended(new ScriptedEnvironment("world.json").now(), TaskState.FAILED, "255")
                .withProblem(Problem.Kind.INTERRUPTED.of("255")))));
        String shown = status("status");
        assertTrue(shown.contains("ended when its host or engine stopped"), shown);
        leader.runAgents();
        assertCheck(0);
    }

    @Test
    void remedyForASwarmWithoutAnActiveNodeIsToActivateOne() {
        leader.view.nodes().forEach(node -> leader.setStatus(node.id(), Node.Availability.DRAIN));
        run("web", 1, "'RestartPolicy':{}");
        String shown = status("status");
        assertTrue(shown.matches("(?s).*`swarm node update --availability active \\w+`.*"), shown);
    }

    @Test
    void tasksThatStayAgainstAConstraintAreNamedUntilTheyAreMoved() {
        String template = "'RestartPolicy':{'Condition':'none'},"
                + "'Placement':{'Constraints':['node.labels.closed!=yes']}";
        leader.label(swarm.id("two"), "closed", "yes");
        run("once", 2, template);
        leader.label(swarm.id("two"), "closed", "no");
        assertTrue(status("status").contains("no problems"));

        leader.label(swarm.id("one"), "closed", "yes");
        String shown = status("status", "--check").replaceAll("\\s+", " ");
        assertTrue(shown.startsWith("0 ") && shown.contains("once.1 (and 1 more) stays on one")
                && shown.contains("`swarm service move once.1 two`"), shown);

        swarm.call("POST /services/once/move?slot=1&node=two", "");
        swarm.call("POST /services/once/move?slot=2&node=two", "");
        leader.runAgents();
        assertTrue(status("status").contains("no problems"));
    }

    @Test
    void serviceThatShouldAlwaysRunFailsTheCheckAfterItsLastAttempt() {
        Task first = run("web", 1, "'RestartPolicy':{'MaxAttempts':1}").getFirst();
        leader.report(first, TaskState.COMPLETE);
        leader.pass(10_000);
        leader.report(leader.desired(first.serviceId()).getLast(), TaskState.COMPLETE);
        assertCheck(1);
    }
}
