package swarm.net.kernel;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.routes.NetworkTable;
import swarm.net.dns.DnsServer;
import swarm.net.dns.Names;
import swarm.net.dns.QuerySlots;
import swarm.net.dns.UpstreamServers;
import swarm.runtime.Subprocess;

/// The names on this machine: a DNS server for each network, the check that containers reach it,
/// and the rules for the time when the daemon is away.
///
/// Owned by one thread, except for `names`.
final class NameService implements AutoCloseable {
    /// A slash empties the list. (iptables-extensions(8), recent)
    private static final Path FLAG = Path.of("/proc/self/net/xt_recent", NameRules.FLAG);

    private final Consumer<String> log;
    private final QuerySlots slots = QuerySlots.ofThisProcess();
    private final UpstreamServers upstream = new UpstreamServers();
    /// By the network's tunnel.
    private final TreeMap<String, Served> served = new TreeMap<>();
    /// The tables of networks with a bridge, and the names in them, for the DNS servers.
    private List<NetworkTable> known = List.of();
    private List<NodeId> lost = List.of();
    private volatile Names names = new Names(List.of());
    /// Whether the rules were written since `known` has changed.
    private boolean written;
    /// Why the kernel refused the rules the last time; empty if it took them.
    private String refusal = "";

    private record Served(DnsServer server, DnsProbe probe) { }

    NameService(Consumer<String> log) {
        this.log = log;
    }

    /// Reads the engine's name servers again if it has restarted.
    void refreshUpstream() {
        upstream.refresh();
    }

    /// Lets the servers answer from these tables. The rules of a virtual address must exist first:
    /// a connection that begins before them is never translated, and hangs for minutes.
    void publish(List<NetworkTable> tables, List<NodeId> lostNow) {
        if (!tables.equals(known) || !lostNow.equals(lost)) {
            known = tables;
            lost = lostNow;
            names = names.with(tables, lost);
            written = false;
        }
    }

    /// Has the server of a network listen, if it can, and checks it through the `tunnel`.
    void serve(Network network, InetSocketAddress tunnel) throws IOException {
        Served its = served.computeIfAbsent(Tunnel.device(network), _ -> {
            DnsServer server = new DnsServer(network.gateway(), () -> names, upstream, slots, log);
            return new Served(server, new DnsProbe(network, server));
        });
        boolean away = !its.server().receives();
        its.server().open();
        if (away && its.server().receives() && Files.isWritable(FLAG)) {
            Files.writeString(FLAG, "/", StandardOpenOption.WRITE);
        }
        its.probe().check(tunnel);
    }

    /// Closes the server of the network with this tunnel.
    void remove(String device) {
        if (served.containsKey(device)) {
            Served its = served.remove(device);
            its.server().close();
            try {
                its.probe().close();
            } catch (IOException e) {
                log.accept("a socket does not close: " + e.getMessage());
            }
        }
    }

    /// Writes the rules for the daemon's absence if the tables have changed, or if `again` is set.
    /// Names work without them, so a kernel that lacks a module gets fewer. The rules stay as long
    /// as any tunnel does.
    void writeRules(Firewall firewall, Predicate<NetworkEndpoint> local, boolean again)
            throws IOException {
        if (known.isEmpty()) {
            if (!KernelNetworks.anyTunnel()) {
                firewall.write(NameRules.CHAIN, new Ruleset());
            }
        } else if (again || !written) {
            Subprocess.Result done = firewall.write(NameRules.CHAIN,
                    NameRules.diverting(names, upstream.forContainers(), local));
            if (!done.succeeded()) {
                firewall.write(NameRules.CHAIN, NameRules.waiting());
                if (refusal.isEmpty()) {
                    log.accept("names will not work while this daemon is away: " + done.errors());
                }
            }
            refusal = done.succeeded() ? "" : done.errors();
            written = true;
        }
    }

    /// Returns why containers have no names; empty if they have.
    Optional<Problem> problem() {
        return served.values().stream().flatMap(its -> its.probe().problem().stream()).findFirst();
    }

    /// Returns whether `serve` should be called again within a second.
    boolean waits() {
        return served.values().stream()
                .anyMatch(its -> !its.server().isOpen() || its.probe().waits());
    }

    @Override public void close() {
        List.copyOf(served.keySet()).forEach(this::remove);
    }
}
