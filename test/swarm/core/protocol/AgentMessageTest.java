package swarm.core.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.Fuzz;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Fence;
import swarm.core.model.LogOptions;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.PortConfig;
import swarm.core.model.Resources;
import swarm.core.model.RestartPolicy;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.TlsInfo;
import swarm.core.model.Volume;
import swarm.json.JsonException;
import swarm.json.Since;

/// Messages as frames: everything is preserved, and frames that are not messages are refused.
class AgentMessageTest {
    /// Maximum size of a frame.
    private static final int FRAME_BYTES_MAX = 64 << 20;

    private static final Instant AT = Instant.parse("2026-01-02T03:04:05.000000006Z");

    @Test
    void everyMessageToTheManagerIsReadBack() throws JsonException {
        Node.Description description = new Node.Description("host",
                new Placement.Platform("x86_64", "linux"), new Resources(4, 1 << 30),
                new Node.Engine("29.1", new TreeMap<>(), List.of(new Node.Plugin("Log", "local"))),
                new TlsInfo("root", "c3ViamVjdA==", "a2V5"));
        TaskStatus failed = TaskStatus.of(AT, TaskState.FAILED, "task: non-zero exit (7)")
                .withRun(3);
        List<AgentMessage.ToManager> all = List.of(
                new AgentMessage.Register(description, "0.15.0"),
                TestMessages.heartbeat("s"),
                new AgentMessage.UpdateDescription("s", description),
                new AgentMessage.UpdateTaskStatus("s", 9, List.of(
                        new AgentMessage.StatusReport(new TaskId("t1"), failed),
                        new AgentMessage.StatusReport(new TaskId("t2"), failed.withAppliedAt(AT)))),
                new AgentMessage.AssignmentsAck("s", 0),
                new AgentMessage.RoutesApplied("s", 4),
                new AgentMessage.HostsProbed("s", List.of(new NodeId("n2")), List.of()),
                new AgentMessage.UpdateVolumes("s",
                        new TreeMap<>(Map.of("rows",
                                new Volume.Driver("local", 7, true, false, false)))),
                new AgentMessage.NoImage("stream"));
        for (AgentMessage.ToManager message : all) {
            assertEquals(message, AgentMessage.ToManager.fromBytes(message.toBytes(Since.RELEASE)));
        }
        assertEquals(AgentMessage.ToManager.class.getPermittedSubclasses().length, all.size());
    }

    @Test
    void everyMessageToTheAgentIsReadBack() throws JsonException {
        List<AgentMessage.ToAgent> all = List.of(
                new AgentMessage.Session("s", new NodeId("n1"), 1_000),
                new AgentMessage.HeartbeatAck("s", 5_000),
                new AgentMessage.TaskStatusAck("s", 9),
                new AgentMessage.SessionRefused("s", "session invalid", true),
                new AgentMessage.NotLeader("s", "10.0.0.2:2377"),
                new AgentMessage.RoleAndManagers("s", Node.Role.MANAGER, List.of("a:1", "b:2")),
                new AgentMessage.RootCertificate("-----BEGIN CERTIFICATE-----\n", "key"),
                new AgentMessage.Peers(false, List.of(TestObjects.peer(1, false)),
                        List.of(new NodeId("n2")), true),
                new AgentMessage.PortBackends(true,
                List.of(new Backend(new TaskId("t1"), "web.1.t1",
                        "10.0.0.2", List.of(new PortConfig("", "tcp", 40_001, 80,
                                Optional.of(PortConfig.PublishMode.INGRESS))))),
                List.of(new TaskId("t2"))),
                new AgentMessage.Networks(false, 4_789, List.of(new AgentMessage.NetworkUpdate(
                        "net", Optional.empty(), List.of(new NetworkEndpoint(new TaskId("t1"),
                        "10.0.1.3", new NodeId("n1"), "10.0.0.2", List.of("web.1.t1"),
                        List.of("web"), "10.0.1.2", List.of("9.9.9.9"), true, false, false)),
                        List.of(new TaskId("t2"))))),
                new AgentMessage.AssignAll("s", 1, List.of(full("t1", 10), full("t2", 0))),
                new AgentMessage.SubscribeLogs("stream", "10.0.0.2:2377",
                List.of(new AgentMessage.LogSource(
                        new TaskId("t1"), new ServiceId("s1"), "c1")),
                new LogOptions(true, false, true, false, "1", "2", "all", true)),
                new AgentMessage.ConfirmRoutes("s", 4),
                new AgentMessage.ProbeHosts("s", List.of(new NodeId("n2"))),
                new AgentMessage.KeepNotes(List.of("new"), List.of("old")),
                new AgentMessage.SetFences(List.of(new Fence(new TaskId("t1"), 8_000))),
                new AgentMessage.StillRouted("s", List.of(new TaskId("t1"))),
                new AgentMessage.ServeContainer("stream", "10.0.0.2:2377", "node1"),
                new AgentMessage.SendVolume("stream", "10.0.0.2:2377", "rows", Optional.empty()),
                new AgentMessage.SendImage("stream", "10.0.0.2:2377", "app:1", false),
                new AgentMessage.AssignChanges("s", 2, List.of(full("t1", 1)),
                        List.of(new TaskId("t3"))));
        for (AgentMessage.ToAgent message : all) {
            assertEquals(message, AgentMessage.ToAgent.fromBytes(message.toBytes(Since.RELEASE)));
        }
        AgentMessage.ToAgent needed =
                new AgentMessage.AssignDependency("s", 3, TestObjects.secret("k", "word"));
        byte[] frame = needed.toBytes(Since.RELEASE);
        assertArrayEquals(frame,
                AgentMessage.ToAgent.fromBytes(frame).toBytes(Since.RELEASE));
        assertEquals(AgentMessage.ToAgent.class.getPermittedSubclasses().length, all.size() + 1);
    }

    @Test
    void allTasksOfABusyNodeFitIntoAFrame() throws JsonException {
        List<Task> tasks = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            tasks.add(full("t" + i, 5_000));
        }
        AgentMessage.ToAgent message = new AgentMessage.AssignAll("s", 1, tasks);
        byte[] frame = message.toBytes(Since.RELEASE);
        assertTrue(frame.length < FRAME_BYTES_MAX, "bytes: " + frame.length);
        assertEquals(message, AgentMessage.ToAgent.fromBytes(frame));
    }

    @Test
    void malformedMessagesAreRefused() {
        for (String bytes : List.of("", "{}", "null", "[]", "{\"Heartbeat\"", "\u0000",
                "{\"Session\":{\"Session\":\"s\"}}", "{\"Assigned\":{\"Number\":\"one\"}}",
                "{\"Heartbeat\":{\"Session\":\"s\"},\"Assigned\":{\"Session\":\"s\"}}")) {
            assertThrows(JsonException.class, () -> AgentMessage.ToManager.fromBytes(
                    bytes.getBytes(StandardCharsets.UTF_8)), bytes);
        }
        assertThrows(JsonException.class, () -> AgentMessage.ToAgent.fromBytes(
                TestMessages.heartbeat("s").toBytes(Since.RELEASE)),
                "a message of the other side");
    }

    @Test
    void damagedMessagesAreReadOrRefused() {
        Random random = Fuzz.random(6);
        byte[] whole = new AgentMessage.AssignAll("s", 1, List.of(full("t", 10)))
                .toBytes(Since.RELEASE);
        int refused = 0;
        for (int i = 0; i < Fuzz.rounds(); i++) {
            byte[] bytes = Fuzz.damaged(whole, random);
            try {
                AgentMessage.ToAgent.fromBytes(bytes);
            } catch (JsonException damage) {
                refused++;
            }
        }
        assertTrue(refused > Fuzz.rounds() / 10, "refused " + refused);
    }

    /// Returns a task with a value in most fields, and this many bytes of environment.
    private static Task full(String id, int bytes) {
        ContainerSpec spec =
                TestObjects.fullContainer().withEnv(List.of("BIG=" + "x".repeat(bytes)));
        return TestObjects.task(id, "n1", spec, RestartPolicy.DEFAULTS)
                .withStatus(TaskStatus.of(AT, TaskState.RUNNING, "started").withAppliedAt(AT));
    }
}
