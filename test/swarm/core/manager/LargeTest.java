package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.api.WriteResult;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// Many tasks with large specs. The changes that a control loop decides at once are too large for
/// one log entry, but all of them must be made.
final class LargeTest {
    private static final ServiceId WEB = new ServiceId("web");
    private static final NodeId WORKER = new NodeId("0000000000000000000000002");
    private static final int MESSAGE_BYTES = 700_000;
    private final SingleManager singleManager = new SingleManager(1_000_000);
    private long tokens;

    @Test void loopsSplitChangesThatExceedAnEntry() {
        for (int[] size : new int[][] {{300, 8_000}, {60, 40_000}}) {
            registerAgent();
            create(size[0], size[1]);
            assertEquals(size[0], placed().size(), "made and placed");
            runTasks(size[1]);
            assertEquals(size[0], count(TaskState.RUNNING));
            change(spec(size[0], size[1], "j"));
            runTasks(size[1]);
            assertEquals(size[0], placed().stream().filter(task -> task.state()
                    == TaskState.RUNNING && image(task).equals("j")).count(), "updated at once");
            List<Task> there = singleManager.manager.committed().tasksOn(WORKER).stream()
                    .filter(task -> task.state() == TaskState.RUNNING).toList();
            write(Change.Delete.of(singleManager.manager.committed().node(WORKER).orElseThrow()));
            assertTrue(there.stream()
                    .allMatch(task -> singleManager.manager.committed().task(task.id())
                            .filter(now -> now.state() != TaskState.ORPHANED).isEmpty()),
                    "orphaned");
            change(spec(0, size[1], "j"));
            runTasks(size[1]);
            singleManager.run(2_000);
            assertEquals(List.of(), placed());
            write(Change.Delete.of(singleManager.manager.committed().service(WEB).orElseThrow()));
        }
        assertTrue(singleManager.manager.isLeading());
        assertTrue(singleManager.log.stream()
                .allMatch(entry -> entry.data().length <= EncodedCommand.BYTES_MAX));
    }

    /// The loops start once raft's first entry is synced. If the manager misses that moment, its
    /// deadline makes it check again.
    @Test void controlLoopsStartWhenRaftLeads() {
        SingleManager back = new SingleManager(singleManager);
        back.syncsEachStep = false;
        for (int i = 0; i < 50; i++) {
            back.run(100);
            if (!back.manager.hearsLeader()) {
                back.sync();
            }
            assertTrue(back.manager.deadline(back.now) < Long.MAX_VALUE, "nothing is due");
        }
        assertFalse(back.manager.isLeading());
        assertTrue(back.manager.hearsLeader());
    }

    /// After a restart, the manager gets its whole log at once. Between the steps it answers the
    /// other managers, so that it does not count as lost. A read that arrives meanwhile waits until
    /// the whole log is applied.
    @Test void replayAtTheStartIsDoneInSteps() {
        int many = 100;
        create(0, 6_000);
        for (int i = 0; i < many; i++) {
            change(spec(0, 6_000, "i" + i));
        }
        SingleManager back = new SingleManager(singleManager);
        back.read(1);
        back.run(5_000);
        assertTrue(back.appliedPerStepMax < many / 4, back.appliedPerStepMax
                + " entries in one step");
        assertTrue(back.answer(1).orElseThrow() instanceof ManagerOutput.ReadView read
                && read.view().service(WEB).orElseThrow().spec().equals(spec(0, 6_000,
                "i" + (many - 1))), "the read has all of it");
    }

    /// A read of the manager's own view shows the whole log while no leader is known. The replay
    /// for it must not delay the election.
    @Test void replayForAStaleReadIsDoneInSteps() {
        create(0, 6_000);
        for (int i = 0; i < 100; i++) {
            change(spec(0, 6_000, "i" + i));
        }
        SingleManager back = new SingleManager(singleManager);
        back.syncsEachStep = false;
        assertEquals(List.of(),
                back.manager.step(back.now, Instant.EPOCH, new ManagerInput.StaleRead(1)));
        back.run(0);
        assertTrue(back.answer(1).orElseThrow() instanceof ManagerOutput.ReadView read
                && read.view().service(WEB).orElseThrow().spec().equals(spec(0, 6_000, "i99")));
    }

    private List<Task> placed() {
        return singleManager.manager.committed().tasks().stream().filter(task ->
                !task.desiredState().after(TaskState.RUNNING) && task.nodeId().isPresent())
                .toList();
    }

    private long count(TaskState state) {
        return placed().stream().filter(task -> task.state() == state).count();
    }

    private static String image(Task task) {
        return task.spec().container().image();
    }

    private void write(Change... changes) {
        tokens++;
        singleManager.write(tokens, "r" + tokens, (_, _) ->
                new WriteResult.Propose(List.of(changes), ApiResponse.empty(200)));
        assertTrue(singleManager.answer(tokens)
                .filter(output -> output instanceof ManagerOutput.Answer(
                        var _, ApiResponse answer) && answer.status() == 200)
                .isPresent(), "written");
    }

    private void create(int replicas, int bytes) {
        ServiceSpec spec = spec(replicas, bytes, "i");
        write(new Change.Create(new Service(WEB, Version.NONE, Instant.EPOCH,
                Instant.EPOCH, spec, Optional.empty(), Service.Endpoint.NONE,
                Optional.empty(), Optional.empty(), Version.NONE)));
    }

    private void change(ServiceSpec spec) {
        write(new Change.Update(singleManager.manager.committed().service(WEB).orElseThrow()
                .withSpec(spec, Optional.empty())));
    }

    private static ServiceSpec spec(int replicas, int bytes, String image) {
        try {
            return RecordCodec.fromBytes(ServiceSpec.class, ("""
                {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"IMAGE","Env":["A=PAD"]}},
                 "UpdateConfig":{"Parallelism":0},"Mode":{"Replicated":{"Replicas":COUNT}}}""")
                    .replace("IMAGE", image).replace("PAD", "x".repeat(bytes))
                    .replace("COUNT", Integer.toString(replicas)).getBytes());
        } catch (JsonException e) {
            throw new AssertionError(e);
        }
    }

    /// Registers a worker and the manager's own node.
    private void registerAgent() {
        Node first = singleManager.manager.committed().node(SingleManager.NODE).orElseThrow();
        Node node = first.withStatus(new Node.Status(Node.State.READY, "", "127.0.0.1"));
        write(new Change.Update(node));
        write(new Change.Create(new Node(WORKER, Version.NONE, first.createdAt(),
                first.updatedAt(), new Node.Spec("", new TreeMap<>(), Node.Role.WORKER,
                        Node.Availability.ACTIVE), first.description(), node.status(),
                Optional.empty())));
    }

    /// Has all agents report the desired state of their tasks, in messages with a
    /// limited number of tasks.
    private void runTasks(int bytes) {
        List<Change> changes = sentToAgent(bytes);
        while (!changes.isEmpty()) {
            write(changes.toArray(Change[]::new));
            changes = sentToAgent(bytes);
        }
    }

    private List<Change> sentToAgent(int bytes) {
        return singleManager.manager.committed().tasks().stream()
                .flatMap(task -> next(task).stream().<Change>map(state -> new Change.Update(
                        task.withStatus(task.status().withState(Instant.EPOCH, state, "")))))
                .limit(MESSAGE_BYTES / bytes).toList();
    }

    private static Optional<TaskState> next(Task task) {
        TaskState wanted = task.desiredState().after(TaskState.RUNNING) ? TaskState.SHUTDOWN
                : task.desiredState();
        return Optional.of(wanted).filter(state -> state.after(task.state())
                && !task.state().before(TaskState.ASSIGNED) && !task.state().terminal());
    }
}
