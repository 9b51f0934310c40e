package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.START_FIRST;
import static swarm.core.orchestrator.DataFixture.mounting;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A new task waits for the old one of its replica, but without a limit only for its own data.
final class PredecessorsTest {
    /// The default grace period, and a minute.
    private static final long LIMIT_MS = 70_000;

    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId node = leader.node("n1");

    private static ServiceSpec plain(long replicas, String more) {
        return mounting("", replicas, "i", "", more);
    }

    private static ServiceSpec onShare(String volume, String server, String device) {
        return mounting("{'Type':'volume','Source':'" + volume + "','Target':'/d','VolumeOptions':"
                + "{'DriverConfig':{'Options':{'type':'nfs','o':'addr=" + server + "','device':'"
                + device + "'}}}}", 1, "i", "", "");
    }

    private Task running(ServiceSpec spec) {
        leader.service("db", spec);
        leader.runAgents();
        return leader.desired(DB).getFirst();
    }

    private Task prepareNewest(ServiceId service) {
        Task next = leader.desired(service).stream().max(Task.BY_AGE).orElseThrow();
        leader.report(next, TaskState.READY);
        return next;
    }

    private Task scaleToZeroAndBack(String more) {
        leader.update(DB, plain(0, more));
        leader.update(DB, plain(1, more));
        return prepareNewest(DB);
    }

    private boolean mayStart(Task task) {
        return leader.current(task).mayStart();
    }

    @Test void replicaThatIsScaledBackWaitsUntilTheOldTaskHasEnded() {
        Task old = running(plain(1, ""));
        Task next = scaleToZeroAndBack("");
        assertEquals(false, mayStart(next));
        leader.report(old, TaskState.SHUTDOWN);
        assertEquals(true, mayStart(next));
    }

    @Test void eachReplicaWaitsForItsOwnOldTask() {
        leader.service("db", plain(2, ""));
        leader.runAgents();
        List<Task> old = leader.desired(DB);
        leader.update(DB, plain(0, ""));
        leader.update(DB, plain(2, ""));
        leader.report(old.getFirst(), TaskState.SHUTDOWN);
        assertEquals(List.of(old.getFirst().slot()),
                leader.desired(DB).stream().filter(Task::mayStart).map(Task::slot).toList());
    }

    @Test void onlyReplicaWaitsAlsoIfItHadAnotherNumber() {
        leader.service("db", plain(2, ""));
        leader.runAgents();
        List<Task> old = leader.desired(DB);
        Task next = scaleToZeroAndBack("");
        old.stream().filter(task -> task.slot() == next.slot())
                .forEach(task -> leader.report(task, TaskState.SHUTDOWN));
        assertEquals(false, mayStart(next));
        old.stream().filter(task -> task.slot() != next.slot())
                .forEach(task -> leader.report(task, TaskState.SHUTDOWN));
        assertEquals(true, mayStart(next));
    }

    @Test void waitAfterAScaleEndsAMinuteAfterTheGracePeriod() {
        running(plain(1, ""));
        Task next = scaleToZeroAndBack("");
        leader.pass(LIMIT_MS - 1_000);
        assertEquals(false, mayStart(next));
        leader.pass(1_000);
        assertEquals(true, mayStart(next));
    }

    @Test void startFirstDoesNotWaitAfterAScale() {
        running(plain(1, START_FIRST));
        assertEquals(true, mayStart(scaleToZeroAndBack(START_FIRST)));
    }

    @Test void waitAfterAScaleEndsWhenTheOldNodeIsDown() {
        running(plain(1, ""));
        leader.node("n2");
        leader.setStatus(node, Node.Availability.PAUSE);
        Task next = scaleToZeroAndBack("");
        leader.setStatus(node, Node.State.DOWN);
        assertEquals(true, mayStart(next));
    }

    @ParameterizedTest
    @CsvSource({"rows, nas, :/other, false", "renamed, nas, :/rows/, false",
            "renamed, other, nas:/rows, false", "renamed, nas, :/rows/sub, false",
            "renamed, other, :/rows, true", "renamed, nas, :/rows2, true"})
    void startThatHangsBlocksOnlyATaskWithItsData(String volume, String server, String device,
            boolean starts) {
        leader.service("db", onShare("rows", "nas", ":/rows"));
        leader.report(prepareNewest(DB), TaskState.STARTING);
        leader.update(DB, onShare(volume, server, device));
        Task next = prepareNewest(DB);
        leader.pass(LIMIT_MS - 1);
        assertEquals(false, mayStart(next));
        leader.pass(1);
        assertEquals(starts, mayStart(next));
    }

    @ParameterizedTest
    @CsvSource({"rows, false", "other, true"})
    void newServiceOfTheSameNameWaitsOnlyForATaskWithItsData(String volume, boolean starts) {
        running(onShare("rows", "nas", ":/rows"));
        leader.write(Change.Delete.of(leader.view.service(DB).orElseThrow()));
        leader.service("again", onShare(volume, "nas", ":/" + volume));
        assertEquals(starts, mayStart(prepareNewest(new ServiceId("again"))));
    }
}
