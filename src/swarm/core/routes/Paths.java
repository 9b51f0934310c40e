package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.Problem;

/// Which other nodes the tunnel for published ports reaches. The kernel does not try the next task
/// as a proxy does, so the agent probes the nodes, and routes clients only to those that answer.
final class Paths {
    /// The interval of probes: for nodes that get traffic or do not answer, and for the others.
    private static final long OFTEN_MS = 1_000;
    private static final long SELDOM_MS = 10_000;
    /// The number of probes in a row without an answer after which a node's tasks are left out,
    /// and after which users are told.
    private static final int SILENT = 2;
    private static final int REPORTED = 6;
    /// The most nodes that one node reports. Each report is a write for the managers.
    private static final int PROBLEMS_MAX = 3;

    /// The nodes to probe, and those of them that get traffic.
    private List<Peer> watched = List.of();
    private Predicate<NodeId> used = _ -> false;
    /// The nodes that are up, and the number of probes in a row that a node has missed.
    private final TreeSet<NodeId> answered = new TreeSet<>();
    private final TreeMap<NodeId, Integer> misses = new TreeMap<>();
    /// The nodes that were up and have fallen silent.
    private final TreeSet<NodeId> lost = new TreeSet<>();
    /// When the first probe began that a node has missed while it was ready, in monotonic ms.
    private final TreeMap<NodeId, Long> silentSince = new TreeMap<>();
    /// When the last probe began.
    private long askedAt;
    /// The nodes that had missed [#REPORTED] probes or more after the last one.
    private List<Peer> failed = List.of();
    /// The nodes of the probe in progress; empty if there is none.
    private List<Peer> asked = List.of();
    /// The nodes that missed the last probe although the tunnel reaches them.
    private List<NodeId> filtered = List.of();
    /// The same for the probe before, so that one lost packet changes nothing.
    private List<NodeId> filteredBefore = List.of();
    /// When the next probe is due, and the next one of all nodes.
    private long dueAt;
    private long allDueAt;

    /// Continues with the nodes that answered before the daemon was started.
    void restore(List<NodeId> up) {
        answered.addAll(up);
    }

    List<NodeId> answered() {
        return List.copyOf(answered);
    }

    /// Returns the nodes that have stopped answering. A node that has never answered is not among
    /// them: its networks may work although a firewall drops the probes.
    List<NodeId> lost() {
        return List.copyOf(lost);
    }

    /// Returns the lost nodes that do not answer ARP either. The other lost nodes may ignore probes
    /// for some ended tasks, while their other tasks run.
    List<NodeId> unreachable() {
        return lost.stream().filter(node -> !filtered.contains(node))
                .filter(node -> !filteredBefore.contains(node)).toList();
    }

    /// Sets the nodes to probe. A node that was not probed before is probed at once. Returns
    /// whether the state of a node has changed.
    boolean watch(List<Peer> peers, Predicate<NodeId> busy) {
        used = busy;
        if (!peers.isEmpty() && peers.equals(watched)) {
            return false;
        }
        TreeSet<NodeId> nodes = new TreeSet<>(peers.stream().map(Peer::node).toList());
        watched = peers;
        boolean dropped = answered.retainAll(nodes);
        lost.retainAll(nodes);
        misses.keySet().retainAll(nodes);
        silentSince.keySet().retainAll(nodes);
        restartCounts(peer -> !peer.ready());
        dueAt = misses.size() < nodes.size() ? 0 : dueAt;
        return dropped;
    }

    /// Whether a node has answered, and has not fallen silent since.
    boolean isUp(NodeId node) {
        return answered.contains(node);
    }

    /// Returns the nodes to probe now, and records that they are.
    List<Peer> startProbe(long now) {
        if (now < deadline()) {
            return List.of();
        }
        boolean all = now >= allDueAt;
        allDueAt = all ? now + SELDOM_MS : allDueAt;
        askedAt = now;
        dueAt = now + OFTEN_MS;
        asked = watched.stream().filter(peer -> all || used.test(peer.node())
                || misses.getOrDefault(peer.node(), 1) > 0).toList();
        return asked;
    }

    /// Takes the result of the probe. Returns whether the state of a node has changed.
    boolean onProbed(List<NodeId> answers) {
        TreeSet<NodeId> heard = new TreeSet<>(answers);
        boolean changed = answered.addAll(heard);
        asked.forEach(peer -> misses.compute(peer.node(), (node, count) -> heard.contains(node) ? 0
                : Math.min(REPORTED, Optional.ofNullable(count).orElse(0) + 1)));
        asked.forEach(peer -> silentSince.putIfAbsent(peer.node(), askedAt));
        silentSince.keySet().removeAll(heard);
        lost.removeAll(heard);
        answered.stream().filter(node -> misses.getOrDefault(node, 0) >= SILENT).forEach(lost::add);
        changed |= answered.removeAll(lost);
        restartCounts(peer -> !peer.ready());
        asked = List.of();
        return changed;
    }

    /// Stops counting the missed probes of these nodes against their tunnels.
    void restartCounts(Predicate<Peer> excused) {
        watched.stream().filter(excused).forEach(peer -> {
            misses.computeIfPresent(peer.node(), (_, count) -> Math.min(count, SILENT));
            silentSince.remove(peer.node());
        });
        failed = watched.stream().filter(peer -> misses.getOrDefault(peer.node(), 0) >= REPORTED)
                .toList();
    }

    /// Restarts the counts of the nodes that are not reported yet, because a new leader gives
    /// each node its whole time again.
    void onSession(long downIfSilentSince) {
        restartCounts(peer -> !hasOutlived(peer, downIfSilentSince));
    }

    void setFiltered(List<NodeId> nodes) {
        filteredBefore = filtered;
        filtered = nodes;
    }

    long deadline() {
        return watched.isEmpty() || !asked.isEmpty() ? Long.MAX_VALUE : dueAt;
    }

    /// Returns a problem for each node that misses probes although its host is up: it answers ARP,
    /// or has stayed ready although it has been silent since before `downIfSilentSince`.
    List<Problem> problems(Peer self, long port, long downIfSilentSince) {
        return failed.stream().filter(peer ->
                filtered.contains(peer.node()) || hasOutlived(peer, downIfSilentSince))
                .limit(PROBLEMS_MAX).map(peer -> problem(self, peer, port)).toList();
    }

    private boolean hasOutlived(Peer peer, long downIfSilentSince) {
        return silentSince.getOrDefault(peer.node(), Long.MAX_VALUE)
                < downIfSilentSince - SILENT * OFTEN_MS;
    }

    private Problem problem(Peer self, Peer peer, long port) {
        if (filtered.contains(peer.node())) {
            return unreached(peer, ": the tunnel is open, but probes through it get no answer",
                    "Check that firewalls and routing rules accept the packets of the interface "
                            + "swarm0; see swarm-net(7). On VMware, turn off checksum offloading "
                            + "for the network card of each host: "
                            + "`ethtool -K DEVICE tx-checksum-ip-generic off`.");
        }
        if (self.relayed() || peer.relayed()) {
            return unreached(peer, " through the relay",
                    "Check that both nodes reach the port of one manager.");
        }
        return unreached(peer, ": no answer from " + peer.address() + " on " + port + "/udp",
                "The daemons run, so check that " + port + "/udp is open in both directions, "
                        + "also in the provider's firewall.");
    }

    private static Problem unreached(Peer peer, String observed, String remedy) {
        String cause = "cannot reach the containers on " + peer.name() + observed;
        return Problem.Kind.TUNNEL.about(peer.name(), cause).withRemedy(remedy);
    }
}
