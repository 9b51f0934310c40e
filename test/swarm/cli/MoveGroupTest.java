package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.FetchOrder;
import swarm.core.model.FileQuery;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.volumes.CopyGrant;

/// Moves of data that several services use, of all data of a node, and at a drain. All services
/// begin on `a`, and `app` writes to the volume `files` and the path `/srv/app`.
class MoveGroupTest {
    private static final String FILES = "--mount src=files,dst=/f";
    private static final String PATH = "--mount type=bind,dst=/p,src=";

    private final VolumeSite site = new VolumeSite();
    private final LeaderFixture leader = site.leader;

    MoveGroupTest() {
        site.createOn("a", "app", FILES + " " + PATH + "/srv/app");
    }

    private String hosts(String... services) {
        return Stream.of(services).map(site::hosts).collect(Collectors.joining(" "));
    }

    private List<Task> tasks(String service) {
        return leader.view.tasks().stream().filter(task -> task.serviceName().equals(service))
                .filter(Task::occupiesNode).toList();
    }

    private Task fetching() {
        return leader.view.tasks().stream().filter(task -> task.copy().isPresent()).findFirst()
                .orElseThrow();
    }

    private void report(Task task, TaskStatus status) {
        leader.write(new Change.Update(leader.current(task).withStatus(status)));
        leader.pass(1_000);
    }

    /// Stores a move of `app` to `b` while the agents wait.
    private Task begin() {
        site.swarm.agents = () -> { };
        site.swarm.before = _ -> { };
        site.swarm.call("POST /services/app/move?slot=1&node=b", "{}");
        leader.pass(1_000);
        return fetching();
    }

    private void accept(Task fetching) {
        report(fetching, TaskStatus.of(leader.wallClock(), TaskState.PREPARING, "")
                .withProblem(Problem.Kind.COPYING.of("copying")));
    }

    private void endStoppingTasks() {
        leader.view.tasks().stream().filter(task -> task.occupiesNode() && !task.wanted())
                .forEach(task -> leader.report(task, TaskState.SHUTDOWN));
        leader.pass(1_000);
    }

    private CopyGrant grant(Task task, String name, Optional<FileQuery> query) {
        return CopyGrant.of(leader.view, task.nodeId().orElseThrow(), task.id(), name, query);
    }

    @ParameterizedTest
    @ValueSource(strings = {FILES, FILES + ",ro", FILES + " --mount src=o,dst=/o",
            PATH + "/srv/app", PATH + "/srv/app/cache", PATH + "/srv", PATH + "/srv/app/www,ro"})
    void serviceThatUsesTheDataMovesWithItAndStaysThere(String mounts) {
        site.createOn("a", "other", mounts);
        assertTrue(site.type("service move app.1 b").endsWith("app.1\nother.1\n"));
        assertEquals("b b", hosts("app", "other"));
        site.type("service update --force other");
        assertEquals("b", hosts("other"));
        site.type("service move app.1 c");
        assertEquals("c c", hosts("app", "other"));
        site.type("status --check");
    }

    @ParameterizedTest @ValueSource(strings = {"--mount src=own,dst=/o", PATH + "/srv/apple",
            PATH + "/srv,ro"})
    void serviceWithOtherDataIsNotInterrupted(String mounts) {
        site.createOn("a", "other", mounts);
        List<Task> before = tasks("other");
        site.type("service move app.1 b");
        assertEquals(before, tasks("other"));
    }

    @Test void readerOfAPathThatAlsoRunsElsewhereKeepsItsPlaces() {
        site.create("web", "--replicas 3 " + PATH + "/srv/app,ro");
        String before = hosts("web");
        site.type("service move app.1 b");
        site.type("service update --force web");
        assertEquals(before.chars().distinct().count(), hosts("web").chars().distinct().count());
    }

    @ParameterizedTest @CsvSource({"active", "drain"})
    void dataOfPartnersIsCopiedOnceAndBringsItsUsers(String availability) {
        site.createOn("a", "certbot", "--mount src=certs,dst=/c");
        site.create("web", FILES + ",ro --mount src=certs,dst=/c,ro");
        site.type("node update --availability " + availability + " a");
        site.type("service move app.1 b");
        assertEquals("b b b", hosts("app", "web", "certbot"));
        assertEquals(List.of(List.of("/srv/app", "certs", "files")), leader.view.tasks().stream()
                .flatMap(task -> task.copy().stream())
                .map(order -> order.volumes().stream().map(FetchOrder.Item::to).toList()).toList());
    }

    @Test void partnerThatIsScaledDownFindsItsDataLater() {
        site.create("cron", FILES);
        site.type("service scale cron=0");
        site.type("service move app.1 b");
        site.type("service scale cron=1");
        assertEquals("b", hosts("cron"));
    }

    @ParameterizedTest @ValueSource(strings = {FILES, FILES + ",ro", PATH + "/srv/app"})
    void partnerStopsAfterTheCheckAndBeforeTheCopyAndReturnsIfThatFails(String mounts) {
        site.createOn("a", "other", mounts);
        Task old = tasks("other").getFirst();
        Task task = begin();
        assertTrue(leader.current(old).wanted());
        assertInstanceOf(CopyGrant.Granted.class, grant(task, "files",
                Optional.of(new FileQuery(FileQuery.Kind.SURVEY, true))));
        accept(task);
        assertFalse(leader.current(old).wanted());
        leader.report(tasks("app").stream().filter(each -> !each.wanted()).findFirst()
                .orElseThrow(), TaskState.SHUTDOWN);
        assertEquals(new CopyGrant.NotYet(), grant(task, "files", Optional.empty()));
        endStoppingTasks();
        tasks("other").forEach(next -> leader.report(next, TaskState.READY));
        leader.pass(120_000);
        assertTrue(tasks("other").stream().noneMatch(Task::mayStart));
        assertInstanceOf(CopyGrant.Granted.class, grant(task, "files", Optional.empty()));
        report(task, TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "").withErr("full"));
        site.pass(10);
        assertEquals("a a", hosts("app", "other"));
    }

    @Test void partnerRunsAgainIfTheMovingServiceIsRemoved() {
        site.create("cron", FILES);
        accept(begin());
        endStoppingTasks();
        site.type("service rm app");
        assertEquals("a", hosts("cron"));
    }

    @Test void moveIsUndoneIfItsDataGetsAUserWithFurtherData() {
        site.create("cron", FILES);
        Task task = begin();
        accept(task);
        endStoppingTasks();
        Service cron = leader.view.serviceNamed("cron").orElseThrow();
        site.swarm.call("POST /services/cron/update?version=" + cron.version().index(),
                "{'Name':'cron','TaskTemplate':{'ContainerSpec':{'Image':'cron','Mounts':[{'Type':"
                + "'volume','Source':'files','Target':'/f'},{'Type':'volume','Source':'more',"
                + "'Target':'/m'}]}}}");
        leader.report(task, TaskState.READY);
        site.pass(20);
        assertEquals("a a", hosts("app", "cron"));
    }

    @ParameterizedTest @CsvSource(delimiter = '|', textBlock = """
            --constraint node.hostname==a | other.1 uses the same data, and cannot go along: the con
            --restart-condition none      | other.1 also uses its data, and must not be interrupted
            --mode replicated-job         | other.0 also uses its data, and must not be interrupted
            """)
    void partnerThatCannotGoRefusesTheMoveBeforeAnythingStops(String flags, String cause) {
        site.create("other", flags + " " + FILES);
        List<Task> before = leader.view.tasks().stream().toList();
        String refusal = site.attempt("service move app.1 b");
        assertTrue(refusal.startsWith("1 ") && refusal.contains(cause), refusal);
        assertEquals(before, leader.view.tasks().stream().toList());
    }

    @Test void partnersNeedRoomTogether() {
        for (Node node : leader.view.nodes()) {
            Node.Description own = node.description();
            leader.write(new Change.Update(node.withDescription(new Node.Description(own.hostname(),
                    own.platform(), new Resources(0, 4L << 30), own.engine(), own.tlsInfo()))));
        }
        site.create("cron", "--reserve-memory 2g " + FILES);
        site.createOn("b", "ballast", "--reserve-memory 1g");
        site.type("service update --reserve-memory 2g app");
        String refusal = site.attempt("service move app.1 b");
        assertTrue(refusal.contains("cron.1 uses the same data"), refusal);
    }

    @Test void partnerOfAMoveCannotBeginAnother() {
        site.create("cron", FILES);
        begin();
        assertTrue(site.attempt("service move -d cron.1 c").contains("being moved with app.1"));
    }

    @Test void noCopyMovesOneSlot() {
        site.create("cron", FILES);
        site.type("service move --no-copy app.1 b");
        assertEquals("b a", hosts("app", "cron"));
    }

    @Test void slotIsNotSentBackWithoutItsPartners() {
        site.create("cron", FILES);
        site.swarm.before = _ -> {
            tasks("app").stream().filter(task -> task.copy().isPresent() && task.mayStart())
                    .forEach(task -> report(task, TaskStatus.of(leader.wallClock(),
                            TaskState.REJECTED, "").withErr("no such device")));
            site.pass(1);
        };
        site.attempt("service move app.1 b");
        assertEquals("b b", hosts("app", "cron"));
    }

    @Test void hostIsEmptiedGroupByGroupAfterAllThatCannotMoveIsNamed() {
        site.create("cron", FILES);
        site.createOn("a", "db", "--mount src=rows,dst=/r");
        site.create("proxy", "--constraint node.hostname==a --mount src=certs,dst=/c");
        site.createOn("c", "far", "--mount src=far,dst=/c");
        String result = site.attempt("service move --from a b");
        assertTrue(result.startsWith("1 cannot move proxy.1 to b: the constraints"), result);
        assertTrue(result.contains("not moved from a: proxy.1."), result);
        assertEquals("b b b a c", hosts("app", "cron", "db", "proxy", "far"));
        site.type("service update -d --constraint-rm node.hostname==a proxy");
        assertTrue(site.type("service move --from a b").endsWith("\nproxy.1\n"));
        assertEquals("No replicated service has data on a.\n",
                site.type("service move --from a b"));
    }

    private void failPartnerOnce(UnaryOperator<TaskStatus> cause) {
        site.create("nginx", FILES + ",ro");
        AtomicBoolean hasExited = new AtomicBoolean();
        site.swarm.agents = () -> { };
        site.swarm.before = request -> {
            boolean isAwaited = request.matches("GET .*/move") || hasExited.get()
                    || hosts("app").equals("b");
            site.pass(isAwaited ? 1 : 0);
            tasks("nginx").stream().filter(task -> task.serves() && !hasExited.get())
                    .filter(_ -> hosts("nginx").equals("b")).forEach(task -> {
                        hasExited.set(true);
                        report(task, cause.apply(task.status().ended(leader.wallClock(),
                                TaskState.FAILED, "exit 1")));
                    });
        };
    }

    @Test void emptyingSucceedsAndNamesTheOldCopiesAlthoughAPartnerExitsOnce() {
        failPartnerOnce(status -> status);
        String shown = site.type("service move --from a b");
        assertTrue(shown.contains("WARNING: nginx.1 does not run on b: exit 1."), shown);
        assertTrue(shown.contains("The old copy stays on a."), shown);
        assertEquals("b b", hosts("app", "nginx"));
    }

    @Test void groupThatCannotStartFailsAndIsOfferedNoDeletion() {
        failPartnerOnce(status -> status.withProblem(Problem.Kind.START_FAILED.of("no port")));
        String shown = site.attempt("service move app.1 b");
        assertTrue(shown.startsWith("1 ") && shown.contains("the data has moved"), shown);
        assertEquals(-1, shown.indexOf("old copy"), shown);
    }

    @Test void moveDoesNotWaitForTheNextRunOfANightlyJob() {
        site.create("night", "--restart-delay 24h " + FILES);
        long began = leader.now;
        site.swarm.before = _ -> {
            site.pass(1);
            tasks("night").stream().filter(Task::serves).forEach(task ->
                    report(task, task.status().ended(leader.wallClock(), TaskState.COMPLETE, "")));
            assertTrue(leader.now < began + 600_000, "the move still waits");
        };
        site.type("service move app.1 b");
        assertEquals(List.of(Optional.of(site.swarm.id("b"))),
                tasks("night").stream().map(Task::nodeId).toList());
    }

    @Test void emptyingNamesTheDataOfRemovedAndGlobalServices() {
        site.createOn("a", "gone", "--mount src=rows,dst=/r");
        site.type("service rm gone");
        site.create("agent", "--mode global --mount src=state,dst=/s");
        site.create("plain", "--mode global");
        String shown = site.type("service move --from a b");
        assertEquals(List.of(
                "cannot move gone.1 to b: the service was removed; its data stays on a "
                        + "(volume rows)",
                "cannot move agent to b: the service is global; its data stays on a "
                        + "(volume state)"),
                shown.lines().filter(line -> line.startsWith("cannot")).toList());
        assertEquals("b", hosts("app"));
    }

    @Test void emptyingContinuesWithTheMoveInProgress() {
        site.createOn("a", "aaa", "--mount src=rows,dst=/r");
        begin();
        assertTrue(site.swarm.call("GET /nodes/a/moves?node=b", "").text()
                .matches(".*app\\.1.*aaa\\.1.*"));
    }

    @ParameterizedTest @ValueSource(strings = {"--from a app.1 b", "b", "--from a --no-copy b",
            "--from a -d b", "--from a a", "--from nowhere b"})
    void wrongWordsMoveNothing(String words) {
        assertTrue(site.attempt("service move " + words).startsWith("1 "));
        assertEquals("a", hosts("app"));
    }

    @Test void drainMovesASlotWithOnlyPathsIfTheTargetHasTheSameFiles() {
        site.createOn("a", "api", PATH + "/conf");
        site.createOn("a", "kept", "--label swarm.data=pinned " + PATH + "/kept");
        leader.hasSameFiles = true;
        assertTrue(site.type("node update --availability drain a")
                .contains("api.1 moves if another node has the same files"));
        assertEquals("", hosts("app") + hosts("kept"));
        assertTrue(hosts("api").matches("[bc]"), hosts("api"));
        assertTrue(fetching().copy().orElseThrow().onlyCompares());
    }

    @ParameterizedTest @ValueSource(strings = {"--mount src=queue,dst=/q",
            "--label swarm.data=pinned", "--label swarm.data-wait=forever",
            "--constraint node.hostname==a"})
    void drainLeavesASlotWhosePartnerMustStay(String tie) {
        site.createOn("a", "upload", PATH + "/spool");
        site.createOn("a", "worker", PATH + "/spool");
        site.type("service update -d " + tie.replaceFirst(" ", "-add ") + " worker");
        site.pass(30);
        leader.hasSameFiles = true;
        site.type("node update --availability drain a");
        site.type("node update --availability active a");
        assertEquals("a a", hosts("upload", "worker"));
    }

    @Test void drainComparesAllThatAGroupWritesOrReads() {
        site.createOn("a", "upload", PATH + "/spool");
        site.createOn("a", "worker", PATH + "/spool --mount type=bind,src=/log,dst=/l "
                + "--mount type=bind,src=/films,dst=/m,ro");
        leader.hasSameFiles = true;
        site.type("node update --availability drain a");
        assertTrue(hosts("upload", "worker").matches("b b|c c"), hosts("upload", "worker"));
        assertEquals(List.of("/films", "/log", "/spool"), tasks("upload").getFirst().copy()
                .orElseThrow().items().stream().map(FetchOrder.Item::to).toList());
    }

    @Test void readerOfTheParentMovesAlongIfItHasAHome() {
        site.createOn("a", "web", "--mount src=cache,dst=/c " + PATH + "/srv,ro");
        site.type("service move app.1 b");
        assertEquals("b b", hosts("app", "web"));
    }

    @Test void emptyingNamesTheCauseOfAMoveThatWasUndone() {
        site.swarm.agents = () -> { };
        site.swarm.before = _ -> {
            leader.pass(1_000);
            tasks("app").stream().filter(task -> task.copy().isPresent()).forEach(task ->
                    report(task, TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "")
                            .withErr("no space")));
        };
        String result = site.attempt("service move --from a b");
        assertTrue(result.contains("no space"), result);
    }

    @Test void hostIsEmptiedWhileItsDrainStillCompares() {
        site.createOn("a", "api", PATH + "/conf");
        site.createOn("a", "worker", PATH + "/conf");
        leader.setStatus(site.swarm.id("a"), Node.Availability.DRAIN);
        leader.pass(1_000);
        site.swarm.before = _ -> { };
        site.swarm.call("POST /services/api/move?slot=1&node=b", "{}");
        site.pass(10);
        assertEquals("b b", hosts("api", "worker"));
    }

    @Test void drainTakesNoPartnerOutOfAMove() {
        site.createOn("a", "cron", PATH + "/srv/app");
        leader.hasSameFiles = true;
        begin();
        leader.setStatus(site.swarm.id("a"), Node.Availability.DRAIN);
        leader.pass(1_000);
        assertEquals(1, leader.view.movesFrom(site.swarm.id("a")).size());
    }

    @Test void drainCopiesNothingAndTriesOnce() {
        site.type("service rm app");
        site.createOn("a", "api", PATH + "/conf");
        for (int drain = 0; drain < 2; drain++) {
            leader.setStatus(site.swarm.id("a"), Node.Availability.DRAIN);
            leader.pass(1_000);
            Task task = tasks("api").stream().filter(Task::wanted).findFirst().orElseThrow();
            assertInstanceOf(CopyGrant.Refused.class, grant(task, "/conf", Optional.empty()));
            report(task, TaskStatus.of(leader.wallClock(), TaskState.REJECTED, "").withErr("no"));
            site.pass(60);
            assertEquals("", hosts("api"));
            String problems = site.problems().toString();
            assertTrue(problems.contains("`:ro`") && !problems.contains("undone"), problems);
            site.type("node update --availability active a");
            assertEquals("a", hosts("api"));
        }
    }
}
