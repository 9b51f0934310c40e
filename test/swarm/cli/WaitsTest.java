package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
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

    private void fail(Task task, TaskState end, String error) {
        leader.write(new Change.TaskUpdate(
                task.withStatus(task.status().ended(world.now(), end, error))));
    }

    private String assertShows(String line, String... parts) {
        String shown = run(line);
        for (String part : parts) {
            assertTrue(shown.contains(part), shown);
        }
        return shown;
    }

    /// Lets a node reject all further tasks, before the client can poll.
    private void rejectOn(String host) {
        leader.rejecting.add(swarm.id(host));
        swarm.agents = leader::runAgents;
        swarm.before = _ -> leader.pass(100);
    }

    @Test void pendingTaskIsDesiredToRun() throws CommandException {
        create("--constraint node.labels.x==y");
        assertEquals("running", desired());
        assertEquals(1, tasks("desired-state=running").size());
        assertEquals(List.of(), tasks("desired-state=ready"));
    }

    @Test void failureIsCalledPastOnlyOnceItsTaskIsReplaced() {
        start("--mode global");
        fail(newest(), TaskState.FAILED, "no disk");
        assertFalse(assertShows("status", "no disk").contains("past failure"));
        leader.pass(10_000);
        leader.runAgents();
        assertShows("status", "no disk", "past failure");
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

    @Test void waitIsNamedAndIsNoError() {
        start("");
        fail(newest(), TaskState.FAILED, "exit 3");
        Json.Obj status = swarm.call("GET /tasks/" + newest().id(), "").asObj().obj("Status");
        assertEquals("for_restart_delay", status.obj("Wait").str("Name"));
        assertEquals("", status.str("Err"));
        assertShows("service ps web", "WAIT", "waits for its restart delay");
        assertShows("status", "exit 3; web.1 waits for its restart delay");
        leader.pass(10_000);
        leader.runAgents();
        assertFalse(run("service ps web").contains("WAIT"));
    }

    @Test void drainedTaskThatIsNotRepeatedHasACause() {
        start("--restart-condition none");
        leader.setStatus(swarm.id("a"), Node.Availability.DRAIN);
        leader.runAgents();
        assertShows("service ps web", "restart condition none");
        assertShows("status", "0 of 1 tasks run. web.1 was stopped", "update --force web");
    }

    @Test void globalSlotWithoutAttemptsIsMissingUntilItsNodeIsDrained() {
        start("--mode global --restart-condition none");
        leader.report(newest(), TaskState.FAILED);
        assertShows("service ps web", "has no restart attempt left");
        assertShows("status", "0 of 1 tasks run. web on a has no restart attempt left");
        leader.setStatus(swarm.id("a"), Node.Availability.DRAIN);
        assertShows("status", "no problems");
    }

    @Test void failureOfASlotThatRunsAgainIsNotBlamedForAnother() {
        start("");
        fail(newest(), TaskState.FAILED, "exit 3");
        leader.pass(10_000);
        leader.runAgents();
        run("service scale -d web=2");
        assertFalse(assertShows("status", "1 of 2 tasks run. web.2 waits").contains("exit 3"));
    }

    @Test void candidateNamesTheLostNodeThatMayWriteToItsData() {
        start(VOLUME + " --label swarm.data=shared");
        swarm.join("b");
        leader.setStatus(swarm.id("a"), Node.State.DOWN);
        leader.runAgents();
        String cause = "waiting for data on a (volume v): the node is down, and its task may still "
                + "write; this one starts only if the node is drained or removed";
        assertShows("service ps --no-trunc web", cause);
        assertShows("status --format json", cause, "data_in_use");
    }

    @Test void pinnedReplicaWhoseNodeLacksALabelSaysSo() {
        run("node update --label-add disk=fast a");
        start(VOLUME + " --label swarm.data=pinned --constraint node.labels.disk==fast");
        run("node update --label-add disk=slow a");
        assertShows("status", "Make a meet the constraints");
    }

    @Test void globalServiceThatFitsNoNodeNamesItsConstraint() {
        create("--mode global --constraint node.lables.x==y");
        assertShows("status", "web has no suitable node; none meets the constraint node.lables.x");
    }

    @Test void constraintsThatConflictAreAllNamedAndNoneIsToBeDropped() {
        swarm.join("b");
        run("node update --label-add x=y b");
        create("--constraint node.labels.x==y --constraint node.hostname==a");
        assertFalse(assertShows("status", "node.labels.x==y", "node.hostname==a", "at once")
                .contains("--constraint-rm"));
    }

    @Test void programThatNeverStartedHasNoLogsToRead() {
        start("");
        TaskStatus status = newest().status().withState(world.now(), TaskState.FAILED, "")
                .withContainer(new TaskStatus.ContainerStatus("c", 0, 127));
        leader.write(new Change.TaskUpdate(newest().withStatus(status.withStartError("no file"))));
        assertShows("status", "no file", "`swarm service ps --no-trunc web`");
    }

    @Test void taskThatItsHostHasEndedAddsNothingToTheWaitForData() {
        start(VOLUME + " --label swarm.data=pinned");
        run("node update --availability pause a");
        leader.write(new Change.TaskUpdate(newest().withStatus(newest().status()
                .withState(world.now(), TaskState.FAILED, "")
                .withProblem(Problem.Kind.INTERRUPTED.of("reboot")))));
        assertShows("status", "1 problem ! web.1: waiting for data");
    }

    @Test void removedHomeIsNotToBeMadeAvailable() {
        start(VOLUME + " --label swarm.data=pinned");
        swarm.join("b");
        run("node rm -f a");
        assertFalse(assertShows("status", "Join that host again, or restore a backup")
                .contains("Make a available"));
    }

    @Test void pausedUpdateShowsTheErrorOfItsDroppedTask() {
        start("");
        rejectOn("a");
        assertShows("service update --force web", "update paused", "on a: no bind source");
    }

    @Test void statusBlamesOnlyAnAutomaticRollbackOnAFailure() {
        start("--update-failure-action rollback");
        run("service update -d --env-add V=2 web");
        fail(newest(), TaskState.REJECTED, "no disk");
        leader.pass(10_000);
        assertShows("status", "web was rolled back, after web.1 on a is rejected");
        for (String change : List.of("update -d --env-add V=3", "rollback -d")) {
            run("service " + change + " web");
            leader.runAgents();
            leader.pass(10_000);
        }
        assertShows("service inspect web", "rollback completed");
        String shown = run("status");
        assertFalse(shown.contains("rolled back"), shown);
    }

    @Test void rollbackBetweenTwoPollsIsShownWithItsCause() {
        start("--update-failure-action rollback");
        rejectOn("a");
        assertShows("service update --force web", "rollback completed", "on a: no bind source");
    }

    @Test void failingGlobalUpdateCountsTheNodesWithOldTasks() {
        swarm.join("b");
        start("--mode global --update-failure-action continue --restart-condition none");
        rejectOn("a");
        rejectOn("b");
        swarm.before = _ -> {
            leader.pass(100);
            leader.runAgents();
        };
        String shown = assertShows("service update --force web", "0 out of 2 tasks");
        assertFalse(shown.contains("out of 0"), shown);
    }

    @Test void moveFailsWithItsRejectedTaskAndTheOldOneStays() {
        start(VOLUME);
        Task old = newest();
        swarm.join("b");
        rejectOn("b");
        assertShows("service move web.1 b", "no bind source. It keeps its home.");
        assertTrue(leader.current(old).serves());
    }

    @Test void rebalanceFailsWithItsRejectedTask() {
        start("--replicas 2");
        swarm.join("b");
        rejectOn("b");
        assertShows("service rebalance", "rebalance stopped");
        assertShows("service ps web", "no bind source");
    }

    @Test void drainPromisesNoReturnOfATaskThatRunsOnce() {
        start(VOLUME + " --label swarm.data=pinned --restart-condition none");
        String shown = assertShows("node update --availability drain a", "not started again");
        assertFalse(shown.contains("until it is active"), shown);
        leader.runAgents();
        run("node update --availability active a");
        run("service update -d --force web");
        leader.runAgents();
        assertTrue(newest().serves());
    }

    @Test void drainSaysThatItIgnoresStartFirstForAServiceWithData() {
        start("--mount type=bind,source=/logs,target=/logs --update-order start-first "
                + "--label swarm.data=local");
        assertShows("node update --availability drain a", "start-first is ignored for web",
                "swarm.data=none");
    }
}
