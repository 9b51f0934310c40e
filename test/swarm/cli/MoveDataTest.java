package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.FetchOrder;
import swarm.core.model.Mount;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.volumes.CopyGrant;

/// The leader's part of a move that takes the data along. The database begins on `a`.
class MoveDataTest {
    private static final String ROWS = "--mount src=rows,dst=/data";

    private final VolumeSite site = new VolumeSite();
    private final LeaderFixture leader = site.leader;

    MoveDataTest() {
        site.createOn("a", "db", ROWS);
    }

    /// Stores a move to `b` while the agents wait, and returns its task.
    private Task begin() {
        site.swarm.agents = () -> { };
        site.swarm.call("POST /services/db/move?slot=1&node=b", "{}");
        leader.pass(1_000);
        return fetching();
    }

    private Task fetching() {
        return leader.view.tasks().stream().filter(task -> task.copy().isPresent()).findFirst()
                .orElseThrow();
    }

    private void report(Task task, TaskStatus status) {
        leader.write(new Change.Update(leader.current(task).withStatus(status)));
        leader.pass(1_000);
    }

    private void reportCopying(Task task) {
        report(task, TaskStatus.of(leader.wallClock(), TaskState.PREPARING, "")
                .withProblem(Problem.Kind.COPYING.of("copying")));
    }

    /// Brings a move to the point at which the volume may be read.
    private Task beginCopy() {
        Task old = leader.view.tasks().getFirst();
        Task task = begin();
        reportCopying(task);
        leader.report(old, TaskState.SHUTDOWN);
        return task;
    }

    private static void assertRefused(CopyGrant answer) {
        assertTrue(answer instanceof CopyGrant.Refused || answer instanceof CopyGrant.NoMove,
                answer.toString());
    }

    private CopyGrant grant(String host, Task task, String volume) {
        return CopyGrant.of(leader.view, site.swarm.id(host), task.id(), volume, Optional.empty());
    }

    private String home() {
        return leader.view.slotRecord("db/1").orElseThrow().hostname();
    }

    private void assertUndone(String cause) {
        site.pass(10);
        assertEquals("a a", home() + " " + site.hosts("db"));
        assertTrue(site.problems().toString().contains("the move of db.1 was undone: " + cause),
                site.problems().toString());
    }

    @ParameterizedTest @CsvSource({"active", "drain"})
    void moveCopiesTheVolumeAndNamesTheOldCopy(String availability) {
        site.type("node update --availability " + availability + " a");
        assertEquals("The old copy stays on a. To delete it, run `docker ps -aqf volume=rows | "
                + "xargs -r docker rm && docker volume rm rows` there.\ndb.1\n",
                site.type("service move db.1 b"));
        assertEquals("b", site.hosts("db"));
        assertEquals("rows", fetching().copy().orElseThrow().volumes().getFirst().from());
        assertEquals(List.of(), site.problems());
    }

    @Test void oldTaskStopsAfterThePullAndBeforeTheCopy() {
        Task old = leader.view.tasks().getFirst();
        Task task = begin();
        leader.report(task, TaskState.PREPARING);
        assertTrue(leader.current(old).wanted());
        assertEquals(new CopyGrant.NotYet(), grant("b", task, "rows"));
        reportCopying(task);
        assertFalse(leader.current(old).wanted());
        assertEquals(new CopyGrant.NotYet(), grant("b", task, "rows"));
        leader.report(old, TaskState.SHUTDOWN);
        assertEquals(new CopyGrant.Granted(site.swarm.id("a"), "rows"), grant("b", task, "rows"));
        assertEquals("a", home());
        assertFalse(leader.current(task).mayStart());
        leader.report(task, TaskState.READY);
        assertEquals("b", home());
        assertFalse(leader.current(task).mayStart(), "the old home has yet to keep its note");
        site.pass(1);
        assertTrue(leader.current(task).mayStart());
    }

    @Test void nodeGetsAVolumeOnlyForItsTaskInAStoredMove() {
        Task old = leader.view.tasks().getFirst();
        assertRefused(grant("a", old, "rows"));
        Task task = beginCopy();
        assertInstanceOf(CopyGrant.Granted.class, grant("b", task, "rows"));
        assertRefused(grant("c", task, "rows"));
        assertRefused(grant("b", task, "other"));
        assertRefused(grant("a", old, "rows"));
    }

    @Test void volumeThatHasArrivedIsGrantedAgainUntilItsTaskRuns() {
        Task task = beginCopy();
        leader.report(task, TaskState.READY);
        assertEquals("b", home());
        assertEquals(new CopyGrant.Granted(site.swarm.id("a"), "rows"), grant("b", task, "rows"));
        assertRefused(grant("c", task, "rows"));
        assertRefused(grant("b", task, "other"));
        site.pass(1);
        leader.report(task, TaskState.RUNNING);
        assertRefused(grant("b", task, "rows"));
    }

    @Test void serviceWithOneReplicaStandsForItsSlot() {
        assertTrue(site.type("service move db b").endsWith("db.1\n"));
        assertEquals("b", site.hosts("db"));
        site.type("service scale -d db=2");
        site.pass(5);
        String refusal = site.attempt("service move db c");
        assertTrue(refusal.startsWith("1 ") && refusal.contains("number of a slot"), refusal);
    }

    @Test void failedCopyIsUndone() {
        report(beginCopy(), TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "")
                .withErr("no space left"));
        assertUndone("no space left");
        site.follow("To stay");
    }

    @Test void lossOfTheTargetIsUndoneWithoutWaitingForIt() {
        beginCopy();
        leader.setStatus(site.swarm.id("b"), Node.State.DOWN);
        assertUndone("b went down");
    }

    @Test void lossOfTheSourceIsUndone() {
        beginCopy();
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        leader.pass(1_000);
        leader.setStatus(site.swarm.id("a"), Node.State.READY);
        assertUndone("a went down");
    }

    @Test void taskThatHasRunOnItsCopyIsNotSentBackToTheOldOne() {
        site.swarm.before = _ -> {
            leader.view.tasks().stream().filter(task -> task.copy().isPresent() && task.serves())
                    .forEach(task -> report(task, TaskStatus.of(leader.wallClock(),
                            TaskState.FAILED, "").withProblem(Problem.Kind.STOPPED_EARLY.of("1"))));
            site.pass(1);
        };
        String result = site.attempt("service move db.1 b");
        assertEquals("b", home(), result);
        assertTrue(result.startsWith("1 ") && result.contains("add --no-copy"), result);
    }

    @Test void taskThatCannotStartOnItsCopyIsSentBack() {
        Task task = beginCopy();
        leader.report(task, TaskState.READY);
        leader.report(task, TaskState.REJECTED);
        site.swarm.before = _ -> { };
        site.swarm.call("POST /services/db/move?slot=1&node=a&undo=1", "{}");
        site.pass(10);
        assertEquals("a", site.hosts("db"));
    }

    @Test void moveToTheHomeEndsACopy() {
        Task task = beginCopy();
        site.swarm.call("POST /services/db/move?slot=1&node=a", "{}");
        assertRefused(grant("b", task, "rows"));
        site.pass(10);
        assertEquals("a", site.hosts("db"));
    }

    private void assertNeedsNoCopy(String slot, String host, String cause) {
        String refusal = site.attempt("service move " + slot + " " + host);
        assertTrue(refusal.startsWith("1 ") && refusal.contains(cause), refusal);
        assertEquals(slot + "\n", site.type("service move --no-copy " + slot + " " + host));
    }

    @Test void moveFromALostHomeIsRefusedUnlessItAsksForNoCopy() {
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        assertNeedsNoCopy("db.1", "b", "no restored data is known on b (volume rows)");
        assertEquals("b", site.hosts("db"));
    }

    @Test void moveFromALostHomeTakesARestoredVolume() {
        site.createVolume("b", "rows", Map.of());
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        assertEquals("db.1\n", site.type("service move db.1 b"));
        assertEquals("b", site.hosts("db"));
    }

    @Test void volumeThatWasMadeByHandIsNoRestoreUntilItsNodeFindsFiles() {
        site.createVolume("b", "rows", Map.of());
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        site.pass(2);
        Task task = begin();
        assertEquals(List.of("rows"),
                task.copy().orElseThrow().places().stream().map(Mount::source).toList());
        report(task, TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "").withErr("is empty"));
        site.pass(10);
        assertEquals("a", home());
        assertEquals("", site.hosts("db").replace("a", ""));
        assertTrue(site.problems().toString().contains("was undone: is empty"));
    }

    @ParameterizedTest @ValueSource(strings = {"service scale db=2",
            "service update -d --mount-add type=bind,src=/srv,dst=/srv db",
            "service create -d --no-resolve-image --mode global " + ROWS + ",readonly reader"})
    void moveFromALostHomeTakesNoOtherFilesForRestoredOnes(String command) {
        leader.setStatus(site.swarm.id("c"), Node.Availability.PAUSE);
        site.type(command);
        site.createVolume("b", "rows", Map.of());
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        assertNeedsNoCopy("db.1", "b", "nothing can be copied from a");
    }

    @Test void filesOfAnotherReplicaRefuseAMove() {
        site.type("service scale db=2");
        String host = site.hosts("db").substring(1);
        assertNeedsNoCopy("db.1", host, "has the data of db.2; choose another node");
    }

    @Test void moveFromALostHomeRefusesTheCopyOfAnUndoneMove() {
        site.finishCopy("b", "rows");
        leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        assertNeedsNoCopy("db.1", "b", "no restored data");
        assertEquals(List.of(), site.problems().stream().filter(text -> text.contains("rows"))
                .toList());
    }

    @Test void lateReportOfACopyDoesNotMakeTheNewHomeOld() {
        site.type("service move db.1 b");
        site.finishCopy("b", "rows");
        assertEquals(List.of(), site.problems());
    }

    private void leaveWorkerBehind() {
        site.create("worker", ROWS);
        SlotRecord home = leader.view.slotRecord("worker/1").orElseThrow();
        site.type("service rm worker");
        site.type("service move db.1 b");
        assertEquals(home.node(), leader.view.slotRecord("worker/1").orElseThrow().node());
        site.create("worker", ROWS);
        assertEquals("", site.hosts("worker"));
    }

    @ParameterizedTest @CsvSource({"To use the data on b,b", "To use the files on a,a"})
    void slotWhoseDataHasLeftWaitsForAChoice(String remedy, String host) {
        leaveWorkerBehind();
        String problem = site.problems().getFirst();
        assertTrue(problem.contains("its data is old, and the newer data is on b"), problem);
        site.type(commands(problem.substring(problem.indexOf(remedy))).getFirst());
        assertEquals(host, site.hosts("worker"));
    }

    @Test void volumeThatTheSlotOnlyReadsIsTakenFromItsWriterThere() {
        site.create("certs", "--replicas 3 --mount src=certs,dst=/certs");
        site.type("service update --mount-add src=certs,dst=/certs,ro db");
        assertEquals(List.of("rows"), names(begin().copy().orElseThrow().volumes()));
    }

    @Test void readerComesOnlyWhenTheDataHasArrived() {
        site.create("web", ROWS + ",ro");
        site.type("node update --availability drain a");
        Task task = begin();
        assertEquals(List.of(task.id()), leader.view.tasksWithVolume("rows", site.swarm.id("b"))
                .stream().map(Task::id).toList());
        site.pass(10);
        assertEquals("b b", site.hosts("db") + " " + site.hosts("web"));
    }

    @Test void formerHomeIsAcceptedWithARestoredVolumeButNotWithItsOldCopy() {
        site.type("service move db.1 b");
        leader.setStatus(site.swarm.id("b"), Node.State.DOWN);
        assertTrue(site.attempt("service move db.1 a").contains("no restored data"));
        site.removeVolume("a", "rows");
        site.pass(2);
        site.createVolume("a", "rows", Map.of());
        site.type("service move db.1 a");
        assertEquals("a", home());
    }

    @Test void slotReturnsFromZeroToTheCopyThatItHasRead() {
        site.createOn("a", "certs", "--mount src=certs,dst=/c");
        site.type("service update --mount-add src=certs,dst=/certs,ro db");
        site.type("service scale certs=0");
        site.type("service move db.1 b");
        site.type("service scale db=0");
        site.type("service scale -d db=1");
        assertEquals("b", site.hosts("db"));
    }

    @Test void oldCopyIsNotMoved() {
        leaveWorkerBehind();
        assertNeedsNoCopy("worker.1", "c", "nothing can be copied from a");
    }

    @Test void moveGoesOnIfItsOldHomeCannotKeepTheNote() {
        Task task = beginCopy();
        leader.report(task, TaskState.READY);
        leader.pass(29_000);
        assertFalse(leader.current(task).mayStart());
        leader.pass(2_000);
        assertTrue(leader.current(task).mayStart());
    }

    @Test void refusalOfAMoveIsNotShownAfterTheNextOne() {
        report(begin(), TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "")
                .withErr(FetchOrder.oldCopy(List.of("rows"))));
        site.swarm.agents = leader::runAgents;
        site.pass(2);
        site.type("service move db.1 b");
        assertEquals(List.of(), site.problems());
    }

    @Test void noCopyOnlyChangesTheHome() {
        assertEquals("db.1\n", site.type("service move --no-copy db.1 b"));
        assertEquals("b", site.hosts("db"));
        assertTrue(leader.view.tasks().stream().allMatch(task -> task.copy().isEmpty()));
    }

    @Test void volumeFromEarlierDaysMayStillRefuseAMove() {
        site.createVolume("b", "rows", Map.of());
        site.pass(2);
        FetchOrder.Item order = begin().copy().orElseThrow().volumes().getFirst();
        assertTrue(order.stale(), "a node of 0.15.0 would use the files that it has");
    }

    @Test void pathsAreCopiedAndThoseThatAreOnlyReadIfTheyAreMissing() {
        site.type("service update -d --mount-add type=bind,src=/srv/,dst=/srv --mount-add "
                + "type=bind,src=/conf,dst=/conf,ro --mount-add type=bind,src=/proc,dst=/p,ro db");
        assertTrue(site.type("service move db.1 b").contains("The files in /srv also stay on a."));
        FetchOrder order = fetching().copy().orElseThrow();
        assertEquals(List.of("/srv", "rows"), names(order.volumes()));
        assertEquals(List.of("/conf"), names(order.readPaths()));
    }

    private static List<String> names(List<FetchOrder.Item> items) {
        return items.stream().map(FetchOrder.Item::to).toList();
    }

    @Test void slotFollowsANewConstraintWithItsData() {
        site.type("service update -d --constraint-add node.hostname==b db");
        site.type("service move db.1 b");
        assertEquals("b", site.hosts("db"));
        assertTrue(fetching().serves());
    }

    @Test void slotWithoutATaskIsNotSentToAnEmptyVolume() {
        site.type("service scale db=0");
        assertTrue(site.attempt("service move db.1 b")
                .contains("start the service, or wait until its update has ended, or add"));
    }

    @Test void volumeOfAnotherContainerIsNotCopied() {
        site.compose("a", "rows", true);
        assertTrue(site.attempt("service move db.1 b").contains("a container that is not a task"));
    }

    @Test void slotWithoutAHomeStartsEmptyOnlyOnRequest() {
        site.type("service rm db");
        site.type("node update --availability drain a");
        site.run("renamed", ROWS + " db");
        assertNeedsNoCopy("renamed.1", "b", "so that is not copied from a");
    }

    @Test void statusOffersNoMoveToTheFilesOfAnotherReplica() {
        site.type("service scale db=2");
        site.type("node update --availability drain a");
        site.follow("To move it with its data");
        assertEquals("cb", site.hosts("db"));
    }

    @ParameterizedTest @CsvSource(delimiter = '|', value = {ROWS, ROWS + ",readonly"})
    void stepsFreeBothCopiesFromAGlobalService(String mount) {
        site.create("backup", "--mode global " + mount);
        List<String> steps = commands(site.attempt("service move db.1 b"));
        site.type(steps.getFirst());
        assertEquals("c", site.hosts("backup"));
        site.type("service move db.1 b");
        site.type(steps.getLast());
        assertEquals("b 3", site.hosts("db") + " " + site.hosts("backup").length());
    }

    private static List<String> commands(String text) {
        return Pattern.compile("`swarm ([^`]+)`").matcher(text).results()
                .map(command -> command.group(1)).toList();
    }
}
