package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.NFS;
import static swarm.core.orchestrator.DataFixture.mounting;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.api.SlotWait;
import swarm.core.model.HostProbe;
import swarm.core.model.Node;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// A task with data gets no successor while its host is up, and the wait says so.
final class LostWritersTest {
    private static final long HOUR_MS = 3_600_000;

    private final DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));

    private void probed(HostProbe result) {
        db.leader.write(
                new Change.Update(result.storedIn(db.leader.view.node(db.home).orElseThrow())));
        db.run(1_000);
    }

    private String shownWait() {
        return SlotWait.waitForWriter(db.leader.view, db.newest()).orElseThrow().text();
    }

    @Test void waitNamesTheWaysOutAlsoAfterTheTaskIsOrphaned() {
        probed(HostProbe.ANSWERS);
        db.leader.report(db.first, TaskState.ORPHANED);
        db.run(1_000);
        db.leader.pass(HOUR_MS);
        assertEquals("waiting for data on n9 (volume share): the node is down, and its task may "
                + "still write; this one starts only if the host stops answering, or the node is "
                + "drained or removed. Start the daemon on n9. Or stop the task's container there, "
                + "and run `swarm node update --availability drain n9`.", shownWait());
    }

    @Test void firstProbesAddNothingToTheWaitForAHostThatIsOff() {
        probed(HostProbe.PENDING);
        db.run(4_000);
        probed(HostProbe.SILENT);
        db.run(25_000);
        db.assertRunsOn(db.spare);
    }

    @Test void taskWithOtherDataHasOnlyTheUsualWait() {
        probed(HostProbe.ANSWERS);
        db.leader.update(DB, mounting(NFS.replace("share", "new").replace("export", "new"), 1, "i",
                "", ""));
        db.run(35_000);
        db.assertRunsOn(db.spare);
    }

    @Test void nodeThatHasLostItsEngineIsAwaitedUntilTheOldTaskHasEnded() {
        db.leader.update(DB, mounting(NFS, 1, "j", "", ""));
        db.leader.report(db.newest(), TaskState.READY);
        db.describeEngine(_ -> Node.Engine.in("no answer"));
        db.leader.pass(HOUR_MS);
        assertEquals(List.of(TaskState.READY),
                db.leader.desired(DB).stream().map(task -> task.desiredState()).toList());
        db.leader.report(db.first, TaskState.SHUTDOWN);
        db.run(1_000);
        db.assertRunsOn(db.spare);
    }
}
