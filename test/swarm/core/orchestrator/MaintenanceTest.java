package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.PROVED_MS;
import static swarm.core.orchestrator.DataFixture.mounting;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Snapshot;
import swarm.json.JsonException;

/// Ordinary maintenance loses no data, stops nothing healthy, and repeats nothing.
final class MaintenanceTest {
    private static final ServiceId WEB = new ServiceId("web");
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId n1 = leader.node("n1");

    private static String memory(long gib) {
        return "'Resources':{'Reservations':{'MemoryBytes':" + (gib << 30) + "}}";
    }

    private Task running(String restart) {
        leader.service("web", 1, LeaderFixtures.template("i", restart));
        leader.runAgents();
        return leader.desired(WEB).getFirst();
    }

    private void crash() {
        leader.report(leader.desired(WEB).getFirst(), TaskState.FAILED);
        leader.pass(6_000);
        leader.runAgents();
    }

    @Test void slotsReturnAfterAllNodesWereDrainedForSeconds() {
        DataFixture db = new DataFixture("", "");
        List<NodeId> nodes = List.of(db.home, db.spare, db.leader.node("n2"));
        db.leader.update(DB, spec(3, "i", "", ""));
        db.run(1_000);
        TreeMap<Long, NodeId> before = db.nodesBySlot();
        for (Node.Availability to : List.of(Node.Availability.DRAIN, Node.Availability.ACTIVE)) {
            for (NodeId node : nodes) {
                db.leader.setStatus(node, to);
                db.run(2_000);
            }
        }
        db.run(2 * PROVED_MS);
        assertEquals(before, db.nodesBySlot());
    }

    @Test void rollbackReturnsASlotThatTheUpdateKeptFromItsHome() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(2_000);
        db.leader.update(DB, spec(1, "i", "'Placement':{'Constraints':['node.id==x']}", ""));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(2 * PROVED_MS);
        db.rollBack();
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void rollbackReturnsASlotWhoseUpdateDidNotFitItsHome() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(2_000);
        db.leader.update(DB, spec(1, "i", memory(5), ""));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(2 * PROVED_MS);
        db.rollBack();
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void slotReturnsToAHomeWhoseHeartbeatsHaveFailedRepeatedly() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(2_000);
        Node home = db.leader.view.node(db.home).orElseThrow();
        db.leader.write(new Change.Update(home.withStatus(new Node.Status(Node.State.UNKNOWN,
                Problem.causes(NodeProblems.of(home.description(), true)), ""))));
        db.leader.setStatus(db.home, Node.Availability.ACTIVE);
        db.run(2_000);
        db.assertRunsOn(db.home);
    }

    @Test void preparedTaskDoesNotStartElsewhereOnceItsHomeIsBack() {
        DataFixture db = new DataFixture("'Placement':{'Constraints':['node.labels.a!=b']}", "");
        db.leader.label(db.home, "a", "b");
        Task prepared = db.newest();
        db.leader.report(prepared, TaskState.READY);
        Service service = db.leader.view.service(DB).orElseThrow();
        db.leader.write(new Change.Update(service.withSpec(
                spec(1, "i", "'Placement':{'Constraints':['node.id==x']}", ""),
                Optional.of(new UpdateStatus(UpdateStatus.State.PAUSED, Optional.empty(),
                        Optional.empty(), "")))));
        db.leader.label(db.home, "a", "c");
        db.run(10_000);
        db.assertRunsOn(db.home);
        db.rollBack();
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void gapBeforeTheOldTaskIsToStopDelaysTheNewOneToo() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.update(DB, spec(1, "i", DataFixture.NOT_HOME, DataFixture.LOCAL));
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(50_000);
        assertEquals(List.of(), db.running());
        db.run(2 * PROVED_MS);
        db.assertRunsOn(db.spare);
    }

    @Test void gapWhileTheOldTaskStopsDelaysTheNewOneOnAnotherNode() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.update(DB, spec(1, "i", DataFixture.NOT_HOME, DataFixture.LOCAL));
        db.leader.report(db.newest(), TaskState.READY);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.leader.pass(50_000);
        assertEquals(TaskState.READY, db.newest().desiredState());
        db.leader.pass(20_000);
        assertEquals(TaskState.RUNNING, db.newest().desiredState());
    }

    @Test void slotThatHasJustMovedWaitsForItsNewNode() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.leader.setStatus(db.home, Node.Availability.DRAIN);
        db.run(2_000);
        db.leader.node("n2");
        db.leader.setStatus(db.spare, Node.State.DOWN);
        db.run(20_000);
        assertEquals(List.of(), db.running());
    }

    @Test void databaseStaysIfItsNewReservationDoesNotFitItsNode() {
        DataFixture db = new DataFixture("", "");
        db.leader.service("other", 1, onNode("n9", 3));
        db.leader.update(DB, spec(1, "i", memory(2), ""));
        db.run(300_000);
        assertEquals(List.of(db.first), db.running());
        assertTrue(db.leader.view.service(DB).orElseThrow().updateIs(UpdateStatus.State.UPDATING));
        db.rollBack();
        db.run(10_000);
        assertEquals(db.first, db.assertRunsOn(db.home));
    }

    @Test void taskStaysIfNoNodeTakesItsReplacement() {
        Task first = running("");
        for (String wrong : List.of(memory(5), "'Placement':{'Constraints':['node.id==x']}")) {
            leader.update(WEB, LeaderFixture.replicated("web", 1,
                    "'ContainerSpec':{'Image':'j'}," + wrong, ""));
            leader.elect();
            leader.pass(600_000);
            assertEquals(first, leader.current(first));
        }
    }

    @Test void databaseThatCrashesRestartsAsItWasIfItsNewReservationDoesNotFitItsNode() {
        DataFixture db = new DataFixture("", "");
        db.run(6_000);
        db.leader.service("other", 1, onNode("n9", 3));
        db.leader.update(DB, spec(1, "i", memory(2), ""));
        assertTrue(db.pending().status().problem().orElseThrow().remedy().contains("rollback db"));
        db.leader.report(db.first, TaskState.FAILED);
        db.run(300_000);
        assertEquals(db.first.spec(), db.assertRunsOn(db.home).spec());
        assertTrue(db.leader.view.service(DB).orElseThrow().updatePaused());
    }

    private static String onNode(String node, long gib) {
        return "'ContainerSpec':{'Image':'i'}," + memory(gib)
                + ",'Placement':{'Constraints':['node.id==" + node + "']}";
    }

    @Test void servicesThatNeedEachOthersRoomStopOnlyIfBothThenFit() {
        NodeId n2 = leader.node("n2");
        ServiceId other = new ServiceId("other");
        leader.service("web", 1, onNode("n1", 3));
        leader.service("other", 1, onNode("n2", 3));
        leader.runAgents();
        List<Task> old = List.of(leader.desired(WEB).getFirst(), leader.desired(other).getFirst());
        leader.update(WEB, LeaderFixture.replicated("web", 1, onNode("n2", 3), ""));
        leader.update(other, LeaderFixture.replicated("other", 1, onNode("n1", 5), ""));
        leader.runAgents();
        assertEquals(old, old.stream().map(leader::current).toList());
        leader.update(other, LeaderFixture.replicated("other", 1, onNode("n1", 3), ""));
        leader.runAgents();
        assertEquals(List.of(n2, n1), Stream.of(WEB, other).map(leader::desired)
                .flatMap(List::stream).filter(Task::serves)
                .map(task -> task.nodeId().orElseThrow()).toList());
    }

    @Test void taskStaysIfItsReplacementHasNoImage() {
        Task first = running("");
        leader.update(WEB, LeaderFixture.replicated("web", 1, "'ContainerSpec':{'Image':'x'}", ""));
        leader.report(leader.desired(WEB).getLast(), TaskState.REJECTED);
        leader.pass(600_000);
        assertEquals(first, leader.current(first));
        assertTrue(leader.view.service(WEB).orElseThrow().updatePaused());
    }

    @Test void databaseThatFillsItsNodeStaysIfAStartFirstUpdateHasNoImage() {
        DataFixture db = new DataFixture(memory(3), DataFixture.START_FIRST);
        db.leader.update(DB, spec(1, "x", memory(3), DataFixture.START_FIRST));
        assertEquals(TaskState.READY, db.newest().desiredState());
        db.leader.report(db.newest(), TaskState.REJECTED);
        db.leader.pass(600_000);
        assertEquals(List.of(db.first), db.running());
    }

    @Test void databaseStaysIfALabelExcludesItsNodeAndNoOtherFits() {
        DataFixture db = new DataFixture("'Placement':{'Constraints':['node.labels.a!=b']}", "");
        db.leader.label(db.spare, "a", "b");
        db.leader.label(db.home, "a", "b");
        db.run(300_000);
        db.leader.label(db.home, "a", "c");
        assertEquals(db.first, db.assertRunsOn(db.home));
    }

    @Test void taskThatCompletesWhileItsReplacementWaitsDoesNotRunAgain() {
        DataFixture db = new DataFixture("'RestartPolicy':{'Condition':'on-failure'},"
                + "'Placement':{'Constraints':['node.labels.a!=b']}", "");
        db.leader.label(db.spare, "a", "b");
        db.leader.label(db.home, "a", "b");
        db.leader.report(db.first, TaskState.COMPLETE);
        db.leader.label(db.home, "a", "c");
        db.run(10_000);
        assertEquals(List.of(), db.leader.desired(DB));
    }

    @Test void updateOfAllSlotsAtOnceFillsANewNodeEvenly() {
        leader.service("web", 4, "'ContainerSpec':{'Image':'i'}," + memory(1));
        leader.runAgents();
        NodeId n2 = leader.node("n2");
        leader.update(WEB, LeaderFixture.replicated("web", 4, "'ContainerSpec':{'Image':'j'}",
                "'UpdateConfig':{'Parallelism':0}"));
        leader.runAgents();
        assertEquals(List.of(n1, n1, n2, n2), leader.desired(WEB).stream()
                .map(task -> task.nodeId().orElseThrow()).sorted().toList());
    }

    @Test void preparedTaskOfALostNodeIsReplacedDespiteConditionNone() {
        running("'Condition':'none'");
        leader.update(WEB, LeaderFixture.replicated("web", 1,
                LeaderFixtures.template("j", "'Condition':'none'"), ""));
        leader.report(leader.desired(WEB).getLast(), TaskState.READY);
        leader.setStatus(n1, Node.State.DOWN);
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        assertEquals(1, leader.desired(WEB).stream().filter(Task::serves).count());
    }

    @Test void gapsAndDrainsUseUpNoAttempt() {
        running("'MaxAttempts':3");
        for (int i = 0; i < 4; i++) {
            leader.setStatus(n1, Node.State.DOWN);
            leader.setStatus(n1, Node.State.READY);
            leader.setStatus(n1, Node.Availability.DRAIN);
            leader.setStatus(n1, Node.Availability.ACTIVE);
            leader.runAgents();
        }
        for (int i = 0; i < 4; i++) {
            assertEquals(1, leader.desired(WEB).size());
            leader.elect();
            crash();
        }
        assertEquals(List.of(), leader.desired(WEB));
    }

    @Test void finishedSlotStaysFinishedWithoutHistory() throws JsonException {
        leader.configure(0);
        leader.report(running("'Condition':'none'"), TaskState.COMPLETE);
        leader.pass(60_000);
        leader.view = Snapshot.read(Snapshot.write(leader.view));
        leader.elect();
        assertEquals(List.of(), leader.desired(WEB));
        leader.remove(WEB);
        assertEquals(List.of(), leader.view.slotRecords());
    }

    @Test void lowerHistoryLimitAppliesAtOnce() {
        running("");
        crash();
        crash();
        leader.configure(1);
        leader.pass(1_000);
        assertEquals(leader.desired(WEB), leader.tasks(WEB));
    }

    @Test void labelBindsARunningTaskWithoutMounts() {
        DataFixture db = new DataFixture(mounting("", 1, "i", "", ""));
        db.leader.update(DB, mounting("", 1, "i", "", "'Labels':{'swarm.data':'local'}"));
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.pending();
    }
}
