package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestNetwork;
import e2e.examples.ReadmeReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import run.TestPaths;

/// `make e2e KIND=vm`: a node in a container, the README, a drain and a move of a database, a
/// loss of power, and the guide's recipe for WireGuard, on two emulated hosts with Debian's kernel
/// (`vm.sh`). What the pages say of node3 is left out. `ONLY=container` ends after the first step,
/// which needs one host.
public final class VmCampaign {
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final String SCRIPT = ROOT + "/test/e2e/vm.sh";
    private static final List<Integer> NODES = List.of(1, 2);
    private static final List<String> ADDRESSES = List.of("10.77.0.1", "10.77.0.2");
    /// Emulation is ten times slower, or more.
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofSeconds(5);
    private static final String INIT = " init --dispatcher-heartbeat 30s ";

    /// A privileged container with the host's programs, but without its modules. The host's engine
    /// has loaded two that Docker 27.3 no longer loads at its start.
    private static final String START_CONTAINER = """
            tar -C / -c bin sbin lib lib64 etc | docker import - node
            docker run -d --name node --privileged --cgroupns host -e container=docker -w /root \\
                -v /root:/root:ro -v /usr:/usr:ro -v node:/var/lib --tmpfs /usr/lib/modules \\
                --tmpfs /run:exec --tmpfs /tmp:exec node sh -c 'dockerd & swarm daemon'
            rmmod br_netfilter nf_conntrack_netlink
            """;
    private static final String IN_CONTAINER = "docker exec node ";
    private static final String BLOCKED = "/run/modprobe.d/blocked.conf";
    private static final List<String> MODULES =
            List.of("br_netfilter", "vxlan", "xt_connmark", "nf_conntrack_netlink");

    private final Path dir;
    private final ReadmeReader.Hosts hosts = (host, script) -> run(host + 1, script);
    private final ExampleStack stack = new ExampleStack(hosts, ADDRESSES, List.of(), PATIENCE);
    private final ExampleDatabase database;
    /// Nothing on these hosts changes the daemon's devices, so a repair is a false alarm.
    private final StringBuilder repairs = new StringBuilder();

    private VmCampaign(Path dir) throws IOException {
        this.dir = dir;
        this.database = new ExampleDatabase(ADDRESSES.getFirst(), PATIENCE);
    }

    public static void main(String[] args) throws IOException {
        String only = String.join(" ", args);
        assertTrue(only.isEmpty() || only.equals("container"), "ONLY can only be container");
        VmCampaign campaign = new VmCampaign(TempDirectory.make("swv"));
        try (TestNetwork net = TestNetwork.of(0)) {
            net.connectSelf();
            campaign.script("disk", TestPaths.jar(), ROOT + "/examples/stack.yml",
                    campaign.database.pack(campaign.dir).toString()).ok();
            campaign.loadModulesFromAContainer();
            if (only.isEmpty()) {
                campaign.playReadme();
                campaign.drainAndMoveADatabase();
                campaign.losePowerAfterAWrite();
                campaign.encryptWithWireGuard();
            }
            assertEquals("", campaign.repairs.toString());
        } catch (AssertionError failed) {
            for (int node : NODES) {
                String console = campaign.dir + "/console" + node;
                System.out.println(CommandResult.run("tail", "-n", "80", console).out());
            }
            throw failed;
        } finally {
            campaign.cutPower();
            TempDirectory.remove(campaign.dir);
        }
    }

    /// At first the kernel cannot load connmark, like that of WSL.
    private void loadModulesFromAContainer() throws IOException {
        boot(List.of(1));
        run(1, "mkdir -p /run/modprobe.d; echo 'install xt_connmark false' >" + BLOCKED).ok();
        run(1, START_CONTAINER).ok();
        for (String module : MODULES) {
            run(1, "test ! -e /sys/module/" + module).ok();
        }
        await(1, IN_CONTAINER + "docker import busybox.tar busybox");
        await(1, IN_CONTAINER + "test -S /run/swarm.sock");
        run(1, IN_CONTAINER + "swarm" + INIT + "--advertise-addr eth0").ok();
        run(1, IN_CONTAINER + "swarm stack deploy -d -c stack.yml demo").ok();
        await(1, IN_CONTAINER + "swarm status --format json | grep 'the extension connmark'");
        run(1, "rm " + BLOCKED).ok();
        await(1, IN_CONTAINER + "swarm service logs --raw demo_client | grep -xE '[0-9a-f]{12}'");
        run(1, IN_CONTAINER + "swarm service scale -d demo_web=1").ok();
        for (String module : MODULES) {
            await(1, "test -e /sys/module/" + module);
        }
        await(1, IN_CONTAINER + "swarm status --check");
        // `docker rm --volumes` succeeds even if a volume stays.
        run(1, "docker rm --force node; docker volume rm node; sync").ok();
        cutPower();
        System.out.println(LocalTime.now().withNano(0) + " a container has loaded " + MODULES);
    }

    private void playReadme() throws IOException {
        boot(NODES);
        // Both get the same image, as from a registry.
        run(1, "docker import busybox.tar busybox; docker save busybox | ssh node2 docker load")
                .ok();
        onBoth("java -jar swarm.jar install");
        new ReadmeReader(ADDRESSES.getFirst(), hosts).type(ReadmeReader.session("Three hosts")
                .replaceAll(".*node3.*\n", "").replace(" init ", INIT));
        awaitStack(3, "after the README");
    }

    /// The database starts on node2, waits for it during the drain, and then moves to node1.
    private void drainAndMoveADatabase() throws IOException {
        onBoth(ExampleDatabase.IMPORT);
        run(1, "swarm node update --availability pause node1; " + ExampleDatabase.CREATE).ok();
        database.addRows();
        run(1, "swarm node update --availability active node1").ok();
        run(1, "swarm node update --availability drain node2").ok();
        await(2, "test -z \"$(docker ps -q)\"");
        await(1, "test $(docker ps -qf name=demo_ | wc -l) = 3");
        await(1, "swarm service ps --no-trunc db | grep 'waiting for data on node2'");
        assertEquals("", run(1, "docker volume ls -q | xargs -r docker volume inspect").ok()
                .text());
        run(1, "swarm service move db.1 node1").ok();
        database.checkRows();
        database.addRows();
        System.out.println(LocalTime.now().withNano(0) + " the database has moved with its rows");
    }

    private void losePowerAfterAWrite() throws IOException {
        run(1, "swarm node update --availability active node2; swarm service scale -d demo_web=3")
                .ok();
        cutPower();
        boot(NODES);
        database.checkRows();
        await(1, "swarm status --check");
        run(1, "swarm service rm db; swarm service rebalance demo_web").ok();
        awaitStack(4, "after the loss of power, with the last write");
    }

    private void encryptWithWireGuard() throws IOException {
        run(2, "swarm leave --force").ok();
        run(1, "swarm leave --force").ok();
        String token = "";
        for (Recipe.Command command : Recipe.of("ENCRYPT TRAFFIC WITH WIREGUARD").commands()) {
            String text = command.text().replace("1 2 3", "1 2").replace(" init ", INIT)
                    .replace("TOKEN", token).replace("192.168.1.10", ADDRESSES.getFirst());
            for (int node : command.hosts().stream().filter(NODES::contains).toList()) {
                if (command.onlyReads()) {
                    await(node, text);
                } else if (text.contains("join-token")) {
                    token = run(node, text).ok().text();
                } else {
                    run(node, text).ok();
                }
            }
        }
        assertTrue(run(1, "ip link show type wireguard").out().contains("wg0"));
        onBoth("iptables -t mangle -N CLEAR; iptables -t mangle -A CLEAR; "
                + "count='iptables -t mangle -A POSTROUTING -o eth0 -d 10.77.0.0/30 -j CLEAR'; "
                + "$count -p tcp -m multiport ! --ports 22,2377; $count -p udp ! --dport 51820");
        run(1, "swarm stack deploy -c stack.yml demo").ok();
        awaitStack(3, "over WireGuard");
        onBoth("iptables -t mangle -vS CLEAR | grep -e '-c 0 0'");
        cutPower();
        boot(NODES);
        awaitStack(3, "over WireGuard after a boot");
    }

    private void awaitStack(int tasks, String when) throws IOException {
        stack.awaitEveryPair(tasks);
        for (int node : NODES) {
            await(node, "swarm status --check");
            String found = run(node, "journalctl -b -u swarm | grep -C 5 '; repairing'").out();
            System.out.print(found);
            repairs.append(found);
        }
        System.out.println(LocalTime.now().withNano(0) + " every pair of tasks answers " + when);
    }

    private void boot(List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            script("start", "" + node, TestNetwork.BRIDGE).ok();
        }
        for (int node : nodes) {
            await(node, "systemctl is-active docker");
        }
    }

    private void cutPower() throws IOException {
        for (int node : NODES) {
            script("kill", "" + node).ok();
        }
    }

    private void await(int node, String command) throws IOException {
        Lab.await("node" + node + "$ " + command, PATIENCE, () -> {
            boolean succeeds = run(node, command).status() == 0;
            Lab.pause(succeeds ? Duration.ZERO : POLL);
            return succeeds;
        });
    }

    /// Runs a command on both hosts at once.
    private void onBoth(String command) throws IOException {
        CommandResult.run("sh", "-ec", """
                sh "$0" run "$1" 1 "$2" &
                sh "$0" run "$1" 2 "$2"
                wait $!
                """, SCRIPT, dir.toString(), "set -e\n" + command).ok();
    }

    private CommandResult run(int node, String command) throws IOException {
        return script("run", "" + node, "set -e\n" + command);
    }

    private CommandResult script(String verb, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", SCRIPT, verb, dir.toString()));
        command.addAll(List.of(arguments));
        return CommandResult.run(Map.of(), command, PATIENCE.toSeconds());
    }
}
