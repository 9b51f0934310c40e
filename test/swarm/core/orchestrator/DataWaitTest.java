package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.LOCAL;
import static swarm.core.orchestrator.DataFixture.PROVED_MS;
import static swarm.core.orchestrator.DataFixture.START_FIRST;
import static swarm.core.orchestrator.DataFixture.spec;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A slot with data waits for its node if that is lost.
final class DataWaitTest {
    private static String label(String wait) {
        return "'Labels':{'swarm.data-wait':'" + wait + "'}";
    }

    private static DataFixture lost(String template, String more) {
        DataFixture db = new DataFixture(template, more);
        db.leader.setStatus(db.home, Node.State.DOWN);
        return db;
    }

    private static void assertMovesAfter(DataFixture db, long ms) {
        db.leader.pass(ms - 1);
        Task waiting = db.pending();
        db.leader.pass(1);
        assertEquals(Optional.of(db.spare), db.leader.current(waiting).nodeId());
    }

    @Test void slotWaitsTwoMinutesAndSaysForWhat() {
        DataFixture db = lost("", LOCAL);
        assertEquals("waiting for data on n9 (volume rows1): the node is down; the task may "
                + "move without its data after 2m, or if the node is drained or removed (label "
                + "swarm.data-wait)", db.pending().status().err());
        assertMovesAfter(db, 120_000);
        db.run(PROVED_MS);
        db.assertRunsOn(db.spare);
    }

    @Test void taskWithoutDataDoesNotWait() {
        DataFixture db = new DataFixture("", "");
        db.leader.setStatus(db.spare, Node.State.DOWN);
        ServiceId web = db.leader.service("web", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[{'Type':'volume','Target':'/d'}]}");
        db.run(500);
        db.leader.setStatus(db.spare, Node.State.READY);
        db.leader.setStatus(db.home, Node.State.DOWN);
        assertEquals(Optional.of(db.spare), db.leader.desired(web).getLast().nodeId());
    }

    @Test void labelSetsTheTimeAndAnInvalidOneIsIgnored() {
        DataFixture invalid = lost("", label("soon"));
        invalid.leader.pass(3_600_000);
        invalid.pending();
        assertMovesAfter(lost("", label("1m30s")), 90_000);
        assertEquals(1, lost("", label("0")).leader.view.tasks().stream()
                .filter(task -> task.state() == TaskState.ASSIGNED).count());
    }

    @Test void finiteWaitEndsWithARemovalAndForeverDoesNot() {
        for (String wait : List.of("20h", "forever")) {
            DataFixture db = lost("", label(wait));
            db.leader.pass(10 * 3_600_000);
            Task waiting = db.pending();
            db.leader.write(Change.Delete.of(db.leader.view.node(db.home).orElseThrow()));
            assertEquals(Optional.of(db.spare).filter(_ -> !wait.equals("forever")),
                    db.leader.current(waiting).nodeId());
        }
    }

    @Test void timeOfTheLabelCountsAtADrain() {
        for (Node.State state : List.of(Node.State.READY, Node.State.DOWN)) {
            DataFixture db = new DataFixture("", label("10m"));
            db.leader.setStatus(db.home, state);
            db.leader.setStatus(db.home, Node.Availability.DRAIN);
            db.run(590_000);
            assertEquals(List.of(), db.running());
            assertTrue(db.pending().status().err().endsWith("after 10m (label swarm.data-wait)"));
            db.run(80_000);
            db.assertRunsOn(db.spare);
        }
    }

    @Test void timeOfTheLabelCountsAtAConstraint() {
        DataFixture db = new DataFixture("", label("10m"));
        db.leader.update(DB, spec(1, "i", DataFixture.NOT_HOME, label("10m")));
        db.run(590_000);
        assertEquals(List.of(db.first.id()), db.running().stream().map(Task::id).toList());
        db.run(20_000);
        db.assertRunsOn(db.spare);
    }

    @Test void labelThatIsSetDuringTheWaitEndsIt() {
        DataFixture db = lost("", "");
        db.leader.pass(3_600_000);
        db.leader.update(DB, spec(1, "i", "", label("10s")));
        assertMovesAfter(db, 10_000);
    }

    @Test void newLeaderWaitsAgainWhateverItsClockSays() {
        DataFixture db = lost("", LOCAL);
        db.leader.pass(60_000);
        db.leader.clockBehindMs = -3_600_000;
        db.leader.elect();
        assertMovesAfter(db, 120_000);
    }

    @Test void nodeThatFlapsKeepsItsTaskAndItsRestartAttempts() {
        DataFixture db = new DataFixture("'RestartPolicy':{'MaxAttempts':1}", "");
        for (int i = 0; i < 5; i++) {
            db.leader.setStatus(db.home, Node.State.DOWN);
            db.run(100_000);
            db.leader.setStatus(db.home, i % 2 == 0 ? Node.State.READY : Node.State.UNKNOWN);
            db.run(1_000);
            assertEquals(db.first, db.assertRunsOn(db.home));
        }
        db.leader.report(db.first, TaskState.FAILED);
        db.run(6_000);
        db.assertRunsOn(db.home);
    }

    @Test void slotReturnsAfterARebootWhoseEngineIsLate() {
        String template = "'Placement':{'Constraints':['engine.labels.slow!=no']}";
        DataFixture db = lost(template, "");
        db.run(110_000);
        db.describeEngine(_ -> Node.Engine.in("not started"));
        db.leader.setStatus(db.home, Node.State.READY);
        db.leader.report(db.first, TaskState.FAILED);
        db.run(110_000);
        assertTrue(db.pending().status().err().contains("engine not usable on the node"));
        db.describeEngine(_ -> Node.Description.EMPTY.engine());
        db.run(1_000);
        db.assertRunsOn(db.home);
    }

    @Test void slotWaitsForAnEngineThatDoesNotAnswer() {
        DataFixture db = new DataFixture("", "");
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("disk", "ssd");
        db.describeEngine(_ -> new Node.Engine("1", labels, List.of()));
        db.leader.update(DB, spec(1, "i", "'Placement':{'Constraints':['engine.labels.disk==ssd']}",
                ""));
        db.describeEngine(_ -> new Node.Engine("1", labels, List.of(), "slow", List.of()));
        assertEquals(db.first, db.leader.current(db.first));
        db.leader.report(db.first, TaskState.FAILED);
        assertTrue(db.pending().status().err().startsWith("waiting for data on n9"));
        assertEquals("n9", db.pending().problem().orElseThrow().subject());
    }

    @Test void slotWaitsForANodeThatIsPausedOrFull() {
        DataFixture paused = new DataFixture("", LOCAL);
        paused.leader.setStatus(paused.home, Node.Availability.PAUSE);
        paused.leader.report(paused.first, TaskState.FAILED);
        assertMovesAfter(paused, 120_000);
        String cpus = "'Resources':{'Reservations':{'NanoCPUs':3000000000}}";
        DataFixture full = new DataFixture(cpus, LOCAL);
        full.leader.update(DB, spec(0, "i", cpus, LOCAL));
        full.run(1_000);
        full.leader.service("other", 1, "'ContainerSpec':{'Image':'i'}," + cpus
                + ",'Placement':{'Constraints':['node.id==n9']}");
        full.leader.update(DB, spec(1, "i", cpus, LOCAL));
        assertMovesAfter(full, 120_000);
    }

    @Test void updateDuringTheWaitEndsOnTheSameNode() {
        for (String order : List.of("", START_FIRST)) {
            DataFixture db = lost("", order);
            db.leader.update(DB, spec(1, "j", "", order));
            db.run(60_000);
            assertEquals("j", db.pending().spec().container().image());
            assertEquals(db.first, db.leader.current(db.first));
            db.leader.setStatus(db.home, Node.State.READY);
            db.run(1_000);
            assertEquals("j", db.assertRunsOn(db.home).spec().container().image());
        }
    }

    @Test void firstTaskIsAwaitedAlthoughItWasNotSeenRunning() {
        LeaderFixture leader = LeaderFixtures.all();
        NodeId lost = leader.node("n1");
        leader.service("db", spec(1, "i", "", LOCAL));
        leader.report(leader.desired(DB).getFirst(), TaskState.READY);
        NodeId other = leader.node("n2");
        leader.setStatus(lost, Node.State.DOWN);
        leader.pass(119_000);
        assertEquals(List.of(), leader.view.tasksOn(other));
        leader.pass(2_000);
        assertEquals(1, leader.view.tasksOn(other).size());
    }

    @Test void replacementOfAnUnseenFirstTaskIsNotRepeatedAfterItsSuccess() {
        LeaderFixture leader = LeaderFixtures.all();
        NodeId lost = leader.node("n1");
        ServiceId db = leader.service("db",
                spec(1, "i", "'RestartPolicy':{'Condition':'on-failure'}", ""));
        NodeId other = leader.node("n2");
        leader.setStatus(lost, Node.State.DOWN);
        leader.pass(31_000);
        leader.runAgents();
        leader.report(leader.view.tasksOn(other).getFirst(), TaskState.COMPLETE);
        assertEquals(List.of(), leader.desired(db));
    }

    @Test void standInDoesNotJoinTheFirstTaskWhenItsNodeReturns() {
        LeaderFixture leader = LeaderFixtures.all();
        NodeId node = leader.node("n1");
        leader.service("db", spec(1, "i", "", ""));
        leader.report(leader.desired(DB).getFirst(), TaskState.READY);
        Task first = leader.desired(DB).getFirst();
        leader.setStatus(node, Node.State.DOWN);
        leader.setStatus(node, Node.State.READY);
        assertEquals(List.of(first), leader.view.tasksOn(node));
        leader.report(first, TaskState.REJECTED);
        leader.pass(5_000);
        leader.runAgents();
        assertEquals(List.of(TaskState.RUNNING),
                leader.desired(DB).stream().map(Task::state).toList());
    }

    @Test void slotStaysOnItsNewNodeWhenTheOldOneReturns() {
        DataFixture db = lost("", LOCAL);
        db.leader.pass(120_000);
        db.run(1_000);
        db.leader.setStatus(db.home, Node.State.READY);
        db.run(1_000);
        db.leader.report(db.assertRunsOn(db.spare), TaskState.FAILED);
        db.leader.elect();
        db.run(6_000);
        db.assertRunsOn(db.spare);
    }
}
