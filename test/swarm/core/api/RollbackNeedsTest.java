package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.orchestrator.Rollback;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Reachability;

/// The secret, the config and the network that an update has taken from a service. They cannot be
/// removed while a rollback may be the only way back to running tasks.
final class RollbackNeedsTest {
    private static final List<String> OLD =
            List.of("/secrets/old", "/configs/old", "/networks/old");

    private final TestSwarm swarm = new TestSwarm();

    /// Terraform removes the old config as soon as it sees the new tasks run.
    @Test void areKeptUntilEverySlotRunsANewTask() {
        update("rollback");
        swarm.task("web", 2, "node1", TaskState.STARTING);
        assertRemovals(400);
        setStatus(UpdateStatus.State.UPDATING);
        assertRemovals(400);
        Task second = swarm.view().tasks().getLast();
        swarm.apply(new Change.Update(
                second.withStatus(second.status().reached(Instant.EPOCH, TaskState.RUNNING))));
        assertRemovals(204);
    }

    @Test void areKeptFromAPruneForTheMonitoringTime() {
        update("rollback");
        setStatus(UpdateStatus.State.UPDATING);
        swarm.pass(Duration.ofSeconds(4));
        swarm.ask("POST", "/networks/prune", "", "");
        assertEquals(200, swarm.ask("GET", "/networks/old", "", "").status());
        swarm.pass(Duration.ofSeconds(1));
        swarm.ask("POST", "/networks/prune", "", "");
        assertEquals(404, swarm.ask("GET", "/networks/old", "", "").status());
    }

    /// A task that keeps failing runs for a moment each time.
    @Test void areKeptForTheMonitoringTimeWhileAnUpdateIsPaused() {
        update("pause");
        setStatus(UpdateStatus.State.PAUSED);
        swarm.pass(Duration.ofSeconds(4));
        assertRemovals(400);
        swarm.pass(Duration.ofSeconds(1));
        assertRemovals(204);
    }

    @Test void areKeptFromAPruneByANewLeaderWhoseClockIsAhead() {
        update("rollback");
        setStatus(UpdateStatus.State.UPDATING);
        Instant ahead = swarm.service("web").updatedAt().plusSeconds(180);
        assertTrue(Rollback.mayNeed(swarm.view().networks().getFirst(), swarm.view(),
                new Moment(0, ahead, new Random(1), swarm.view().index(),
                        _ -> Reachability.UNKNOWN, true)));
    }

    @Test void areKeptWhileAnUpdateIsPausedWithTasksThatDoNotRun() {
        update("pause");
        swarm.task("web", 2, "node1", TaskState.READY);
        setStatus(UpdateStatus.State.PAUSED);
        swarm.pass(Duration.ofDays(1));
        assertRemovals(400);
    }

    @Test void areKeptForOldTasksThroughSeveralPausedUpdates() {
        update("pause");
        String target = "/services/web/update?version=";
        String bad = "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'bad'}}}";
        post(target + swarm.version("web") + "&rollback=previous", bad);
        swarm.task("web", 2, "node1", TaskState.RUNNING);
        post(target + swarm.version("web"), bad);
        post(target + swarm.version("web"), bad.replace("bad", "worse"));
        setStatus(UpdateStatus.State.PAUSED);
        for (String path : OLD.subList(0, 2)) {
            ApiResponse answer = swarm.ask("DELETE", path, "", "");
            assertEquals(400, answer.status(), path);
            assertTrue(answer.message().contains("old tasks of service web"), answer::message);
        }
    }

    @Test void areNotKeptForAnUpdateThatDoesNotRollBack() {
        update("pause");
        setStatus(UpdateStatus.State.UPDATING);
        assertRemovals(204);
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETED", "ROLLBACK_STARTED"})
    void areNotKeptAfterTheUpdate(UpdateStatus.State state) {
        update("rollback");
        setStatus(state);
        assertRemovals(204);
    }

    /// Takes the three objects from a service, and starts a task of the new spec.
    private void update(String failureAction) {
        post("/networks/create", "{'Name':'old','Driver':'overlay'}");
        post("/secrets/create", "{'Name':'old','Data':'a2V5'}");
        post("/configs/create", "{'Name':'old','Data':'a2V5'}");
        String file = "Name':'old','File':{'Name':'old','UID':'0','GID':'0'}}]";
        post("/services/create", "{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'i',"
                + "'Secrets':[{'SecretID':'" + swarm.file("secret:old").id() + "','Secret" + file
                + ",'Configs':[{'ConfigID':'" + swarm.file("config:old").id() + "','Config" + file
                + "},'Networks':[{'Target':'old'}]}}");
        post("/services/web/update?version=" + swarm.version("web"), "{'Name':'web',"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'bad'}},"
                + "'UpdateConfig':{'Parallelism':0,'FailureAction':'" + failureAction + "'}}");
        swarm.task("web", 1, "node1", TaskState.RUNNING);
    }

    private void post(String target, String body) {
        ApiResponse answer = swarm.ask("POST", target, "", body.replace('\'', '"'));
        assertTrue(answer.status() < 300, answer::message);
    }

    private void setStatus(UpdateStatus.State state) {
        swarm.apply(new Change.Update(swarm.service("web").withUpdateStatus(
                new UpdateStatus(state, Optional.empty(), Optional.empty(), ""))));
    }

    private void assertRemovals(int status) {
        for (String path : OLD) {
            ApiResponse answer = swarm.ask("DELETE", path, "", "");
            assertEquals(status, answer.status(), path);
            assertTrue(status == 204 || answer.message().contains("web, which may be rolled back"),
                    answer::message);
        }
    }
}
