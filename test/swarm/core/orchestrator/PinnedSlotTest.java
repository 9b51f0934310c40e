package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.NOT_HOME;
import static swarm.core.orchestrator.DataFixture.PROVED_MS;
import static swarm.core.orchestrator.DataFixture.mounting;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// The operator decides about data: a pinned slot waits for its home, and a move sets another.
final class PinnedSlotTest {
    private static final String PINNED = "'Labels':{'swarm.data':'pinned'}";

    /// Returns the refusal, or "".
    private static String move(DataFixture db, long slot, NodeId node) {
        return move(db, slot, node, "");
    }

    private static String move(DataFixture db, long slot, NodeId node, String more) {
        ApiResponse answer = LeaderFixtures.ask(db.leader, "POST",
                "/services/db/move?slot=" + slot + "&node=" + node + more, "");
        return answer.status() == 200 ? "" : answer.message();
    }

    private static Optional<String> remedy(DataFixture db, Task task) {
        return db.leader.view.slotRecord("db/1").orElseThrow().noteFor(task).map(Problem::remedy);
    }

    @Test void slotWaitsThroughADrainALossAndAnUpdate() {
        for (String label : List.of(PINNED, "")) {
            DataFixture db = new DataFixture("", label);
            db.leader.setStatus(db.home, Node.Availability.DRAIN);
            db.run(1_000);
            assertEquals("waiting for data on n9 (volume rows1): the node is drained",
                    db.pending().status().err());
            db.leader.setStatus(db.home, Node.State.DOWN);
            db.leader.update(DB, spec(1, "j", "", label));
            db.leader.setStatus(db.home, Node.Availability.ACTIVE);
            db.leader.pass(3_600_000);
            db.leader.setStatus(db.home, Node.State.READY);
            db.run(1_000);
            Task task = db.assertRunsOn(db.home);
            db.leader.update(DB, spec(1, "j", NOT_HOME, label));
            db.run(200_000);
            assertEquals(List.of(task), db.running());
        }
    }

    /// Returns a fixture whose slot 2 has begun its first start on `spare`, and is not healthy yet.
    private static DataFixture starting() {
        DataFixture db = new DataFixture("", PINNED);
        db.leader.update(DB, spec(2, "i", "", PINNED));
        db.leader.report(db.newest(), TaskState.READY);
        db.leader.report(db.newest(), TaskState.STARTING);
        return db;
    }

    @Test void firstStartOnALostAndDrainedNodeSetsTheHome() {
        for (boolean drainFirst : List.of(false, true)) {
            DataFixture db = starting();
            if (drainFirst) {
                db.leader.setStatus(db.spare, Node.Availability.DRAIN);
            }
            db.leader.setStatus(db.spare, Node.State.DOWN);
            db.leader.setStatus(db.spare, Node.Availability.DRAIN);
            db.leader.elect();
            db.run(200_000);
            assertTrue(db.pending().status().err().startsWith("waiting for data on n1"));
            db.leader.setStatus(db.spare, Node.State.READY);
            db.leader.setStatus(db.spare, Node.Availability.ACTIVE);
            db.run(10_000);
            assertEquals(db.spare, db.nodesBySlot().get(2L));
        }
    }

    @Test void firstStartOnANodeThatIsRemovedBeforeItIsDownSetsTheHome() {
        DataFixture db = starting();
        assertEquals(200, LeaderFixtures.ask(db.leader, "DELETE", "/nodes/n1?force=1", "")
                .status());
        db.run(200_000);
        assertEquals("waiting for data on n1 (volume rows2): the node was removed",
                db.pending().status().err());
    }

    @Test void firstStartOnALostNodeGoesOnUnlessTheSlotIsMoved() {
        for (boolean moved : List.of(false, true)) {
            DataFixture db = starting();
            Task first = db.newest();
            db.leader.setStatus(db.spare, Node.State.DOWN);
            if (moved) {
                assertEquals("", move(db, 2, db.home, "&copy=0"));
            }
            db.run(10_000);
            assertEquals(moved, db.nodesBySlot().containsKey(2L));
            db.leader.setStatus(db.spare, Node.State.READY);
            db.run(2 * PROVED_MS);
            assertEquals(2, db.leader.desired(DB).size());
            assertEquals(!moved, db.leader.current(first).serves());
            assertEquals(moved ? db.home : db.spare, db.nodesBySlot().get(2L));
        }
    }

    @Test void pathWaitsTooAndOnlyALabelLetsASlotLeave() {
        for (String labels : List.of("", "'swarm.data-wait':'forever'",
                "'swarm.data':'pinned','swarm.data-wait':'1s'")) {
            DataFixture db = drainedWithPath(labels);
            db.run(300_000);
            assertEquals(List.of(), db.running(), labels);
        }
        for (String labels : List.of("'swarm.data':'local'", "'swarm.data-wait':'0s'",
                "'swarm.data':'none'", "'swarm.data':'shared'")) {
            DataFixture db = drainedWithPath(labels);
            db.assertRunsOn(db.spare);
        }
    }

    private static DataFixture drainedWithPath(String labels) {
        DataFixture db = new DataFixture(
                mounting("{'Source':'/srv'}", 1, "i", "", "'Labels':{" + labels + "}"));
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(1_000);
        return db;
    }

    @Test void slotDoesNotReturnToItsOldCopyWhenTheLabelNoneIsRemoved() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.leader.update(DB, spec(1, "i", "", "'Labels':{'swarm.data':'none'}"));
        db.run(1_000);
        Task away = db.assertRunsOn(db.spare);
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.leader.update(DB, spec(1, "i", "", ""));
        db.run(10_000);
        assertEquals(away, db.assertRunsOn(db.spare));
        assertEquals(List.of(db.spare), db.homes());
    }

    /// A leader of version 0.13 may also have begun such a start, without any label.
    @Test void startAwayFromTheDataIsStoppedWhenTheSlotIsPinned() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(120_000);
        Task away = db.newest();
        db.leader.report(away, TaskState.READY);
        db.leader.report(away, TaskState.STARTING);
        db.leader.update(DB, spec(1, "i", "", ""));
        assertTrue(db.leader.current(away).shouldStop());
        db.leader.setStatus(db.home, Node.State.READY);
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void waitForARemovedNodeEndsWithAMoveOrWithALabel() {
        for (Consumer<DataFixture> end : List.<Consumer<DataFixture>>of(
                db -> move(db, 1, db.spare, "&copy=0"),
                db -> db.leader.update(DB, spec(1, "i", "", DataFixture.LOCAL)))) {
            DataFixture db = new DataFixture("", "");
            db.leader.write(Change.Delete.of(db.leader.view.node(db.home).orElseThrow()));
            db.run(200_000);
            db.pending();
            end.accept(db);
            db.run(1_000);
            db.assertRunsOn(db.spare);
        }
    }

    @Test void moveStopsFirstWhateverTheOrder() {
        DataFixture db = new DataFixture("", DataFixture.START_FIRST);
        assertEquals("", move(db, 1, db.spare));
        db.assertWaitsForTheFirstTask();
        db.run(1_000);
        assertEquals(Optional.empty(), remedy(db, db.assertRunsOn(db.spare)));
    }

    @Test void moveReturnsToOldDataOrAcceptsTheNewNode() {
        for (boolean back : List.of(true, false)) {
            DataFixture db = new DataFixture("", DataFixture.LOCAL);
            db.leader.setStatus(db.home, Node.Availability.DRAIN);
            db.run(PROVED_MS);
            db.leader.setStatus(db.home, Node.Availability.ACTIVE);
            Task away = db.assertRunsOn(db.spare);
            assertTrue(remedy(db, away).orElseThrow().contains("move --no-copy db.1 n9`"));
            assertEquals("", move(db, 1, back ? db.home : db.spare));
            db.run(2 * PROVED_MS);
            Task task = db.assertRunsOn(back ? db.home : db.spare);
            assertEquals(!back, task.equals(away));
            assertEquals(Optional.empty(), remedy(db, task));
        }
    }

    @Test void moveToAFullNodeIsRefusedAndDoesNotHappenLater() {
        String memory = "'Resources':{'Reservations':{'MemoryBytes':" + (3L << 30) + "}}";
        DataFixture db = new DataFixture(memory, "");
        ServiceId other = db.leader.service("other", 1, "'ContainerSpec':{'Image':'i'}," + memory);
        assertEquals("cannot move db.1 to n1: insufficient resources on the node; change that, or "
                + "choose another node", move(db, 1, db.spare));
        db.leader.remove(other);
        db.run(300_000);
        assertEquals(db.first, db.assertRunsOn(db.home));
    }

    @Test void moveThatCannotWorkIsRefused() {
        DataFixture db = new DataFixture("'Placement':{'Constraints':['node.id!=n2']}", "");
        assertTrue(move(db, 2, db.spare).contains("no such slot"));
        assertTrue(move(db, 1, db.leader.node("n2")).contains("constraints"));
        db.leader.setStatus(db.spare, Node.Availability.DRAIN);
        assertTrue(move(db, 1, db.spare).contains("takes no tasks"));
        assertEquals(List.of(db.home), db.homes());
        assertTrue(move(new DataFixture(mounting("", 1, "i", "", "")), 1, db.spare)
                .contains("no local data"));
    }
}
