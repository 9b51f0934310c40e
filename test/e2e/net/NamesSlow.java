package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import run.TestPaths;
import swarm.json.Json;

/// Names on two hosts with engines, whose setting `dns` has two servers of `names.py`. The service
/// `web` runs on the first host. The second has two clients on its network, `client` and `inside`,
/// which has `web` as its name server, and `plain` on a bridge network of the engine.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NamesSlow {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String SCRIPT = TestPaths.dir().resolve("e2e", "names.py").toString();
    private static final String GATEWAY = "10.50.0.1";
    private static final String ENGINE = "127.0.0.11:53";
    private static final String PATIENT = "" + Lab.PATIENCE_S;
    private static final List<Process> STARTED = new ArrayList<>();

    private static TestCluster cluster;
    /// The virtual address of `web`.
    private static String web;
    /// The prefixes that run a command in the network of a container.
    private static List<String> client;
    private static List<String> inside;
    private static List<String> plain;

    @BeforeAll static void formSwarm() throws IOException {
        TestEngine.need(Files.isExecutable(Path.of(PYTHON)), "this needs " + PYTHON);
        cluster = TestCluster.onEngines(1, 1, _ -> { }, "--dns 10.77.0.201 --dns=10.77.0.202");
        cluster.unhurried();
        run(List.of(), "ip addr add 10.77.0.201/24 dev swnet; ip addr add 10.77.0.202/24 dev swnet;"
                + "ip route add 10.50.0.0/24 via 10.77.0.2");
        start(List.of(), "serve", "10.77.0.201", "first");
        start(List.of(), "serve", "10.77.0.202", "second");
        docker(0, "network create -d overlay --attachable --subnet 10.50.0.0/24 front");
        create("web", 0, "--network name=front,alias=db.example.test");
        web = docker(0, "service inspect -f '{{(index .Endpoint.VirtualIPs 0).Addr}}' web")
                .replace("/24", "");
        create("client", 1, "--network name=front,driver-opt=a=b --dns-option ndots:2");
        create("inside", 1, "--network front --dns " + web);
        docker(1, "network create own");
        docker(1, "run -d --name plain --network own busybox:lab sleep 100000");
        Lab.await("all tasks run", () -> cluster.runningTasks(0).size() == 3);
        client = enter(1, cluster.engine(1).container("client"));
        inside = enter(1, cluster.engine(1).container("inside"));
        plain = enter(1, "plain");
        start(enter(0, cluster.engine(0).container("web")), "serve", "0.0.0.0", "second");
        awaitAnswer("web", web);
    }

    @AfterAll static void close() throws IOException {
        STARTED.forEach(Process::destroyForcibly);
        if (cluster != null) {
            cluster.close();
        }
    }

    private static String run(List<String> in, String script) throws IOException {
        List<String> command = new ArrayList<>(in);
        command.addAll(List.of("sh", "-ec", script));
        return CommandResult.run(Map.of(), command).ok().text();
    }

    private static String docker(int host, String words) throws IOException {
        return run(List.of(), "docker -H " + cluster.node(host).host() + " " + words);
    }

    private static void create(String name, int host, String flags) throws IOException {
        docker(0, "service create -d --no-resolve-image --stop-signal KILL --name " + name
                + " --constraint node.id==" + cluster.id(host) + " " + flags
                + " busybox:lab sleep 100000");
    }

    private static List<String> enter(int host, String container) throws IOException {
        return List.of("nsenter", "-n", "-t",
                docker(host, "inspect -f '{{.State.Pid}}' " + container));
    }

    /// Starts the script, and waits until it is ready.
    private static Process start(List<String> in, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(in);
        command.addAll(List.of(PYTHON, SCRIPT));
        command.addAll(List.of(arguments));
        STARTED.add(new ProcessBuilder(command).redirectErrorStream(true).start());
        assertEquals("ready", STARTED.getLast().inputReader().readLine());
        return STARTED.getLast();
    }

    private static String ask(List<String> in, String server, String seconds, String questions)
            throws IOException {
        return run(in, String.join(" ", PYTHON, SCRIPT, "ask", server, seconds, questions));
    }

    private static String ask(List<String> in, String questions) throws IOException {
        return ask(in, ENGINE, PATIENT, questions);
    }

    private static void awaitAnswer(String name, String answer) throws IOException {
        Lab.await(name + " is " + answer,
                () -> ask(client, ENGINE, "2", name).equals(name + " " + answer));
    }

    @Order(1)
    @Test void taskOnAnInternalNetworkHasOutsideNamesOnlyWithAWayOut() throws IOException {
        docker(0, "network create -d overlay --internal --subnet 10.59.0.0/24 inner");
        create("closed", 0, "--network inner");
        create("door", 0, "--network inner -p 8089:80");
        create("bridged", 0, "--network inner --network bridge");
        Lab.await("they run", () -> cluster.runningTasks(0).size() == 6);
        for (String service : List.of("door", "bridged")) {
            assertEquals("plain.test 192.0.2.1",
                    ask(enter(0, cluster.engine(0).container(service)), "plain.test"), service);
        }
        boolean forwards = TrafficLab.alwaysForwards(cluster.engine(0));
        assertEquals("plain.test missing", ask(enter(0, cluster.engine(0).container("closed")),
                forwards ? ENGINE : "10.59.0.1:53", PATIENT, "plain.test"));
        String status = cluster.node(0).swarm("status", "--format", "json").ok().out();
        assertEquals(forwards ? 0 : 1, status.split("let it ask 10.59.0.1").length - 1, status);
        docker(0, "service rm closed door bridged");
        Lab.await("the network is unused",
                () -> cluster.node(0).docker("network", "rm", "inner").status() == 0);
    }

    @Order(1)
    @Test void outsideNamesAreAnsweredAsOnABridgeNetwork() throws IOException {
        String questions = "plain.test missing.test refused.test failure.test silent.test "
                + "slow.test stray.test large.test large.test/edns large.test/tcp refused.test/tcp";
        String expected = """
                plain.test 192.0.2.1
                missing.test missing
                refused.test 192.0.2.2
                failure.test 192.0.2.2
                silent.test 192.0.2.2
                slow.test 192.0.2.1
                stray.test 192.0.2.1
                large.test truncated
                large.test/edns 100 records
                large.test/tcp 100 records
                refused.test/tcp 192.0.2.2""";
        // Older engines take the stray reply for a failure.
        String stray = "stray.test 192.0.2.";
        assertEquals(expected, ask(plain, questions).replaceFirst("stray.test .*", stray + 1));
        assertEquals(expected, ask(client, questions));
    }

    @Order(2)
    @Test void copyOfAContainerHasItsSettingsAndItsNameServers() throws IOException {
        String settings = "inspect -f '{{.HostConfig.Dns}} {{.HostConfig.DnsOptions}} "
                + "{{.Config.Env}} {{.NetworkSettings.Networks.front.IPAddress}}' ";
        for (String flags : List.of("", "--dns " + GATEWAY,
                "--dns 10.77.0.202 --dns-option ndots:2")) {
            docker(1, "run -d --name old --network front " + flags + " busybox:lab sleep 100000");
            String before = docker(1, settings + "old");
            String answers = ask(enter(1, "old"), "web plain.test other.test");
            assertTrue(answers.contains(".test 192.0.2."), answers);
            try (ApiClient api = new ApiClient(cluster.node(1))) {
                Json.Obj old = api.read("/containers/old/json").json().asObj();
                docker(1, "rm -f old");
                createCopy(api, old, "copy", "front");
            }
            docker(1, "start copy");
            assertEquals(before, docker(1, settings + "copy"));
            assertEquals(answers, ask(enter(1, "copy"), "web plain.test other.test"));
            docker(1, "rm -f copy");
        }
    }

    /// Watchtower creates the copy on any one of the networks, disconnects it, and connects all.
    @Order(2)
    @Test void copyThatIsConnectedAgainHasItsAddressAndItsNameServers() throws IOException {
        docker(1, "run -d --name twin --network front --dns 10.77.0.202 busybox:lab sleep 100000");
        docker(1, "network connect own twin");
        String address = address(1, "twin", "front");
        String answers = ask(enter(1, "twin"), "web plain other.test");
        for (String first : List.of("front", "own")) {
            try (ApiClient api = new ApiClient(cluster.node(1))) {
                Json.Obj old = api.read("/containers/twin/json").json().asObj();
                docker(1, "rm -f twin");
                createCopy(api, old, "twin", first);
                docker(1, "network disconnect -f " + first + " twin");
                for (String network : List.of("own", "front")) {
                    api.ask("POST", "/networks/" + network + "/connect",
                            Json.obj().with("Container", "twin")
                            .with("EndpointConfig", endpoint(old, network)).text()).ok();
                }
            }
            docker(1, "start twin");
            assertEquals(address, address(1, "twin", "front"));
            Lab.await("it gets the same answers",
                    () -> ask(enter(1, "twin"), "web plain other.test").equals(answers));
        }
        docker(1, "rm -f twin");
    }

    private static void createCopy(ApiClient api, Json.Obj old, String name, String network)
            throws IOException {
        api.ask("POST", "/v1.41/containers/create?name=" + name, old.obj("Config")
                .with("HostConfig", old.obj("HostConfig")).with("NetworkingConfig", Json.obj()
                .with("EndpointsConfig", Json.obj().with(network, endpoint(old, network))))
                .text()).ok();
    }

    private static Json.Obj endpoint(Json.Obj container, String network) {
        return container.obj("NetworkSettings").obj("Networks").obj(network);
    }

    /// Compose creates a container before it stops the one that it replaces.
    @Order(2)
    @Test void successorIsCreatedWithTheAddressOfARunningContainer() throws IOException {
        String fixed = " --network front --ip 10.50.0.222 busybox:lab sleep 100000";
        docker(0, "run -d --name first" + fixed);
        String id = docker(0, "create --name second" + fixed).substring(0, 12);
        assertEquals("refused", docker(0, "start second || echo refused"));
        docker(0, "rm -f first");
        docker(0, "start second");
        awaitAnswer(id, "10.50.0.222");
        run(client, "busybox ping -c1 -W" + PATIENT + " 10.50.0.222");
        docker(0, "rm -f second");
    }

    @Order(2)
    @Test void containersOnOtherNodesHaveTheirNamesWhileTheyRun() throws IOException {
        String task = cluster.engine(0).container("web");
        awaitAnswer(task, address(0, task, "front"));
        String id = docker(0, "run -d --name far --hostname box --network front busybox:lab "
                + "sleep 100000").substring(0, 12);
        String address = address(0, "far", "front");
        awaitAnswer(id, address);
        assertEquals("far " + address + "\nbox " + address, ask(client, "far box"));
        docker(0, "kill far");
        awaitAnswer("far", "missing");
        docker(0, "start far");
        awaitAnswer("far", address);
    }

    private static String address(int host, String container, String network) throws IOException {
        return docker(host, "inspect -f '{{.NetworkSettings.Networks." + network + ".IPAddress}}' "
                + container);
    }

    /// Engine 28 gives a random hardware address to each of these interfaces.
    @Order(3)
    @Test void containersOfOldClientsAndConnectedOnesReachOtherNodes() throws IOException {
        docker(0, "network create -d overlay --attachable side");
        docker(0, "network connect side far");
        String old = "DOCKER_API_VERSION=1.43 docker -H " + cluster.node(1).host();
        run(List.of(), old + " run -d --name near --network side busybox:lab sleep 100000");
        String ping = "ping -c1 -W2 " + address(0, "far", "side");
        Lab.Condition reached = () -> cluster.node(1).docker("exec", "near", "sh", "-c", ping)
                .status() == 0;
        Lab.await("the connected container is reached", reached);
        docker(0, "restart -t 0 far");
        Lab.await("it is reached after a restart", reached);
    }

    @Order(4)
    @Test void optionsOfAServicesNetworkReachTheEngine() throws IOException {
        assertEquals("map[a:b]", docker(1, "inspect -f '{{.NetworkSettings.Networks.front"
                + ".DriverOpts}}' " + cluster.engine(1).container("client")));
    }

    @Order(4)
    @Test void serviceOnAnotherNodeCanBeTheNameServer() throws IOException {
        assertEquals("other.test 192.0.2.2\nother 192.0.2.2\nlarge.test/tcp 100 records\nweb "
                + web, ask(inside, "other.test other large.test/tcp web"));
        assertEquals("other.test refused", ask(inside, GATEWAY + ":53", PATIENT, "other.test"),
                "the node does not delay the engine");
    }

    /// A forwarded query for this name fails only after several seconds.
    @Order(4)
    @Test void questionThatTheServersKeepIgnoringFailsAtOnce() throws IOException {
        Lab.await("the failure takes less than a second", () ->
                ask(client, GATEWAY + ":53", "1", "void.lan").equals("void.lan failure"));
    }

    @Order(5)
    @Test void hostsOfTheLanGetNoAnswer() throws IOException {
        assertEquals("plain.test 192.0.2.1",
                ask(client, GATEWAY + ":10053", PATIENT, "plain.test"));
        String answers = ask(List.of(), GATEWAY + ":10053", "1", "plain.test plain.test/tcp");
        assertTrue(answers.matches("(\\S+ (waits|rejected)\n?){2}"), answers);
    }

    /// The new daemon has little memory, and a route that the managers do not know yet.
    @Order(6)
    @Test void swarmsNamesWaitForTheDaemonAndOthersGoOn() throws IOException {
        String task = docker(0, "ps --filter name=web. --format '{{.Names}}'");
        List<String> own = List.of("web", "tasks.web", "WEB.front", "db.example.test", task, "new",
                "9.0.50.10.in-addr.arpa", "web/tcp");
        cluster.node(1).kill();
        for (int i = 0; i < 2; i++) {
            assertEquals("plain.test 192.0.2.1\nmissing.test missing",
                    ask(client, ENGINE, "3", "plain.test missing.test"));
        }
        assertEquals(String.join(" waits\n", own) + " waits",
                ask(client, ENGINE, "1", String.join(" ", own)));
        assertEquals("other.test 192.0.2.2", ask(inside, "other.test"));
        Process lookup = new ProcessBuilder("docker", "-H", cluster.engine(1).host(), "exec",
                cluster.engine(1).container("inside"), "ping", "-c1", "web")
                .redirectErrorStream(true).start();
        STARTED.add(lookup);
        Lab.await("the look-up has begun", () -> run(inside, "cat /proc/self/net/udp")
                .contains(":0035 "));
        run(cluster.net().on(1), "ip route add 10.0.0.0/16 via 10.77.0.201 table 52");
        cluster.start(1, List.of("env", "_JAVA_OPTIONS=-Xmx64m"));
        assertEquals("PING web (" + web + "): 56 data bytes", lookup.inputReader().readLine());
        awaitAnswer("web", web);
        assertEquals("refused.test 192.0.2.2", ask(client, "refused.test"));
    }

    @Order(7)
    @Test void floodOfOneContainerLeavesItsNeighboursTheirNames() throws IOException {
        Process flood = start(enter(1, "near"), "flood", docker(1,
                "inspect -f '{{.NetworkSettings.Networks.side.Gateway}}' near"));
        assertEquals("web " + web + "\nweb/tcp " + web + "\nplain.test 192.0.2.1",
                ask(client, "web web/tcp plain.test"));
        assertTrue(flood.isAlive() && cluster.node(1).alive());
        flood.destroyForcibly();
        Lab.await("no node has a problem",
                () -> docker(0, "node inspect -f '{{.Status.Message}}' node1 node2").isEmpty());
    }

    @Order(8)
    @Test void newSubnetsAvoidTheRoutesOfTheHosts() throws IOException {
        Lab manager = cluster.node(0);
        docker(0, "network create -d overlay later");
        String subnet = docker(0, "network inspect -f '{{(index .IPAM.Config 0).Subnet}}' later");
        assertTrue(subnet.startsWith("10.1."), subnet);
        assertTrue(manager.docker("network", "create", "-d", "overlay", "--subnet", "10.0.200.0/24",
                "taken").err().contains("overlaps 10.0.0.0/16"));
    }
}
