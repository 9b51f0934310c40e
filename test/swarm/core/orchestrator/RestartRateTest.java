package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// The start times of tasks that fail again and again.
final class RestartRateTest {
    private static final long DELAY_MS = 5_000;
    private final LeaderFixture leader = LeaderFixtures.all();
    private final RestartRate rate = new RestartRate();

    /// Returns a task that failed `afterMs` after its creation.
    private Task failed(String service, long afterMs) {
        ServiceId id = leader.service(service, 1, LeaderFixtures.template("i", ""));
        Task task = leader.tasks(id).getFirst();
        return task.withStatus(task.status().withState(
                leader.wallClock().plusMillis(afterMs), TaskState.FAILED, ""));
    }

    /// Returns the delay of the last of this many restarts.
    private long wait(Task task, int restarts) {
        Moment moment = new Moment(leader.now, leader.wallClock(), new Random(1));
        for (int i = 1; i < restarts; i++) {
            rate.startAt(task, leader.now + DELAY_MS, moment);
        }
        return rate.startAt(task, leader.now + DELAY_MS, moment) - leader.now;
    }

    @Test void thousandFailuresAreRestartedAfterTheirDelay() {
        assertEquals(DELAY_MS, wait(failed("web", 10), 1_000));
    }

    @Test void moreAreRestartedAHundredASecond() {
        assertEquals(95_000, wait(failed("web", 10), 10_001));
        leader.now += 101_000;
        assertEquals(DELAY_MS, wait(failed("other", 10), 1_000), "when all have restarted");
    }

    @Test void serviceWithFewFailuresDoesNotWaitForOneWithMany() {
        wait(failed("web", 10), 10_000);
        assertEquals(DELAY_MS, wait(failed("other", 10), 100));
    }

    @Test void tasksThatRanForLongAreRestartedAfterTheirDelay() {
        assertEquals(DELAY_MS, wait(failed("web", 60_000), 10_000));
    }

    /// Restarted all at once, again and again, they would keep the manager busy for ever.
    @Test void slotsOfAServiceThatFailsEverywhereAreRestartedAtThatRate() {
        leader.node("n1");
        ServiceId web = leader.service("web", 1_500, LeaderFixtures.template("i", ""));
        leader.apply(leader.desired(web).stream().map(task -> new Change.Update(task.withStatus(
                task.status().withState(leader.wallClock(), TaskState.REJECTED, ""))))
                .toArray(Change[]::new));
        leader.pass(DELAY_MS);
        assertEquals(1_001, started(web));
        leader.pass(1_000);
        assertEquals(1_101, started(web));
    }

    private long started(ServiceId service) {
        return leader.desired(service).stream()
                .filter(task -> task.desiredState() == TaskState.RUNNING).count();
    }
}
