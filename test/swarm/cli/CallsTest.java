package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import run.Fuzz;
import swarm.cli.command.Command;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.ValueParser;
import swarm.core.api.Messages;
import swarm.core.model.Problem;
import swarm.json.Json;

/// The parts of the command line that Docker's client lacks: the options of the program, the
/// commands at the top level, and the daemon that is started automatically. Also Docker's flags
/// that swarm does not support.
class CallsTest {
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    private final GlobalFlags global = new GlobalFlags();

    private int run(String... args) {
        return Cli.run(List.of(args), global, world);
    }

    @Test
    void globalOptionsMayAppearAnywhere() {
        assertEquals(0, run("--data-dir", "/a", "--engine=none", "init", "-H", "unix:///b"));
        assertEquals(List.of("--data-dir", "/a", "--engine", "none", "--host", "unix:///b"),
                global.daemonFlags());
    }

    @Test
    void commandFlagsTakePrecedenceOverGlobalOnes() {
        assertEquals(0, run("service", "create", "-d", "--hostname", "h",
                "--host", "x:10.0.0.1", "--group", "g", "nginx"));
        Json.Obj container = world.bodies.getFirst().asObj().obj("TaskTemplate")
                .obj("ContainerSpec");
        assertEquals("h", container.str("Hostname"));
        assertEquals("[\"10.0.0.1 x\"]", new Json.Arr(container.arr("Hosts")).text());
        assertEquals("", global.text("hostname"));
        assertEquals("unix:///run/swarm.sock", global.text("host"));
    }

    @Test
    void argumentsAfterTheImageBelongToTheContainer() {
        assertEquals(0, run("service", "create", "-d", "nginx", "-H", "x",
                "--help", "--"));
        Json.Obj container = world.bodies.getFirst().asObj().obj("TaskTemplate")
                .obj("ContainerSpec");
        assertEquals("[\"-H\",\"x\",\"--help\",\"--\"]",
                new Json.Arr(container.arr("Args")).text());
    }

    @Test
    void tagsAreResolvedToADigestAndPlatforms() {
        world.respondWith("GET /distribution/app:latest/json", 200,
                Json.obj().with("Descriptor", Json.obj().with("digest", "sha256:1"))
                .with("Platforms", new Json.Arr(List.of(
                        Json.obj().with("architecture", "arm").with("os", "linux")))));
        world.respondWith("GET /distribution/process:1/json", 501, Json.obj());
        assertEquals(0, run("service", "create", "-d", "app"));
        assertEquals(0, run("service", "create", "-d", "process:1"));
        assertEquals(0, run("service", "create", "-d", "--no-resolve-image", "app"));
        assertEquals("", world.err.toString());
        assertEquals(0, run("service", "create", "-d", "nginx"));
        assertTrue(world.err.toString().startsWith("image nginx:latest could not be accessed"));
        assertEquals(List.of("app:latest@sha256:1", "process:1", "app:latest", "nginx:latest"),
                world.bodies.stream().map(body -> body.asObj().obj("TaskTemplate")
                        .obj("ContainerSpec").str("Image")).toList());
        assertEquals("{\"Platforms\":[{\"Architecture\":\"\",\"OS\":\"linux\"}]}",
                world.bodies.getFirst().asObj().obj("TaskTemplate").obj("Placement").text());
    }

    @Test
    void staleListsAreMarkedOnce() {
        String mark = "as of 2026-11-22T20:34:00Z, no leader";
        Json.Obj service = Json.obj().with("ID", "s").with("Spec", Json.obj().with("Name", "web"));
        world.respondStale("GET /services/web?stale=1", service, mark);
        world.respondStale("GET /services?stale=1", new Json.Arr(List.of(service)), mark);
        world.respondStale("GET /nodes?stale=1", new Json.Arr(List.of()), mark);
        world.respondStale("GET /tasks?filters={\"service\":{\"s\":true}}&stale=1",
                new Json.Arr(List.of()), mark);
        assertEquals(0, run("service", "ps", "--stale", "web"), world.err.toString());
        assertEquals("stale: " + mark + "\n", world.err.toString());
        assertTrue(world.out.toString().startsWith("ID "), world.out.toString());
    }

    @Test
    void joinOfASecondManagerWarnsAboutTheQuorum() {
        world.respondWith("POST /swarm/join", 200, new Json.Str(""));
        world.respondWith("GET /info", 200, Json.obj().with("Swarm",
                Json.obj().with("ControlAvailable", true).with("Warnings",
                        new Json.Arr(List.of(new Json.Str("2 managers tolerate no failure"))))));
        assertEquals(0, run("join", "--token", "t", "10.0.0.1:2377"));
        assertEquals("This node joined a swarm as a manager.\n", world.out.toString());
        assertEquals("Warning: 2 managers tolerate no failure\n", world.err.toString());
    }

    @Test
    void environmentGivesTheDefaults() {
        world.variables.put("SWARM_HOST", "unix:///e");
        world.variables.put("SWARM_ENGINE", "process");
        assertEquals(0, run("node", "ls", "--host", "unix:///line"));
        assertEquals("unix:///line", global.text("host"));
        assertEquals("process", global.text("engine"));
    }

    @Test
    void daemonOfAUserUsesTheUsersDirectories() {
        world.isRoot = false;
        world.variables.put("XDG_RUNTIME_DIR", "/run/user/7");
        assertEquals(0, run("node", "ls"));
        assertEquals("unix:///run/user/7/swarm.sock", global.text("host"));
        assertEquals("/root/.local/state/swarm", global.text("data-dir"));
    }

    @Test
    void socketIsInTheStateDirectoryWithoutARuntimeDirectory() {
        world.isRoot = false;
        assertEquals(0, run("node", "ls"));
        assertEquals("unix:///root/.local/state/swarm/swarm.sock", global.text("host"));
    }

    @Test
    void initStartsTheDaemonOnceItsFlagsAreRight() {
        assertEquals(0, run("init"));
        assertEquals("start daemon", world.events.getFirst());
        assertEquals("POST /swarm/init", world.events.get(1));
        ScriptedEnvironment other = new ScriptedEnvironment("world.json");
        assertEquals(1, Cli.run(List.of("init", "--availability", "x"), new GlobalFlags(), other));
        assertEquals(List.of(), other.events);
    }

    @Test
    void initOnACopyDoesNotSayThatTheNodeIsBack() {
        world.isDown = true;
        world.respondWith("POST /swarm/init", 503, Json.obj().with("message", "already part"));
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", StatusFixture.typed(
                Json.obj().with("LocalNodeState", "active"), Problem.Kind.COPY.of("a copy"))));
        assertEquals(0, run("init"), world.err.toString());
        assertTrue(world.out.toString().endsWith("has a problem: run `swarm status`.\n"));
    }

    @Test
    void initAfterARebootSaysThatTheNodeIsBack() {
        world.isDown = true;
        world.respondWith("POST /swarm/init", 503, Json.obj().with("message", "already part"));
        world.respondWith("GET /info", 200, Json.obj().with("Swarm",
                Json.obj().with("LocalNodeState", "active").with("ControlAvailable", true)));
        assertEquals(0, run("init"), world.err.toString());
        assertEquals("The daemon is started, and this node is back in its swarm as a manager.\n",
                world.out.toString());
        world.respondWith("POST /swarm/join", 503, Json.obj().with("message", "already part"));
        assertEquals(1, run("join", "--token", "t", "10.0.0.1:2377"));
        assertTrue(world.err.toString().contains("back in its swarm as a manager; to join another"),
                world.err.toString());
        world.isDown = false;
        assertEquals(1, run("init"));
        assertTrue(world.err.toString().endsWith("already part\n"), world.err.toString());
    }

    @Test
    void memberIsNotToldToLeaveIfDockerHostNamesAnotherMachine() {
        world.variables.put("DOCKER_HOST", "tcp://10.0.0.2:2376");
        Json member = Json.obj().with("message", Messages.ALREADY_IN_A_SWARM);
        world.respondWith("GET /info", 200,
                Json.obj().with("Swarm", Json.obj().with("NodeID", "n")));
        world.respondWith("POST /swarm/init", 503, member);
        world.respondWith("POST /swarm/join", 503, member);
        for (String line : List.of("init", "join --token t 10.0.0.1:2377")) {
            world.err.setLength(0);
            assertEquals(1, world.run(line.split(" ")));
            String refusal = world.err.toString();
            assertTrue(refusal.endsWith(" with -H\n") && !refusal.contains("leave"), refusal);
        }
        assertEquals(1, world.run("-H", "unix:///run/swarm.sock", "init"));
        assertTrue(world.err.toString().contains("leave"), world.err.toString());
    }

    @Test
    void joinSaysThatAWorkerIsBackInItsSwarmOrWhyNot() {
        world.respondWith("POST /swarm/join", 200, new Json.Str("This node is back."));
        assertEquals(0, run("join", "--token", "t", "10.0.0.9:2377"), world.err.toString());
        assertEquals("This node is back.\n", world.out.toString());
        world.isDown = true;
        world.respondWith("POST /swarm/join", 500, Json.obj().with("message", "nobody there"));
        world.respondWith("GET /info", 200, Json.obj().with("Swarm",
                Json.obj().with("LocalNodeState", "active")));
        assertEquals(1, run("join", "--token", "t", "10.0.0.9:2377"));
        assertTrue(world.err.toString().endsWith(" nobody there\n"), world.err.toString());
    }

    @Test
    void forcedInitIsRefusedEvenIfTheDaemonWasDown() {
        world.isDown = true;
        world.respondWith("POST /swarm/init", 503, Json.obj().with("message", "a worker"));
        assertEquals(1, run("init", "--force-new-cluster"));
        assertTrue(world.err.toString().endsWith("a worker\n"), world.err.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"node demote node3", "node update --role worker node3"})
    void demotionWarnsAboutTheRemainingQuorum(String command) {
        Json.Obj before = Json.obj().with("ControlAvailable", true).with("Managers", 2);
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", before),
                Json.obj().with("Swarm", before.with("Managers", 1).with("Warnings",
                        new Json.Arr(List.of(new Json.Str("one is none"))))));
        Json.Obj manager = Json.obj().with("Spec", Json.obj().with("Role", "manager"));
        world.respondWith("GET /nodes", 200, new Json.Arr(List.of(manager, manager)));
        world.pausesMax = 2;
        assertEquals(0, run(command.split(" ")), "it ends once the number has changed");
        assertEquals("Warning: one is none\n", world.err.toString());
    }

    @Test
    void adviceForDockersClientIsRepeatedForThisOne() {
        world.respondWith("GET /nodes", 503, Json.obj().with("message", Messages.NOT_A_MANAGER));
        assertEquals(1, run("node", "ls"));
        assertEquals("Error response from daemon: " + Messages.NOT_A_MANAGER
                + " With this program, that is `swarm init` or `swarm join`.\n",
                world.err.toString());
    }

    @Test
    void sshHostIsRefused() {
        world.variables.put("DOCKER_HOST", "ssh://there");
        assertEquals(1, run("node", "ls"));
        assertTrue(world.err.toString().startsWith("cannot reach the daemon of ssh://there: "),
                world.err.toString());
        assertEquals(List.of(), world.events);
        assertEquals(0, run("node", "ls", "--host", "unix:///here"));
    }

    @Test
    void helpSaysWhereThisUsersDaemonIs() {
        world.isRoot = false;
        world.variables.put("XDG_RUNTIME_DIR", "/run/user/7");
        assertEquals(0, run("--help"));
        String help = world.out.toString().replaceAll("\\s+", " ");
        for (String usual : List.of("/root/.local/state/swarm", "unix:///run/user/7/swarm.sock",
                "docker")) {
            assertTrue(help.contains("; default " + usual + ")"), help);
        }
    }

    @Test
    void mountWithoutFieldsIsRefused() {
        assertEquals(125, run("service", "create", "--mount", "/a:/b", "x"));
        assertTrue(world.err.toString().contains("invalid field '/a:/b' must be a key=value pair"),
                world.err.toString());
    }

    @Test
    void anyArgumentsGiveAStatusAndAReason() throws IOException, CommandException {
        Random random = Fuzz.random(9);
        List<String> args = new ArrayList<>(List.of("", "-", "--", "=", "\0", "x", "1", "-1",
                "a=b", "--=", "-q", "--quiet=maybe", "99999999999999999999", "1h", "\ud83d",
                "type=,", "\""));
        for (RecordedCall call : RecordedCall.read("flags.txt")) {
            args.addAll(ValueParser.words(call.command()));
        }
        ScriptedEnvironment nobody = new ScriptedEnvironment("world.json");
        nobody.isAbsent = true;
        for (int i = 0; i < Fuzz.rounds(); i++) {
            List<String> line = new ArrayList<>();
            if (random.nextInt(4) > 0) {
                line.addAll(List.of("service", random.nextBoolean() ? "create" : "update"));
            }
            for (int left = random.nextInt(8); left > 0; left--) {
                line.add(args.get(random.nextInt(args.size())));
            }
            nobody.out.setLength(0);
            nobody.err.setLength(0);
            int status = Cli.run(line, new GlobalFlags(), nobody);
            assertTrue(status == 0 ? nobody.err.isEmpty() : !nobody.err.isEmpty(), line.toString());
        }
    }

    @Test
    void externalCaIsRefusedByTheDaemon() {
        assertEquals(0, run("init", "--external-ca", "protocol=cfssl,url=https://ca,cacert=PEM"));
        Json.Obj ca = world.bodies.getFirst().asObj().obj("Spec").obj("CAConfig");
        assertEquals("{\"Protocol\":\"cfssl\",\"URL\":\"https://ca\",\"CACert\":"
                + "\"-----BEGIN CERTIFICATE-----\\n\"}", ca.arr("ExternalCAs").getFirst().text());
    }

    @Test
    void joinTakesTheTokenFromStandardInput() {
        world.input = "SWMTKN-1-a-b";
        assertEquals(0, run("join", "--token-file", "-", "10.1.0.1:2377"));
        assertEquals("SWMTKN-1-a-b", world.bodies.getFirst().asObj().str("JoinToken"));
    }

    @Test
    void swarmsCommandsWorkWithAndWithoutTheWord() {
        assertEquals(0, run("join-token", "-q", "worker"));
        assertEquals(0, run("swarm", "join-token", "-q", "worker"));
        assertEquals("SWMTKN-1-worker\nSWMTKN-1-worker\n", world.out.toString());
    }

    @Test
    void daemonTakesOnlyTheProgramsOptions() {
        assertEquals(0, run("daemon", "--engine", "none", "--data-dir", "/d"));
        assertEquals(List.of("be daemon"), world.events);
        assertEquals(List.of("--data-dir", "/d", "--engine", "none", "--host",
                "unix:///run/swarm.sock"), global.daemonFlags());
        assertEquals(125, run("daemon", "--replicas", "3"));
    }

    @Test
    void flagsThatSwarmLacksAreRefusedByName() {
        assertEquals(125, run("service", "create", "--credential-spec", "x", "nginx"));
        assertTrue(world.err.toString().startsWith("unknown flag: --credential-spec\n"),
                world.err.toString());
        assertEquals(List.of(), world.sent);
    }

    @Test
    void everyCommandHasHelp() throws CommandException {
        for (String group : Cli.COMMANDS.stream().map(Command::name).toList()) {
            for (Command command : Cli.commands(group)) {
                String name = command.name();
                world.out.setLength(0);
                assertEquals(0, run(group, name, "--help"));
                String help = world.out.toString();
                assertTrue(help.startsWith("Usage:  swarm " + group + " " + name), help);
                for (Flag flag : command.flags()) {
                    assertTrue(flag.rule().path().matches("([A-Z].*)?"), flag.toString());
                }
                assertFalse(help.contains("refused"), help);
                for (String shown : help.split("\n")) {
                    assertTrue(shown.length() <= 80, shown);
                }
            }
        }
    }

    @Test
    void helpNamesACommandEitherWay() {
        assertEquals(0, run("help", "node", "ls"));
        String asked = world.out.toString();
        world.out.setLength(0);
        assertEquals(0, run("node", "ls", "--help"));
        assertEquals(asked, world.out.toString());
    }

    @Test
    void backupIsSealedWithTheUnlockKeyOrAPassphrase() {
        world.respondWith("GET /swarm/backup", 200, new Json.Str("state"));
        assertEquals(0, run("backup", "locked"), world.err.toString());
        world.respondWith("GET /swarm/unlockkey", 200, Json.obj().with("UnlockKey", ""));
        assertEquals(1, run("backup", "open"));
        assertEquals("cannot write the backup: the passphrase is empty\n", world.err.toString());
        world.input = "pass";
        assertEquals(0, run("backup", "open"));
        assertEquals(Map.of("locked", "SWMKEY-1-key: \"state\"", "open", "pass: \"state\""),
                world.files);
    }

    @Test
    void unknownCommandsAreRefused() {
        assertEquals(1, run("bogus"));
        assertEquals(1, run("node", "bogus"));
        assertEquals(125, run("--bogus"));
        assertTrue(world.err.toString().contains("swarm: unknown command: swarm node bogus"),
                world.err.toString());
    }

    @Test
    void commandOfTheEngineNamesDocker() {
        assertEquals(1, run("node", "volume"));
        assertFalse(world.err.toString().contains("docker"), world.err.toString());
        assertEquals(1, run("volume", "ls"));
        assertTrue(world.err.toString().contains("run 'docker volume'"), world.err.toString());
    }

    @Test
    void interruptedWaitReportsThatTheUpdateContinues() {
        assertEquals(0, run("service", "update", "prog1"));
        assertTrue(world.events.contains("interrupt Operation continuing in background.\n"
                + "Use `swarm service ps prog1` to check progress."), world.events.toString());
    }

    @Test
    void terminalShowsEachTaskInItsOwnLine() {
        world.isTerminal = true;
        assertEquals(0, run("service", "update", "prog1"));
        String out = ScriptedEnvironment.text(world.out);
        assertTrue(out.contains("\u001b[1A\r\u001b[2Koverall progress: 2 out of 2 tasks\n"),
                out);
        assertTrue(out.endsWith("\u001b[2A\r\u001b[2Koverall progress: 2 out of 2 tasks\n"
                + "\r\u001b[2Kverify: Service prog1 converged\n\u001b[?7h"), out);
    }

    @Test
    void lineLongerThanTheTerminalDoesNotWrap() {
        world.isTerminal = true;
        assertEquals(0, run("service", "update", "prog2"));
        String out = ScriptedEnvironment.text(world.out);
        assertTrue(out.contains("runc create failed"), out);
        assertEquals("prog2\n", out.replaceAll("(?s)\u001b\\[\\?7l.*?\u001b\\[\\?7h", ""));
    }

    private static Json firstSlot(Json.Obj status) {
        return Json.obj().with("Slot", 1).with("NodeID", "aaaaone0123456789abcdefgh")
                .with("CreatedAt", "2026-11-22T20:40:00Z").with("UpdatedAt", "2026-11-22T20:40:00Z")
                .with("DesiredState", "running").with("Status", status);
    }

    @Test
    void slowImageIsNotCalledAFailure() {
        Json.Obj runs = Json.obj().with("State", "running");
        Json.Obj pulls = runs.with("State", "preparing").with("Err", "still pulling: web");
        world.respondWith("GET /tasks?filters={\"_up-to-date\":{\"true\":true},"
                + "\"service\":{\"prog2prog20123456789abcde\":true}}", 200,
                new Json.Arr(List.of(firstSlot(pulls))),
                new Json.Arr(List.of(firstSlot(runs))));
        assertEquals(0, run("service", "update", "prog2"), world.err.toString());
        String out = ScriptedEnvironment.text(world.out);
        assertTrue(out.contains("\nwaiting: task 1 on node1: still pulling: web\n"), out);
    }

    @Test
    void serviceThatCannotRunPrintsEachFailureOnce() {
        ArrayList<Json> tasks = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Json.Obj runs = Json.obj().with("State", "running")
                    .with("Timestamp", "2026-11-22T20:40:00Z");
            Json.Obj failed = runs.with("State", "failed").with("Err", "task: non-zero exit (3)");
            tasks.add(new Json.Arr(List.of(firstSlot(i % 2 > 0 ? runs : failed))));
        }
        world.respondWith("GET /tasks?filters={\"_up-to-date\":{\"true\":true},"
                + "\"service\":{\"prog2prog20123456789abcde\":true}}", 200,
                tasks.toArray(Json[]::new));
        assertEquals(0, run("service", "update", "prog2"), world.err.toString());
        assertEquals("""
            prog2
            overall progress: 0 out of 1 tasks (1 failed)
            last failure: task 1 on node1: task: non-zero exit (3)
            its output: swarm service logs prog2
            overall progress: 1 out of 1 tasks
            verify: Waiting 1 seconds to verify that tasks are stable...
            verify: Detected task failure
            verify: Service prog2 converged
            """, world.out.toString());
    }

    @Test
    void waitOutlastsTheTimeWithoutALeader() {
        world.respondWithoutLeader("GET /tasks?filters={\"_up-to-date\":{\"true\":true},"
                + "\"service\":{\"prog1prog10123456789abcde\":true}}", 3);
        assertEquals(0, run("service", "update", "prog1"), world.err.toString());
        assertTrue(world.out.toString().startsWith("prog1\noverall progress: waiting for a leader\n"
                + "overall progress: 0 out of 2 tasks"), world.out.toString());
        assertTrue(world.out.toString().endsWith("Service prog1 converged\n"));
    }

    @Test
    void waitEndsWhenNoLeaderComes() {
        world.respondWithoutLeader("GET /tasks?filters={\"_up-to-date\":{\"true\":true},"
                + "\"service\":{\"prog1prog10123456789abcde\":true}}", 1_000);
        assertEquals(1, run("service", "update", "prog1"));
        assertEquals("Error response from daemon: The swarm does not have a leader.\n",
                world.err.toString());
    }

    @Test
    void currentTaskIsListedAboveTheOneItReplaced() {
        world.respondWith("GET /services/s", 200,
                Json.obj().with("ID", "s").with("Spec", Json.obj().with("Name", "web")));
        world.respondWith("GET /tasks?filters={\"service\":{\"s\":true}}", 200,
                new Json.Arr(List.of(
                task("dead", "shutdown", "failed", "2026-11-22T20:40:01Z"),
                task("lives", "running", "running", "2026-11-22T20:40:00.5Z"),
                task("older", "shutdown", "failed", "2026-11-22T20:40:00Z"))));
        assertEquals(0, run("service", "ps", "--format", "{{.ID}}", "s"), world.err.toString());
        assertEquals("lives\ndead\nolder\n", world.out.toString());
    }

    private static Json task(String id, String desired, String state, String created) {
        return Json.obj().with("ID", id).with("ServiceID", "s").with("Slot", 1)
                .with("DesiredState", desired).with("CreatedAt", created)
                .with("Status", Json.obj().with("State", state).with("Timestamp", created));
    }
}
