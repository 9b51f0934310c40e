package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.TaskState;
import swarm.core.model.Volume;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.volumes.RestoreMarks;
import swarm.core.volumes.VolumeLoop;

/// Three managers are lost, and one is restored from a backup in which `db` runs on `n9`.
class MovesBetweenManagersTest {
    private static final String HELD = "waiting for a choice: the data on n9 (volume rows1) may be "
            + "old, because the task may have moved to %s after the swarm's backup";
    private static final String AWAITED =
            "waiting for n1, because the task may have moved there after the swarm's backup";

    private final DataFixture db = new DataFixture("", "");
    private final LeaderFixture leader = db.leader;
    private final NodeId third = leader.node("n3");

    private Node node(NodeId id) {
        return leader.view.node(id).orElseThrow();
    }

    private List<Change> marks(NodeId self) {
        return RestoreMarks.mark(leader.view, self, leader.wallClock());
    }

    private void restoreOn(NodeId self) {
        restoreOn(self, List.of(db.home, db.spare, third));
    }

    private void restoreOn(NodeId self, List<NodeId> managers) {
        Stream.of(db.home, db.spare, third).forEach(id ->
                leader.write(new Change.Update(node(id).withVolumesListed())));
        managers.forEach(id ->
                leader.write(new Change.Update(node(id).withRole(Node.Role.MANAGER))));
        leader.write(marks(self).toArray(Change[]::new));
        leader.write(new Change.Update(leader.view.cluster().orElseThrow()
                .withEpoch(new Epoch(2, "", self.text(), leader.wallClock()))));
        leader.elect();
        leader.pass(1_000);
    }

    /// The node joins and registers, which ends its tasks.
    private void join(NodeId id) {
        leader.write(new Change.Update(node(id).withJoinedMs(leader.wallClock().toEpochMilli())));
        if (id.equals(db.home)) {
            leader.report(db.first, TaskState.FAILED);
        }
        register(id);
    }

    private void register(NodeId id) {
        leader.write(new Change.Update(node(id).withDescription(
                RestoreMarks.keepMark(node(id), node(id).description().withProblems(List.of())))));
        db.run(10_000);
    }

    private void list(NodeId id, String... names) {
        TreeMap<String, Volume.Driver> volumes = new TreeMap<>();
        Stream.of(names).forEach(name -> volumes.put(name, Volume.Driver.of("", new TreeMap<>())));
        VolumeLoop loop = new VolumeLoop();
        loop.onReport(id, volumes);
        loop.decide(leader.view, leader.moment()).forEach(transaction ->
                leader.write(transaction.changes().toArray(Change[]::new)));
        db.run(10_000);
    }

    private void assertWaits(String cause) {
        assertEquals(List.of(), db.running());
        assertEquals(cause, db.pending().status().err());
    }

    @Test void taskThatHasStayedStartsWhenAllVolumesAreKnown() {
        restoreOn(third);
        join(db.home);
        list(db.home, "rows1");
        join(db.spare);
        assertWaits(AWAITED);
        list(db.spare, "other");
        db.assertRunsOn(db.home);
    }

    @Test void newCopyHoldsTheTaskOfAManagerThatReturnsLater() {
        restoreOn(third);
        join(db.spare);
        list(db.spare, "rows1");
        join(db.home);
        list(db.home, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    @Test void newCopyHoldsTheTaskOfTheRestoredHost() {
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        join(db.spare);
        list(db.spare, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    @Test void copyOnAManagerThatReturnsAsANewNodeCounts() {
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        list(leader.node("n4"), "rows1");
        leader.write(Change.Delete.of(node(db.spare)), Change.Delete.of(node(third)));
        db.run(10_000);
        assertWaits(HELD.formatted("n4"));
    }

    @Test void oldCopyHoldsTheTaskThatMayHaveMovedBackToIt() {
        list(db.spare, "rows1");
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        join(db.spare);
        list(db.spare, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    @Test void managerThatIsDownInTheBackupIsAwaited() {
        leader.setStatus(db.spare, Node.State.DOWN);
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        db.run(10_000);
        assertWaits(AWAITED);
    }

    @Test void nodeThatHasLeftOrHasASuccessorIsNotAwaited() {
        leader.write(new Change.Update(node(db.spare).withDescription(node(db.home).description())),
                new Change.Update(node(third).withStatus(
                        new Node.Status(Node.State.DOWN, Phrases.LEFT, ""))));
        leader.setStatus(db.spare, Node.State.DOWN);
        assertEquals(List.of(), marks(db.home));
    }

    @Test void managerThatHasNeverListedItsVolumesIsAwaitedIfItsEngineHasAny() {
        Stream.of(db.spare, third).forEach(id ->
                leader.write(new Change.Update(node(id).withRole(Node.Role.MANAGER))));
        DataFixture.describeEngine(leader, db.spare, _ -> new Node.Engine("28.5.2",
                new TreeMap<>(), List.of(new Node.Plugin("Volume", "local"))));
        leader.write(marks(db.home).toArray(Change[]::new));
        assertEquals(List.of(node(db.spare)),
                leader.view.nodes().stream().filter(RestoreMarks::isMarked).toList());
    }

    /// Gives another service a home on `n1`, with a volume that is named like that of `db`.
    private void createTwin(long replicas) {
        leader.write(new Change.Create(SlotRecord.empty("twin/1", new ServiceId("twin"))
                .withHome(new ServiceId("twin"), node(db.spare), List.of("rows1"))));
        leader.service("twin", LeaderFixture.replicated("twin", replicas, "'ContainerSpec':"
                + "{'Image':'i','Mounts':[{'Type':'volume','Source':'rows1','Target':'/d'}]}", ""));
        db.run(5_000);
    }

    @Test void copyOfAReplicaThatWasScaledDownCounts() {
        createTwin(0);
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        join(db.spare);
        list(db.spare, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    @Test void replicaOfAHostThatReturnsAsANewNodeHoldsNoOther() {
        createTwin(1);
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        NodeId again = leader.node("n4");
        leader.write(new Change.Update(node(again)
                .withDescription(node(db.spare).description().withProblems(List.of()))));
        list(again, "rows1");
        leader.write(Change.Delete.of(node(db.spare)), Change.Delete.of(node(third)));
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void choiceIsOfferedWhenNoReportIsMissing() {
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        join(third);
        list(third, "rows1");
        assertWaits(AWAITED);
        join(db.spare);
        list(db.spare, "other");
        assertWaits(HELD.formatted("n3"));
    }

    /// The task has stopped there: by a leave, by scaling, or after an earlier restore.
    @Test void copyOnAWorkerWithoutTheTaskCounts() {
        restoreOn(db.home, List.of(db.home));
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        register(db.spare);
        assertWaits(AWAITED);
        list(db.spare, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    /// Its clock was ahead when it joined.
    @Test void oldCopyDoesNotStopTheTaskOfAWorkerThatReturnsLater() {
        leader.write(new Change.Update(
                node(db.home).withJoinedMs(leader.wallClock().plusSeconds(600).toEpochMilli())));
        restoreOn(third, List.of(third));
        register(db.spare);
        list(db.spare, "rows1");
        assertEquals(db.first.id(), db.assertRunsOn(db.home).id());
    }

    /// A user may have filled it, and moved the task with `--no-copy`.
    @Test void volumeThatAGlobalServiceReadsCountsAsACopy() {
        leader.service("backup", LeaderFixture.spec("backup", "'Mode':{'Global':{}},"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'i','Mounts':[{'Type':'volume',"
                + "'Source':'rows1','Target':'/d','ReadOnly':true}]}}"));
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        leader.write(Change.Delete.of(node(third)));
        join(db.spare);
        list(db.spare, "rows1");
        assertWaits(HELD.formatted("n1"));
    }

    @Test void slotThatIsNewerThanTheRestoreWaitsForNoNode() {
        restoreOn(db.home);
        leader.report(db.first, TaskState.FAILED);
        SlotRecord record = leader.view.slotRecord("db/1").orElseThrow();
        leader.write(Change.Delete.of(record), new Change.Create(record));
        db.run(10_000);
        db.assertRunsOn(db.home);
    }

    @Test void strayCopyStopsNothingOnceAllNodesAreKnown() {
        restoreOn(db.home);
        leader.write(Change.Delete.of(node(db.spare)), Change.Delete.of(node(third)));
        list(leader.node("n4"), "rows1");
        assertEquals(db.first.id(), db.assertRunsOn(db.home).id());
    }
}
