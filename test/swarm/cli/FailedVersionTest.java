package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A version that fails does not count as a success, and a rollback leads away from it.
class FailedVersionTest {
    private final DeploymentSite site = new DeploymentSite();

    private void start(String flagsAndImage) {
        site.create(flagsAndImage);
        site.pass(20_000);
    }

    private void update(String flags) {
        site.update(flags);
        site.pass(40_000);
    }

    private long secondsOfWait() {
        Instant before = site.world.now();
        site.expect(0, "service wait web");
        return Duration.between(before, site.world.now()).toSeconds();
    }

    @Test void updateFailsIfItIsRolledBackDuringItsDelay() {
        start("--update-failure-action rollback --update-delay 20s v1");
        String shown = site.expect(1, "service update --no-resolve-image --image late web");
        assertTrue(shown.contains("the update was rolled back"), shown);
        site.expect(0, "service update --no-resolve-image --image v2 web");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 1", "--replicas 3", "--mode global", "--restart-delay 0s",
            "--restart-delay 90s", "--restart-condition on-failure"})
    void serverThatCrashesAfterItsMonitoringNeverCountsAsRunning(String flags) {
        start(flags + " late");
        String shown = site.expect(1, "service wait --timeout 4m web");
        assertTrue(shown.contains("timed out") && shown.contains("exit (3)"), shown);
    }

    @ParameterizedTest
    @CsvSource({"20, 25, 35", "600, 60, 70"})
    void restartedTaskMustOutliveTheFailedRunUpToAMinute(long ranS, long leastS, long mostS) {
        site.create("v1");
        site.pass(ranS * 1_000);
        site.crash("v1");
        long seconds = secondsOfWait();
        assertTrue(seconds >= leastS && seconds <= mostS, seconds + " s");
    }

    @Test void failureOfLongAgoOrOfAnotherVersionDelaysNoWait() {
        start("late");
        update("--image v1");
        assertEquals(0, secondsOfWait());
        site.crash("v1");
        site.pass(120_000);
        site.update("--replicas 2");
        assertTrue(secondsOfWait() < 10);
    }

    /// The steps follow the bad update. With one replica they leave no task to replace.
    @ParameterizedTest
    @CsvSource({"3, --replicas 4, v1 v1 v1", "3, --replicas 4; --replicas 5, v1 v1 v1",
            "1, --replicas 2; --replicas 3, v1", "2, --replicas 0, v1 v1",
            "2, --label-add a=1, v1 v1", "2, --image crash, v1 v1"})
    void rollbackAfterAScaleOfAPausedUpdateRestoresTheGoodVersion(int replicas, String steps,
            String images) {
        start("--replicas " + replicas + " v1");
        update("--image crash");
        for (String step : steps.split("; ")) {
            update(step);
        }
        site.expect(0, "service rollback web");
        site.expect(0, "service wait web");
        assertEquals(images, site.images());
    }

    @Test void updateThatIsScaledOnItsWayRollsBackToTheGoodVersion() {
        start("--replicas 2 --update-failure-action rollback v1");
        site.update("--image crash");
        update("--replicas 3");
        site.pass(20_000);
        assertEquals("v1 v1", site.images());
    }

    @ParameterizedTest
    @CsvSource({"--image v2, v2 v2", "--constraint-add node.role==worker; --replicas 1, v1"})
    void rollbackAfterACompletedUpdateUndoesOnlyTheScale(String steps, String images) {
        start("--replicas 2 v1");
        for (String step : steps.split("; ")) {
            update(step);
        }
        update("--replicas 3");
        update("--rollback");
        assertEquals(images, site.images());
    }

    @Test void rollbackSaysIfItChangesNothing() {
        start("v1");
        update("--image v2");
        update("--image v2");
        String shown = site.expect(0, "service rollback web");
        assertTrue(site.world.err.toString().contains("the rollback changes nothing"), shown);
        assertFalse(shown.contains("rollback completed"), shown);
        update("--image v3");
        assertFalse(site.expect(0, "service rollback web").contains("nothing"));
    }
}
