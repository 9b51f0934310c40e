package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.DeclaredVolumes;
import swarm.core.engine.EngineCall;
import swarm.core.model.GenericResource;
import swarm.core.model.HostSettings;
import swarm.core.model.MountTable;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskSpec;
import swarm.io.engine.FileAccess;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Containers in Docker's JSON. `test/golden/engine` has a task's spec that uses every field, and
/// the request with which Docker's own executor would create its container.
class ContainerJsonTest {
    private static final Path GOLDEN = TestPaths.dir().resolve("golden/engine");

    @Test
    void everyFieldOfATaskIsPassedToTheContainer() throws IOException, JsonException {
        TaskSpec task = RecordCodec.fromJson(TaskSpec.class, golden("everything.json"),
                JsonView.API);
        List<PortConfig> ports = List.of(port("tcp", 81, 8086), port("", 81, 0),
                port("UDP", 53, 5353));
        Json.Obj made = created(request(task, ports), false);
        assertEquals(golden("everything-created.json").pretty(), made.pretty());
    }

    @Test
    void absentFieldsAreLeftToTheImageAndTheEngine() throws JsonException {
        TaskSpec task = RecordCodec.fromJson(TaskSpec.class, Json.parse(
                "{\"ContainerSpec\":{\"Image\":\"web\"},\"ForceUpdate\":0}"), JsonView.API);
        Json.Obj made = created(request(task, List.of()), false);
        for (String absent : List.of("Cmd", "Entrypoint", "Hostname", "User", "WorkingDir",
                "StopSignal", "Healthcheck", "ExposedPorts")) {
            assertFalse(made.find(absent).isPresent(), absent);
        }
        for (String absent : List.of("Init", "PortBindings", "LogConfig", "Memory", "PidsLimit",
                "Isolation", "RestartPolicy", "Binds")) {
            assertFalse(made.obj("HostConfig").find(absent).isPresent(), absent);
        }
    }

    @Test
    void filesAreOwnedAndLabelledAsTheEnginesContainersNeedThem() throws JsonException {
        String root = "\"DockerRootDir\":\"/var/lib/docker/231072.231073\"";
        assertEquals(FileAccess.SAME, FileAccess.of(Json.parse("{" + root + "}").asObj()));
        assertEquals(new FileAccess(231_072, 231_073, true), FileAccess.of(Json.parse("{" + root
                + ",\"SecurityOptions\":[\"name=selinux\",\"name=userns\"]}").asObj()));
        EngineCall.ContainerRequest plain = request(RecordCodec.fromJson(TaskSpec.class,
                Json.parse("{\"ContainerSpec\":{\"Image\":\"web\"}}"), JsonView.API), List.of());
        EngineCall.ContainerRequest request = new EngineCall.ContainerRequest(plain.name(),
                plain.spec(), plain.labels(), plain.resources(), plain.logDriver(),
                plain.hostPorts(),
                "", "", List.of(),
                List.of(new EngineCall.ContainerFile("/run/secrets/key", "", "", 0400,
                        new byte[1])), HostSettings.NONE);
        Json.Obj host = created(request, true).obj("HostConfig");
        assertEquals("[\"/f/run/secrets/key:/run/secrets/key:ro,Z\"]",
                host.find("Binds").orElseThrow().text());
    }

    @Test
    void listShowsUnhealthyContainers() throws JsonException {
        for (String[] pair : new String[][] {{"Up 2 hours (unhealthy)", "Optional[UNHEALTHY]"},
                {"Up 2 hours (healthy)", "Optional.empty"}, {"Up 2 hours", "Optional.empty"}}) {
            assertEquals(pair[1], ContainerJson.listed(Json.parse("{\"Id\":\"1\",\"State\":"
                    + "\"running\",\"Status\":\"" + pair[0] + "\"}").asObj()).health().toString());
        }
    }

    @Test
    void aContainerIsReadWithItsHealthPortsAndTimes() throws IOException, JsonException {
        Container container = ContainerJson.inspected(golden("inspected.json"));
        assertEquals("web.1.z9309ptr9v1itjdfpywae0gg9", container.name());
        assertEquals(Container.State.RUNNING, container.state());
        assertEquals(4711, container.pid());
        assertEquals(Optional.of(Container.Health.STARTING), container.health());
        assertEquals(Optional.of(Instant.parse("2026-11-22T20:36:36.386084378Z")),
                ContainerJson.time("2026-11-22T20:36:36.386084378Z"));
        assertEquals(Optional.empty(), ContainerJson.time("0001-01-01T00:00:00Z"));
        assertEquals("{a=1, com.docker.swarm.task=}", container.labels().toString());
        assertEquals(List.of(port("tcp", 80, 32768), port("tcp", 80, 8080)), container.ports());
    }

    /// Both ports are bound on all interfaces: one is published on the host,
    /// one is for the other nodes.
    @Test
    void portForOtherNodesIsFoundWithoutTheNodesAddress()
            throws JsonException {
        Container container = ContainerJson.inspected(Json.parse("""
                {"HostConfig": {"PortBindings": {"80/tcp": [
                    {"HostIp": "", "HostPort": "8080"}, {"HostIp": "0.0.0.0", "HostPort": ""}]}},
                 "NetworkSettings": {"Ports": {"80/tcp": [
                    {"HostIp": "0.0.0.0", "HostPort": "8080"}, {"HostIp": "::", "HostPort": "8080"},
                    {"HostIp": "0.0.0.0", "HostPort": "32768"}]}}}""").asObj());
        assertEquals(List.of(port("tcp", 80, 8080), new PortConfig("", "tcp", 80, 32768,
                Optional.of(PortConfig.PublishMode.INGRESS))), container.ports());
    }

    @Test
    void rangeOfOnePortIsForTheOtherNodes() throws JsonException {
        Container container = ContainerJson.inspected(Json.parse("""
                {"HostConfig": {"PortBindings": {"80/tcp": [
                    {"HostIp": "0.0.0.0", "HostPort": "40001-40001"}]}},
                 "NetworkSettings": {"Ports": {"80/tcp": [
                    {"HostIp": "0.0.0.0", "HostPort": "40001"}]}}}""").asObj());
        assertEquals(List.of(new PortConfig("", "tcp", 80, 40_001,
                Optional.of(PortConfig.PublishMode.INGRESS))), container.ports());
    }

    @Test
    void everyStateOfAContainerIsKnown() throws JsonException {
        for (Container.State state : Container.State.values()) {
            String word = state.name().toLowerCase(Locale.ROOT);
            assertEquals(state, ContainerJson.inspected(Json.parse("{\"State\":{\"Status\":\""
                    + word + "\"}}").asObj()).state());
            assertEquals(state, ContainerJson.listed(Json.parse("{\"State\":\"" + word + "\"}")
                    .asObj()).state());
        }
    }

    @Test
    void engineIsDescribed() throws JsonException {
        Json.Obj info = Json.parse("""
                {"ServerVersion": "20.10.24", "Architecture": "x86_64", "OSType": "linux",
                 "GenericResources": [{"NamedResourceSpec": {"Kind": "gpu", "Value": "a"}},
                     {"DiscreteResourceSpec": {"Kind": "ssd", "Value": 3}}],
                 "NCPU": 4, "MemTotal": 1024, "Labels": ["disk=ssd", "odd", "a=b=c"],
                 "Plugins": {"Volume": ["local"], "Network": ["macvlan", "bridge"],
                     "Authorization": null, "Log": ["syslog", "json-file"]},
                 "Swarm": {"LocalNodeState": "inactive"}}""").asObj();
        EngineAnswer.Described described =
                (EngineAnswer.Described) EngineInfo.described(info, "unix:///x", List.of(),
                        MountTable.EMPTY, "");
        assertEquals(4_000_000_000L, described.resources().nanoCpus());
        assertEquals(List.of(GenericResource.of("gpu", "a"), GenericResource.of("ssd", 3)),
                described.resources().genericResources());
        assertEquals("{a=b=c, disk=ssd}", described.engine().labels().toString());
        assertEquals("[Log json-file, Log swarm-run, Log syslog, Network bridge, Network macvlan, "
                + "Volume local]",
                described.engine().plugins().stream().map(p -> p.type() + " " + p.name()).toList()
                .toString());
        assertTrue(EngineInfo.described(info.with("Swarm", Json.obj().with("LocalNodeState",
                "active")), "unix:///x", List.of(), MountTable.EMPTY, "")
                instanceof EngineAnswer.Failed);
    }

    @Test void swapIsGivenBesideTheMemoryLimit() throws JsonException {
        for (String[] row : new String[][] {{"-1", "-1"}, {"0", "64000000"}, {"1", "64000001"}}) {
            TaskSpec task = RecordCodec.fromJson(TaskSpec.class, Json.parse("{\"ContainerSpec\":{"
                    + "\"Image\":\"i\"},\"Resources\":{\"Limits\":{\"MemoryBytes\":64000000},"
                    + "\"SwapBytes\":" + row[0] + ",\"MemorySwappiness\":0}}"), JsonView.API);
            Json.Obj host = created(request(task, List.of()), false)
                    .obj("HostConfig");
            assertEquals(row[1], host.find("MemorySwap").orElseThrow().text());
            assertEquals("0", host.find("MemorySwappiness").orElseThrow().text());
        }
    }

    @Test void privilegesAreTheSecurityOptionsOfTheContainer() throws JsonException {
        for (String[] row : new String[][] {
                {"\"SELinuxContext\":{\"Disable\":true}", "label=disable"},
                {"\"SELinuxContext\":{\"User\":\"u\",\"Role\":\"r\",\"Type\":\"t\","
                        + "\"Level\":\"s0:c1,c2\"}", "label=user:u\",\"label=role:r\","
                        + "\"label=type:t\",\"label=level:s0:c1,c2"},
                {"\"Seccomp\":{\"Mode\":\"unconfined\"}", "seccomp=unconfined"},
                {"\"Seccomp\":{\"Mode\":\"custom\",\"Profile\":\"e30=\"}", "seccomp={}"},
                {"\"Seccomp\":{\"Mode\":\"default\"},\"AppArmor\":{\"Mode\":\"disabled\"}",
                        "apparmor=unconfined"},
                {"\"NoNewPrivileges\":true", "no-new-privileges=true"}}) {
            TaskSpec task = RecordCodec.fromJson(TaskSpec.class, Json.parse("{\"ContainerSpec\":{"
                    + "\"Image\":\"i\",\"Privileges\":{" + row[0] + "}}}"), JsonView.API);
            assertEquals("[\"" + row[1] + "\"]", created(request(task, List.of()), false)
                    .obj("HostConfig").find("SecurityOpt").orElseThrow()
                    .text());
        }
    }

    private static Json.Obj created(EngineCall.ContainerRequest request, boolean labelled) {
        return ContainerJson.create(request, new ContainerJson.Local(request.spec().image(),
                Path.of("/f"), labelled, List.of(""), Json.obj(),
                new SharedSocket.Access(request.spec().mounts(), request.spec().groups())),
                DeclaredVolumes.NONE);
    }

    private static PortConfig port(String protocol, long target, long published) {
        return new PortConfig("", protocol, target, published,
                Optional.of(PortConfig.PublishMode.HOST));
    }

    private static EngineCall.ContainerRequest request(TaskSpec task, List<PortConfig> ports) {
        SortedMap<String, String> labels = new TreeMap<>(task.container().labels());
        return new EngineCall.ContainerRequest("web.1.x", task.container(), labels,
                task.resources(), task.logDriver(), ports,
                "10.0.0.7", "default", List.of(), List.of(), HostSettings.NONE);
    }

    private static Json.Obj golden(String name) throws IOException, JsonException {
        return Json.parse(Files.readAllBytes(GOLDEN.resolve(name))).asObj();
    }
}
