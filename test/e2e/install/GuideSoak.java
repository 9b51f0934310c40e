package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.ReadmeReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import run.TestPaths;

/// Types the recipes of swarm-guide(7) on one site of Debian hosts, and compares their output with
/// the page. Only addresses and tokens are replaced. Each test leaves the site for the next one.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GuideSoak {
    static final Path PAGE = TestPaths.dir().resolveSibling("man/swarm-guide.7.md");
    /// The title of the recipe by which the hosts are installed.
    static final String BUNDLE = "HOSTS WITHOUT JAVA";
    private static final Path CACHE = Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME",
            System.getenv("HOME") + "/.cache"), "swarm");
    private static final Path TRAEFIK = CACHE.resolve("traefik/bin/traefik");
    private static final Path VALKEY = CACHE.resolve("valkey-server");
    /// Packs Valkey in `$0` with its libraries as the files of an image, into `$1`.
    private static final String PACK_VALKEY = """
            cd "$0"; programs='bin/valkey-server bin/valkey-cli'
            tar -chf "$1" --hard-dereference $programs \
            $(ldd $programs | grep -o '/[^ ]* (' | sed 's/ (//; s|.*/bin/\\.\\./||' | sort -u)
            """;
    /// The addresses of the client, which is the hosts' router: in their subnet, and outside it.
    private static final String INSIDE = "10.77.0.200";
    private static final String OUTSIDE = "192.0.2.7";
    private static final int MANAGERS = 3;
    /// What the guide takes for granted.
    private static final String PREPARE = """
            apt-get install -y --no-install-recommends curl
            tar -ch traefik /lib*/ld-linux* | docker import -c 'ENTRYPOINT ["/traefik"]' - \
            traefik:v3
            docker import valkey.tar valkey/valkey:9
            rm traefik valkey.tar
            """;
    /// Counts what a host sends on the LAN, except ICMP, ssh, TLS, WireGuard and its answers.
    private static final String COUNT_CLEAR = """
            iptables -t mangle -N CLEAR; iptables -t mangle -A CLEAR
            count='iptables -t mangle -A POSTROUTING -o eth0 ! -d 10.77.0.200 -j CLEAR'
            $count -p tcp -m multiport ! --ports 22,2377
            $count -p udp ! --dport 51820
            """;
    /// A page of many packets on node2, and a client's task on node1.
    private static final String LARGE_PAGE = """
            swarm network create -d overlay plain
            create='swarm service create -d --no-resolve-image --init --network plain'
            $create --name client --constraint node.hostname==node1 busybox sleep 1d
            $create --name large --constraint node.hostname==node2 -p 8080:80 busybox \
            sh -c 'printf %0100000d 0 > /index.html; exec httpd -f -h /'
            """;
    private static final String FETCH_IN_TASK =
            "docker exec $(docker ps -qf name=client) timeout 5 wget -qO- large | wc -c";

    private static final List<DebianHost> HOSTS = new ArrayList<>();
    /// The recipes that no test has begun, by their titles.
    private static final Map<String, Recipe> UNTRIED = new TreeMap<>();
    private static Path dir;
    private static TestNetwork net;
    private static List<String> client;
    /// The join token that was printed last.
    private static String token = "";
    /// The result of the last command.
    private static CommandResult last;

    @BeforeAll static void startThreeHosts() throws IOException {
        TestEngine.need(DebianHost.isFetched() && Files.exists(TRAEFIK) && Files.exists(VALKEY),
                "this needs `sh test/run/needs.sh soak`");
        Recipe.read(PAGE).forEach(recipe -> UNTRIED.put(recipe.title(), recipe));
        dir = TempDirectory.make("swg");
        net = TestNetwork.of(MANAGERS + 1);
        client = net.addStranger(INSIDE);
        TestNetwork.sh(client, "ip addr add " + OUTSIDE + "/32 dev eth0").ok();
        for (int host = 0; host <= MANAGERS; host++) {
            HOSTS.add(new DebianHost(net, host, dir.resolve("" + host)));
            net.sh(host, "ip route add default via " + INSIDE);
        }
        Files.copy(TRAEFIK, Files.createDirectories(node(4).file("/root")).resolve("traefik"));
        CommandResult.run("sh", "-ec", PACK_VALKEY, VALKEY.toString(),
                node(4).file("/root/valkey.tar").toString()).ok();
        node(4).installFromBundle();
        node(4).installSsh();
        node(4).sh(PREPARE);
        node(4).stop();
        for (DebianHost host : HOSTS.subList(0, MANAGERS)) {
            node(4).copyTo(host);
            host.start();
        }
    }

    @AfterAll static void powerOff() throws IOException {
        for (DebianHost host : HOSTS) {
            host.stop();
        }
        if (net != null) {
            net.close();
            TempDirectory.remove(dir);
        }
    }

    /// The hosts cannot load a module, so `wg-quick` starts wireguard-go unless the kernel has it.
    @Order(0)
    @Test void trafficCrossesTheLanOnlyInsideWireGuard() throws IOException {
        List<DebianHost> hosts = HOSTS.subList(0, MANAGERS);
        for (DebianHost host : hosts) {
            host.sh("apt-get install -y --no-install-recommends wireguard-go\n" + COUNT_CLEAR);
        }
        try {
            follow("ENCRYPT TRAFFIC WITH WIREGUARD");
            node(1).sh("swarm update --dispatcher-heartbeat 5s\n" + LARGE_PAGE);
            awaitLargePage();
            node(1).sh("systemctl stop wg-quick@wg0");
            Lab.await("the tunnel is missed", () -> node(1).run("swarm status").out()
                    .contains("cannot reach the containers on node1"));
            assertEquals("", page(1, INSIDE));
            assertEquals("0", node(1).sh(FETCH_IN_TASK));
            node(1).sh("systemctl start wg-quick@wg0");
            awaitLargePage();
            for (DebianHost host : hosts) {
                String counted = host.sh("iptables -t mangle -vS CLEAR");
                assertTrue(counted.contains("-c 0 0"), counted);
            }
            node(2).reboot();
            awaitLargePage();
        } finally {
            for (DebianHost host : hosts) {
                host.run("systemctl disable --now wg-quick@wg0; swarm leave --force");
                host.run("iptables -t raw -F PREROUTING");
            }
        }
    }

    @Order(1)
    @Test void exampleSiteStarts() throws IOException {
        node(1).sh("swarm init --dispatcher-heartbeat 5s --advertise-addr " + node(1).address());
        for (DebianHost host : HOSTS.subList(1, MANAGERS)) {
            host.sh("swarm join --token " + node(1).sh("swarm join-token -q manager") + " "
                    + node(1).address());
        }
        follow("THE EXAMPLE SITE");
        awaitSite();
    }

    @Order(2)
    @Test void tasksFollowTheLabelsOfNodes() throws IOException {
        follow("PLACE TASKS BY LABELS");
    }

    @Order(3)
    @Test void unhealthyVersionIsRolledBackAndAPipelineDeploys() throws IOException {
        follow("UPDATE WITH A HEALTH CHECK");
        follow("DEPLOY FROM A PIPELINE");
    }

    @Order(4)
    @Test void patchedHostHasItsDataAndItsShareAgain() throws IOException {
        follow("PATCH THE HOSTS IN TURN");
        awaitSite();
        assertFalse(node(2).sh("docker ps -qf name=shop_web").isEmpty());
    }

    @Order(5)
    @Test void volumeIsSavedAndLoaded() throws IOException {
        follow("SAVE AND LOAD DATA");
    }

    @Order(6)
    @Test void configChangesAndIsRolledBack() throws IOException {
        follow("CHANGE A STACK'S CONFIG");
    }

    @Order(7)
    @Test void trialOfABackupDisturbsNothing() throws IOException {
        String running = "cat /var/lib/swarm/lock; swarm service ps -q shop_db";
        String before = node(1).sh(running);
        follow("NIGHTLY BACKUPS");
        assertTrue(node(1).sh("run-parts --test /etc/cron.daily").contains("/swarm"));
        follow("TRY THE RESTORE");
        assertEquals(before, node(1).sh(running));
        node(1).sh("swarm status --check");
        awaitSite();
    }

    @Order(8)
    @Test void traefikRoutesByHostName() throws IOException {
        follow("TRAEFIK IN FRONT");
        assertEquals("404 page not found", node(2).sh("curl -s " + node(2).address()));
    }

    @Order(8)
    @Test void clusterOfThreeSurvivesTheLossOfAllItsTasks() throws IOException {
        follow("A CLUSTER OF THREE");
        String client = "swarm exec kv.1 valkey-cli -c ";
        // Another member has the slot of this key.
        Lab.await("it takes a key", () -> node(1).run(client + "set a 1").text().equals("OK"));
        node(1).sh("swarm service scale kv=0 && swarm service scale kv=3");
        Lab.await("it has the key", () -> node(1).run(client + "get a").text().equals("1"));
        node(1).sh("swarm service rm kv");
    }

    /// Docker's published ports are not tried, because they need a kernel with IPVS.
    @Order(9)
    @Test void siteGoesBackToDockerWithItsData() throws IOException {
        assertEquals("hello", page(2, OUTSIDE));
        follow("GO BACK TO DOCKER");
        awaitRow();
    }

    @Order(10)
    @Test void siteMovesInAndItsPortIsClosedToStrangers() throws IOException {
        for (DebianHost host : HOSTS.subList(0, MANAGERS)) {
            // The recipe begins with a new installation, and the way back has disabled the unit.
            host.sh("systemctl enable --now swarm");
        }
        follow("MOVE IN FROM DOCKER");
        node(1).sh("docker swarm update --dispatcher-heartbeat 5s");
        awaitSite();
        for (int number = 1; number <= MANAGERS; number++) {
            assertEquals("", page(number, OUTSIDE));
        }
        Lab.await("Traefik routes again", () -> node(2).run("curl -s -H Host:shop.example "
                + node(2).address()).text().equals("hello"));
    }

    @Order(11)
    @Test void newManagerTakesThePlaceOfADeadOne() throws IOException {
        net.sh(node(3).number(), "ip link set eth0 down");
        node(3).stop();
        node(4).start();
        follow("REPLACE A DEAD MANAGER");
        Lab.await("the new host serves the page", () -> page(4, INSIDE).equals("hello"));
    }

    @Order(12)
    @Test void everyRecipeWithoutATestOfItsOwnWasTried() {
        assertEquals(List.of(ReadmeReader.REBOOT, BUNDLE, LostHostSoak.RESTORE,
                NewAddressesSoak.TITLE, ReadmeReader.RETIRE, LostHostSoak.TEAR_DOWN),
                List.copyOf(UNTRIED.keySet()));
    }

    private static DebianHost node(int number) {
        return HOSTS.get(number - 1);
    }

    private static void follow(String title) throws IOException {
        assertTrue(UNTRIED.containsKey(title), "the guide has no recipe " + title);
        for (Recipe.Command command : UNTRIED.remove(title).commands()) {
            for (int number : command.hosts()) {
                try {
                    type(node(number), command);
                } catch (AssertionError failed) {
                    throw new AssertionError("node" + number + "$ " + command.text()
                            + "\nshould print " + command.shown() + ", but has status "
                            + last.status() + " and:\n" + last.out() + last.err(), failed);
                }
            }
        }
    }

    private static void type(DebianHost host, Recipe.Command command) throws IOException {
        if (command.text().equals("reboot")) {
            host.reboot();
        } else if (command.onlyReads()) {
            Lab.await("the output is as shown", () -> worksAsShown(host, command));
        } else {
            assertTrue(worksAsShown(host, command));
        }
    }

    /// Runs a command once, and answers if it asks for a passphrase.
    private static boolean worksAsShown(DebianHost host, Recipe.Command command)
            throws IOException {
        last = host.run("echo word | {\n" + command.text().replace("TOKEN", token)
                .replace("192.168.1.10", node(1).address()).replace("192.168.1.0", "10.77.0.0")
                + "\n}");
        if (last.out().startsWith("SWMTKN")) {
            token = last.text();
        }
        return last.status() == 0 && command.agreesWith(last.out() + last.err());
    }

    private static void awaitLargePage() throws IOException {
        Lab.await("the network carries the page", () -> node(1).sh(FETCH_IN_TASK).equals("100000"));
        Lab.await("the published port carries it", () -> page(1, INSIDE).length() == 100_000);
        Lab.await("nothing is wrong", () -> node(1).run("swarm status --check").status() == 0);
    }

    private static void awaitSite() throws IOException {
        awaitRow();
        for (int number : List.of(1, 2, 3)) {
            Lab.await("node" + number + " answers", () -> page(number, INSIDE).equals("hello"));
        }
    }

    private static void awaitRow() throws IOException {
        Lab.await("the database has its row on node2",
                () -> inDatabase(2, "cat /data/rows").text().equals("one"));
    }

    private static CommandResult inDatabase(int number, String command) throws IOException {
        return node(number).run("docker exec $(docker ps -qf name=shop_db) " + command);
    }

    /// Returns the page that a node gives to this address of the client; empty without an answer.
    private static String page(int number, String from) throws IOException {
        return TestNetwork.sh(client, "curl -s -m 5 --noproxy '*' --interface " + from + " "
                + node(number).address() + ":8080").text();
    }
}
