package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Phrases;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Transaction;

/// The changes that the dispatcher proposes on the latest view, and the messages that it sends
/// once they are committed. The subjects are those of swarmkit's dispatcher tests
/// (TestRegister*, TestHeartbeat*, TestAssignments*, TestTasks*, TestTaskUpdate,
/// TestTasksStatusChange, TestTasksBatch).
class DispatcherTest extends DispatcherFixture {
    @Test
    void registrationMarksTheNodeReadyBeforeTheSessionIsGranted() {
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        round();
        assertEquals(Node.State.READY, node(latestView).status().state());
        assertEquals(List.of(), nextMessages(), "nothing is committed yet");
        commit();
        List<AgentMessage.ToAgent> messages = nextMessages();
        assertEquals(1_000, ((AgentMessage.Session) messages.get(0)).heartbeatMs());
        assertInstanceOf(AgentMessage.RoleAndManagers.class, messages.get(1));
        assertEquals(new AgentMessage.SetFences(List.of()), messages.get(2));
        assertInstanceOf(AgentMessage.PortBackends.class, messages.get(3));
        assertEquals(new AgentMessage.Networks(true, 4_789, List.of()), messages.get(4));
        assertInstanceOf(AgentMessage.AssignAll.class, messages.get(5));
        assertEquals("10.0.0.1", node(committed).status().addr());
        assertEquals("host", node(committed).description().hostname());
    }

    @Test
    void registeringTwiceGivesAnotherSession() {
        String first = register();
        assertTrue(!first.equals(register()));
        receive(N1, TestMessages.heartbeat(first));
        assertEquals(List.of(new AgentMessage.SessionRefused(first, "session invalid", true)),
                settle());
    }

    @Test
    void followerNamesTheLeaderAndKeepsTheSession() {
        assertEquals(new AgentMessage.NotLeader("s", "10.0.0.2:2377"), Dispatcher.notLeading(
                TestMessages.heartbeat("s"), "10.0.0.2:2377"));
        assertEquals(new AgentMessage.NotLeader("", ""), Dispatcher.notLeading(
                new AgentMessage.Register(DESCRIPTION), ""));
    }

    @Test
    void nodeMayRegisterAsOftenAsItsLinksBreak() {
        for (int i = 0; i < 20; i++) {
            register();
        }
    }

    @Test
    void unknownNodeGetsAFinalRefusal() {
        NodeId unknownNode = new NodeId("n9");
        receive(unknownNode, new AgentMessage.Register(DESCRIPTION));
        round();
        assertEquals(List.of(new Dispatcher.Outgoing(agent(unknownNode),
                new AgentMessage.SessionRefused("",
                        "node n9 is not a member of this swarm", true))),
                dispatcher.nextMessages(committed, moment()));
    }

    @Test
    void copiedMachineIsRefusedUntilTheFirstOnesLinkIsClosed() {
        String session = register();
        AgentId copy = new AgentId(N1, "copy");
        AgentMessage.Register asks = new AgentMessage.Register(DESCRIPTION);
        dispatcher.onMessage(copy, "10.0.0.2", asks, now);
        round();
        Dispatcher.Outgoing outgoing = dispatcher.nextMessages(committed, moment()).getFirst();
        AgentMessage.SessionRefused sessionRefused =
                (AgentMessage.SessionRefused) outgoing.message();
        assertEquals(copy, outgoing.to());
        assertTrue(sessionRefused.again() && sessionRefused.reason()
                .contains("10.0.0.1"), sessionRefused.reason());
        dispatcher.onLinkClosed(copy);
        dispatcher.onMessage(copy, "10.0.0.2", asks, now);
        receive(N1, TestMessages.heartbeat(session));
        assertEquals(new AgentMessage.HeartbeatAck(session, 1_000), settle().getFirst());
        dispatcher.onLinkClosed(agent(N1));
        dispatcher.onMessage(copy, "10.0.0.2", asks, now);
        round();
        commit();
        assertInstanceOf(AgentMessage.Session.class,
                dispatcher.nextMessages(committed, moment()).getFirst().message());
    }

    @Test
    void heartbeatIsAnsweredAndKeepsTheNodeUp() {
        String session = register();
        for (int beat = 0; beat < 20; beat++) {
            pass(1_000);
            receive(N1, TestMessages.heartbeat(session));
            assertEquals(List.of(new AgentMessage.HeartbeatAck(session, 1_000)), settle());
        }
        assertEquals(Node.State.READY, node(committed).status().state());
    }

    @Test
    void threeMissedHeartbeatsMakeTheNodeDown() {
        String session = register();
        pass(3_400);
        assertEquals(Node.State.READY, node(latestView).status().state());
        pass(200);
        assertEquals(new Node.Status(Node.State.DOWN, "heartbeat failure", "10.0.0.1"),
                node(latestView).status());
        receive(N1, TestMessages.heartbeat(session));
        assertEquals(List.of(new AgentMessage.SessionRefused(session, "session invalid", true)),
                settle());
    }

    @Test
    void anyMessageOfTheSessionCountsAsAHeartbeatOfOnePeriodAgo() {
        String session = register();
        pass(3_400);
        receive(N1, new AgentMessage.AssignmentsAck(session, 1));
        pass(2_400);
        assertEquals(Node.State.READY, node(latestView).status().state());
        pass(200);
        assertEquals(Node.State.DOWN, node(latestView).status().state());
    }

    @Test
    void unavailablePortsAreShownAndDoNotAffectPlacement() {
        String session = register();
        Problem ports = Problem.Kind.PORTS.of("no port 80").withRemedy("Free it.");
        receive(N1, new AgentMessage.UpdateDescription(session,
                new Node.Description(DESCRIPTION.hostname(),
                        DESCRIPTION.platform(), DESCRIPTION.resources(), DESCRIPTION.engine(),
                        DESCRIPTION.tlsInfo(), List.of(ports), false, Optional.empty())));
        round();
        assertEquals(new Node.Status(Node.State.READY, "no port 80. Free it.", "10.0.0.1"),
                node(latestView).status());
        assertEquals("", node(latestView).engineError());
    }

    @Test
    void nodeThatNeverRegisteredIsDownAfterTheGracePeriod() {
        pass(3_400);
        assertEquals(Node.State.UNKNOWN, node(latestView).status().state());
        pass(400);
        assertEquals("heartbeat failure for node in \"unknown\" state",
                node(latestView).status().message());
    }

    /// F52.
    @Test
    void newLeaderWritesNothingAndWaits() {
        register();
        commit();
        startLeader();
        long index = latestView.index();
        pass(3_400);
        assertEquals(index, latestView.index());
    }

    @Test
    void suspensionOfTheLeaderDoesNotCountAsSilence() {
        String session = register();
        pass(1_000);
        now += 60_000;
        round();
        assertEquals(Node.State.READY, node(latestView).status().state());
        pass(1_500);
        receive(N1, TestMessages.heartbeat(session));
        pass(2_500);
        assertEquals(Node.State.READY, node(latestView).status().state());
    }

    @Test
    void firstMessageHasAllTasksThatAreAssignedDeadOnesToo() {
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        change(new Change.Create(in(TestObjects.task("t2", "n1", "run"), TaskState.FAILED)));
        change(new Change.Create(in(TestObjects.task("t3", "n1", "run"), TaskState.PENDING)));
        change(new Change.Create(TestObjects.task("t4", "n2", "run")));
        commit();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        List<AgentMessage.ToAgent> messages = settle();
        assertEquals(List.of("t1", "t2"),
                ids(((AgentMessage.AssignAll) messages.getLast()).tasks()));
    }

    @Test
    void laterChangesComeAsNumberedDifferencesOnceCommitted() {
        register();
        change(new Change.Create(in(TestObjects.task("t1", "n1", "run"), TaskState.PENDING)));
        commit();
        assertEquals(List.of(), nextMessages(), "not assigned yet");
        change(new Change.Update(in(task("t1"), TaskState.ASSIGNED)));
        assertEquals(List.of(), nextMessages(), "not committed yet");
        commit();
        AgentMessage.AssignChanges first = nextChanges();
        assertEquals(List.of("t1"), ids(first.changed()));
        change(new Change.Update(task("t1").withDesired(TaskState.SHUTDOWN)));
        commit();
        AgentMessage.AssignChanges second = nextChanges();
        assertEquals(first.number() + 1, second.number());
        assertEquals(TaskState.SHUTDOWN, second.changed().getFirst().desiredState());
        change(Change.Delete.of(task("t1")));
        commit();
        assertEquals(List.of(new TaskId("t1")), nextChanges().gone());
        assertEquals(List.of(), nextMessages());
    }

    @Test
    void changeOfTheStatusAloneSendsNothing() {
        register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        commit();
        nextChanges();
        change(new Change.Update(in(task("t1"), TaskState.RUNNING)));
        commit();
        assertEquals(List.of(), nextMessages());
    }

    @Test
    void createUpdateAndDeleteCloseTogetherAreOneMessage() {
        register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        change(new Change.Create(TestObjects.task("t2", "n1", "run")));
        change(new Change.Update(task("t1").withDesired(TaskState.SHUTDOWN)));
        change(Change.Delete.of(task("t2")));
        commit();
        AgentMessage.AssignChanges only = nextChanges();
        assertEquals(List.of("t1"), ids(only.changed()));
        assertEquals(List.of(new TaskId("t2")), only.gone());
    }

    @Test
    void portsUseOtherTasksBeforeATaskStops() {
        PortConfig port = new PortConfig("", "tcp", 80, 8_080,
                Optional.of(PortConfig.PublishMode.INGRESS));
        change(new Change.Create(new Service(new ServiceId("service"), Version.NONE, WALL, WALL,
                LeaderFixture.spec("service", ""), Optional.empty(), Service.Endpoint.NONE,
                Optional.empty(), Optional.empty(), Version.NONE).withPorts(List.of(port))));
        Task task = in(TestObjects.task("t1", "n1", "run"), TaskState.RUNNING);
        change(new Change.Create(task.withStatus(task.status().withPorts(
                TaskStatus.PortStatus.of(List.of(port.published(40_001)), "10.0.0.7")))));
        register();
        change(new Change.Update(task("t1").withDesired(TaskState.SHUTDOWN)));
        commit();
        List<AgentMessage.ToAgent> messages = nextMessages();
        assertEquals(List.of(new TaskId("t1")),
                assertInstanceOf(AgentMessage.PortBackends.class, messages.getFirst()).gone());
        assertInstanceOf(AgentMessage.AssignChanges.class, messages.getLast());
    }

    @Test
    void agentThatMissedOneGetsTheFullSetAgain() {
        String session = register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        commit();
        long number = nextChanges().number();
        receive(N1, new AgentMessage.AssignmentsAck(session, 0));
        AgentMessage.AssignAll all = (AgentMessage.AssignAll) settle().getLast();
        assertEquals(number + 1, all.number());
        assertEquals(List.of("t1"), ids(all.tasks()));
    }

    @Test
    void silentAgentIsNotSentMoreThanItsWindow() {
        String session = register();
        int messages = 0;
        for (int i = 0; i < 100; i++) {
            change(new Change.Create(TestObjects.task("t" + i, "n1", "run")));
            commit();
            messages += nextMessages().size();
        }
        assertEquals(16, messages);
        receive(N1, new AgentMessage.AssignmentsAck(session, 17));
        assertEquals(84, ((AgentMessage.AssignChanges) settle().getFirst()).changed().size());
    }

    @Test
    void assignmentsThatAreNotAcknowledgedAreSentAgainAsAFullSet() {
        String session = register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        commit();
        assertEquals(2, nextChanges().number());
        for (int second = 0; second < 5; second++) {
            assertTrue(nextMessages().stream().noneMatch(AgentMessage.AssignAll.class::isInstance));
            now += 1_000;
            receive(N1, TestMessages.heartbeat(session));
            round();
        }
        List<AgentMessage.ToAgent> messages = nextMessages();
        assertEquals(List.of("t1"), ids(((AgentMessage.AssignAll) messages.getLast()).tasks()));
        receive(N1, new AgentMessage.AssignmentsAck(session, 3));
        now += 10_000;
        assertEquals(List.of(), nextMessages(), "and no more once it is acknowledged");
    }

    @Test
    void statusIsStoredWithTheLeadersClockAndAcknowledgedOnceCommitted() {
        String session = register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        commit();
        nextMessages();
        receive(N1, statuses(session, 7, "t1", TaskState.RUNNING, 0));
        round();
        assertEquals(TaskState.RUNNING, latestView.task(new TaskId("t1")).orElseThrow().state());
        assertEquals(List.of(), nextMessages(), "not committed yet");
        commit();
        assertEquals(List.of(new AgentMessage.TaskStatusAck(session, 7)), nextMessages());
        assertEquals(WALL, committed.task(new TaskId("t1")).orElseThrow().status().appliedAt()
                .orElseThrow());
    }

    @Test
    void olderOrEqualStatusIsIgnoredAndAcknowledged() {
        String session = register();
        change(new Change.Create(in(TestObjects.task("t1", "n1", "run"), TaskState.RUNNING)));
        commit();
        nextMessages();
        long index = latestView.index();
        receive(N1, statuses(session, 1, "t1", TaskState.STARTING, 0));
        assertEquals(List.of(new AgentMessage.TaskStatusAck(session, 1)), settle());
        receive(N1, statuses(session, 2, "t1", TaskState.RUNNING, 0));
        assertEquals(List.of(new AgentMessage.TaskStatusAck(session, 2)), settle());
        assertEquals(index, latestView.index());
    }

    @Test
    void statusOfALaterRunIsStored() {
        String session = register();
        change(new Change.Create(in(TestObjects.task("t1", "n1", "run"), TaskState.FAILED)));
        commit();
        nextMessages();
        receive(N1, statuses(session, 1, "t1", TaskState.RUNNING, 1));
        settle();
        assertEquals(TaskState.RUNNING, task("t1").state());
        receive(N1, statuses(session, 2, "t1", TaskState.FAILED, 0));
        settle();
        assertEquals(1, task("t1").status().run());
    }

    @Test
    void waitingReasonOfATaskIsStoredOnce() {
        String session = register();
        change(new Change.Create(in(TestObjects.task("t1", "n1", "run"), TaskState.PREPARING)));
        commit();
        nextMessages();
        for (int number = 1; number <= 2; number++) {
            receive(N1, new AgentMessage.UpdateTaskStatus(session, number, List.of(
                    new AgentMessage.StatusReport(new TaskId("t1"), TaskStatus.of(WALL,
                            TaskState.PREPARING, "preparing").withErr("still pulling")))));
            long index = latestView.index();
            assertEquals(List.of(new AgentMessage.TaskStatusAck(session, number)), settle());
            assertEquals("still pulling", task("t1").status().err());
            assertEquals(number == 1, latestView.index() > index);
        }
    }

    @Test
    void taskOfAnotherNodeCannotBeTouched() {
        String session = register();
        change(new Change.Create(TestObjects.task("t1", "n2", "run")));
        commit();
        long index = latestView.index();
        receive(N1, statuses(session, 1, "t1", TaskState.FAILED, 0));
        assertEquals(List.of(new AgentMessage.TaskStatusAck(session, 1)), settle());
        assertEquals(index, latestView.index());
    }

    @Test
    void statesThatNoAgentObservesAreIgnored() {
        String session = register();
        change(new Change.Create(TestObjects.task("t1", "n1", "run")));
        commit();
        nextMessages();
        long index = latestView.index();
        for (TaskState state : List.of(TaskState.NEW, TaskState.ASSIGNED, TaskState.REMOVE,
                TaskState.ORPHANED)) {
            receive(N1, statuses(session, 1, "t1", state, 5));
            settle();
        }
        assertEquals(index, latestView.index());
    }

    @Test
    void deletedNodesSessionIsRefusedOnceThatIsCommitted() {
        String session = register();
        change(Change.Delete.of(node(latestView)));
        round();
        assertEquals(List.of(), nextMessages());
        commit();
        assertEquals(List.of(new AgentMessage.SessionRefused(session,
                "the node was removed from the swarm", false)), nextMessages());
    }

    @Test
    void nodeThatLeftIsIgnoredUntilItJoinsAgain() {
        String session = register();
        Node.Status left = new Node.Status(Node.State.DOWN, Phrases.LEFT, "10.0.0.1");
        change(new Change.Update(node(latestView).withStatus(left)));
        receive(N1, TestMessages.heartbeat(session));
        receive(N1, new AgentMessage.UpdateDescription(session, DESCRIPTION));
        settle();
        pass(60_000);
        assertEquals(left, node(latestView).status());
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertEquals(
                List.of(new AgentMessage.SessionRefused("", "node n1 has left this swarm", false,
                        "Run `swarm leave --force` here, and join again.")), settle());
        assertEquals(left, node(latestView).status());
        change(new Change.Update(node(latestView).withStatus(
                new Node.Status(Node.State.UNKNOWN, "", "10.0.0.1"))));
        register();
        assertEquals(Node.State.READY, node(latestView).status().state());
    }

    @Test
    void nodeThatRejoinsWithoutRegisteringIsDown() {
        change(new Change.Update(node(latestView).withStatus(
                new Node.Status(Node.State.DOWN, Phrases.LEFT, "10.0.0.1"))));
        settle();
        change(new Change.Update(node(latestView).withStatus(
                new Node.Status(Node.State.UNKNOWN, "", "10.0.0.1"))));
        pass(60_000);
        assertEquals(new Node.Status(Node.State.DOWN,
                "heartbeat failure for node in \"unknown\" state", "10.0.0.1"),
                node(latestView).status());
    }

    @Test
    void tasksOfANodeDownForADayAreOrphaned() {
        register();
        change(new Change.Create(in(TestObjects.task("t1", "n1", "run"), TaskState.RUNNING)));
        change(new Change.Create(in(TestObjects.task("t2", "n1", "run"), TaskState.COMPLETE)));
        commit();
        pass(4_000);
        assertEquals(Node.State.DOWN, node(latestView).status().state());
        pass(23 * 3_600_000L);
        assertEquals(TaskState.RUNNING, task("t1").state());
        pass(3_600_000L);
        assertEquals(TaskState.ORPHANED, task("t1").state());
        assertEquals(TaskState.COMPLETE, task("t2").state());
    }

    @Test
    void largeReportIsStoredInBatches() {
        String session = register();
        List<AgentMessage.StatusReport> reports = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            change(new Change.Create(TestObjects.task("t" + i, "n1", "run")));
            reports.add(new AgentMessage.StatusReport(new TaskId("t" + i),
                    TaskStatus.of(WALL, TaskState.RUNNING, "started")));
        }
        commit();
        nextMessages();
        receive(N1, new AgentMessage.UpdateTaskStatus(session, 1, reports));
        List<Transaction> decided = dispatcher.decide(latestView, moment());
        assertEquals(1, decided.size());
        assertEquals(150, decided.getFirst().changes().size());
    }

    @Test
    void newAddressOfANodeIsStored() {
        String session = register();
        dispatcher.onMessage(agent(N1), "10.0.0.7", TestMessages.heartbeat(session), now);
        settle();
        assertEquals("10.0.0.7", node(committed).status().addr());
    }

    private static AgentMessage.UpdateTaskStatus statuses(String session, long number, String task,
            TaskState state, long run) {
        return new AgentMessage.UpdateTaskStatus(session, number,
                List.of(new AgentMessage.StatusReport(
                        new TaskId(task), TaskStatus.of(WALL, state, "said").withRun(run))));
    }

    private static Task in(Task task, TaskState state) {
        return task.withStatus(TaskStatus.of(Instant.EPOCH, state, "set"));
    }

    private static List<String> ids(List<Task> tasks) {
        return tasks.stream().map(task -> task.id().text()).toList();
    }
}
