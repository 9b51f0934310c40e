package e2e;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Hosts on this machine: network namespaces on one bridge, from 10.77.0.1 on, whose links can be
/// cut, made to lose packets in one direction, and restored.
///
/// Needs root and is meant for the isolated namespaces of `test/run/world.sh`, where the names are
/// free. `close` removes all of it.
public final class TestNetwork implements AutoCloseable {
    public static final String BRIDGE = "swnet";
    private static final String NAT = "swnat";

    private final List<String> hosts = new ArrayList<>();
    /// The namespaces that are not hosts of the swarm, and the hosts behind the NAT.
    private final List<String> others = new ArrayList<>();
    private final TreeSet<Integer> hidden = new TreeSet<>();

    private TestNetwork() { }

    /// Creates this many hosts. The test is skipped if they cannot be created.
    public static TestNetwork of(int hosts) throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "hosts are made in a world of the tests' own (root, unshare)");
        TestNetwork network = new TestNetwork();
        ip("link", "add", BRIDGE, "type", "bridge");
        ip("link", "set", BRIDGE, "up");
        for (int i = 0; i < hosts; i++) {
            network.add("swhost" + (i + 1));
        }
        return network;
    }

    private void add(String host) throws IOException {
        hosts.add(host);
        connect(host, address(hosts.size() - 1));
    }

    private static void connect(String host, String address) throws IOException {
        ip("netns", "add", host);
        ip("link", "add", host, "type", "veth", "peer", "name", "eth0", "netns", host);
        ip("link", "set", host, "master", BRIDGE, "up");
        ip("-n", host, "addr", "add", address + "/24", "dev", "eth0");
        ip("-n", host, "link", "set", "eth0", "up");
        ip("-n", host, "link", "set", "lo", "up");
    }

    /// Gives a host on which nothing runs a new network stack, as a boot does.
    public void reset(int host) throws IOException {
        ip("link", "del", name(host));
        ip("netns", "del", name(host));
        connect(name(host), address(host));
    }

    /// Replaces the address of a host, as DHCP may. [#address] still returns the first one.
    public void renumber(int host, String address) throws IOException {
        sh(host, "ip addr flush dev eth0; ip addr add " + address + "/24 dev eth0");
        for (String each : hosts) {
            ip("-n", each, "neigh", "flush", "all");
        }
    }

    public String address(int host) {
        return (hidden.contains(host) ? "192.168.9." : "10.77.0.") + (host + 1);
    }

    /// Gives the test's own process an address, so that it reaches the hosts.
    public void connectSelf() throws IOException {
        ip("addr", "add", "10.77.0.250/24", "dev", BRIDGE);
    }

    /// Adds a machine that is not in the swarm, and returns the prefix that runs a command on it.
    public List<String> addStranger(String address) throws IOException {
        others.add("swother" + others.size());
        connect(others.getLast(), address);
        return List.of("nsenter", "--net=/run/netns/" + others.getLast());
    }

    /// Moves hosts behind one NAT, which has the address 10.77.0.100 and admits only replies.
    public void hide(int... behind) throws IOException {
        others.add(NAT);
        connect(NAT, "10.77.0.100");
        CommandResult.run("ip", "netns", "exec", NAT, "sh", "-euc", """
                ip link add lan up type bridge
                ip addr add 192.168.9.254/24 dev lan
                echo 1 >/proc/sys/net/ipv4/ip_forward
                iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE --random
                iptables -A FORWARD -i eth0 -m conntrack --ctstate NEW -j DROP
                """).ok();
        for (int host : behind) {
            hidden.add(host);
            ip("link", "set", name(host), "netns", NAT);
            ip("-n", NAT, "link", "set", name(host), "master", "lan", "up");
            sh(host, "ip addr flush dev eth0; ip addr add " + address(host) + "/24 dev eth0; "
                    + "ip route add default via 192.168.9.254");
        }
    }

    /// Runs a script on a host and returns its output.
    public String sh(int host, String script) throws IOException {
        return sh(on(host), script).ok().text();
    }

    /// Runs a script after a prefix that leads to a machine or a container.
    public static CommandResult sh(List<String> on, String script) throws IOException {
        List<String> args = new ArrayList<>(on);
        args.addAll(List.of("sh", "-c", script));
        return CommandResult.run(Map.of(), args);
    }

    /// The name of the host's network namespace.
    public String name(int host) {
        return hosts.get(host);
    }

    /// The prefix that runs a command on a host.
    public List<String> on(int host) {
        return List.of("nsenter", "--net=/run/netns/" + hosts.get(host));
    }

    /// Drops all packets from and to the host, without an error on either side.
    public void isolate(int host) throws IOException {
        drop(host, "INPUT");
        drop(host, "OUTPUT");
    }

    /// Takes the host's port of the switch down.
    public void unplug(int host) throws IOException {
        ip("link", "set", name(host), "down");
    }

    public void plugIn(int host) throws IOException {
        ip("link", "set", name(host), "up");
    }

    public void switchOffFor(Duration time) throws IOException {
        ip("link", "set", BRIDGE, "down");
        Lab.pause(time);
        ip("link", "set", BRIDGE, "up");
    }

    /// Drops all packets to the host. Packets from it still arrive.
    public void dropIncoming(int host) throws IOException {
        drop(host, "INPUT");
    }

    /// Drops all packets from the host. Packets to it still arrive.
    public void dropOutgoing(int host) throws IOException {
        drop(host, "OUTPUT");
    }

    /// Drops one packet in six in each direction.
    public void losePackets(int host) throws IOException {
        for (String chain : List.of("INPUT", "OUTPUT")) {
            drop(host, chain, "-m", "statistic", "--mode", "random", "--probability", "0.167");
        }
    }

    /// Drops the first packet of each new TCP connection from the host, which then takes a second
    /// to be established.
    public void delayDials(int host) throws IOException {
        run(host, "iptables", "-A", "OUTPUT", "!", "-d", "127.0.0.0/8", "-p", "tcp", "--syn",
                "-m", "hashlimit", "--hashlimit-name", "dials", "--hashlimit-mode", "srcport",
                "--hashlimit-above", "1/minute", "--hashlimit-burst", "1", "-j", "ACCEPT");
        run(host, "iptables", "-A", "OUTPUT", "!", "-d", "127.0.0.0/8", "-p", "tcp", "--syn",
                "-j", "DROP");
    }

    /// Gives each host a public address, 203.0.113.1 and so on, by which only the others reach it.
    /// No interface of the host has it.
    public void translate() throws IOException {
        for (int host = 0; host < hosts.size(); host++) {
            run(host, "ip", "route", "add", "203.0.113.0/24", "dev", "eth0");
            for (int other = 0; other < hosts.size(); other++) {
                if (other != host) {
                    run(host, "iptables", "-t", "nat", "-A", "OUTPUT", "-d",
                            "203.0.113." + (other + 1), "-j", "DNAT", "--to-destination",
                            address(other));
                }
            }
        }
    }

    /// Drops new TCP connections to the host, as if it were behind a network address translator.
    /// The host can still open connections.
    public void blockIncomingConnections(int host) throws IOException {
        run(host, "iptables", "-t", "mangle", "-A", "INPUT", "-i", "eth0", "-p", "tcp", "--syn",
                "-j", "DROP");
    }

    /// Drops the packets from one host to another.
    public void dropBetween(int from, int to) throws IOException {
        run(from, "iptables", "-A", "OUTPUT", "-d", address(to), "-j", "DROP");
    }

    /// Adds an address to a host's interface.
    public void addAddress(int host, String address, String device) throws IOException {
        run(host, "ip", "addr", "add", address, "dev", device);
    }

    /// Adds an interface to a host that is not connected to anything.
    public void addInterface(int host, String device) throws IOException {
        run(host, "ip", "link", "add", device, "type", "veth", "peer", "name", "nowhere");
        run(host, "ip", "link", "set", device, "up");
        run(host, "ip", "link", "set", "nowhere", "up");
    }

    /// Removes the faults of the host.
    public void heal(int host) throws IOException {
        run(host, "iptables", "-F");
    }

    private void drop(int host, String chain, String... which) throws IOException {
        List<String> rule = new ArrayList<>(
                List.of("iptables", "-A", chain, "!", "-s", "127.0.0.0/8"));
        rule.addAll(List.of(which));
        rule.addAll(List.of("-j", "DROP"));
        run(host, rule.toArray(String[]::new));
    }

    private void run(int host, String... command) throws IOException {
        List<String> args = new ArrayList<>(on(host));
        args.addAll(List.of(command));
        CommandResult.run(Map.of(), args).ok();
    }

    private static void ip(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(args));
        CommandResult.run(Map.of(), command).ok();
    }

    @Override public void close() throws IOException {
        for (int host : hidden) {
            ip("-n", NAT, "link", "set", name(host), "netns", "" + ProcessHandle.current().pid());
        }
        for (String host : Stream.concat(hosts.stream(), others.stream()).toList()) {
            ip("link", "del", host);
            ip("netns", "del", host);
        }
        ip("link", "del", BRIDGE);
    }
}
