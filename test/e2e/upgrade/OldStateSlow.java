package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.ApiClient;
import e2e.Lab;
import e2e.node.LockedNodeSlow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.json.Json;
import swarm.json.JsonException;

/// The state that earlier releases have stored is opened without loss. The directories in
/// `golden/state` were left by daemons that were stopped, killed or locked; the file beside each
/// has what the API showed before. Tasks that were processes are gone: each is replaced. Tasks
/// that were containers are opened without an engine, and stay as they were.
class OldStateSlow {
    private static final String NETWORKS = "023258c-networks";
    static final String DATA = "1d59ab1-data";
    static final String MOVE = "bbc81235-move";
    static final String MOVE_PASSPHRASE = "grüße aus 0.5.0";
    static final String SLOTS = "27b1f01a-slots";
    static final String ROLES = "763f17f4-roles";
    static final String PATIENT = "7d905c72-patient";
    private static final String ORIGIN = "1b5cece9-origin";
    private static final String ORIGIN_PASSPHRASE = "grüße aus 0.9.0";
    private static final String PAUSED = "1c819a71-paused";
    private static final String PAUSED_PASSPHRASE = "grüße aus 0.10.0";
    private static final String LOGGED = "bc960900-logged";
    private static final String LOGGED_PASSPHRASE = "grüße aus 0.11.0";
    private static final String ADDRESSES = "83f91c3b-addresses";
    private static final String ADDRESSES_PASSPHRASE = "grüße aus 0.12.0";
    private static final String NAMES = "8f0529d6-names";
    private static final String NAMES_PASSPHRASE = "grüße aus 0.13.0";
    private static final String HOMES = "028acf2e-homes";
    private static final String HOMES_PASSPHRASE = "grüße aus 0.14.0";
    private static final String NOTES = "41e3a8f9-notes";
    static final Path GOLDEN = TestPaths.dir().resolve("golden/state");

    @Test
    void stoppedNodeOfTheFirstReleaseContinues() throws IOException {
        try (Lab lab = lab("e5d232d-stopped", 1)) {
            assertWhole(lab.start("--hostname", "n1"), "e5d232d-stopped");
            lab.swarm("ca", "--rotate", "-q").ok();
            lab.swarm("update", "--task-history-limit", "2").ok();
            assertEquals("active", LockedNodeSlow.state(lab));
        }
    }

    @Test
    void lockedNodeOfTheSecondReleaseTakesItsKey() throws IOException {
        try (Lab lab = lab("eb74e20-locked", 1).start("--hostname", "n1")) {
            assertEquals("locked", LockedNodeSlow.state(lab));
            LockedNodeSlow.unlock(lab, shown("eb74e20-locked").obj("unlockkey").str("UnlockKey"))
                    .ok();
            assertWhole(lab, "eb74e20-locked");
        }
    }

    @Test
    void fourNodesOfTheSecondReleaseFindEachOther() throws IOException {
        try (Lab first = lab("eb74e20-four", 1); Lab second = lab("eb74e20-four", 2);
                Lab third = lab("eb74e20-four", 3); Lab worker = lab("eb74e20-four", 4)) {
            worker.start("--hostname", "n4");
            third.start("--hostname", "n3");
            second.start("--hostname", "n2");
            assertWhole(first.start("--hostname", "n1"), "eb74e20-four");
        }
    }

    @Test
    void killedNodeOfTheThirdReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(NETWORKS);
    }

    @Test
    void backupOfTheThirdReleaseIsRestored() throws IOException {
        assertRestored(NETWORKS, "correct horse");
    }

    @Test
    void killedNodeOfTheFourthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(DATA);
    }

    @Test
    void killedNodeOfTheFifthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(MOVE);
    }

    @Test
    void exportOfTheFifthReleaseIsImported() throws IOException {
        assertImported(MOVE, MOVE_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheSixthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(SLOTS);
    }

    @Test
    void killedNodeOfTheSeventhReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(ROLES);
    }

    @Test
    void killedNodeOfTheEighthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(PATIENT);
    }

    @Test
    void killedNodeOfTheNinthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(ORIGIN);
    }

    @Test
    void backupOfTheNinthReleaseIsRestored() throws IOException {
        assertRestored(ORIGIN, ORIGIN_PASSPHRASE);
    }

    @Test
    void exportOfTheNinthReleaseIsImported() throws IOException {
        assertImported(ORIGIN, ORIGIN_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheTenthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(PAUSED);
    }

    @Test
    void backupOfTheTenthReleaseIsRestored() throws IOException {
        assertRestored(PAUSED, PAUSED_PASSPHRASE);
    }

    @Test
    void exportOfTheTenthReleaseIsImported() throws IOException {
        assertImported(PAUSED, PAUSED_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheEleventhReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(LOGGED);
    }

    @Test
    void backupOfTheEleventhReleaseIsRestored() throws IOException {
        assertRestored(LOGGED, LOGGED_PASSPHRASE);
    }

    @Test
    void exportOfTheEleventhReleaseIsImported() throws IOException {
        assertImported(LOGGED, LOGGED_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheTwelfthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(ADDRESSES);
    }

    @Test
    void backupOfTheTwelfthReleaseIsRestored() throws IOException {
        assertRestored(ADDRESSES, ADDRESSES_PASSPHRASE);
    }

    @Test
    void exportOfTheTwelfthReleaseIsImported() throws IOException {
        assertImported(ADDRESSES, ADDRESSES_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheThirteenthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(NAMES);
    }

    @Test
    void backupOfTheThirteenthReleaseIsRestored() throws IOException {
        assertRestored(NAMES, NAMES_PASSPHRASE);
    }

    @Test
    void exportOfTheThirteenthReleaseIsImported() throws IOException {
        assertImported(NAMES, NAMES_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheFourteenthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(HOMES);
    }

    @Test
    void backupOfTheFourteenthReleaseIsRestored() throws IOException {
        assertRestored(HOMES, HOMES_PASSPHRASE);
    }

    @Test
    void exportOfTheFourteenthReleaseIsImported() throws IOException {
        assertImported(HOMES, HOMES_PASSPHRASE);
    }

    @Test
    void killedNodeOfTheFifteenthReleaseHasItsNetworksAndTasks() throws IOException {
        assertOpens(NOTES);
    }

    @Test
    void backupOfTheFifteenthReleaseIsRestored() throws IOException {
        assertRestored(NOTES, HOMES_PASSPHRASE);
    }

    @Test
    void exportOfTheFifteenthReleaseIsImported() throws IOException {
        assertImported(NOTES, HOMES_PASSPHRASE);
    }

    static void assertImported(String recorded, String passphrase) throws IOException {
        try (Lab lab = Lab.ofProcesses().start("--hostname", "node1", "--engine", "none");
                ApiClient client = new ApiClient(lab)) {
            String address = "127.0.0.1:" + Lab.freePort();
            lab.swarm("init", "--advertise-addr", address, "--listen-addr", address).ok();
            Path input = Files.writeString(lab.dir().resolve("passphrase"), passphrase + "\n");
            lab.shell("swarm import --no-resolve-image '" + GOLDEN.resolve(recorded + ".export")
                    + "' < '" + input + "'").ok();
            for (String kind : List.of("services", "secrets", "configs")) {
                for (Json object : shown(recorded).arr(kind)) {
                    Json.Obj spec = object.asObj().obj("Spec");
                    assertSame(spec, client.read("/" + kind + "/" + spec.str("Name")).ok().json()
                            .asObj().obj("Spec"), "Labels", "Mode", "EndpointSpec", "Data");
                }
            }
        }
    }

    private static void assertOpens(String recorded) throws IOException {
        try (Lab lab = lab(recorded, 1).start("--hostname", "n1", "--engine", "none");
                ApiClient client = new ApiClient(lab)) {
            assertObjects(client, shown(recorded), "nodes", "services", "secrets", "configs");
            assertNetworksAndTasks(client, shown(recorded), "Status", "DesiredState");
        }
    }

    /// The restored swarm has one more node, and the recorded one is lost. The new node has the
    /// recorded one's address, because a service that only publishes ports shows it as its own.
    static void assertRestored(String recorded, String passphrase) throws IOException {
        try (Lab lab = Lab.ofProcesses().start("--engine", "none");
                ApiClient client = new ApiClient(lab)) {
            String address = "127.0.0.1:" + Lab.freePort();
            Path input = Files.writeString(lab.dir().resolve("passphrase"), passphrase + "\n");
            String warnings = lab.shell("swarm restore --advertise-addr " + address
                    + " --listen-addr " + address + " '" + GOLDEN.resolve(recorded + ".backup")
                    + "' < '" + input + "'").ok().err();
            assertFalse(warnings.contains("passphrase"), warnings);
            assertFalse(warnings.contains("whether it is complete"), warnings);
            assertObjects(client, shown(recorded), "services", "secrets", "configs");
            // The replacements of the lost node's tasks push older ones out of the history.
            List<Json> wanted = shown(recorded).arr("tasks").stream()
                    .filter(task -> !task.asObj().str("DesiredState").equals("shutdown")).toList();
            assertNetworksAndTasks(client, shown(recorded).with("tasks", new Json.Arr(wanted)));
        }
    }

    private static void assertNetworksAndTasks(ApiClient client, Json.Obj before, String... more)
            throws IOException {
        List<Json.Obj> stored = before.arr("networks").stream().map(Json::asObj)
                .filter(network -> network.str("Scope").equals("swarm") && !network.bool("Ingress"))
                .map(network -> network.without("EnableIPv4")).toList();
        assertEquals(stored, client.list("/networks").stream()
                .filter(network -> network.str("Scope").equals("swarm") && !network.bool("Ingress"))
                .map(network -> network.without("EnableIPv4")).toList());
        for (Json task : before.arr("tasks")) {
            Json.Obj now = client.read("/tasks/" + task.asObj().str("ID")).ok().json().asObj();
            assertSame(task.asObj(), now, "ServiceID", "Slot", "NodeID", "Spec",
                    "NetworksAttachments", "GenericResources", "JobIteration");
            boolean hadWait = task.asObj().obj("Status").find("Wait").isPresent();
            Json.Obj status = hadWait ? now.obj("Status") : now.obj("Status").without("Wait");
            assertSame(task.asObj(), now.with("Status", status), more);
        }
    }

    /// A lab with the state directory of one of the recorded nodes.
    static Lab lab(String recorded, int node) throws IOException {
        Lab lab = Lab.ofProcesses();
        Files.createDirectory(lab.state());
        lab.with("tar", "-xzf", GOLDEN.resolve(recorded + ".tar.gz").toString(), "-C",
                lab.state().toString(), "--strip-components=1", "n" + node).ok();
        return lab;
    }

    private static Json.Obj shown(String recorded) throws IOException {
        try {
            return Json.parse(Files.readAllBytes(GOLDEN.resolve(recorded + ".json"))).asObj();
        } catch (JsonException damaged) {
            throw new AssertionError(recorded, damaged);
        }
    }

    static void assertWhole(Lab lab, String recorded) throws IOException {
        Json.Obj before = shown(recorded);
        try (ApiClient client = new ApiClient(lab)) {
            assertObjects(client, before, "nodes", "services", "secrets", "configs");
            for (Json task : before.arr("tasks")) {
                if (task.asObj().obj("Status").str("State").equals("running")) {
                    Lab.await("it runs again: " + task.text(), () -> client.list("/tasks").stream()
                            .anyMatch(now -> runsFor(now, task.asObj())));
                }
            }
        }
    }

    /// Checks the swarm's settings and its objects of these kinds.
    private static void assertObjects(ApiClient client, Json.Obj before, String... kinds)
            throws IOException {
        Lab.await("the swarm answers", () -> client.read("/services").status() == 200);
        assertSame(before.obj("swarm"), client.read("/swarm").ok().json().asObj(), "ID",
                "CreatedAt", "Spec", "TLSInfo", "JoinTokens");
        for (String kind : kinds) {
            assertEquals(before.arr(kind).size(), client.list("/" + kind).size(), kind);
            for (Json object : before.arr(kind)) {
                String id = object.asObj().str("ID");
                assertSame(object.asObj(), client.read("/" + kind + "/" + id).ok().json()
                        .asObj(), "ID", "CreatedAt", "Spec");
                // The address of a service that only publishes ports needs a manager that is ready.
                Lab.await("the endpoint is as in " + object.text(), () ->
                        hasEndpointOf(object.asObj(),
                                client.read("/" + kind + "/" + id).ok().json().asObj()));
            }
        }
    }

    /// Earlier releases showed no address for a service that only publishes ports, and has no task.
    private static boolean hasEndpointOf(Json.Obj before, Json.Obj now) {
        Json.Obj recorded = before.obj("Endpoint");
        boolean lackedAddress =
                !recorded.arr("Ports").isEmpty() && recorded.arr("VirtualIPs").isEmpty();
        return recorded.equals(
                lackedAddress ? now.obj("Endpoint").without("VirtualIPs") : now.obj("Endpoint"));
    }

    private static void assertSame(Json.Obj before, Json.Obj now, String... members) {
        for (String member : members) {
            assertEquals(before.find(member), now.find(member), before.str("ID") + " " + member);
        }
    }

    private static boolean runsFor(Json.Obj now, Json.Obj before) {
        return now.obj("Status").str("State").equals("running")
                && now.str("ServiceID").equals(before.str("ServiceID"))
                && now.num("Slot") == before.num("Slot");
    }
}
