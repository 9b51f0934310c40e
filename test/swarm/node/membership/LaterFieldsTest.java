package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sim.SimDisk;
import sim.SiteRoutes;
import sim.TestObjects;
import swarm.core.agent.SavedTasks;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.protocol.ManagerAddress;
import swarm.core.roles.SavedEpoch;
import swarm.core.routes.SavedRoutes;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.runtime.EventLog;

/// A node returns from a later release, which has added a field to each of its files.
class LaterFieldsTest {
    private static final NodeState MANAGER =
            new NodeState(new NodeId("n1"), "c", 1, 2, "10.0.0.1", 2_377, "0.0.0.0:2377");

    private final StateFiles files = new StateFiles(new SimDisk(1));
    private final List<String> reports = new ArrayList<>();

    private static byte[] withLaterField(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replaceFirst("\\{", "{\"Later\":\"set\",")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static void addLaterField(StateFiles files, String name) throws IOException {
        files.replace(name, withLaterField(files.read(name).orElseThrow()));
    }

    @Test void nodeKeepsItsMembershipAndItsManagers() throws IOException {
        MANAGER.write(files);
        addLaterField(files, StateDir.NODE);
        assertEquals(Optional.of(MANAGER), NodeState.read(files, true, reports::add));
        try (EventLog log = new EventLog(System.err, false, _ -> { })) {
            RemoteManagers.open(files, log).replace(List.of(new ManagerAddress(1, "a")));
            addLaterField(files, StateDir.MANAGERS);
            assertEquals(List.of("a"), RemoteManagers.open(files, log).addresses());
        }
    }

    private void damageName(String file, String field) throws IOException {
        String text = new String(files.read(file).orElseThrow(), StandardCharsets.UTF_8);
        files.replace(file, text.replace('"' + field + '"', "\"Damaged\"")
                .getBytes(StandardCharsets.UTF_8));
    }

    private static void assertRefused(String file, Executable reading) {
        String message = assertThrows(IOException.class, reading).getMessage();
        assertTrue(message.matches(".*" + file + " is damaged .*Damaged: unknown.*"), message);
    }

    /// Without its raft id a manager would start as a worker, which deletes the log.
    @Test void damagedNameInTheMembershipIsNoLaterField() throws IOException {
        for (String field : List.of("RaftId", "Node", "Cluster", "Addr", "Port", "Listen")) {
            MANAGER.write(files);
            damageName(StateDir.NODE, field);
            assertRefused(StateDir.NODE, () -> NodeState.read(files, true, reports::add));
        }
    }

    @Test void damagedNameAmongTheManagersIsNoLaterField() throws IOException {
        try (EventLog log = new EventLog(System.err, false, _ -> { })) {
            for (String field : List.of("Managers", "Addr")) {
                files.replace(StateDir.MANAGERS,
                        RemoteManagers.bytes(List.of(new ManagerAddress(1, "a"))));
                damageName(StateDir.MANAGERS, field);
                assertRefused(StateDir.MANAGERS, () -> RemoteManagers.open(files, log));
            }
        }
    }

    /// Without this field, the containers' traffic takes the advertised address.
    @Test void damagedNameOfAnOptionalFieldIsReported() throws IOException {
        new NodeState(MANAGER.node(), "c", 1, 2, "10.0.0.1", 2_377, MANAGER.listen(), "10.9.0.1")
                .write(files);
        damageName(StateDir.NODE, "DataPathAddr");
        NodeState.read(files, true, reports::add);
        assertTrue(reports.toString().contains("node.json is ignored (Damaged"), "" + reports);
    }

    @Test void workerKeepsItsMembership() throws IOException {
        NodeState worker = MANAGER.withRaftId(0);
        worker.write(files);
        assertEquals(Optional.of(worker), NodeState.read(files, true, reports::add),
                "a demotion was cut short");
        assertEquals(List.of(), reports);
        addLaterField(files, StateDir.NODE);
        assertEquals(Optional.of(worker), NodeState.read(files, false, reports::add));
    }

    @Test void nodeKeepsItsTasksAndRoutes() throws JsonException {
        Task task = TestObjects.task("t1", "n1");
        SavedTasks tasks =
                new SavedTasks(List.of(new SavedTasks.SavedTask(task, task.status(), "boot")));
        assertEquals(tasks, SavedTasks.fromBytes(withLaterField(tasks.toBytes())));
        byte[] routes = new SiteRoutes(10).all().toBytes();
        assertEquals(SavedRoutes.fromBytes(routes), SavedRoutes.fromBytes(withLaterField(routes)));
    }

    @Test void copyIsStillRecognized(@TempDir Path scratch) throws IOException {
        try (StateDir dir = StateDir.open(scratch.resolve("state"))) {
            Origin elsewhere = new Origin("another machine", dir.inode(), "host", List.of());
            dir.files().replace(StateDir.ORIGIN,
                    withLaterField(RecordCodec.toBytes(elsewhere, JsonView.LOG)));
            assertTrue(Origin.isCopy(dir));
        }
    }

    @Test void epochIsRefused() throws IOException {
        files.replace(StateDir.EPOCH,
                withLaterField(RecordCodec.toBytes(SavedEpoch.NONE, JsonView.LOG)));
        IOException refusal =
                assertThrows(IOException.class, () -> NodeFiles.openEpochs(files, () -> { }));
        assertTrue(refusal.getMessage().contains("Later"), refusal.getMessage());
    }
}
