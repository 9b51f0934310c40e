package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.cli.export.Export;
import swarm.cli.export.Import;
import swarm.cli.export.SecretReader;
import swarm.core.api.ApiResponse;
import swarm.core.model.Node;
import swarm.core.model.StoredObject;
import swarm.core.store.View;
import swarm.io.disk.Backup;
import swarm.json.Json;

/// `swarm export` and `swarm import` between swarms in memory. `MoveSoak` has Docker's real one.
class MoveTest {
    private static final String VOLUME = "'Mounts':[{'Type':'volume','Source':'v','Target':'/v'}]";

    private final Mover mover = new Mover();
    private final ScriptedEnvironment world = mover.world;
    private final MemorySwarm old = new MemorySwarm("old", "a", "b", "c");
    private final MemorySwarm next = new MemorySwarm("new", "a", "b");

    /// The database is on `c`, which a scheduler chooses last.
    MoveTest() {
        world.input = "word";
        old.leader.label(old.id("b"), "zone", "east");
        old.leader.setStatus(old.id("a"), Node.Availability.PAUSE);
        old.leader.setStatus(old.id("b"), Node.Availability.PAUSE);
        old.call("POST /networks/create", "{'Name':'back','Driver':'overlay','Attachable':true,"
                + "'IPAM':{'Config':[{'Subnet':'10.9.0.0/24'}]}}");
        String secret = old.call("POST /secrets/create", "{'Name':'key','Data':'AP8K'}").asObj()
                .str("ID");
        String config = old.call("POST /configs/create", "{'Name':'page','Data':'aGk='}").asObj()
                .str("ID");
        old.call("POST /services/create", "{'Name':'db','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'i','Sysctls':{'a':'b'}," + VOLUME + "}}}");
        old.leader.setStatus(old.id("b"), Node.Availability.ACTIVE);
        old.call("POST /services/create", ("{'Name':'web','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'i','Secrets':[{'SecretID':'%s','SecretName':'key','File':{'Name':'k'}}]"
                + ",'Configs':[{'ConfigID':'%s','ConfigName':'page','File':{'Name':'p'}}]},"
                + "'Networks':[{'Target':'back','Aliases':['www']}],"
                + "'Placement':{'Constraints':['node.id == oldb','node.id!=olda']}}}")
                .formatted(secret, config));
    }

    @Test void everythingArrivesWithTheNewIds() throws IOException {
        export();
        seal();
        assertEquals("", err());
        next.join("c");
        assertEquals(0, run(next, "import", "f"), err());
        assertEquals(specs(old).replace("== oldb", "== newb").replace("!=olda", "!=newa"),
                specs(next));
        assertEquals("[0, -1, 10]", Arrays.toString(next.leader.view
                .dependencies(StoredObject.Kind.SECRET).getFirst().spec().data()));
        assertEquals("10.9.0.0/24", next.leader.view.networks().getFirst().subnet().toString());
        assertEquals(List.of("db.1 c", "web.1 b"), places(next));
    }

    @Test void serviceKeepsTheOldContentOfARotatedSecret() {
        old.call("POST /secrets/key/update?version="
                + old.call("GET /secrets/key", "").asObj().obj("Version").num("Index"),
                "{'Name':'key','Data':'AAAA','Labels':{'swarm.rotate':'true'}}");
        export();
        next.join("c");
        assertEquals(0, importOpened(), err());
        View view = next.leader.view;
        assertEquals("[0, -1, 10]", Arrays.toString(view.dependency(view.serviceNamed("web")
                .orElseThrow().spec().taskTemplate().container().secrets().getFirst().id())
                .orElseThrow().spec().data()));
        assertEquals(2, view.dependencies(StoredObject.Kind.SECRET).size());
    }

    @Test void slotsKeepTheirNumbersAndHosts() {
        old.call("POST /services/import", "{'Name':'gaps','Mode':{'Replicated':{'Replicas':2}},"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'i'," + VOLUME + "}},'DataSlots':["
                + "{'Slot':2,'NodeID':'oldc'},{'Slot':5,'NodeID':'oldc'},"
                + "{'Slot':1,'NodeID':'oldb'}]}");
        export();
        next.join("c");
        assertEquals(0, importOpened(), err());
        next.leader.pass(60_000);
        next.leader.elect();
        assertEquals(List.of("db.1 c", "gaps.2 c", "gaps.5 c", "web.1 b"), places(next));
        assertEquals(4, next.leader.view.tasks().size());
        assertEquals(next.id("b"),
                next.leader.view.slotRecord("gaps/1").orElseThrow().home().orElseThrow());
    }

    @Test void locationOfARemovedServiceIsReplaced() {
        export();
        next.call("POST /services/create",
                "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'i'," + VOLUME + "}}}");
        next.call("DELETE /services/db", "");
        next.join("c");
        assertEquals(0, importOpened(), err());
        assertEquals(List.of("db.1 c", "web.1 b"), places(next));
    }

    @Test void slotsOfTheRouteAreChecked() {
        String spec = "{'Name':'x','TaskTemplate':{'ContainerSpec':{'Image':'i'},'Placement':{"
                + "'Constraints':['node.hostname==a']}},'DataSlots':[%s]}";
        for (List<String> bad : List.of(List.of("{'NodeID':'olda'}", "a Slot of its own"),
                List.of("{'Slot':1,'NodeID':'olda'},{'Slot':1,'NodeID':'olda'}", "of its own"),
                List.of("{'Slot':1,'NodeID':'none'}", "node none not found"),
                List.of("{'Slot':1,'NodeID':'oldb'}", "its constraints exclude b"))) {
            ApiResponse answer = old.answer("POST", "/services/import",
                    spec.formatted(bad.getFirst()).replace('\'', '"'));
            assertEquals(400, answer.status());
            assertTrue(answer.message().contains(bad.getLast()), answer.message());
        }
    }

    @Test void nothingIsWrittenBeforeAllIsChecked() {
        next.call("POST /services/create", "{'Name':'other','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'i'}},'EndpointSpec':{'Ports':[{'TargetPort':1,'PublishedPort':80}]}}");
        old.call("POST /services/create", "{'Name':'www','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'i'}},'EndpointSpec':{'Ports':[{'TargetPort':1,'PublishedPort':80}]}}");
        export();
        assertEquals(1, importOpened());
        assertSaid("host c has not joined yet\n", "cannot create service db: it needs node c\n",
                "cannot create service www: port '80' is already in use", "Nothing was imported");
        assertEquals(List.of(), next.writes);
    }

    @Test void partialImportLeavesDataAloneAndALaterRunAddsTheRest() {
        export();
        assertEquals(1, importOpened("--partial"));
        assertEquals(List.of("web.1 b"), places(next));
        next.join("c");
        next.writes.clear();
        assertEquals(0, importOpened(), err());
        assertEquals(0, importOpened(), err());
        assertEquals(List.of("POST /services/import"), next.writes);
        assertTrue(world.out.toString().contains("Kept existing service db\n"));
    }

    @Test void importEndsWithoutALeaderAndCanBeRepeated() {
        export();
        next.join("c");
        next.fixed.put("POST /configs/create", ApiResponse.error(503, "no leader"));
        assertEquals(1, importOpened());
        assertEquals(List.of(), places(next));
        next.fixed.clear();
        assertEquals(0, importOpened(), err());
        assertEquals(List.of("db.1 c", "web.1 b"), places(next));
    }

    @Test void secondImportKeepsWhatWasSetOnNodesSince() {
        export();
        next.join("c");
        assertEquals(0, importOpened(), err());
        next.leader.setStatus(next.id("a"), Node.Availability.ACTIVE);
        next.leader.setStatus(next.id("c"), Node.Availability.DRAIN);
        next.leader.label(next.id("b"), "zone", "west");
        List<Node> nodes = next.leader.view.nodes();
        assertEquals(0, importOpened(), err());
        assertEquals(nodes.stream().map(Node::spec).toList(),
                next.leader.view.nodes().stream().map(Node::spec).toList());
        assertSaid("node a keeps its availability active; the file has pause");
    }

    @Test void missingLoginIsReportedOnceForARegistry() {
        old.call("POST /services/create",
                "{'Name':'other','TaskTemplate':{'ContainerSpec':{'Image':'j'}}}");
        export();
        next.join("c");
        assertEquals(0, importOpened("--with-registry-auth"), err());
        assertEquals(1, err().lines().filter(line -> line.contains("no login")).count(), err());
    }

    @Test void subnetInUseIsReplacedAndDockerGetsAConstraint() {
        export();
        next.ofDocker().join("c");
        next.fix("GET /version", "{'ApiVersion':'1.41'}");
        next.call("POST /networks/create",
                "{'Name':'x','Driver':'overlay','IPAM':{'Config':[{'Subnet':'10.9.0.0/16'}]}}");
        assertEquals(0, importOpened(), err());
        assertSaid("network back has another subnet, because 10.9.0.0/24",
                "service db has on c; it gets the constraint node.hostname==c");
        assertEquals(List.of("db.1 c", "web.1 b"), places(next));
    }

    @Test void badFilesChangeNothing() throws IOException {
        export();
        byte[] good = seal();
        world.saved.put("text", "hello".getBytes(StandardCharsets.UTF_8));
        world.saved.put("wide", ("\ufeff" + new String(good, StandardCharsets.ISO_8859_1))
                .getBytes(StandardCharsets.UTF_16LE));
        world.saved.put("cut", Arrays.copyOf(good, good.length - 40));
        world.saved.put("backup", sealed("{\"Part\":1}\n{\"Part\":2}\n"));
        world.saved.put("newer", sealed("{\"SwarmExport\":2}"));
        for (List<String> bad : List.of(List.of("text", "cannot import: text is not an export"),
                List.of("wide", "PowerShell"),
                List.of("cut", "cannot import: "), List.of("backup", "use `swarm restore`"),
                List.of("newer", "a newer version"), List.of("none", "no such file"))) {
            assertEquals(1, run(next, "import", "--partial", bad.getFirst()));
            assertSaid(bad.getLast());
        }
        assertEquals(1, run(next, "restore", "f"));
        assertSaid("use `swarm import`");
        world.input = "other";
        assertEquals(1, run(next, "import", "--partial", "f"));
        assertSaid("this is not the passphrase");
        assertEquals(List.of(), next.writes);
    }

    @Test void exportNamesWhatCannotRunHere() {
        old.ofDocker().fix("GET /secrets", "[{'ID':'1','Spec':{'Name':'key','Templating':{"
                + "'Name':'golang'}}},{'ID':'2','Spec':{'Name':'far','Driver':{'Name':'vault'}}}]");
        old.fix("GET /networks", "[{'Id':'1','Name':'six','Scope':'swarm','Driver':'overlay',"
                + "'EnableIPv6':true},{'Name':'ingress','Scope':'swarm','Ingress':true},"
                + "{'Name':'wired','Scope':'swarm','Driver':'macvlan','IPAM':{'Driver':'',"
                + "'Config':[]},'ConfigFrom':{'Network':'local'},'ConfigOnly':false}]");
        old.fix("GET /services", "[{'Spec':{'Name':'plug','TaskTemplate':{'Runtime':'plugin',"
                + "'PluginSpec':{'Name':'p'}}}},{'Spec':{'Name':'user','TaskTemplate':{"
                + "'ContainerSpec':{'Image':'i','Unknown':7," + VOLUME + "},"
                + "'Networks':[{'Target':'1'}]}}},{'JobStatus':{},'Spec':{'Name':'job'}}]");
        export();
        assertSaid("create network six: IPv6", "create service plug: ", "create secret far: ",
                "create service user: it needs network six", "create secret key: Docker does not",
                "no task shows where service user has", "service job runs once more");
        assertFalse(err().contains("ingress") || err().contains("wired"), err());
        assertTrue(world.files.get("f").contains("\"Unknown\":7"));
        assertEquals(List.of(), old.writes);
    }

    @Test void twoHostsOfOneNameAreRefused() {
        String node = "{'Description':{'Hostname':'a'},'Status':{'State':'ready'}}";
        old.fix("GET /nodes", "[" + node + "," + node + "]");
        assertEquals(1, run(old, "export", "f"));
        assertSaid("two have the host name a");
    }

    @Test void dockersSecretsAndHostsAreReadFromTasks() {
        withEngine("b");
        String task = "{'ServiceID':'" + old.leader.view.serviceNamed("db").orElseThrow().key()
                + "','Slot':1,'NodeID':'%s','CreatedAt':'2026-01-0%dT00:00:00Z','Status':{"
                + "'State':'%s','Message':'%s','ContainerStatus':{'ContainerID':'box'}}}";
        old.before = _ -> old.fix("GET /tasks", "[" + (!old.writes.isEmpty()
                ? task.formatted("oldb", 1, "running", "started")
                : task.formatted("oldc", 2, "failed", "started") + ","
                + task.formatted("oldb", 3, "failed", "starting") + ","
                + task.formatted("olda", 1, "shutdown", "shutdown")) + "]");
        export();
        assertTrue(world.files.get("f").contains("\"Data\":\"AP8K\""), world.files.get("f"));
        assertTrue(world.files.get("f").contains("[{\"Slot\":1,\"Hostname\":\"c\"}]"));
        assertReaderIsGone();
    }

    @Test void interruptOrFailureLeavesNoReaderAndNoFile() {
        withEngine("b");
        old.fix("GET /tasks", "[{'CreatedAt':'2026-01-01T00:00:00Z','Status':{'State':'running',"
                + "'ContainerStatus':{'ContainerID':'box'}}}]");
        old.before = request -> world.isInterrupted |= request.equals("POST /services/create");
        assertEquals(130, run(old, "export", "f"));
        assertReaderIsGone();

        world.isInterrupted = false;
        old.before = _ -> { };
        old.fix("GET /exec/e/json", "{'ExitCode':126}");
        assertEquals(1, run(old, "export", "f"));
        assertSaid("`cat` has failed with status 126");
        assertReaderIsGone();
        assertEquals(0, world.files.size());
    }

    @Test void managerWithoutTasksIsToldWhatToDo() {
        withEngine("a");
        assertEquals(1, run(old, "export", "f"));
        assertSaid("docker node update --availability active a`");
        assertEquals(List.of(), old.writes);
    }

    /// Makes the old swarm Docker's, with an engine on this host that prints the secret in frames.
    private void withEngine(String host) {
        old.ofDocker().fix("GET /info", "{'Swarm':{'NodeID':'old" + host + "'}}");
        old.fix("GET /containers/json", "[]");
        old.fix("GET /images/json", "[{'Id':'empty'}]");
        old.fix("DELETE /images/empty", "[]");
        old.fix("POST /images/create", "{}");
        old.fix("GET /images/" + SecretReader.NAME + "/json", "{'Id':'empty'}");
        old.fix("POST /containers/box/exec", "{'Id':'e'}");
        old.fix("GET /exec/e/json", "{'ExitCode':0}");
        old.fixed.put("POST /exec/e/start", new ApiResponse(200, "", HexFormat.of().parseHex(
                "010000000000000200ff" + "02000000000000013f" + "01000000000000010a"), ""));
    }

    private void assertReaderIsGone() {
        assertNotEquals(-1, old.writes.indexOf("POST /services/create"));
        assertTrue(old.leader.view.serviceNamed(SecretReader.NAME).isEmpty());
        assertEquals("DELETE /images/empty", old.writes.getLast());
    }

    /// Exports the old swarm to the file `f`.
    private void export() {
        assertEquals(0, run(old, "export", "f"), err());
    }

    private String exported() {
        return world.files.get("f").substring("word: ".length());
    }

    /// Makes `f` a file that can be read.
    private byte[] seal() throws IOException {
        world.saved.put("f", sealed(exported()));
        return world.saved.get("f");
    }

    private int importOpened(String... flags) {
        return mover.into(next, flags);
    }

    private static byte[] sealed(String content) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Backup.write(file, "word", new Random(1),
                new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)));
        return file.toByteArray();
    }

    private int run(MemorySwarm swarm, String... words) {
        world.daemon = Optional.of(swarm);
        world.err.setLength(0);
        return world.run(words);
    }

    private String err() {
        return world.err.toString();
    }

    private void assertSaid(String... parts) {
        List.of(parts).forEach(part -> assertTrue(err().contains(part), part + " in " + err()));
    }

    /// Returns all specs, with names in place of the ids of networks, secrets and configs.
    private static String specs(MemorySwarm swarm) {
        List<Json.Obj> all = Stream.of("nodes", "services", "secrets", "configs", "networks")
                .flatMap(kind -> swarm.call("GET /" + kind, "").asArr().stream()).map(Json::asObj)
                .toList();
        String specs = all.stream().map(its -> Export.hostname(its) + its.obj("Spec").text()
                + its.bool("Attachable")).sorted().collect(Collectors.joining("\n"));
        for (Json.Obj object : all.stream().filter(its -> !Import.name(its).isEmpty()).toList()) {
            specs = specs.replace(object.str("ID") + object.str("Id"), "#" + Import.name(object));
        }
        return specs;
    }

    private static List<String> places(MemorySwarm swarm) {
        return swarm.leader.view.tasks().stream().filter(task -> !task.shouldStop())
                .map(task -> task.serviceName() + "." + task.slot() + " " + swarm.leader.view
                        .nodeOf(task).map(node -> node.description().hostname()).orElse("nowhere"))
                .sorted().toList();
    }
}
