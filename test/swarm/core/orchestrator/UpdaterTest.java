package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.core.orchestrator.LeaderFixtures.template;
import static swarm.core.scheduler.LeaderFixture.replicated;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.NewTask;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// Updating a service to another spec. (swarmkit manager/orchestrator/update)
final class UpdaterTest {
    private static final String ROLLBACK = "'UpdateConfig':{'Parallelism':1,'Monitor':500000000,"
            + "'MaxFailureRatio':0.4,'FailureAction':'rollback'},"
            + "'RollbackConfig':{'Parallelism':1,'Monitor':500000000,'FailureAction':'ACTION'}";

    private final LeaderFixture leader = LeaderFixtures.all();
    /// The node of all tasks, unless a test adds others.
    private NodeId node;

    @BeforeEach void aNode() {
        node = leader.node("n1");
    }

    private static ServiceSpec spec(long replicas, String image, String more) {
        return replicated("web", replicas, template(image, ""), more);
    }

    private static String update(String config) {
        return "'UpdateConfig':{" + config + "}";
    }

    private ServiceId running(ServiceSpec spec) {
        ServiceId web = leader.service("web", spec);
        leader.runAgents();
        return web;
    }

    private static String image(Task task) {
        return task.spec().container().image();
    }

    private long wanted(ServiceId service, String image) {
        return leader.desired(service).stream().filter(task -> image(task).equals(image)).count();
    }

    private Optional<UpdateStatus.State> state(ServiceId service) {
        return leader.view.service(service).flatMap(Service::updateStatus).map(UpdateStatus::state);
    }

    private String message(ServiceId service) {
        return leader.view.service(service).flatMap(Service::updateStatus).orElseThrow().message();
    }

    /// Lets time pass. Agents obey, but tasks of the image `bad` fail when they start.
    private void live(String bad, long ms) {
        for (long t = 0; t < ms; t += 100) {
            leader.runAgents(bad);
            leader.pass(100);
        }
    }

    @Test void changedImageReachesEverySlot() {
        ServiceId web = running(spec(3, "i", ""));
        leader.update(web, spec(3, "j", ""));
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), state(web));
        assertEquals("update in progress", message(web));
        assertEquals(1, wanted(web, "j"), "one at a time");
        live("", 400);
        assertEquals(3, wanted(web, "j"));
        assertTrue(leader.desired(web).stream().allMatch(t -> t.state() == TaskState.RUNNING));
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), state(web), "still watched");
        live("", 6_000);
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
        assertEquals("update completed", message(web));
        assertEquals(List.of(1L, 2L, 3L),
                leader.desired(web).stream().map(Task::slot).sorted().toList());
    }

    @Test void updateThatChangesNoTaskHasNoStatus() {
        ServiceId web = running(spec(2, "i", ""));
        List<Task> before = leader.tasks(web);
        leader.update(web, spec(2, "i", update("'Parallelism':2")));
        leader.pass(60_000);
        assertEquals(Optional.empty(), state(web));
        assertEquals(before, leader.tasks(web));
    }

    @Test void raisingTheForceCounterReplacesAll() {
        ServiceId web = running(spec(2, "i", ""));
        leader.update(web, replicated("web", 2, template("i", "") + ",'ForceUpdate':1", ""));
        live("", 7_000);
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
        assertTrue(leader.desired(web).stream().allMatch(task -> task.spec().forceUpdate() == 1));
    }

    @Test void delayPassesBetweenSlots() {
        ServiceId web = running(spec(2, "i", update("'Parallelism':1,'Delay':2000000000")));
        leader.update(web, spec(2, "j", update("'Parallelism':1,'Delay':2000000000")));
        leader.runAgents();
        leader.pass(1_900);
        assertEquals(1, wanted(web, "j"));
        leader.pass(200);
        assertEquals(2, wanted(web, "j"));
    }

    @Test void parallelismZeroReplacesAllAtOnce() {
        ServiceId web = running(spec(150, "i", update("'Parallelism':0")));
        leader.update(web, spec(150, "j", update("'Parallelism':0")));
        assertEquals(150, wanted(web, "j"));
    }

    @Test void parallelismIsNeverExceeded() {
        ServiceId web = running(spec(7, "i", update("'Parallelism':3")));
        leader.update(web, spec(7, "j", update("'Parallelism':3")));
        assertEquals(3, wanted(web, "j"));
        leader.elect();
        assertEquals(3, wanted(web, "j"), "not by a new leader either");
        live("", 16_000);
        assertEquals(7, wanted(web, "j"));
    }

    @Test void startFirstKeepsTheOldTaskUntilTheNewOneRuns() {
        String first = update("'Parallelism':0,'Order':'start-first'");
        ServiceId web = running(spec(3, "i", first));
        leader.update(web, spec(3, "j", first));
        assertEquals(6, leader.desired(web).size());
        Task made = leader.desired(web).stream().filter(t -> image(t).equals("j")).toList().get(0);
        leader.report(made, TaskState.READY);
        assertEquals(TaskState.RUNNING, leader.current(made).desiredState());
        leader.report(made, TaskState.RUNNING);
        assertEquals(5, leader.desired(web).size());
        leader.runAgents();
        assertEquals(3, wanted(web, "j"));
        assertEquals(0, wanted(web, "i"));
    }

    @Test void failureOfTheFirstNewTaskPauses() {
        ServiceId web = running(spec(3, "i", ""));
        leader.update(web, spec(3, "bad", ""));
        live("bad", 20_000);
        assertEquals(Optional.of(UpdateStatus.State.PAUSED), state(web));
        assertTrue(message(web).startsWith(
                "update paused due to failure or early termination of task "));
        assertEquals(2, wanted(web, "i"));
        leader.elect();
        live("bad", 20_000);
        assertEquals(2, wanted(web, "i"), "paused is paused");
    }

    @Test void actionContinueReplacesAllThatFail() {
        String on = update("'Parallelism':1,'FailureAction':'continue'");
        ServiceId web = running(spec(3, "i", on));
        leader.update(web, spec(3, "bad", on));
        live("bad", 5_000);
        assertEquals(0, wanted(web, "i"));
        live("bad", 10_000);
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
    }

    @Test void failureAfterTheMonitorTimeDoesNotCount() {
        String config = update("'Parallelism':1,'Monitor':1000000000");
        ServiceId web = running(spec(2, "i", config));
        leader.update(web, spec(2, "j", config));
        Task first = started(web);
        leader.pass(1_500);
        leader.report(first, TaskState.FAILED);
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), state(web));
    }

    /// Ends a task that is being replaced and starts its successor, which is returned.
    private Task started(ServiceId web) {
        leader.desired(web).stream().filter(task -> task.state() == TaskState.ASSIGNED)
                .forEach(task -> leader.report(task, TaskState.READY));
        Task old = leader.tasks(web).stream().filter(task -> task.state() == TaskState.RUNNING
                && task.desiredState() == TaskState.SHUTDOWN).findFirst().orElseThrow();
        leader.report(old, TaskState.SHUTDOWN);
        Task fresh = leader.desired(web).stream().filter(task ->
                image(task).equals("j") && task.slot() == old.slot()).findFirst().orElseThrow();
        leader.report(fresh, TaskState.RUNNING);
        return fresh;
    }

    /// With a delay of 5 s the default monitoring time becomes one second longer.
    @Test void failureWithinTheDelayAndASecondCounts() {
        for (long delay : List.of(5L, 15L)) {
            String config = "'UpdateConfig':{'Delay':" + delay + "000000000,"
                    + "'FailureAction':'rollback'},'RollbackConfig':{'Delay':" + delay
                    + "000000000}";
            ServiceId web = running(spec(1, "i", config));
            leader.update(web, spec(1, "j", config));
            leader.runAgents();
            leader.pass(delay * 1_000 + 600);
            leader.report(leader.desired(web).getFirst(), TaskState.FAILED);
            assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_STARTED), state(web));
            leader.runAgents();
            leader.pass(delay * 1_000 + 900);
            assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_STARTED), state(web));
            leader.pass(delay * 1_000 + 1_000);
            assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), state(web));
            assertEquals(TaskState.RUNNING, leader.desired(web).getFirst().state());
            assertEquals(1, wanted(web, "i"));
            leader.remove(web);
        }
    }

    @Test void failureInTheLastWatchPauses() {
        ServiceId web = running(spec(1, "i", ""));
        leader.update(web, spec(1, "j", ""));
        leader.runAgents();
        leader.pass(4_000);
        leader.report(leader.desired(web).getFirst(), TaskState.FAILED);
        assertEquals(Optional.of(UpdateStatus.State.PAUSED), state(web));
    }

    @Test void tooManyFailuresRollBack() {
        String config = ROLLBACK.replace("ACTION", "pause");
        ServiceId web = running(spec(4, "i", config));
        leader.update(web, spec(4, "bad", config));
        leader.runAgents("bad");
        assertEquals(2, leader.tasks(web).stream()
                .filter(task -> task.state() == TaskState.FAILED).count(), "0.25 is not above 0.4");
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_STARTED), state(web));
        assertTrue(message(web).startsWith(
                "update rolled back due to failure or early termination of task "));
        live("bad", 4_000);
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), state(web));
        assertEquals("rollback completed", message(web));
        assertEquals(4, wanted(web, "i"));
        assertTrue(leader.view.service(web).orElseThrow().previousSpec().isEmpty());
    }

    /// A new task is lost with its node before it runs. Its replacement counts
    /// as a task of the new spec.
    @Test void replacementOfANewTaskIsMonitoredToo() {
        String config = ROLLBACK.replace("ACTION", "pause").replace("0.4", "0");
        ServiceId web = running(spec(1, "i", config));
        leader.node("n2");
        leader.update(web, spec(1, "bad", config));
        leader.setStatus(leader.desired(web).getLast().nodeId().get(), Node.Availability.DRAIN);
        leader.pass(60_000);
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), state(web));
        live("bad", 4_000);
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), state(web));
        assertEquals(1, wanted(web, "i"));
    }

    @Test void failureRatioMustBeExceeded() {
        String config = ROLLBACK.replace("ACTION", "pause").replace("0.4", "0.5");
        ServiceId web = running(spec(4, "i", config));
        leader.update(web, spec(4, "bad", config));
        leader.runAgents("bad");
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_STARTED), state(web));
        assertEquals(3, leader.tasks(web).stream()
                .filter(task -> task.state() == TaskState.FAILED).count());
    }

    @Test void restartsAreNotFailuresOfTheUpdate() {
        String config = ROLLBACK.replace("ACTION", "pause")
                .replace("'Parallelism':1,", "'Parallelism':1,'Delay':60000000000,");
        ServiceId web = running(spec(4, "i", config));
        leader.update(web, spec(4, "bad", config));
        live("bad", 20_000);
        assertTrue(leader.tasks(web).stream()
                .filter(task -> task.state() == TaskState.FAILED).count() > 2);
        assertEquals(Optional.of(UpdateStatus.State.UPDATING), state(web));
    }

    @Test void rollbackDoesNotWaitForFinishedSlots() {
        String config = "'UpdateConfig':{'Parallelism':0,'FailureAction':'rollback'},"
                + "'RollbackConfig':{'Parallelism':1,'Delay':60000000000}";
        String once = "'Condition':'none'";
        ServiceId web = running(replicated("web", 4, template("i", once), config));
        leader.update(web, replicated("web", 4, template("bad", once),
                config.replace("'rollback'", "'rollback','MaxFailureRatio':0.8")));
        leader.runAgents("bad");
        assertEquals(4, leader.desired(web).stream().filter(task -> image(task).equals("i")
                && task.state() == TaskState.RUNNING).count());
    }

    @Test void rollbackTouchesOnlySlotsThatTheUpdateTouched() {
        String config = ROLLBACK.replace("ACTION", "pause").replace("0.4", "0");
        ServiceId web = running(spec(4, "i", config));
        List<Task> before = leader.tasks(web);
        leader.update(web, spec(4, "bad", config));
        live("bad", 8_000);
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), state(web));
        assertEquals(3, before.stream().filter(task -> leader.view.task(task.id())
                .filter(now -> now.state() == TaskState.RUNNING).isPresent()).count());
    }

    @Test void rollbackThatFailsPausesAndIsNeverRolledBack() {
        String config = ROLLBACK.replace("ACTION", "rollback");
        ServiceId web = running(spec(4, "i", config));
        leader.update(web, spec(4, "bad", config));
        leader.runAgents("bad");
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_STARTED), state(web));
        leader.report(leader.desired(web).getLast(), TaskState.FAILED);
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_PAUSED), state(web));
        assertTrue(message(web).startsWith("rollback paused due to failure"));
    }

    @Test void newSpecReplacesTheRunningUpdate() {
        ServiceId web = running(spec(4, "i", ""));
        leader.update(web, spec(4, "j", ""));
        leader.update(web, spec(4, "k", ""));
        live("", 8_000);
        assertEquals(4, wanted(web, "k"));
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
    }

    @Test void newLeaderFinishesTheUpdate() {
        ServiceId web = running(spec(4, "i", ""));
        leader.update(web, spec(4, "j", ""));
        for (int i = 0; i < 4; i++) {
            leader.elect();
            live("", 200);
        }
        leader.elect();
        live("", 11_000);
        assertEquals(4, wanted(web, "j"));
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
    }

    @Test void changedConstraintThatHoldsReplacesNothing() {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("zone", "a");
        leader.node("n2", labels, new Resources(4_000_000_000L, 4L << 30));
        ServiceId web = running(spec(2, "i", ""));
        leader.update(web, replicated("web", 2, template("i", "")
                + ",'Placement':{'Constraints':['node.labels.zone == a']}", ""));
        live("", 7_000);
        List<Task> tasks = leader.tasks(web);
        assertEquals(3, tasks.size(), "only the one on n1 is replaced");
        assertTrue(leader.desired(web).stream()
                .allMatch(task -> task.nodeId().equals(Optional.of(new NodeId("n2")))));
    }

    @Test void changeOfPlacementAloneReplacesNothing() {
        ServiceId web = running(spec(3, "i", ""));
        List<Task> before = leader.tasks(web);
        for (String placement : List.of("'MaxReplicas':1", "'Platforms':[{'OS':'linux'}]",
                "'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]")) {
            leader.update(web, replicated("web", 3, template("i", "")
                    + ",'Placement':{" + placement + "}", ""));
            live("", 7_000);
            assertEquals(before, leader.tasks(web));
        }
    }

    /// Returns a service, replicated or global, whose tasks cannot share a node.
    private static ServiceSpec crowded(boolean global, String image, String order, String label) {
        String mode = global ? "{'Global':{}}" : "{'Replicated':{'Replicas':1}}";
        return LeaderFixture.spec("web", "'Mode':" + mode + ",'Labels':{'l':'" + label + "'},"
                + "'TaskTemplate':{" + template(image, "") + "},"
                + "'EndpointSpec':{'Ports':[{'Protocol':'tcp','TargetPort':80,"
                + "'PublishedPort':80,'PublishMode':'host'}]},"
                + "'UpdateConfig':{'Parallelism':1,'Order':'" + order + "'}");
    }

    @Test void updateWithoutRoomContinuesWithStopFirstOrARollback() {
        for (int way = 0; way < 8; way++) {
            boolean global = way % 2 == 0;
            boolean labelled = way % 4 < 2;
            boolean rolledBack = way < 4;
            ServiceId web = running(crowded(global, "i", "start-first", ""));
            leader.update(web, crowded(global, "j", "start-first", ""));
            live("", 20_000);
            assertEquals(TaskState.PENDING, leader.desired(web).getLast().state(), "no room");
            if (labelled) {
                leader.update(web, crowded(global, "j", "start-first", "x"));
                live("", 1_000);
                assertEquals(2, leader.desired(web).size(), "still waits");
            }
            if (rolledBack) {
                rollBack(web);
            } else {
                leader.update(web, crowded(global, "j", "stop-first", ""));
            }
            live("", 7_000);
            assertEquals(Optional.of(rolledBack ? UpdateStatus.State.ROLLBACK_COMPLETED
                    : UpdateStatus.State.COMPLETED), state(web), "way " + way);
            assertEquals(List.of(TaskState.RUNNING),
                    leader.desired(web).stream().map(Task::state).toList());
            assertEquals(1, wanted(web, rolledBack && !labelled ? "i" : "j"));
            leader.remove(web);
            leader.runAgents();
        }
    }

    /// Rolls a service back, as a client does.
    private void rollBack(ServiceId id) {
        Service service = leader.view.service(id).orElseThrow();
        leader.write(new Change.Update(service.withSpec(service.previousSpec().orElseThrow(),
                Optional.of(new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED,
                        Optional.of(leader.wallClock()), Optional.empty(), "")))));
    }

    @Test void rollbackThatChangesNoTaskIsCompleteAtOnce() {
        ServiceId web = running(spec(1, "i", ""));
        leader.update(web, replicated("web", 1, template("i", "")
                + ",'Placement':{'MaxReplicas':1}", ""));
        rollBack(web);
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), state(web));
    }

    @Test void updateOfAGlobalServiceWithoutTasksIsComplete() {
        leader.setStatus(node, Node.Availability.DRAIN);
        ServiceId all = leader.service("all", LeaderFixture.spec("all", "'Mode':{'Global':{}}"));
        assertEquals(Optional.empty(), state(all));
        leader.update(all, LeaderFixture.spec("all", "'Mode':{'Global':{}},'Labels':{'a':'b'}"));
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(all));
    }

    @Test void newRegistryCredentialsDoNotReplacePreparedTasks() {
        ServiceId web = running(spec(1, "i", ""));
        List<Task> before = leader.tasks(web);
        Service service = leader.view.service(web).orElseThrow();
        leader.update(web, service.spec().withTemplate(service.spec().taskTemplate().withContainer(
                service.spec().taskTemplate().container().withRegistryAuth("secret"))));
        assertEquals(before, leader.tasks(web));
        Service changed = leader.view.service(web).orElseThrow();
        assertFalse(NewTask.isOutdated(before.getFirst(), changed, leader.view));
        Task preparing = before.getFirst().withStatus(before.getFirst().status()
                .withState(leader.wallClock(), TaskState.PREPARING, ""));
        assertTrue(NewTask.isOutdated(preparing, changed, leader.view));
    }

    @Test void unplaceableTaskIsReplacedByAnUpdate() {
        ServiceId web = leader.service("web", replicated("web", 1, template("i", "")
                + ",'Placement':{'Constraints':['node.labels.zone == x']}", ""));
        Task stuck = leader.tasks(web).getFirst();
        assertEquals("no suitable node (scheduling constraints not satisfied on 1 node)",
                stuck.status().err());
        leader.update(web, spec(1, "i", ""));
        leader.runAgents();
        assertEquals(TaskState.RUNNING, leader.desired(web).getFirst().state());
        assertTrue(leader.current(stuck).shouldStop());
    }

    @Test void globalServiceIsUpdatedNodeByNodeAndPausedNodesLater() {
        NodeId n2 = leader.node("n2");
        ServiceId all = leader.service("all", LeaderFixture.spec("all", "'Mode':{'Global':{}}"));
        leader.runAgents();
        leader.setStatus(node, Node.Availability.PAUSE);
        leader.update(all, LeaderFixture.spec("all", "'Mode':{'Global':{}},'TaskTemplate':{"
                + template("j", "") + "}"));
        live("", 7_000);
        for (Task task : leader.desired(all)) {
            assertEquals(task.nodeId().equals(Optional.of(n2)) ? "j" : "i", image(task));
        }
        leader.setStatus(node, Node.Availability.ACTIVE);
        live("", 7_000);
        assertEquals(2, wanted(all, "j"));
        assertEquals(2, leader.desired(all).size());
    }

    @Test void replicasThatAreAddedDuringAnUpdateAreNew() {
        ServiceId web = running(spec(2, "i", ""));
        leader.update(web, spec(4, "j", ""));
        live("", 8_000);
        assertEquals(4, wanted(web, "j"));
        assertEquals(Optional.of(UpdateStatus.State.COMPLETED), state(web));
    }

    @Test void slotWithTwoNewTasksKeepsOne() {
        ServiceId web = running(spec(1, "i", ""));
        Task first = leader.tasks(web).getFirst();
        Service service = leader.view.service(web).orElseThrow();
        leader.now++;
        leader.apply(LeaderFixtures.task(Slot.numbered(web, 1), service, TaskState.RUNNING,
                leader.view, new Moment(leader.now, leader.wallClock(), new Random(3))));
        leader.elect();
        leader.runAgents();
        assertEquals(List.of(first.id()), leader.desired(web).stream().map(Task::id).toList());
    }
}
