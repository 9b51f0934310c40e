package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.api.ApiResponse;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.store.Change;
import swarm.json.Json;

/// What `service wait`, the progress of other commands, and `status` say about a deployment.
class DeploymentTest {
    private static final String ROLLS_BACK = "--update-failure-action rollback ";
    private static final String UPDATE = "service update --no-resolve-image ";

    private final DeploymentSite site = new DeploymentSite();
    private final Instant start = site.world.now();

    private void start(String flagsAndImage) {
        site.create(flagsAndImage);
        site.pass(20_000);
    }

    private String assertShows(int status, String line, String... parts) {
        String shown = site.expect(status, line).replaceAll("\\s+", " ");
        for (String part : parts) {
            assertTrue(shown.contains(part), shown);
        }
        return shown;
    }

    private long seconds() {
        return Duration.between(start, site.world.now()).toSeconds();
    }

    private void createInStack(String name, String flagsAndImage) {
        site.expect(0, "service create -d --no-resolve-image -l com.docker.stack.namespace=shop "
                + "--name " + name + " " + flagsAndImage);
    }

    @Test
    void updateOfAGlobalServiceEndsWellThoughOneNodeHasGivenUp() {
        start("--mode global --restart-condition none v1");
        Task dead = site.leader.view.tasks().getFirst();
        site.leader.report(dead, TaskState.FAILED);
        assertShows(0, UPDATE + "--label-add a=1 web", "1 out of 2 tasks", "converged");
        assertShows(1, "service wait web", "no restart attempt left");
    }

    /// Makes the swarm answer with 503 in these seconds of the test, and elects a leader after.
    private void loseLeader(long from, long to) {
        String request = "GET /services/" + site.leader.view.services().getFirst().key();
        site.beforeRequest = () -> {
            if (seconds() >= from && seconds() < to) {
                site.swarm.fixed.put(request, ApiResponse.error(503, "no leader"));
                site.swarm.fixed.put("GET /services/web", ApiResponse.error(503, "no leader"));
            } else if (site.swarm.fixed.remove(request) != null) {
                site.swarm.fixed.remove("GET /services/web");
                site.leader.elect();
            }
        };
    }

    @Test void failureNamesTheServiceItsErrorAndItsLogs() {
        start(ROLLS_BACK + "v1");
        site.update("--image crash");
        site.passAnHour();
        assertEquals("""
                service web failed: the update was rolled back
                  last failure: task 1 on a: task: non-zero exit (3)
                  its output: swarm service logs web
                """, site.expect(1, "service wait web").replace(" on b", " on a"));
    }

    @Test void stackFailsWithItsFirstFailureAndIgnoresOtherServices() {
        site.create("absent");
        createInStack("shop_app", "v1");
        createInStack("shop_migrate", "--restart-condition on-failure once");
        assertShows(0, "service wait --stack shop", "shop_migrate: completed");
        createInStack("shop_slow", "--update-monitor 1h v1");
        createInStack("shop_bad", "--restart-condition none crash");
        assertShows(1, "service wait --stack shop", "service shop_bad failed");
        assertTrue(seconds() < 20);
    }

    @Test void timeoutSaysWhatEachServiceWaitsFor() {
        createInStack("fine", "v1");
        createInStack("picky", "--constraint node.labels.a==b v1");
        createInStack("slow", "--update-monitor 1h v1");
        assertShows(1, "service wait --timeout 30s fine picky slow fine",
                "timed out waiting for service picky: 0 of 1 tasks run this version; picky.1 "
                        + "waits for a suitable node", "service slow: its tasks are yet to pass");
        assertFalse(site.world.err.toString().contains("fine"));
        assertEquals(30, seconds());
    }

    @Test void removedServiceFailsAlsoIfItsNameIsUsedAgain() {
        site.create("absent");
        site.beforeRequest = () -> {
            if (seconds() == 3) {
                site.beforeRequest = () -> { };
                site.swarm.call("DELETE /services/web", "");
                site.swarm.call("POST /services/create",
                        "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'v1'}}}");
            }
        };
        assertShows(1, "service wait web", "service web was removed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        nope                  | 1   | service nope not found
        web nope              | 1   | service nope not found
        --stack nope          | 1   | cannot wait for stack nope: it has no services
        --stack=              | 125 | the name of the stack is empty
        --stack shop web      | 125 | name either services or
        --timeout 1s          | 125 | name either services or
        --timeout 5 web       | 125 | invalid duration
        --timeout=-1s web     | 125 | invalid duration
        """)
    void badInputIsRefusedAtOnce(String arguments, int status, String error) {
        site.create("-l com.docker.stack.namespace=shop v1");
        assertShows(status, "service wait " + arguments, error);
        assertEquals(0, seconds());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void waitOutlastsAnElection(int fromSecond) {
        site.create("--replicas 2 v1");
        site.update("--image v2");
        loseLeader(fromSecond, 20);
        assertShows(0, "service wait web", "waiting for the swarm to answer");
        assertEquals("v2 v2", site.images());
    }

    @Test void waitWithoutALeaderEndsAtItsTimeoutOrAfterAMinute() {
        site.create("v1");
        loseLeader(0, 1_000);
        assertShows(1, "service wait --timeout 100s web", "timed out", "no leader");
        assertEquals(100, seconds());
        assertShows(1, "service wait web", "no leader");
        assertEquals(160, seconds());
    }

    @Test void workerDoesNotWaitForALeader() {
        site.swarm.fix("GET /info", "{'Swarm':{}}");
        site.swarm.fixed.put("GET /services/web", ApiResponse.error(503, "not a manager"));
        assertShows(1, "service wait web", "not a manager");
        assertEquals(0, seconds());
    }

    @Test void interruptOfAWaitIsNoSuccess() {
        site.create("v1");
        site.expect(0, "service wait web");
        assertFalse(site.world.events.toString().contains("interrupt"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--mode replicated-job --restart-condition none",
            "--mode global-job --restart-max-attempts 1", "--restart-max-attempts 2"})
    void createEndsWhenNoAttemptIsLeft(String flags) {
        assertShows(1, "service create -q --no-resolve-image --name web " + flags + " crash",
                "no restart attempt left", "non-zero exit (3)", "swarm service logs web");
    }

    @Test void updateThatRollsBackExitsWith1() {
        start(ROLLS_BACK + "v1");
        assertShows(1, UPDATE + "--image crash web", "converged on its previous version",
                "service web failed: the update was rolled back");
        assertEquals("v1", site.images());
        site.expect(1, UPDATE + "-q --image absent web");
        assertEquals("web\n", site.world.out.toString());
        assertTrue(site.world.err.toString().contains("No such image"), site.world.err::toString);
    }

    /// Releases before 0.10.0 did not store the task with the update's status.
    @ParameterizedTest
    @ValueSource(strings = {"pause", "rollback"})
    void newLeaderFindsTheFailureThatAnEarlierReleaseDidNotStore(String action) {
        start("--update-failure-action " + action + " v1");
        site.expect(1, UPDATE + "--image crash web");
        Service service = site.leader.view.services().getFirst();
        UpdateStatus status = service.updateStatus().orElseThrow();
        site.leader.apply(new Change.Update(service.withUpdateStatus(new UpdateStatus(
                status.state(), status.startedAt(), status.completedAt(), status.message()))));
        site.leader.elect();
        assertEquals("task: non-zero exit (3)", site.leader.view.services().getFirst()
                .updateStatus().flatMap(UpdateStatus::failure).orElseThrow().status().err());
    }

    @Test void rollbackByHandShowsNoEarlierFailure() {
        start("v1");
        site.expect(1, UPDATE + "--image crash web");
        String shown = assertShows(0, "service rollback web", "Service web converged");
        assertFalse(shown.matches(".*(failure|Warning|previous).*"), shown);
    }

    @Test void resumedUpdateShowsNoEarlierFailure() {
        start("--replicas 2 v1");
        site.update("--image v2");
        fail(Problem.Kind.OTHER.of("no disk"));
        assertShows(1, "service wait web", "no disk");
        site.pass(1_000);
        String shown = assertShows(0, UPDATE + "web", "converged");
        assertFalse(shown.contains("failure"), shown);
    }

    /// Deploys an image, whose first task fails as soon as it runs.
    private void crashOnceIn(String image) {
        site.update("--image " + image);
        for (int step = 0; step < 100 && !site.images().contains(image); step++) {
            site.pass(200);
        }
        site.crash(image);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--update-monitor 40s", "--restart-condition on-failure",
            "--mode global --update-parallelism 0"})
    void pauseIsNoFailureOnceEverySlotHasPassedItsMonitor(String flags) {
        start(flags + " v1");
        crashOnceIn("v2");
        site.pass(8_000);
        assertShows(1, "service wait web", "has paused");
        site.pass(40_000);
        assertEquals("paused", updateStatus().str("State"));
        site.expect(0, "service wait web");
        assertFalse(site.expect(0, "status").contains("rollback"));
        site.passAnHour();
        assertShows(0, "status --check", "no problems");
    }

    @Test void laterRestartDoesNotReviveAPause() {
        start("v1");
        crashOnceIn("v2");
        site.passAnHour();
        site.crash("v2");
        assertFalse(site.expect(0, "status").contains("rollback"));
        site.expect(0, "service wait web");
        assertEquals("v2", site.images());
    }

    @Test void pauseThatKeepsASlotOldStaysAFailure() {
        start("--replicas 2 --update-delay 3s v1");
        crashOnceIn("v2");
        site.passAnHour();
        assertEquals("v1 v2", site.images());
        assertShows(1, "service wait web", "has paused");
    }

    @Test void settingOfTheGuideLetsAWaitOutlastACrash() {
        start("--replicas 2 --update-failure-action continue v1");
        crashOnceIn("v2");
        site.expect(0, "service wait web");
        assertEquals("v2 v2", site.images());
    }

    @Test void migrationThatSucceedsAtItsSecondAttemptHasCompleted() {
        start("--restart-condition on-failure once");
        crashOnceIn("again");
        site.pass(20_000);
        assertShows(0, "service wait web", "web: completed");
    }

    @Test void waitEndsAfterAServiceHasLeftANodeWhoseEngineHangs() {
        start("--constraint node.hostname==a v1");
        site.hangEngine("a");
        site.update("--constraint-rm node.hostname==a --constraint-add node.hostname==b");
        site.expect(0, "service wait --timeout 3m web");
        assertEquals("v1 v1", site.images());
    }

    @Test void migrationIsKnownByItsEarlierResultWhileTheHistoryHasIt() {
        start("--restart-condition on-failure once");
        site.update("--image again");
        assertShows(0, "service wait web", "web: completed");
        site.passAnHour();
        assertShows(1, "service wait web", "exited with 0", "mode: replicated-job");
    }

    @Test void serverWithoutAPortIsKnownByItsEarlierTasks() {
        start("--restart-condition on-failure v1");
        site.update("--image once");
        assertShows(1, "service wait web", "has paused", "exited with 0");
    }

    @Test void serverThatHasCrashedBeforeIsStillAServer() {
        start("--restart-condition on-failure v1");
        for (int crashes = 0; crashes < 2; crashes++) {
            site.crash("v1");
            site.pass(400_000);
        }
        site.update("--image once");
        assertShows(1, "service wait web", "has paused", "exited with 0");
    }

    @Test void badReleasesDoNotTurnAServerIntoAMigration() {
        start("--restart-condition on-failure v1");
        site.crash("v1");
        for (String image : List.of("once", "again")) {
            site.pass(20_000);
            site.update("--image " + image);
            assertShows(1, "service wait web", "exited with 0", "mode: replicated-job");
        }
    }

    @Test void serverWithoutAHistoryIsStillAServer() {
        site.leader.configure(1);
        start("--restart-condition on-failure v1");
        site.update("--image once");
        site.pass(30_000);
        assertShows(1, "service wait web", "exited with 0", "mode: replicated-job");
    }

    @Test void waitSaysThatItTakesAServiceWithALongDelayForAChore() {
        start("--restart-delay 5m v1");
        assertFalse(site.expect(0, "service wait web").contains("chore"));
        site.update("--image once");
        assertShows(0, "service wait web", "web: completed", "taken for a chore");
    }

    @Test void serverWithAPortIsNoChoreWhateverItsDelay() {
        start("--restart-delay 5m -p 80:80 v1");
        site.update("--image once");
        assertShows(1, "service wait web", "has paused", "exited with 0");
        site.expect(1, "status --check");
    }

    @ParameterizedTest
    @CsvSource({"none, v1, true", "on-failure, once, true", "on-failure, v1, false",
            "any, v1, false"})
    void onlyATaskThatMayBeAMigrationGetsANote(String condition, String first, boolean hasNote) {
        start("--restart-condition " + condition + " " + first);
        site.update("--image v2");
        assertEquals(hasNote, site.expect(0, "service wait web").contains("mode: replicated-job"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 3", "--mode global"})
    void choreIsAProblemOnlyAfterAFailedRun(String mode) {
        start(mode + " --restart-delay 24h once");
        assertShows(0, "status --check", "no problems");
        site.update("--image again --update-parallelism 0");
        site.passAnHour();
        assertShows(0, "status --check", "no problems");
        site.expect(0, "node update b --availability drain");
        site.pass(20_000);
        assertShows(0, "status --check", "no problems");
        site.expect(0, "service wait --timeout 1s web");
        site.update("--image crash --update-failure-action continue");
        site.passAnHour();
        assertShows(1, "status --check", "non-zero exit (3)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "--mode replicated-job once"})
    void rollbackToADeletedBuildFailsOnlyTheWait(String first) {
        start(first);
        site.update("--image v2");
        site.pass(20_000);
        site.warnings = List.of(Problem.Kind.BUILD_DELETED.of("its build was deleted"));
        site.expect(0, "service rollback web");
        assertShows(1, "service wait web", "its build was deleted", "Build that version again");
        site.warnings = List.of();
        site.update("--force");
        site.expect(0, "service wait web");
    }

    @Test void longWaitSaysEveryHalfMinuteWhatItWaitsFor() {
        site.create("--constraint node.labels.a==b v1");
        loseLeader(80, 95);
        String shown = assertShows(1, "service wait --timeout 100s web",
                "after 30s, still waiting for service web: 0 of 1 tasks",
                "not satisfied on 2 nodes) after 60s, still waiting for service web",
                "after 90s, still waiting for the swarm to answer");
        assertEquals(3, shown.split("still waiting").length - 1, shown);
    }

    @ParameterizedTest
    @CsvSource({"--image crash, true", "--image absent, false",
            "--constraint-add node.labels.a==b, false"})
    void logsAreOfferedOnlyForATaskThatHasRun(String change, boolean hasRun) {
        start("v1");
        site.update(change);
        String shown = assertShows(1, "service wait --timeout 40s web", "last failure");
        assertEquals(hasRun, shown.contains("service logs"), shown);
    }

    /// Lets the node reject the newest task.
    private void fail(Problem problem) {
        Task task = site.leader.view.tasks().stream().max(Task.BY_AGE).orElseThrow();
        site.leader.write(new Change.TaskUpdate(task.withStatus(task.status()
                .withState(site.world.now(), TaskState.REJECTED, "").withProblem(problem))));
    }

    @Test void rollbackThatReplacesNothingLastsForSeveralPollsAndKeepsItsReason() {
        start(ROLLS_BACK + "--update-order start-first v1");
        site.update("--image v2");
        fail(Problem.Kind.OTHER.of("no disk"));
        site.pass(800);
        assertEquals("rollback_started", updateStatus().str("State"));
        site.pass(400);
        assertEquals("rollback_completed", updateStatus().str("State"));
        assertTrue(updateStatus().str("Message").contains("rolled back due to failure"));
    }

    private Json.Obj updateStatus() {
        return site.swarm.call("GET /services/web", "").asObj().obj("UpdateStatus");
    }

    @Test void runOfACronToolIsNoProblem() {
        start("--restart-condition none once");
        site.update("--force");
        site.pass(20_000);
        assertEquals("paused", updateStatus().str("State"));
        assertShows(0, "status --check", "no problems");
        assertShows(0, UPDATE + "--force web", "converged");
        assertEquals("+once +once +once", site.images());
    }

    @Test void runThatAPauseHasKeptFromASlotIsNotToBeRolledBack() {
        start("--replicas 2 --update-delay 3s --restart-condition none once");
        site.update("--force");
        site.pass(20_000);
        String shown = assertShows(1, "status --check", "--update-failure-action continue web");
        assertFalse(shown.contains("rollback"), shown);
        site.update("--update-failure-action continue");
        site.expect(0, "service wait web");
        assertShows(0, "status --check", "no problems");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "rollback"})
    void refusedLoginIsNotToBeRolledBack(String action) {
        start("--update-failure-action " + action + " v1");
        site.update("--image absent");
        fail(Problem.Kind.LOGIN_REFUSED.of("unauthorized").withRemedy("Log in."));
        site.pass(10_000);
        assertFalse(assertShows(0, "status", "Log in.").contains("service rollback"));
        assertShows(1, "service wait web", "unauthorized remedy: Log in.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -p 8088:80                    | --publish-rm 8088 | --publish-rm 80
        -p 53:53/udp                  | --publish-rm 53   | --publish-rm 53/udp
        -p published=81,target=80,mode=host | --publish-rm 80 | \
        --publish-rm target=80,protocol=tcp,mode=host
        """)
    void portThatStaysOpenIsRefusedWithTheFlagThatClosesIt(String port, String wrong,
            String right) {
        site.create(port + " v1");
        assertShows(1, UPDATE + "-d " + wrong + " web", "cannot remove port", "use " + right);
        assertEquals("web\n", site.expect(0, UPDATE + "-d " + right + " web"));
        assertTrue(site.leader.view.services().getFirst().endpoint().ports().isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --env A=1                      | --env-rm A               | --env-rm B
        --label a=1                    | --label-rm a             | --label-rm a=1
        --host db:10.0.0.1             | --host-rm db:10.0.0.1    | --host-rm db:10.0.0.2
        --mount type=tmpfs,target=/t   | --mount-rm /t            | --mount-rm /u
        --constraint node.role==worker | --constraint-rm node.role==worker | --constraint-rm a==b
        --placement-pref spread=node.labels.a | --placement-pref-rm spread=node.labels.a | \
        --placement-pref-rm spread=node.labels.b
        --network one                  | --network-rm one         | --network-rm two
        --group 5                      | --group-rm 5             | --secret-rm key
        """)
    void onlyARemovalThatMatchesNothingWarns(String entry, String matching, String other) {
        site.swarm.call("POST /networks/create", "{'Name':'one','Driver':'overlay'}");
        site.swarm.call("POST /networks/create", "{'Name':'two','Driver':'overlay'}");
        site.create(entry + " v1");
        site.expect(0, UPDATE + "-d " + matching + " " + other + " web");
        assertEquals("Warning: " + other + " removes nothing, because the service has no such "
                + "entry\n", site.world.err.toString());
    }

    @Test void serviceWithoutAPortHasAnEndpointMode() {
        site.create("v1");
        assertShows(0, "service inspect -f {{.Spec.EndpointSpec.Mode}} web", "vip");
        site.swarm.call("POST /services/create",
                "{'Name':'bare','TaskTemplate':{'ContainerSpec':{'Image':'v1'}}}");
        assertShows(0, "service inspect --pretty bare", "Endpoint Mode: vip");
    }
}
