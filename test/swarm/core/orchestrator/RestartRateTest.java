package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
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

    private Task failed(String service) {
        ServiceId id = leader.service(service, 1, LeaderFixtures.template("i", ""));
        return leader.tasks(id).getFirst();
    }

    /// Returns the delay of the last of this many restarts.
    private long wait(Task task, int restarts) {
        Moment moment = new Moment(leader.now, leader.wallClock(), new Random(1));
        for (int i = 1; i < restarts; i++) {
            rate.startAt(task.serviceId(), leader.now + DELAY_MS, moment);
        }
        return rate.startAt(task.serviceId(), leader.now + DELAY_MS, moment) - leader.now;
    }

    @Test void thousandFailuresAreRestartedAfterTheirDelay() {
        assertEquals(DELAY_MS, wait(failed("web"), 1_000));
    }

    @Test void moreAreRestartedAHundredASecond() {
        assertEquals(95_000, wait(failed("web"), 10_001));
        leader.now += 101_000;
        assertEquals(DELAY_MS, wait(failed("other"), 1_000), "when all have restarted");
    }

    @Test void serviceWithFewFailuresDoesNotWaitForOneWithMany() {
        wait(failed("web"), 10_000);
        assertEquals(DELAY_MS, wait(failed("other"), 100));
    }

    @Test void tasksThatRanForLongAreRestartedAfterTheirDelay() {
        leader.node("n1");
        ServiceId web = leader.service("web", 1_500, LeaderFixtures.template("i", ""));
        for (long ranMs : List.of(65_000L, 65_000L, 10L)) {
            leader.pass(ranMs);
            endAll(web, TaskState.FAILED);
            assertEquals(ranMs == 10 ? 1_001 : 1_500, started(web));
        }
    }

    /// Restarted all at once, again and again, they would keep the manager busy for ever.
    @Test void slotsOfAServiceThatFailsEverywhereAreRestartedAtThatRate() {
        leader.node("n1");
        ServiceId web = leader.service("web", 1_500, LeaderFixtures.template("i", ""));
        endAll(web, TaskState.REJECTED);
        assertEquals(1_001, started(web));
        leader.pass(1_000);
        assertEquals(1_101, started(web));
    }

    /// Ends all tasks, and lets the restart delay pass.
    private void endAll(ServiceId service, TaskState end) {
        leader.apply(leader.desired(service).stream().map(task -> new Change.Update(task.withStatus(
                task.status().withState(leader.wallClock(), end, "")))).toArray(Change[]::new));
        leader.pass(DELAY_MS);
    }

    private long started(ServiceId service) {
        return leader.desired(service).stream()
                .filter(task -> task.desiredState() == TaskState.RUNNING).count();
    }
}
