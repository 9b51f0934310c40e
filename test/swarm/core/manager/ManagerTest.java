package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;
import swarm.core.store.View;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// A manager as seen by its clients, its disk and its agents: which output comes when.
final class ManagerTest {
    private final SingleManager singleManager = new SingleManager(10_000);

    private static WriteOperation create(String name, int replicas) {
        return create(name, spec(name, replicas));
    }

    private static WriteOperation create(String name, ServiceSpec spec) {
        return (latestView, moment) -> {
            if (latestView.serviceNamed(name).isPresent()) {
                return new WriteResult.Refuse(ApiResponse.error(409, "taken"));
            }
            ServiceId id = new ServiceId("service" + latestView.index());
            Service made = new Service(id, Version.NONE, moment.wallClock(), moment.wallClock(),
                    spec, Optional.empty(), Service.Endpoint.NONE,
                    Optional.empty(), Optional.empty(), Version.NONE);
            return new WriteResult.Propose(List.of(new Change.Create(made)),
                    ApiResponse.text(201, "{\"ID\":\"" + id + "\"}"));
        };
    }

    private static ServiceSpec spec(String name, int replicas) {
        return spec(name, replicas, 0);
    }

    /// Returns the spec of a service whose tasks are larger than `bytes`.
    private static ServiceSpec spec(String name, int replicas, int bytes) {
        try {
            return RecordCodec.fromBytes(ServiceSpec.class, ("""
                {"Name":"NAME","TaskTemplate":{"ContainerSpec":{"Image":"i","Env":["A=PAD"]}},
                 "Mode":{"Replicated":{"Replicas":COUNT}}}""").replace("NAME", name)
                    .replace("PAD", "x".repeat(bytes))
                    .replace("COUNT", Integer.toString(replicas)).getBytes());
        } catch (JsonException e) {
            throw new AssertionError(e);
        }
    }

    private int status(long token) {
        return singleManager.answer(token).map(output -> switch (output) {
            case ManagerOutput.Answer answer -> answer.answer().status();
            case ManagerOutput.NoLeader none -> none.answer().status();
            case ManagerOutput.ReadView _ -> 200;
            case ManagerOutput.FromRaft _, ManagerOutput.SendToAgent _,
                    ManagerOutput.TakeSnapshot _, ManagerOutput.RaftView _,
                    ManagerOutput.Applied _, ManagerOutput.Event _,
                    ManagerOutput.NotLeader _ -> 0;
        }).orElse(0);
    }

    private void receive(AgentMessage.ToManager message) {
        singleManager.step(new ManagerInput.FromAgent(SingleManager.AGENT, "127.0.0.1", message));
        singleManager.run(200);
    }

    @Test void soleManagerLeadsWithTheStateOfItsLog() {
        assertTrue(singleManager.manager.isLeading());
        assertEquals("c", singleManager.manager.committed().cluster().orElseThrow().id());
        assertEquals(1, singleManager.manager.committed().nodes().size());
    }

    @Test void writeIsAnsweredOnlyAfterItsSync() {
        singleManager.syncsEachStep = false;
        singleManager.write(1, "r1", create("web", 2));
        assertTrue(singleManager.answer(1).isEmpty(), "answered before the sync");
        assertTrue(singleManager.manager.committed().services()
                .isEmpty(), "visible before the sync");
        singleManager.sync();
        assertEquals(201, status(1));
        assertEquals(1, singleManager.manager.committed().services().size());
    }

    @Test void refusalWaitsUntilItsViewIsCommitted() {
        singleManager.syncsEachStep = false;
        singleManager.write(1, "r1", create("web", 2));
        singleManager.write(2, "r2", create("web", 2));
        assertTrue(singleManager.answer(2)
                .isEmpty(), "refused because of a service that may yet be lost");
        singleManager.sync();
        assertEquals(201, status(1));
        assertEquals(409, status(2));
    }

    @Test void refusalOnSettledStateIsAnsweredAtOnce() {
        singleManager.write(1, "r1", create("web", 0));
        singleManager.syncsEachStep = false;
        singleManager.write(2, "r2", create("web", 0));
        assertEquals(409, status(2));
    }

    @Test void repeatedWriteIsAppliedOnceWithTheSameAnswer() {
        singleManager.write(1, "r1", create("web", 0));
        singleManager.write(2, "r1", create("web", 0));
        assertEquals(201, status(2));
        assertEquals(1, singleManager.manager.committed().services().size());
        assertEquals(singleManager.answer(1).map(ManagerTest::body), singleManager.answer(2)
                .map(ManagerTest::body));
    }

    private static String body(ManagerOutput output) {
        return output instanceof ManagerOutput.Answer(long _, ApiResponse answer)
                ? new String(answer.body()) : "";
    }

    @Test void acknowledgedWritesAndTheirAnswersSurviveARestart() {
        singleManager.write(1, "r1", create("web", 3));
        SingleManager again = new SingleManager(singleManager);
        again.run(5_000);
        assertTrue(again.manager.isLeading());
        assertEquals(3, again.manager.committed().tasks().size());
        again.write(9, "r1", create("web", 3));
        assertEquals(singleManager.answer(1).map(ManagerTest::body), again.answer(9)
                .map(ManagerTest::body));
        assertEquals(1, again.manager.committed().services().size());
    }

    @Test void readSeesEveryAcknowledgedWrite() {
        singleManager.write(1, "r1", create("web", 1));
        singleManager.read(2);
        View seen = singleManager.answer(2)
                .map(output -> output instanceof ManagerOutput.ReadView read
                        ? read.view() : View.empty()).orElseThrow();
        assertTrue(seen.serviceNamed("web").isPresent());
    }

    @Test void requestsBeforeTheElectionAreAnsweredAfterIt() {
        SingleManager again = new SingleManager(singleManager);
        again.syncsEachStep = false;
        again.read(1);
        again.write(2, "r1", create("web", 0));
        assertFalse(again.manager.isLeading());
        assertTrue(again.answer(1).isEmpty() && again.answer(2).isEmpty());
        again.syncsEachStep = true;
        again.sync();
        again.run(1_000);
        assertTrue(again.answer(1).filter(ManagerOutput.ReadView.class::isInstance).isPresent());
        assertEquals(1, again.manager.committed().services().size());
    }

    @Test void requestsWithoutALeaderGetAnErrorEventually() {
        SingleManager again = new SingleManager(singleManager);
        again.syncsEachStep = false;
        again.read(1);
        again.write(2, "r1", create("web", 0));
        again.run(TestManagers.REQUEST_MS + 1);
        assertEquals(503, again.answer(1).map(ManagerTest::statusOf).orElse(0));
        assertEquals(503, again.answer(2).map(ManagerTest::statusOf).orElse(0));
    }

    @Test void repeatedRequestHasTheRemainingTime() {
        SingleManager again = new SingleManager(singleManager);
        again.syncsEachStep = false;
        again.step(new ManagerInput.Read(1, again.now + 100));
        again.step(new ManagerInput.Write(2, "r1", create("web", 0), again.now + 100));
        again.run(100);
        assertEquals(503, again.answer(1).map(ManagerTest::statusOf).orElse(0));
        assertEquals(503, again.answer(2).map(ManagerTest::statusOf).orElse(0));
        singleManager.syncsEachStep = false;
        singleManager.write(3, "r3", create("db", 0));
        singleManager.step(new ManagerInput.Write(4, "r4", create("web", 0),
                singleManager.now + 100));
        singleManager.run(100);
        assertTrue(singleManager.answer(3).isEmpty());
        assertEquals(503, status(4));
    }

    private static int statusOf(ManagerOutput output) {
        return output instanceof ManagerOutput.NoLeader none ? none.answer().status() : 200;
    }

    @Test void readsFactsNameTheLeader() {
        singleManager.read(1);
        assertEquals(Optional.of(Optional.of(SingleManager.NODE)), singleManager.answer(1)
                .map(output ->
                        output instanceof ManagerOutput.ReadView read ? read.quorum().leader()
                        : Optional.empty()));
    }

    @Test void tasksArePlacedOnceTheAgentHasRegistered() {
        singleManager.write(1, "r1", create("web", 2));
        singleManager.run(200);
        assertTrue(singleManager.manager.committed().tasks().stream()
                .allMatch(task -> task.state() == TaskState.PENDING));
        receive(new AgentMessage.Register(singleManager.manager.committed().nodes().getFirst()
                .description()));
        assertEquals(Node.State.READY,
                singleManager.manager.committed().nodes().getFirst().status().state());
        assertEquals(2, singleManager.manager.committed().tasksOn(SingleManager.NODE).size());
        assertTrue(messagesToAgent(AgentMessage.AssignAll.class).stream()
                .anyMatch(all -> all.tasks().size() == 2));
    }

    @Test void agentsReceiveOnlyCommittedTasks() {
        receive(new AgentMessage.Register(singleManager.manager.committed().nodes().getFirst()
                .description()));
        singleManager.visible.clear();
        singleManager.syncsEachStep = false;
        singleManager.write(1, "r1", create("web", 2));
        singleManager.run(150);
        assertFalse(messagesToAgent(), "an agent was told of a task that may yet be lost");
        singleManager.syncsEachStep = true;
        singleManager.sync();
        singleManager.run(500);
        assertTrue(messagesToAgent());
    }

    @Test void fullAssignmentHasOnlyCommittedTasks() {
        receive(new AgentMessage.Register(singleManager.manager.committed().nodes().getFirst()
                .description()));
        String session = messagesToAgent(AgentMessage.Session.class).getLast().session();
        singleManager.syncsEachStep = false;
        singleManager.write(1, "r1", create("web", 2));
        receive(new AgentMessage.AssignmentsAck(session, 0));
        List<AgentMessage.AssignAll> all = messagesToAgent(AgentMessage.AssignAll.class);
        assertEquals(2, all.size());
        assertEquals(List.of(), all.getLast().tasks());
    }

    private <T extends AgentMessage> List<T> messagesToAgent(Class<T> type) {
        List<T> messages = new ArrayList<>();
        for (ManagerOutput output : singleManager.visible) {
            if (output instanceof ManagerOutput.SendToAgent sendToAgent
                    && type.isInstance(sendToAgent.message())) {
                messages.add(type.cast(sendToAgent.message()));
            }
        }
        return messages;
    }

    private boolean messagesToAgent() {
        return messagesToAgent(AgentMessage.AssignChanges.class).stream()
                .anyMatch(changes -> !changes.changed().isEmpty());
    }

    @Test void largeDecisionsOfTheLoopsAreSplit() {
        singleManager.write(1, "r1", create("web", spec("web", 500, 5_000)));
        assertEquals(201, status(1));
        assertEquals(500, singleManager.manager.committed().tasks().size());
        assertTrue(singleManager.manager.isLeading());
    }

    @Test void writeAboveTheEntryLimitIsRefusedWithTheLimit() {
        singleManager.write(1, "r1", create("web", spec("web", 1, 1_800_000)));
        assertEquals(413, status(1));
        assertTrue(singleManager.answer(1).map(ManagerTest::body).orElse("")
                .contains("1800000 bytes"));
        singleManager.write(2, "r2", create("web", spec("web", 3, 850_000)));
        assertEquals(201, status(2));
        assertEquals(3, singleManager.manager.committed().tasks().size());
    }

    @Test void changeAboveTheEntryLimitDoesNotBlockOthers() {
        Node.Description description = singleManager.manager.committed().nodes().getFirst()
                .description();
        receive(new AgentMessage.Register(new Node.Description("x".repeat(2 << 20),
                description.platform(), description.resources(), description.engine(),
                description.tlsInfo())));
        singleManager.write(1, "r1", create("web", 2));
        singleManager.run(2_000);
        assertEquals(201, status(1));
        assertEquals(2, singleManager.manager.committed().tasks().size());
        assertTrue(singleManager.visible.stream().anyMatch(output -> output instanceof
                ManagerOutput.Event(ManagerEvent.Refused _)));
    }

    @Test void snapshotIsTakenAtTheInterval() {
        SingleManager small = new SingleManager(5);
        small.write(1, "r1", create("web", 1));
        for (int i = 0; i < 6; i++) {
            small.write(10 + i, "q" + i, create("web" + i, 0));
        }
        assertTrue(small.visible.stream().anyMatch(output ->
                output instanceof ManagerOutput.TakeSnapshot cut
                && cut.meta().index() == cut.view().index()));
    }

    @Test void logThatOutgrowsItsShareOfTheHeapIsCutBeforeTheInterval() {
        SingleManager small = new SingleManager(10_000, 100_000);
        for (int i = 0; i < 30; i++) {
            small.write(10 + i, "q" + i, create("web" + i, 0));
        }
        List<ManagerOutput.TakeSnapshot> cuts = small.visible.stream()
                .filter(ManagerOutput.TakeSnapshot.class::isInstance)
                .map(ManagerOutput.TakeSnapshot.class::cast).toList();
        assertTrue(cuts.size() > 1 && cuts.size() < 15, "" + cuts.size());
        assertTrue(cuts.stream().allMatch(cut -> cut.kept() < 15));
    }

    @Test void replicasAreScaledWithoutTouchingTheOthers() {
        singleManager.write(1, "r1", create("web", 3));
        List<Task> before = singleManager.manager.committed().tasks();
        singleManager.write(2, "r2", (latestView, _) -> {
            Service web = latestView.serviceNamed("web").orElseThrow();
            Service changed = new Service(web.id(), web.version(), web.createdAt(),
                    web.updatedAt(), spec("web", 5), Optional.of(web.spec()), web.endpoint(),
                    Optional.empty(), Optional.empty(), web.specVersion());
            return new WriteResult.Propose(List.of(new Change.Update(changed)),
                    ApiResponse.empty(200));
        });
        assertEquals(200, status(2));
        TreeMap<String, Task> after = new TreeMap<>();
        singleManager.manager.committed().tasks().forEach(task -> after.put(task.key(), task));
        assertEquals(5, after.size());
        before.forEach(task -> assertEquals(task, after.get(task.key())));
    }
}
