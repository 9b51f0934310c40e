package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.NFS;
import static swarm.core.orchestrator.DataFixture.START_FIRST;
import static swarm.core.orchestrator.DataFixture.mounting;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Phrases;
import swarm.core.model.ServiceSpec;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.json.Json;
import swarm.json.JsonException;

/// A slot whose data is not on its node may run anywhere, but has one writer at a time.
final class SharedDataTest {
    private static final String LOCALTIME = "{'Source':'/etc/localtime','Target':'/etc/localtime'}";

    private static String label(String storage) {
        return "'Labels':{'swarm.data':'" + storage + "'}";
    }

    private static void assertMovesAfter(ServiceSpec spec, long ms) {
        DataFixture db = new DataFixture(spec);
        db.leader.setStatus(db.home, Node.State.DOWN);
        if (ms > 0) {
            db.run(ms - 500);
            assertEquals(List.of(), db.running());
        }
        db.run(500);
        db.assertRunsOn(db.spare);
    }

    @Test void mountsAndLabelsDecideHowLongASlotWaitsForALostNode() {
        assertMovesAfter(mounting(NFS, 1, "i", "", ""), 30_000);
        assertMovesAfter(mounting(LOCALTIME, 1, "i", "", ""), 0);
        assertMovesAfter(mounting(NFS, 1, "i", "", "'Labels':{'swarm.data-wait':'5m'}"), 300_000);
        assertMovesAfter(spec(1, "i", "", label("shared")), 30_000);
        assertMovesAfter(spec(1, "i", "", label("none")), 0);
        assertMovesAfter(mounting(NFS, 1, "i", "", label("local")), 120_000);
        assertMovesAfter(mounting("", 1, "i", "", label("local")), 120_000);
    }

    @Test void nodeThatHasLeftGetsTheGracePeriodOfItsTask() {
        DataFixture db = new DataFixture(LeaderFixture.replicated("db", 1, "'ContainerSpec':"
                + "{'Image':'i','StopGracePeriod':90000000000,'Mounts':[" + NFS + "]}", ""));
        db.leader.apply(new Change.Update(db.leader.view.node(db.home).orElseThrow()
                .withStatus(new Node.Status(Node.State.DOWN, Phrases.LEFT, ""))));
        db.run(90_000);
        assertEquals(List.of(), db.running());
        db.run(10_000);
        db.assertRunsOn(db.spare);
    }

    @Test void labelAppliesToAWaitInProgress() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(40_000);
        db.leader.update(DB, spec(1, "i", "", label("shared")));
        assertEquals(Optional.of(db.spare), db.newest().nodeId());
    }

    @Test void labelBindsATaskThatAlreadyRuns() {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));
        db.leader.update(DB, mounting(NFS, 1, "i", "", label("local")));
        assertEquals(List.of(db.home), db.homes());
    }

    @Test void waitSaysForWhatAndIsNotRepeatedForATaskThatWasGivenUp() throws JsonException {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(1_000);
        Json.Obj shown = Json.parse(LeaderFixtures
                .ask(db.leader, "GET", "/tasks/" + db.newest().key(), "").body()).asObj();
        assertEquals("waiting for data on n9 (volume share): the node is down, and its task may "
                + "still write; this one starts after 30s, or if the node is drained or removed "
                + "(label swarm.data-wait)", shown.obj("Status").str("Err"));
        db.run(70_000);
        db.leader.elect();
        db.leader.report(db.assertRunsOn(db.spare), TaskState.FAILED);
        db.run(5_500);
        db.assertRunsOn(db.spare);
    }

    @Test void replacementStaysIfTheOldTaskHasEndedWithItsHost() {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));
        Task replacement = replaceAndBringBack(db);
        db.leader.pass(500);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(60_000);
        assertEquals(replacement.id(), db.assertRunsOn(db.spare).id());
    }

    @Test void oldTaskThatStillRunsStopsAtOnce() {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));
        Task replacement = replaceAndBringBack(db);
        assertEquals(replacement.id(), db.assertRunsOn(db.spare).id());
    }

    private static Task replaceAndBringBack(DataFixture db) {
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(30_000);
        Task replacement = db.newest();
        db.leader.runAgents();
        db.leader.setStatus(db.home, Node.State.READY);
        return replacement;
    }

    @Test void forcedUpdateSpreadsTheReplicasAfterADrain() {
        for (String mount : List.of(NFS, LOCALTIME)) {
            DataFixture db = new DataFixture(mounting(mount, 4, "i", "", ""));
            db.leader.update(DB, mounting(mount, 4, "i", "'ForceUpdate':1", ""));
            db.run(10_000);
            assertEquals(Set.of(db.home, db.spare), new TreeSet<>(db.nodesBySlot().values()));
            assertEquals(List.of(), db.homes());
        }
    }

    @Test void nextTaskWaitsUntilTheOldOneHasEndedHoweverItWasStopped() {
        String labelled = "'Placement':{'Constraints':['node.labels.old!=yes']}";
        for (Consumer<DataFixture> stop : List.<Consumer<DataFixture>>of(
                db -> db.leader.setStatus(db.home, Node.Availability.DRAIN),
                db -> db.leader.label(db.home, "old", "yes"),
                db -> db.leader.update(DB, mounting(NFS, 1, "j", "", "")),
                db -> List.of(0, 1).forEach(replicas ->
                        db.leader.update(DB, mounting(NFS, replicas, "i", labelled, ""))))) {
            DataFixture db = new DataFixture(mounting(NFS, 1, "i", labelled, ""));
            stop.accept(db);
            db.assertWaitsForTheFirstTask();
            db.run(6_000);
            db.assertRunsOn(db.spare);
        }
    }

    @Test void preparedTaskWaitsIfTheNodeIsLostWhileTheOldOneStops() {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", ""));
        db.leader.update(DB, mounting(NFS, 1, "j", "", ""));
        db.leader.report(db.newest(), TaskState.READY);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(29_000);
        assertEquals(TaskState.READY, db.newest().desiredState());
        db.run(1_000);
        db.assertRunsOn(db.spare);
    }

    @Test void startFirstOverlapsOnlyUntilTheNewTaskRuns() {
        DataFixture db = new DataFixture(mounting(NFS, 1, "i", "", START_FIRST));
        db.leader.update(DB, mounting(NFS, 1, "j", "", START_FIRST));
        assertEquals(db.first, db.leader.current(db.first));
        db.leader.report(db.newest(), TaskState.RUNNING);
        assertTrue(db.leader.current(db.first).shouldStop());
    }

    @Test void locationThatAnEarlierReleaseStoredHasNoEffect() {
        for (List<String> mount : List.of(List.of(NFS, "share"),
                List.of(LOCALTIME, "/etc/localtime"))) {
            DataFixture db = new DataFixture(mounting(mount.getFirst(), 1, "i", "", ""));
            db.leader.view.slotRecords().forEach(its -> db.leader.apply(Change.Delete.of(its)));
            db.leader.apply(new Change.Create(SlotRecord.empty("db/1", DB).withHome(DB,
                    db.leader.view.node(db.spare).orElseThrow(), List.of(mount.getLast()))));
            db.leader.elect();
            db.run(1_000);
            assertEquals(db.first, db.assertRunsOn(db.home));
            db.leader.setStatus(db.spare, Node.State.DOWN);
            db.leader.report(db.first, TaskState.FAILED);
            db.run(6_000);
            db.assertRunsOn(db.home);
        }
    }
}
