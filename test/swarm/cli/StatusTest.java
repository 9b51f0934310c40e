package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import run.Recording;
import swarm.cli.command.SpecPatch;
import swarm.core.model.Problem;
import swarm.json.Json;

/// `swarm status` for swarms in which one thing after the other is wrong. The screens are
/// recordings in `golden/cli`.
class StatusTest extends StatusFixture {
    private static final int WIDTH = 80;

    private void assertShown(String recording) throws IOException {
        assertEquals(0, world.run("status"), world.err::toString);
        String shown = ScriptedEnvironment.text(world.out);
        shown.lines().forEach(line -> assertTrue(line.length() <= WIDTH, line));
        Recording.assertSame("cli/status/" + recording, shown);
    }

    @Test
    void commandInACauseStaysOnOneLine() {
        String command = "`iptables -I DOCKER-USER 1 -i eth0 -p tcp ! -s 192.168.1.0/24 "
                + "-m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j DROP`";
        have(1, 1);
        lose(2, "ready", "a rule does not close a port; run " + command + " there");
        script("", "");
        assertEquals(0, world.run("status"), world.err::toString);
        String shown = ScriptedEnvironment.text(world.out);
        assertTrue(shown.contains("\n  " + command + "\n  there\n"), shown);
    }

    @Test
    void lostManagerWhoseNameAnotherNodeHasIsNamedByItsId() {
        have(3, 1);
        lose(3, "down", "heartbeat failure");
        nodes.set(3, nodes.get(3).asObj()
                .with("Description", Json.obj().with("Hostname", "node3")));
        script("", "");
        String shown = shown();
        assertTrue(shown.contains("unreachable: node3 (n3)."), shown);
        assertTrue(shown.contains("`swarm node demote n3`, then `swarm node rm n3`"), shown);
    }

    @Test
    void remedyForALostManagerNamesUnlockUnderAutolock() {
        have(3, 1);
        lose(3, "down", "heartbeat failure");
        lose(4, "down", "heartbeat failure");
        script("", "");
        assertFalse(shown().contains("unlock"));
        world.respondWith("GET /info", 200, SpecPatch.put(Json.obj().with("Swarm",
                Json.obj().with("NodeID", "n1").with("ControlAvailable", true)),
                "Swarm.Cluster.Spec.EncryptionConfig", Json.obj().with("AutoLockManagers", true)));
        String shown = shown();
        assertEquals(2, shown.split("`swarm unlock`").length, shown);
    }

    @Test
    void healthySwarmHasNoProblems() throws IOException {
        have(3, 0);
        serve("web", "Replicated", 4, 1, 2, 3, 3);
        serve("agent", "Global", 3, 1, 2, 3);
        script("", "");
        assertShown("healthy.txt");
    }

    @Test
    void slotsThatWaitForTheirDataOrHaveLeftItNameItsNode() throws IOException {
        have(3, 1);
        lose(4, "down", "heartbeat failure");
        String waits = "waiting for data on node4 (volume rows): the node is down; the task may "
                + "move without its data after 2m, or if the node is drained or removed (label "
                + "swarm.data-wait)";
        int waiting = serve("db", "Replicated", 1, 0);
        fail(waiting, "pending", waits, 0);
        type(tasks, waiting, Problem.Kind.DATA_AWAITED.about("node4", waits, "db.1"));
        type(tasks, serve("queue", "Replicated", 1, 2), Problem.Kind.DATA_LEFT.about("node4",
                "old data is on node4 (path /srv/queue)", "queue.1"));
        script("", "");
        assertShown("data.txt");
    }

    @Test
    void kindsDecideWhateverTheMessagesSay() {
        have(1, 3);
        lose(2, "down", "gone");
        type(nodes, 1, Problem.Kind.NODE_LEFT.about("node2", "gone"));
        lose(3, "unknown", "halted");
        type(nodes, 2, Problem.Kind.DAEMON_STOPPED.about("node3", "halted"));
        lose(4, "disconnected", "no engine; too hot");
        type(nodes, 3, Problem.Kind.ENGINE.about("node4", "no engine"),
                new Problem("of_a_later_release", "node4", "too hot", "Cool it."));
        fail(serve("db", "Replicated", 1, 0), "pending", "needs its rows", 0);
        type(tasks, 0, Problem.Kind.DATA_AWAITED.about("node3", "needs its rows", "db.1"));
        script("", "");
        String shown = shown();
        for (String expected : List.of("5 problems ! node4 is disconnected: no engine Its tasks",
                "node2 left the swarm, but is still listed.", "run `swarm node rm node2`.",
                "node3 is unknown: halted Start the daemon there. ", "too hot Cool it.",
                "db.1: needs its rows. Make node3 available.")) {
            assertTrue(shown.contains(expected), shown);
        }
    }

    @Test
    void versionsAreListedWhileTheyDiffer() throws IOException {
        have(3, 0);
        lose(3, "down", "heartbeat failure");
        for (int at = 0; at < 2; at++) {
            nodes.set(at, nodes.get(at).asObj().with("Description", Json.obj()
                    .with("Hostname", "a-host-with-a-very-long-name".substring(at))
                    .with("SwarmVersion", at == 0 ? "0.1" : "10.20.30")));
        }
        script("", "");
        assertShown("versions.txt");
    }

    @Test
    void deadManagerIsNamedWithTheRemainingTolerance() throws IOException {
        have(3, 2);
        lose(1, "down", "heartbeat failure");
        nodes.set(1, nodes.get(1).asObj().with("ManagerStatus",
                Json.obj().with("Leader", true).with("Reachability", "reachable")));
        serve("web", "Replicated", 4, 2, 3, 4, 5);
        serve("agent", "Global", 4, 2, 3, 4, 5);
        script("", "");
        assertShown("dead-leader.txt");
    }

    @Test
    void lostQuorumIsExplainedFromTheManagersOwnCopy() throws IOException {
        have(3, 0);
        lose(2, "down", "heartbeat failure");
        lose(3, "ready", "");
        nodes.set(0, nodes.getFirst().asObj().with("ManagerStatus",
                Json.obj().with("Reachability", "reachable")));
        serve("web", "Replicated", 3, 1, 2, 3);
        script("The swarm does not have a leader. Missing: node2 (n2, 10.0.0.2:2377) since "
                + "2026-11-22T20:40:00Z; node3 (n3, 10.0.0.3:2377) since 2026-11-22T20:44:00Z. "
                + "2 of 3 managers are needed, 1 is online.", "?stale=1");
        assertShown("lost-quorum.txt");
    }

    @Test
    void quorumLostBetweenTwoRequestsIsExplained() throws IOException {
        have(3, 0);
        script("no leader", "?stale=1");
        Json.Obj swarm = Json.obj().with("LocalNodeState", "active").with("ControlAvailable", true);
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", swarm),
                Json.obj().with("Swarm", swarm.with("Error", "no leader")));
        world.respondWith("GET /nodes", 503, Json.obj().with("message", "no leader"));
        assertEquals(0, world.run("status"), world.err::toString);
        assertTrue(world.out.toString().contains("\n! no leader\n"), world.out.toString());
    }

    @Test
    void managerThatBecomesAWorkerMeanwhileIsShownAsOne() {
        Json.Obj swarm = Json.obj().with("NodeID", "w").with("LocalNodeState", "active");
        world.respondWith("GET /info", 200,
                Json.obj().with("Swarm", swarm.with("ControlAvailable", true)),
                Json.obj().with("Swarm", swarm));
        world.respondWith("GET /nodes", 503, Json.obj().with("message", "not a manager"));
        assertTrue(shown().startsWith("This worker has no problems"), world.out::toString);
    }

    @Test
    void failingTasksAreExplainedOncePerService() throws IOException {
        have(3, 2);
        lose(5, "disconnected", "cannot reach the engine at unix:///var/run/docker.sock");
        int app = serve("app", "Replicated", 3, 1, 2, 3);
        fail(app, "failed", "task: non-zero exit (1)", 1);
        fail(app + 1, "failed", "task: non-zero exit (1)", 1);
        fail(serve("ssd", "Replicated", 1, 0), "pending", "no suitable node (scheduling constraints"
                + " not satisfied on 4 nodes; 1 node not available for new tasks)", 0);
        fail(serve("young", "Replicated", 1, 4), "preparing", "", 0);
        fail(serve("bad", "Global", 5, 4), "rejected", "No such image: "
                + "registry.example.com/" + "x".repeat(90) + ":\u001b[2Jlatest", 0);
        script("", "");
        assertShown("failing-tasks.txt");
    }

    private String shown() {
        world.out.setLength(0);
        assertEquals(0, world.run("status"), world.err::toString);
        return ScriptedEnvironment.text(world.out).replaceAll("\\s+", " ");
    }

    private void failTunnels(int from, int... to) {
        type(nodes, from - 1, IntStream.of(to).mapToObj(peer -> Problem.Kind.TUNNEL
                .about("node" + peer, "cannot reach node" + peer)).toArray(Problem[]::new));
        script("", "");
    }

    @Test
    void failingTunnelsAreOneProblemUnlessALostNodeExplainsThem() {
        have(3, 0);
        failTunnels(2, 1, 3);
        assertTrue(shown().contains("1 problem ! node2 cannot reach node1 N"), this::shown);
        failTunnels(1, 2);
        failTunnels(3, 2);
        assertTrue(shown().contains("1 problem ! node1, node3 cannot reach node2 N"), this::shown);
        failTunnels(3, 1, 2);
        assertTrue(shown().contains("Tunnels between node1, node3 fail too."), this::shown);
        failTunnels(3, 2);
        lose(2, "ready", "");
        failTunnels(2, 1, 3);
        assertTrue(shown().contains("1 problem ! 1 of 3 managers is unreachable"), this::shown);
    }

    @Test
    void nodeThatCannotHaveTheTunnelExplainsItsOwnUnansweredProbes() {
        have(3, 0);
        type(nodes, 1, Problem.Kind.TUNNEL.of("no vxlan"),
                Problem.Kind.TUNNEL.about("node1", "cannot reach node1"));
        failTunnels(1, 2);
        assertTrue(shown().contains("1 problem ! node2: no vxlan"), this::shown);
        failTunnels(3, 1, 2);
        assertTrue(shown().contains("! node3 cannot reach node1"), this::shown);
    }

    @Test
    void onlyReadyNodesAreProposedAsManagers() {
        have(1, 3);
        lose(2, "down", "heartbeat failure");
        script("", "");
        assertTrue(shown().contains("`swarm node promote node3 node4`"), this::shown);
        lose(3, "down", "heartbeat failure");
        script("", "");
        assertFalse(shown().contains("promote"), this::shown);
    }

    @ParameterizedTest
    @CsvSource({"2, 0, Use an odd number.", "2, 1, Use an odd number.",
            "2, 2, Run `swarm node promote node4`.", "4, 3, Run `swarm node promote node6`."})
    void evenManagersGetTheCommandThatPromotesAReadyWorker(int managers, int workers,
            String remedy) {
        have(managers, workers);
        if (workers > 0) {
            lose(managers + 1, "down", "heartbeat failure");
        }
        script("", "");
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", typed(Json.obj()
                .with("NodeID", "n1").with("ControlAvailable", true),
                Problem.Kind.EVEN_MANAGERS.of("Too few failures."))));
        assertTrue(shown().contains("Too few failures. " + remedy), this::shown);
    }

    @Test
    void problemOfThisNodeCountsOnceAndHidesNoOther() {
        have(3, 0);
        type(nodes, 0, Problem.Kind.PORTS.about("node1", "port 80 is in use"));
        script("port 80 is in use", "?stale=1");
        script("port 80 is in use", "");
        assertTrue(shown().contains(", 1 problem "), this::shown);
        lose(3, "down", "heartbeat failure");
        script("port 80 is in use", "");
        assertTrue(shown().contains("1 of 3 managers is unreachable"), this::shown);
    }

    @Test
    void lostQuorumCountsOnceAndIsNotHiddenByAnotherProblem() {
        have(2, 0);
        lose(2, "ready", "");
        nodes.set(0, nodes.getFirst().asObj().with("ManagerStatus",
                Json.obj().with("Reachability", "reachable")));
        script("", "?stale=1");
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", typed(Json.obj()
                .with("ControlAvailable", true), Problem.Kind.PORTS.of("port 80 is in use"),
                Problem.Kind.EVEN_MANAGERS.of("2 managers. Use an odd number."))));
        world.respondWith("GET /nodes", 503, Json.obj().with("message", "no leader"));
        assertTrue(shown().contains(", 2 problems ! no leader ! port 80 is in use "), this::shown);
    }

    @Test
    void pausedUpdateAndItsFailedTaskAreOneProblem() {
        have(1, 0);
        fail(serve("app", "Replicated", 2, 1, 1), "failed", "task: non-zero exit (1)", 1);
        services.set(0, services.getFirst().asObj().with("UpdateStatus",
                Json.obj().with("State", "paused").with("Message", "update paused"))
                .with("Deployment", Json.obj().with("Stage", "paused")));
        script("", "");
        assertTrue(shown().contains("1 problem ! app: update paused. 1 of 2 tasks run. app.1 on "
                + "node1 failed: task: non-zero exit (1) Run `swarm service rollback"),
                this::shown);
    }

    @Test
    void pauseWithoutAWayBackOffersNoRollback() {
        have(1, 0);
        fail(serve("app", "Replicated", 2, 1, 1), "failed", "task: non-zero exit (1)", 1);
        services.set(0, services.getFirst().asObj().with("UpdateStatus", Json.obj()
                .with("State", "paused").with("Message", "update paused; cannot roll back: gone"))
                .with("Deployment", Json.obj().with("Stage", "paused")));
        script("", "");
        assertTrue(shown().contains("exit (1) Deploy a corrected version."), this::shown);
    }

    @Test
    void watchShowsWhatItHasReadBeforeItPauses() {
        have(1, 0);
        script("", "");
        Json before = new Json.Arr(List.copyOf(nodes));
        lose(1, "down", "");
        world.respondWith("GET /nodes", 200, before, new Json.Arr(nodes));
        world.pausesMax = 1;
        assertThrows(ScriptedEnvironment.Interrupted.class, () -> world.run("status", "--watch"));
        assertEquals(Collections.frequency(world.events, "GET /nodes"),
                world.out.toString().split("1 node ", -1).length - 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"lab 2|n2", "pc$1|n2", "Ann's|n2",
            "-f|n2", "self|n2", "lab_2.example-1|lab_2.example-1"})
    void commandHasTheIdUnlessTheNameIsOnePlainWord(String name, String word) {
        have(1, 1);
        lose(2, "down", "heartbeat failure");
        nodes.set(1, nodes.get(1).asObj()
                .with("Description", Json.obj().with("Hostname", name)));
        type(nodes, 1, Problem.Kind.NODE_DOWN.about(name, "heartbeat failure"));
        script("", "");
        String shown = shown();
        assertTrue(shown.contains(name + " is down"), shown);
        assertTrue(shown.contains("`swarm node rm " + word + "`"), shown);
    }

    @Test
    void hundredNodesFitOnAScreen() throws IOException {
        have(5, 95);
        for (int node = 10; node <= 40; node++) {
            lose(node, "down", "heartbeat failure");
        }
        int[] ready = IntStream.rangeClosed(1, 100).filter(at -> at < 10 || at > 40).toArray();
        serve("agent", "Global", ready.length, ready);
        for (int at = 0; at < 30; at++) {
            serve("app" + at, "Replicated", 3, 50, 50, 60 + at);
        }
        script("", "");
        world.isTerminal = true;
        assertShown("hundred-nodes.txt");
        assertTrue(world.out.toString().lines().count() < world.rows);
    }

    @Test
    void nodeThatTakesNoPartSaysWhy() {
        assertRefused(Json.obj().with("LocalNodeState", "error").with("Error", "too little memory"),
                "cannot show the status: too little memory");
        assertRefused(Json.obj().with("LocalNodeState", "pending"), "wait for that command");
        assertRefused(Json.obj().with("LocalNodeState", "locked"), "run `swarm unlock`");
        assertRefused(Json.obj().with("LocalNodeState", "inactive"), "run `swarm init`");
    }

    @Test
    void checkFailsWithAProblemAndPlainStatusDoesNot() {
        have(3, 1);
        script("", "");
        assertEquals(0, world.run("status", "--check"));
        lose(4, "down", "heartbeat failure");
        script("", "");
        assertEquals(1, world.run("status", "--check"));
        assertTrue(world.out.toString().contains("node4 is down"));
        assertEquals(1, world.run("status", "--check", "--format", "json"));
        assertEquals(0, world.run("status", "--format", "json"));
        assertEquals("", world.err.toString());
        assertEquals(125, world.run("status", "--check", "--watch"));
        assertEquals(125, world.run("status", "--format", "yaml"));
    }

    @Test
    void allProblemsAreListedEvenIfTheyFillTheScreen() {
        have(3, 0);
        IntStream.range(0, 30).forEach(at -> serve("s" + at, "Replicated", 1));
        script("", "");
        world.isTerminal = true;
        assertEquals(0, world.run("status"));
        assertEquals(30, world.out.toString().lines().filter(line -> line.startsWith("!")).count());
    }

    @Test
    void checkPassesWithAdviceOnTheNumberOfManagers() {
        have(1, 2);
        script("", "");
        assertEquals(0, world.run("status", "--check"));
        assertTrue(world.out.toString().contains("node1 is the only manager"));
        nodes.clear();
        have(2, 1);
        Json.Obj info = Json.obj().with("Swarm", typed(Json.obj().with("ControlAvailable", true),
                Problem.Kind.EVEN_MANAGERS.of("two managers")));
        script("", "");
        world.respondWith("GET /info", 200, info);
        assertEquals(0, world.run("status", "--check"));
        assertTrue(world.out.toString().contains("two managers"));
        lose(3, "down", "heartbeat failure");
        script("", "");
        world.respondWith("GET /info", 200, info);
        assertEquals(1, world.run("status", "--check"));
    }

    @Test
    void workerIsCheckedByItsOwnProblems() {
        Json.Obj worker = Json.obj().with("NodeID", "w").with("LocalNodeState", "active")
                .with("NodeAddr", "10.0.0.2").with("RemoteManagers",
                        new Json.Arr(List.of(Json.obj().with("Addr", "10.0.0.1:2377"))));
        Json.Obj info = Json.obj().with("Name", "node2");
        world.respondWith("GET /info", 200, info.with("Swarm", worker), info.with("Swarm",
                typed(worker, Problem.Kind.PORTS.of("no port").withRemedy(""))));
        assertEquals(0, world.run("status", "--check"));
        assertEquals(1, world.run("status", "--check"));
        assertEquals(0, world.run("status", "--format", "json"));
        assertEquals("""
                This worker has no problems

                It is node2, at 10.0.0.2. Its managers show the whole swarm: 10.0.0.1:2377
                This worker has 1 problem

                ! no port

                It is node2, at 10.0.0.2. Its managers show the whole swarm: 10.0.0.1:2377
                {"NodeID":"w","Manager":false,"Problems":[{"Kind":"ports","Cause":"no port",\
                "Remedy":""}],"Nodes":[],"Services":[]}
                """, world.out.toString());
    }

    @Test
    void daemonWhoseCertificateIsRejectedIsNotToBeStarted() {
        have(3, 1);
        lose(3, "down", "heartbeat failure");
        lose(4, "down", "heartbeat failure");
        script("", "");
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", typed(Json.obj()
                .with("ControlAvailable", true), Problem.Kind.CERTIFICATE.about("node3", "three"),
                Problem.Kind.CERTIFICATE.about("node4", "four"))));
        assertTrue(shown().contains("2 problems ! three Compare the clocks"), this::shown);
        assertFalse(shown().contains("Start the daemon"), this::shown);
    }

    private void assertRefused(Json.Obj swarm, String remedy) {
        world.err.setLength(0);
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", swarm));
        assertEquals(1, world.run("status"));
        assertTrue(world.err.toString().contains(remedy), world.err.toString());
        assertEquals(1, world.err.toString().lines().count());
    }

    @Test
    void watchShowsEachChangeOnce() {
        have(1, 0);
        script("", "");
        Json before = new Json.Arr(List.copyOf(nodes));
        lose(1, "down", "");
        Json after = new Json.Arr(nodes);
        world.respondWith("GET /nodes", 200, before, before, before, after, after, after);
        world.pausesMax = 8;
        assertThrows(ScriptedEnvironment.Interrupted.class, () -> world.run("status", "--watch"));
        String shown = world.out.toString();
        assertEquals(3, shown.split("1 node ", -1).length, shown);
        assertEquals(-1, shown.indexOf('\u001b'), shown);
    }

    @Test
    void watchOnATerminalRedrawsInPlaceAndOutlivesTheDaemon() {
        have(1, 0);
        script("", "");
        Json.Obj info = Json.obj().with("Swarm", Json.obj().with("ControlAvailable", true));
        world.respondWith("GET /info", 200, info, Json.obj(), info);
        world.isTerminal = true;
        world.pausesMax = 4;
        assertThrows(ScriptedEnvironment.Interrupted.class, () -> world.run("status", "-w"));
        String[] screens = world.out.toString().split("\u001b\\[H\u001b\\[J", -1);
        assertEquals(4, screens.length, world.out::toString);
        assertEquals(screens[1], screens[3]);
        assertTrue(screens[2].toLowerCase(Locale.ROOT).startsWith("cannot show the status"));
    }
}
