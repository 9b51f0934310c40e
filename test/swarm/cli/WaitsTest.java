package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;

/// What clients see of a slot whose task does not run yet, or no longer. Tasks begin on `a`, and
/// the agents act only when a test lets them.
class WaitsTest {
    private static final String VOLUME = "--mount type=volume,source=v,target=/v";

    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    private final MemorySwarm swarm = new MemorySwarm("id", "a");
    private final LeaderFixture leader = swarm.leader;

    WaitsTest() {
        swarm.agents = () -> { };
        swarm.fix("GET /info", "{'Swarm':{'ControlAvailable':true}}");
        world.daemon = Optional.of((method, target, body, headers) ->
                swarm.ask(method, target.replace("/v1.41", ""), body, headers));
    }

    /// Returns the exit status, the errors and the output, with single spaces.
    private String run(String line) {
        world.out.setLength(0);
        world.err.setLength(0);
        int status = world.run(line.split(" +"));
        return (status + " " + world.err + world.out).replaceAll("\\s+", " ");
    }

    private void create(String flags) {
        String shown = run("service create -d --no-resolve-image --name web " + flags + " i");
        assertEquals('0', shown.charAt(0), shown);
    }

    private void start(String flags) {
        create(flags);
        leader.runAgents();
    }

    private Task newest() {
        return leader.view.tasks().stream().max(Task.BY_AGE).orElseThrow();
    }

    private String desired() {
        return swarm.call("GET /tasks/" + newest().id(), "").asObj().str("DesiredState");
    }

    private List<Json> tasks(String filter) throws CommandException {
        return swarm.call("GET /tasks?" + CommandContext.filters(List.of(filter)), "").asArr();
    }

    @Test void pendingTaskIsDesiredToRun() throws CommandException {
        create("--constraint node.labels.x==y");
        assertEquals("running", desired());
        assertEquals(1, tasks("desired-state=running").size());
        assertEquals(List.of(), tasks("desired-state=ready"));
    }

    @Test void pullingJobIsDesiredToComplete() {
        create("--mode replicated-job");
        assertEquals("complete", desired());
    }

    @Test void globalServiceDesiresItsPendingTask() {
        create("--mode global --reserve-memory 100G");
        assertEquals("0 0/1 ", run("service ls --format {{.Replicas}}"));
    }

    @Test void taskIsDesiredReadyOnlyDuringItsRestartDelay() {
        start(VOLUME);
        leader.report(newest(), TaskState.FAILED);
        assertEquals("ready", desired());
        leader.pass(10_000);
        assertEquals("running", desired());
    }

    @Test void replacementIsDesiredReadyOnlyIfTheOldTaskStopsFirst() {
        start("");
        run("service update -d --force web");
        assertEquals("ready", desired());
        leader.report(newest(), TaskState.READY);
        assertEquals("ready", desired());
        leader.runAgents();
        run("service update -d --force --update-order start-first web");
        assertEquals("running", desired());
    }

    @Test void taskThatARollbackReturnsToItsDataIsNotUpToDate() throws CommandException {
        start(VOLUME);
        swarm.join("b");
        run("service update -d --constraint-add node.hostname==b web");
        leader.runAgents();
        leader.pass(60_000);
        String away = newest().key();
        run("service rollback -d web");
        assertEquals(List.of(), tasks("_up-to-date=true").stream()
                .filter(task -> task.asObj().str("ID").equals(away)).toList());
    }
}
