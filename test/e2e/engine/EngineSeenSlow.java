package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.json.Json;

/// The messages about a failing engine, as in the table of swarm(1): the node reports the problem,
/// tasks show why they wait, and everything recovers when the engine does.
class EngineSeenSlow {
    private FakeEngine fake;
    private EngineProxy proxy;
    private Lab lab;
    private ApiClient api;

    @BeforeEach
    void begin() throws IOException {
        fake = new FakeEngine();
        be("1.0", "inactive");
        fake.json("GET /containers/json", 200, "[]").answer("GET /events", "HTTP/1.1 200 OK\r\n"
                + "Transfer-Encoding: chunked\r\n\r\n" + FakeEngine.HANG);
        proxy = new EngineProxy(fake.host());
        lab = Lab.ofContainers(proxy.host());
    }

    @AfterEach
    void end() throws IOException {
        if (api != null) {
            api.close();
        }
        proxy.set(EngineProxy.Condition.FAILS);
        lab.close();
        proxy.close();
        fake.close();
    }

    /// Makes the engine report this version and this state of its own swarm.
    private void be(String version, String swarm) {
        fake.json("GET /info", 200, "{\"ServerVersion\":\"" + version + "\",\"OSType\":\"linux\","
                + "\"Architecture\":\"x86_64\",\"NCPU\":2,\"MemTotal\":1000000000,"
                + "\"Swarm\":{\"LocalNodeState\":\"" + swarm + "\"}}");
    }

    private void found() throws IOException {
        lab.start();
        api = new ApiClient(lab);
        api.init(10_000).ok();
    }

    private Json.Obj node() throws IOException {
        return api.list("/nodes").getFirst();
    }

    private void awaitWell(String version) throws IOException {
        Lab.await("the node is well", () -> node().obj("Status").str("State").equals("ready")
                && node().obj("Status").str("Message").isEmpty()
                && node().obj("Description").obj("Engine").str("EngineVersion").equals(version));
        assertEquals("", error());
    }

    private String error() throws IOException {
        return api.read("/info").ok().json().asObj().obj("Swarm").str("Error");
    }

    /// Waits until the node, its tasks and `info` show that the engine cannot be used, and why.
    private void awaitSeen(String why) throws IOException {
        Lab.await("the node says: " + why, () -> {
            Json.Obj status = node().obj("Status");
            return status.str("State").equals("disconnected")
                    && status.str("Message").contains(why);
        });
        assertTrue(error().contains(why), error());
        assertTrue(lab.swarm("node", "ls").ok().out().contains("Disconnected"));
        assertTrue(lab.swarm("node", "ls").err().contains(why));
        api.ask("POST", "/services/create", "{\"Name\":\"late\",\"TaskTemplate\":{"
                + "\"ContainerSpec\":{\"Image\":\"x\"}}}").ok();
        Lab.await("the task says why it waits", () -> lab.swarm("service", "ps", "--no-trunc",
                "late").ok().out().contains(
                "no suitable node (container engine not usable on 1 node)"));
        api.ask("DELETE", "/services/late", "").ok();
    }

    @Test
    void engineProblemIsShownUntilItIsSolved() throws IOException {
        found();
        awaitWell("1.0");
        showAndSolve(EngineProxy.Condition.HANGS, "the engine at " + proxy.host());
        showAndSolve(EngineProxy.Condition.FAILS, "out of s");
        showAndSolve(EngineProxy.Condition.GONE, proxy.host());
    }

    private void showAndSolve(EngineProxy.Condition condition, String why) throws IOException {
        proxy.set(condition);
        awaitSeen(why);
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("1.0");
    }

    @Test
    void missingEngineIsReportedByInit() throws IOException {
        proxy.set(EngineProxy.Condition.GONE);
        lab.start();
        String address = "127.0.0.1:" + Lab.freePort();
        CommandResult init =
                lab.swarm("init", "--advertise-addr", address, "--listen-addr", address).ok();
        assertTrue(init.err().startsWith("Warning: ") && init.err().contains(proxy.host()),
                init.err());
        api = new ApiClient(lab);
        awaitSeen("Cannot connect to the Docker daemon at " + proxy.host());
        attachedCreateSaysWhyItWaits();
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("1.0");
    }

    /// Starts the command in the background. It ends when its service is removed.
    private void attachedCreateSaysWhyItWaits() throws IOException {
        lab.shell("swarm service create --name attached x > $TMPDIR/said 2>&1 &").ok();
        Path output = lab.dir().resolve("said");
        Lab.await("create says why", () -> Files.exists(output)
                && Files.readString(output).contains("last failure: task 1: no suitable node ("));
        api.ask("DELETE", "/services/attached", "").ok();
        Lab.await("create ends", () -> Files.readString(output).contains(" not found"));
    }

    @Test
    void nodeGetsNoTasksUntilItsSlowEngineAnswers() throws IOException {
        found();
        awaitWell("1.0");
        lab.kill();
        fake.answer("GET /info", FakeEngine.HANG);
        lab.start();
        awaitSeen("the engine has not answered yet");
        be("1.0", "inactive");
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("1.0");
    }

    /// The user types `init` after a reboot. The client shows its refusal as the node's return.
    @Test
    void initOnAMemberWaitsForAnEngineThatIsOnlySlow() throws IOException {
        found();
        awaitWell("1.0");
        lab.kill();
        fake.delay = Duration.ofSeconds(3);
        lab.start();
        fake.delay = Duration.ZERO;
        assertTrue(lab.swarm("init").err().contains("already part of a swarm"));
        assertEquals("", lab.swarm("service", "ls").ok().err());
    }

    @Test
    void replacedEngineIsDescribedAnew() throws IOException {
        found();
        awaitWell("1.0");
        be("2.0", "inactive");
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("2.0");
        be("2.0", "active");
        proxy.set(EngineProxy.Condition.WELL);
        awaitSeen("is in a Docker swarm of its own");
        be("3.0", "inactive");
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("3.0");
    }

    @Test
    void engineOfAWrongVersionIsReported() throws IOException {
        found();
        awaitWell("1.0");
        String tooNew = "client version 1.41 is too old";
        fake.json("GET /info", 400, "{\"message\":\"" + tooNew + "\\u0007\"}");
        proxy.set(EngineProxy.Condition.WELL);
        awaitSeen(tooNew);
        be("1.0", "inactive");
        proxy.set(EngineProxy.Condition.WELL);
        awaitWell("1.0");
    }

    @Test
    void fullDiskIsReportedByTheTaskAndTheNodeStaysReady() throws IOException {
        String full = "mkdir /var/lib/docker/overlay2: no space left on device";
        fake.json("GET /images/x/json", 200, "{\"Id\":\"sha256:1\"}")
                .json("POST /containers/create", 500,
                        "{\"message\":\"" + full + "\"}");
        found();
        awaitWell("1.0");
        api.ask("POST", "/services/create", "{\"Name\":\"big\",\"TaskTemplate\":{"
                + "\"ContainerSpec\":{\"Image\":\"x\"}}}").ok();
        Lab.await("the task says why", () -> lab.swarm("service", "ps", "--no-trunc", "big").ok()
                .out().contains(full));
        assertEquals("ready", node().obj("Status").str("State"));
    }

    /// Uses Docker's client, which reads the network before it creates the service.
    @Test
    void networkThatTheEngineLacksIsRefused() throws IOException {
        fake.json("GET /networks/lan", 200, "{\"Name\":\"lan\",\"Id\":\"f00\"}")
                .json("GET /networks/nosuch", 404, "{\"message\":\"no such network\"}");
        found();
        awaitWell("1.0");
        assertEquals("Error response from daemon: network nosuch not found",
                lab.docker("service", "create", "-d", "--network", "nosuch", "x").err().strip());
        lab.docker("service", "create", "-d", "--network", "lan", "x").ok();
        assertEquals("lan", api.list("/services").getFirst().obj("Spec").obj("TaskTemplate")
                .arr("Networks").getFirst().asObj().str("Target"));
    }

    @Test
    void assignedTaskReportsWhatItWaitsFor() throws IOException {
        fake.answer("GET /images/x/json", FakeEngine.HANG);
        found();
        awaitWell("1.0");
        api.ask("POST", "/services/create", "{\"Name\":\"placed\",\"TaskTemplate\":{"
                + "\"ContainerSpec\":{\"Image\":\"x\"}}}").ok();
        Lab.await("the task is placed", () -> api.list("/tasks").stream().anyMatch(
                task -> task.obj("Status").str("State").equals("preparing")));
        proxy.set(EngineProxy.Condition.GONE);
        Lab.await("the task says why", () -> api.list("/tasks").getFirst().obj("Status")
                .str("Err").contains(proxy.host()));
        proxy.set(EngineProxy.Condition.WELL);
        Lab.await("the task waits for nothing", () -> api.list("/tasks").getFirst()
                .obj("Status").str("Err").isEmpty());
    }

    @Test
    void nodeWithoutTmpfsReportsThatOnce() throws IOException {
        found();
        fake.json("GET /images/x/json", 200, "{\"Id\":\"sha256:1\"}").json(
                "POST /containers/create", 400, "{\"message\":\"invalid mount config for type "
                + "\\\"bind\\\": bind source path does not exist: /dev/shm/swarm-1~one~2/key\"}");
        String secret = api.ask("POST", "/secrets/create", "{\"Name\":\"key\",\"Data\":\"YQ==\"}")
                .ok().json().asObj().str("ID");
        api.ask("POST", "/services/create", "{\"Name\":\"web\",\"TaskTemplate\":{"
                + "\"ContainerSpec\":{\"Image\":\"x\",\"Secrets\":[{\"SecretID\":\"" + secret
                + "\",\"SecretName\":\"key\",\"File\":{\"Name\":\"key\",\"UID\":\"0\","
                + "\"GID\":\"0\",\"Mode\":292}}]}}}").ok();
        Lab.await("the node says what its engine lacks", () -> node().obj("Status").str("Message")
                .startsWith("cannot give secrets or configs to containers of the engine"));
        assertEquals("ready", node().obj("Status").str("State"));
        assertTrue(error().startsWith("cannot give secrets or configs"), error());
    }
}
