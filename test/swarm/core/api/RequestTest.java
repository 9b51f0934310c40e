package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.ca.UnlockKey;
import swarm.core.model.Cluster;
import swarm.core.model.ImageReference;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.json.Json;
import swarm.json.JsonException;

/// Small parts that the golden conversations do not show: content types,
/// image names, tokens, `/info`.
final class RequestTest {
    private final TestSwarm swarm = new TestSwarm();

    private static Route asked(String contentType, String text) {
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("content-type", contentType);
        return ApiRouter.route(ApiRequest.of("POST", "/services/create", headers)
                .with(text.getBytes(StandardCharsets.UTF_8)), "1.41");
    }

    @Test void contentTypeIsIgnored() {
        for (String type : List.of("application/json", "text/plain", "",
                "application/x-www-form-urlencoded")) {
            assertTrue(asked(type, "{}") instanceof Route.Write, type);
        }
        assertEquals("invalid JSON: found the end at offset 0, expected more",
                asked("", "") instanceof Route.Refused(var answer) ? answer.message() : "");
    }

    @Test void versionIsCheckedByTheReceivingManager() {
        ApiRequest request = ApiRequest.of("GET", "/v1.99/nodes", new TreeMap<>());
        assertTrue(ApiRouter.route(request, "1.47") instanceof Route.Refused);
        assertTrue(ApiRouter.route(request) instanceof Route.Read);
    }

    @Test void newerEngineDoesNotMakeVersionsOlder() {
        ApiRequest request = ApiRequest.of("GET", "/v1.44/nodes", new TreeMap<>());
        assertTrue(ApiRouter.route(request, "1.47") instanceof Route.Read);
        assertTrue(ApiRouter.route(request, "1.43") instanceof Route.Refused);
    }

    @Test void ownsItsPathsWithAndWithoutVersion() {
        for (String ours : List.of("GET /v1.41/services/web", "POST /swarm/init", "HEAD /_ping",
                "DELETE /v1.24/nodes/x", "GET /%73ervices", "GET /networks/x?scope=swarm",
                "GET /v1.41/networks", "POST /networks/create", "DELETE /networks/x",
                "POST /networks/prune")) {
            assertTrue(owns(ours), ours);
        }
        for (String others : List.of("GET /v1.41", "GET /", "GET ", "GET /networks/",
                "GET /servicesx", "GET /info/x", "GET /x/swarm", "POST /networks/x/connect")) {
            assertFalse(owns(others), others);
        }
    }

    @Test void clientsAskForTheDigestOfAnImage() {
        assertEquals(Optional.of("x:5000/team/app:1"), ApiRouter.digestOf(ApiRequest.of("GET",
                "/v1.41/distribution/x:5000/team/app:1/json", new TreeMap<>())));
        assertEquals(Optional.empty(), ApiRouter.digestOf(ApiRequest.of("GET",
                "/images/app/json", new TreeMap<>())));
    }

    private static boolean owns(String request) {
        String[] words = request.split(" ", 2);
        return ApiRouter.handles(ApiRequest.of(words[0], words[1], new TreeMap<>()));
    }

    @Test void engineErrorsAreForwardedExceptForSwarmObjects() {
        for (String engines : List.of("", "{", "{\"message\":\"no such container\"}")) {
            assertEquals(Optional.empty(),
                    ApiRouter.replaceEngineError(engines.getBytes(StandardCharsets.UTF_8)));
        }
        for (String swarms : List.of("This node is not a swarm manager. Use \\\"docker",
                "cannot create a swarm scoped network when swarm is not active")) {
            ApiResponse ours = ApiRouter.replaceEngineError(("{\"message\":\"" + swarms + "\"}")
                    .getBytes(StandardCharsets.UTF_8)).orElseThrow();
            assertTrue(ours.message().endsWith("is not supported by this version of swarm"));
        }
    }

    private List<String> logged(String target) {
        ApiRequest request = ApiRequest.of("GET", target + "/logs?stdout=1", new TreeMap<>());
        if (!(ApiRouter.route(request, "1.41") instanceof Route.Logs(Route.LogTarget logs))) {
            throw new AssertionError(target);
        }
        try {
            return Lookup.logged(swarm.view(), logs).stream().map(Task::key).toList();
        } catch (ApiException missed) {
            return List.of(missed.answer().status() + " " + missed.answer().message());
        }
    }

    @Test void logsAcceptIdsNamesAndPrefixes() {
        assertEquals(201, swarm.ask("POST", "/services/create", "", "{\"Name\":\"web\","
                + "\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}}}").status());
        swarm.task("web", 1, "node1", TaskState.RUNNING);
        swarm.task("web", 2, "node2", TaskState.FAILED);
        String first = "web" + "0".repeat(21) + "1";
        List<String> both = List.of(first, "web" + "0".repeat(21) + "2");
        String service = swarm.service("web").key();
        for (String text : List.of("web", service, service.substring(0, 12))) {
            assertEquals(both, logged("/services/" + text), text);
        }
        for (String text : List.of(first, "web.1." + first)) {
            assertEquals(List.of(first), logged("/tasks/" + text), text);
        }
        assertEquals(List.of("400 task web0 is ambiguous (2 matches found)"),
                logged("/tasks/web0"));
        assertEquals(List.of("404 task nope not found"), logged("/tasks/nope"));
        assertEquals(List.of("404 service nope not found"), logged("/services/nope"));
    }

    @Test void imageNamesAreParsed() {
        String digest = "@sha256:" + "a".repeat(64);
        for (String good : List.of("nginx", "busybox:lab", "a/b/c", "localhost/x", "h:5000/x:1",
                "Host/x", "1.2.3.4:5000/a_b/c__d/e-f--g.h", "x" + digest, "r.io/x:1" + digest)) {
            assertTrue(ImageReference.valid(good), good);
        }
        for (String bad : List.of("", "a b", "A", "a:", "a@", "a/", "/a", "a//b", "a___b", "-a",
                "a..b", "host:/x", "h:x/y", "a:" + "t".repeat(129), "x@sha256:ab", "a".repeat(256),
                "b".repeat(64), "x:.t", "a".repeat(100_000), "a.a".repeat(9_000))) {
            assertFalse(ImageReference.valid(bad), bad);
        }
    }

    @Test void rotatesJustTheTokensAskedFor() {
        Cluster.JoinTokens first = tokens();
        rotate("&rotateWorkerToken=true&rotateManagerToken=false");
        Cluster.JoinTokens second = tokens();
        rotate("&rotateManagerToken=1");
        Cluster.JoinTokens third = tokens();
        rotate("&rotateManagerUnlockKey=true");
        assertNotEquals(first.worker(), second.worker());
        assertEquals(first.manager(), second.manager());
        assertEquals(second.worker(), third.worker());
        assertNotEquals(second.manager(), third.manager());
        assertEquals(third, tokens());
        assertTrue(third.manager().matches(TestSwarm.TOKEN + "[0-9a-z]{25}"), third.manager());
    }

    /// The key is shown in the answer to its own request, and nowhere else. (swarmkit's
    /// TestUpdateClusterRotateUnlockKey)
    @Test void unlockKeyIsThereWhileManagersAreToBeLocked() {
        assertEquals("", unlockKey(false, "&rotateManagerUnlockKey=true"));
        String first = unlockKey(true, "");
        assertTrue(UnlockKey.parse(first).isPresent(), first);
        assertEquals(first, unlockKey(true, "&rotateWorkerToken=true"));
        String second = unlockKey(true, "&rotateManagerUnlockKey=true");
        assertNotEquals(first, second);
        for (String target : List.of("/swarm", "/nodes", "/services")) {
            String shown = new String(swarm.ask("GET", target, "", "").body(),
                    StandardCharsets.UTF_8);
            assertFalse(shown.contains(second) || shown.contains("UnlockKey"), shown);
        }
        assertFalse(SystemInfo.manager(Json.obj(), swarm.view(), swarm.quorum(), "a").text()
                .contains(second));
        assertEquals("", unlockKey(false, ""));
    }

    /// Docker's client sends the option in both places; other clients send it in either.
    @Test void swarmBeginsWithLockedManagersWhereverThatIsAsked() {
        for (String asked : List.of("\"AutoLockManagers\":true",
                "\"Spec\":{\"EncryptionConfig\":{\"AutoLockManagers\":true}}")) {
            assertTrue(new String(swarm.ask("POST", "/swarm/init", "", "{\"ListenAddr\":\"a:1\","
                    + asked + "}").body(), StandardCharsets.UTF_8)
                    .contains("EncryptionConfig[autoLockManagers=true]"), asked);
        }
    }

    /// Returns the unlock key after an update of the swarm.
    private String unlockKey(boolean locks, String flags) {
        assertEquals(200, swarm.ask("POST", "/swarm/update?version=" + swarm.version("swarm")
                + flags, "", "{\"EncryptionConfig\":{\"AutoLockManagers\":" + locks + "}}")
                .status());
        try {
            return Json.parse(swarm.ask("GET", "/swarm/unlockkey", "", "").body()).asObj()
                    .str("UnlockKey");
        } catch (JsonException e) {
            throw new AssertionError(e);
        }
    }

    private Cluster.JoinTokens tokens() {
        return swarm.view().cluster().orElseThrow().joinTokens();
    }

    private void rotate(String flags) {
        String target = "/swarm/update?version=" + swarm.version("swarm") + flags;
        assertEquals(200, swarm.ask("POST", target, "", "{\"Name\":\"default\"}").status());
    }

    @Test void infoCombinesEngineAndSwarm() throws JsonException {
        Json.Obj engine = Json.parse("{\"ID\":\"x\",\"Swarm\":{\"NodeID\":\"other\"},\"NCPU\":2}")
                .asObj();
        Json.Obj info = SystemInfo.manager(engine, swarm.view(), swarm.quorum(), "10.78.0.11");
        assertEquals(List.of("ID", "Swarm", "NCPU"), List.copyOf(info.members().keySet()));
        assertEquals(List.of("NodeID", "NodeAddr", "LocalNodeState", "ControlAvailable", "Error",
                "RemoteManagers", "Nodes", "Managers", "Cluster", "PortForwarding"),
                List.copyOf(info.obj("Swarm").members().keySet()));
        assertEquals("[{\"NodeID\":\"v0ye4qvxquyrb0qj97oy8rjgq\",\"Addr\":\"10.78.0.11:2377\"}]",
                info.obj("Swarm").find("RemoteManagers").orElseThrow().text());
        assertFalse(info.text().contains("SWMTKN") || info.text().contains("PRIVATE"));
        assertEquals("{\"NodeID\":\"\",\"NodeAddr\":\"\",\"LocalNodeState\":\"inactive\","
                + "\"ControlAvailable\":false,\"Error\":\"\",\"RemoteManagers\":null}",
                SystemInfo.suspended(engine, "", "inactive", "").obj("Swarm").text());
        assertEquals("{\"NodeID\":\"\",\"NodeAddr\":\"a\",\"LocalNodeState\":\"locked\","
                + "\"ControlAvailable\":false,\"Error\":\"Swarm is encrypted and needs to be "
                + "unlocked before it can be used. Please use \\\"docker swarm unlock\\\" to "
                + "unlock it.\","
                + "\"RemoteManagers\":null}", SystemInfo.suspended(engine,
                        "a", "locked", Messages.LOCKED).obj("Swarm").text());
        assertEquals("""
                {"NodeID":"n","NodeAddr":"a","LocalNodeState":"active","ControlAvailable":false,\
                "Error":"","RemoteManagers":[{"NodeID":"m","Addr":"b:2377"}]}""",
                SystemInfo.worker(engine, new NodeId("n"), "a",
                        List.of(new SystemInfo.Remote("m", "b:2377"))).obj("Swarm").text());
        assertEquals("This node is not a swarm manager. Worker nodes can't be used to view or "
                + "modify cluster state. Please run this command on a manager node or promote "
                + "the current node to a manager.", Messages.WORKER);
    }

    @Test void infoExplainsAMissingLeader() throws JsonException {
        QuorumStatus quorum = swarm.quorum();
        Json.Obj engine = Json.parse("{\"Warnings\":[\"no swap\"]}").asObj();
        Json.Obj info = SystemInfo.manager(engine, swarm.view(), new QuorumStatus(quorum.self(),
                Optional.empty(), quorum.reachable(),
                Optional.of(Problem.Kind.NO_LEADER.of("no leader")), quorum.asOf()), "10.78.0.11");
        assertEquals("no leader", info.obj("Swarm").str("Error"));
        assertEquals("active", info.obj("Swarm").str("LocalNodeState"));
        assertEquals(4, info.obj("Swarm").num("Nodes"));
        assertEquals("[\"no swap\"]", new Json.Arr(info.arr("Warnings")).text());
        swarm.apply(new Change.Update(swarm.view().node(new NodeId("ih2hagonksxov2p84svgwv925"))
                .orElseThrow().withRole(Node.Role.MANAGER)
                .withManager(Optional.of(new Node.Manager(2, "b:2377")))));
        Json.Obj two = SystemInfo.manager(engine, swarm.view(), quorum, "10.78.0.11");
        String warning = "2 managers tolerate no failure, the same as 1. Use an odd number.";
        assertEquals("[\"no swap\",\"" + warning + "\"]",
                new Json.Arr(two.arr("Warnings")).text());
        assertEquals("[\"" + warning + "\"]",
                new Json.Arr(two.obj("Swarm").arr("Warnings")).text());
    }

    @Test void evenNumbersOfManagersAreWarnedOf() {
        assertEquals(List.of(), Messages.evenManagers(1));
        assertEquals(List.of(), Messages.evenManagers(3));
        assertEquals(List.of("4 managers tolerate 1 failure, the same as 3. Use an odd number."),
                Messages.evenManagers(4).stream().map(Problem::text).toList());
    }

    @Test void staleReadsAreMarked() {
        for (String target : List.of("/nodes", "/nodes/self", "/services", "/tasks", "/tasks/x")) {
            ApiResponse current = swarm.ask("GET", target, "", "");
            ApiResponse stale = swarm.ask("GET", target + "?stale=1", "", "");
            assertEquals(new String(current.body()), new String(stale.body()));
            assertEquals("", current.stale());
            assertEquals("as of 2026-11-22T20:34:00Z", stale.stale());
        }
        assertEquals("", swarm.ask("GET", "/swarm?stale=1", "", "").stale());
        assertEquals("", swarm.ask("DELETE", "/nodes/x?stale=1", "", "").stale());
    }

    @Test void serviceStatusCountsTasksOnReadyNodes() throws JsonException {
        assertEquals(201, swarm.ask("POST", "/services/create", "", """
                {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"nginx"}},
                 "Mode":{"Replicated":{"Replicas":3}}}""").status());
        swarm.task("web", 1, "node1", TaskState.RUNNING);
        swarm.task("web", 2, "node2", TaskState.RUNNING);
        swarm.task("web", 3, "xde2y4u9rlhgeddukuvk5fzk5", TaskState.RUNNING);
        Json.Obj status = Json.parse(swarm.ask("GET", "/services?status=true", "", "").body())
                .asArr().getFirst().asObj().obj("ServiceStatus");
        assertEquals(2, status.num("RunningTasks"));
        assertEquals(3, status.num("DesiredTasks"));
    }

    @Test void tasksOfRemovedServicesAreListedUntilTheyEnd() throws JsonException {
        assertEquals(201, swarm.ask("POST", "/services/create", "", "{\"Name\":\"web\","
                + "\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}}}").status());
        swarm.task("web", 1, "node1", TaskState.RUNNING);
        swarm.task("web", 2, "node2", TaskState.FAILED);
        assertEquals(List.of(1L, 2L), listedSlots());
        assertEquals(200, swarm.ask("DELETE", "/services/web", "", "").status());
        assertEquals(List.of(1L), listedSlots());
    }

    private List<Long> listedSlots() throws JsonException {
        return Json.parse(swarm.ask("GET", "/tasks", "", "").body()).asArr().stream()
                .map(task -> task.asObj().num("Slot")).toList();
    }

    @Test void nodeWithoutEngineDescribesItself() {
        Json.Obj info = SystemInfo.manager(Json.obj(), swarm.view(), swarm.quorum(), "10.78.0.11");
        assertEquals("linux", info.str("OSType"));
        assertEquals(2, info.num("NCPU"));
        assertEquals("1.47", SystemInfo.version(Json.obj()).str("ApiVersion"));
    }
}
