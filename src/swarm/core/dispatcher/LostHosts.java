package swarm.core.dispatcher;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.HostProbe;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.slots.LostWriters;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.View;

/// Has some agents probe the hosts that are down with [LostWriters], and stores each host's
/// [HostProbe]. An answer to any agent counts.
///
/// Silence is counted in rounds, so a leader that was suspended draws no conclusion from that time.
/// A new leader keeps the stored result until its own rounds have one.
final class LostHosts {
    /// The interval of rounds, and that while all hosts are silent, which can last for months.
    private static final long ROUND_MS = 1_000;
    private static final long SILENT_ROUND_MS = 5_000;
    /// The rounds without an answer after which a host is silent: if no agent's last probe was
    /// answered, and if the agents report nothing, as those of release 0.13 do.
    private static final int MISSED_ROUNDS = 3;
    private static final int UNREPORTED_ROUNDS = 15;
    /// Enough for all managers, and for all nodes of a small swarm.
    private static final int PROBERS_MAX = 7;

    private static final class Host {
        /// The agents whose last probe was answered.
        private final TreeSet<NodeId> witnesses = new TreeSet<>();
        /// Whether any agent has reported a probe.
        private boolean reported;
        /// The rounds since the last answer, or since the first round; at most UNREPORTED_ROUNDS.
        private int quietRounds;

        HostProbe endRound(HostProbe stored) {
            boolean missed = reported && witnesses.isEmpty() && quietRounds >= MISSED_ROUNDS;
            if (missed || quietRounds == UNREPORTED_ROUNDS) {
                witnesses.clear();
                return HostProbe.SILENT;
            }
            quietRounds++;
            return witnesses.isEmpty() ? stored : HostProbe.ANSWERS;
        }
    }

    /// The nodes that are probed, and those that have changed while they were down.
    private final TreeMap<NodeId, Host> hosts = new TreeMap<>();
    /// When the next round is due, in monotonic ms. It counts only while there are `hosts`.
    private long roundAt;
    /// The requests that [#takeRequests] has yet to return.
    private final List<Dispatcher.Outgoing> requests = new ArrayList<>();

    /// Returns the record to store for a node that has just gone down.
    static Node withFirstResult(Node down, View view) {
        return needsProbes(down, view) ? HostProbe.PENDING.storedIn(down) : down;
    }

    private static boolean needsProbes(Node node, View view) {
        return node.down() && !node.left() && !node.drained() && node.hasOwnTunnel()
                && view.tasksOn(node.id()).stream()
                        .anyMatch(task -> LostWriters.mayWrite(task, view));
    }

    /// Takes a node that a new leader has found, or that has changed.
    void onNode(Node node) {
        if (!node.down() || !node.hasOwnTunnel()) {
            hosts.remove(node.id());
        } else if (!hosts.containsKey(node.id())) {
            hosts.put(node.id(), new Host());
            roundAt = 0;
        }
    }

    void onReport(NodeId prober, AgentMessage.HostsProbed report) {
        report.answered().forEach(node -> find(node).ifPresent(host -> {
            host.reported = true;
            host.witnesses.add(prober);
            host.quietRounds = 0;
        }));
        report.silent().forEach(node -> find(node).ifPresent(host -> {
            host.reported = true;
            host.witnesses.remove(prober);
        }));
    }

    private Optional<Host> find(NodeId node) {
        return Optional.ofNullable(hosts.get(node));
    }

    /// If a round is due, adds the results that have changed to `changes`, and begins the next one.
    /// A node with one of the `sessions` is about to be stored as ready.
    void decide(View view, SortedMap<NodeId, NodeSession> sessions, long now,
            List<Change> changes) {
        if (now < deadline()) {
            return;
        }
        hosts.keySet().removeIf(id -> view.node(id).isEmpty());
        roundAt = now + SILENT_ROUND_MS;
        for (NodeId id : List.copyOf(hosts.keySet())) {
            Node node = view.node(id).orElseThrow();
            HostProbe stored = HostProbe.of(node);
            boolean needed = needsProbes(node, view);
            HostProbe result = needed ? hosts.get(id).endRound(stored) : HostProbe.SILENT;
            if (result != stored && !sessions.containsKey(id)
                    && changes.size() < ControlLoop.BATCH_CHANGES) {
                changes.add(new Change.Update(result.storedIn(node)));
            }
            if (result != HostProbe.SILENT || stored != HostProbe.SILENT) {
                roundAt = now + ROUND_MS;
            } else if (!needed) {
                hosts.remove(id);
            }
        }
        request(view, sessions);
    }

    private void request(View view, SortedMap<NodeId, NodeSession> sessions) {
        requests.clear();
        if (hosts.isEmpty()) {
            return;
        }
        List<NodeId> asked = List.copyOf(hosts.keySet());
        sessions.keySet().stream().flatMap(id -> view.node(id).stream())
                .filter(Node::hasOwnTunnel)
                .sorted(Comparator.comparing(node -> node.manager().isEmpty())).limit(PROBERS_MAX)
                .map(node -> sessions.get(node.id()))
                .forEach(session -> requests.add(new Dispatcher.Outgoing(session.agent(),
                        new AgentMessage.ProbeHosts(session.id(), asked))));
    }

    /// Returns the requests of the last round, once.
    List<Dispatcher.Outgoing> takeRequests() {
        List<Dispatcher.Outgoing> taken = List.copyOf(requests);
        requests.clear();
        return taken;
    }

    long deadline() {
        return hosts.isEmpty() ? NEVER : roundAt;
    }
}
