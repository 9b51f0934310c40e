package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.api.Route;
import swarm.core.model.NodeId;
import swarm.io.disk.StateDir;

/// A host crashes after each write of `leave`, completes the leave, and joins again. It keeps its
/// id, unless that may be the id of another host.
class LeaveCrashSlow {
    private final Path dir;
    /// The state directory of the host that leaves.
    private final Path state;
    @AutoClose private final LoopbackNode manager;

    LeaveCrashSlow(@TempDir Path dir) throws IOException {
        this.dir = dir;
        state = dir.resolve("host");
        new LoopbackNode(dir.resolve("manager")).init().close();
        RecordedWrites.copy(dir.resolve("manager"), dir.resolve("clone"));
        manager = startedAtNewAddress(dir.resolve("manager"));
    }

    @Test void workerKeepsItsId() throws IOException, InterruptedException {
        new LoopbackNode(state).joinAsWorker(manager).close();
        assertEquals("[+leave-sent, +leftovers.json, +leaving, -node.json, -leaving]",
                crashAfterEachWrite(true, _ -> true));
    }

    /// As with a copy of a whole machine, only the managers' refusal shows this one.
    @Test void refusedCopyGetsANewId() throws IOException, InterruptedException {
        Path worker = dir.resolve("worker");
        new LoopbackNode(worker).joinAsWorker(manager).close();
        Files.delete(RecordedWrites.copy(worker, state).resolve(StateDir.ORIGIN));
        try (LoopbackNode original = started(worker)) {
            Lab.await("the original has its session", original.member()::inSession);
            started(state).close();
            assertEquals("[+origin.json, +leftovers.json, +leaving, -node.json, -leaving, "
                    + "-node.key]", crashAfterEachWrite(false, SwarmNode::refused));
        }
    }

    @Test void forcedManagerBesideARivalGetsANewId() throws IOException, InterruptedException {
        forcedBesideRival().close();
        assertEquals("[+leave-sent, +leftovers.json, +origin.json, +leaving, -node.json, "
                + "-leaving, -node.key]", crashAfterEachWrite(false, _ -> true));
    }

    @Test void daemonThatCompletesTheLeaveOfAForcedManagerDropsItsKey() throws IOException {
        try (LoopbackNode second = new LoopbackNode(dir.resolve("second"))) {
            try (LoopbackNode forced = forcedBesideRival()) {
                second.joinAsManager(forced);
                assertTrue(new SwarmLeave(forced.member(), forced.member().local()).announce());
            }
            try (LoopbackNode host = started(state)) {
                Lab.await("the leave is completed", () -> host.lifecycle.member().isEmpty());
                assertNotEquals(manager.id(), host.joinAsWorker(manager).id());
            }
        }
    }

    /// Returns a clone of the manager that has forced a new cluster, and has refused the old one.
    private LoopbackNode forcedBesideRival() throws IOException {
        LoopbackNode clone = startedAtNewAddress(Files.move(dir.resolve("clone"), state));
        clone.perform(new Route.Init(clone.address, clone.address, "", 0, true, Optional.empty(),
                false, Optional.empty(), List.of(), 0));
        clone.credentials().epochs().refuse(manager.credentials().epochs().epoch());
        return clone;
    }

    /// Checks each crash of the stopped host's leave, and returns the writes whose order matters.
    /// A member leaves once it is `ready`.
    private String crashAfterEachWrite(boolean keepsId, Predicate<SwarmNode> ready)
            throws IOException, InterruptedException {
        Path before = RecordedWrites.copy(state, dir.resolve("before"));
        NodeId id;
        RecordedWrites leave;
        try (LoopbackNode host = started(state)) {
            id = host.id();
            Lab.await("the node may leave", () -> ready.test(host.member()));
            leave = RecordedWrites.of(state, host::leave);
        }
        for (int count = firstOwnWrite(leave) + 1; count <= leave.writes().size(); count++) {
            leave.crashAfter(count, before);
            String crash = "after " + leave.writes().subList(0, count);
            try (LoopbackNode host = started(state)) {
                Lab.await(crash, () -> host.lifecycle.member().stream().allMatch(ready));
                // This is refused if the daemon has completed the leave by itself.
                host.lifecycle.perform(new Route.Leave(true));
                assertFalse(Files.exists(state.resolve(StateDir.CERTIFICATE)), crash);
                assertEquals(200, host.lifecycle.perform(host.joining(manager,
                        manager.cluster().joinTokens().worker())).status(), crash);
                assertEquals(keepsId, host.id().equals(id), crash);
                host.leave();
            }
        }
        return leave.writes().stream().filter(LeaveCrashSlow::isOrdered).toList().toString();
    }

    /// The agent may save a file of its own before the leave has begun.
    private static int firstOwnWrite(RecordedWrites leave) {
        return (int) leave.writes().stream().takeWhile(write -> !isOrdered(write)).count();
    }

    private static boolean isOrdered(RecordedWrites.Write write) {
        return write.toString()
                .matches("\\+(leave-sent|leftovers.json)|.(origin.json|leaving|node.(json|key))");
    }

    private static LoopbackNode started(Path state) throws IOException {
        LoopbackNode node = new LoopbackNode(state);
        node.lifecycle.resume("", "");
        return node;
    }

    private static LoopbackNode startedAtNewAddress(Path state) throws IOException {
        LoopbackNode node = new LoopbackNode(state);
        node.lifecycle.resume(node.address, node.address);
        assertTrue(node.member().awaitReady(Lab.PATIENCE_S * 1_000));
        return node;
    }
}
