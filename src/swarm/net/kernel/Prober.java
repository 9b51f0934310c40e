package swarm.net.kernel;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.runtime.Time;

/// Finds out which nodes the tunnel for published ports reaches. A node's kernel resets a
/// connection to port 1 of its address there, whether or not its daemon runs.
///
/// A node that stays silent is also asked by ARP, which passes neither the firewall nor the routing
/// rules inside the tunnel. If it answers that, the tunnel's port is not the cause.
public final class Prober {
    /// How long to wait after each attempt. TCP itself would repeat only after a second.
    private static final List<Long> WAITS_MS = List.of(200L, 300L, 500L);

    /// Selects the peers that are asked by ARP, which costs two programs.
    private final Predicate<Peer> expected;
    private final TreeSet<NodeId> answered = new TreeSet<>();
    private final List<NodeId> filtered = new ArrayList<>();
    private final List<SocketChannel> sockets = new ArrayList<>();

    /// The peers that have answered, and those that have answered only ARP.
    public record Result(List<NodeId> answered, List<NodeId> filtered) { }

    private Prober(Predicate<Peer> expected) {
        this.expected = expected;
    }

    /// Probes the peers for at most a second.
    static Result probe(Peer self, List<Peer> peers) {
        return probe(new Prober(Peer::ready), self, peers);
    }

    /// Returns the peers that answer in either way, whether or not they are ready.
    static List<NodeId> hostsUp(Peer self, List<Peer> peers) {
        Result result = probe(new Prober(_ -> true), self, peers);
        return Stream.concat(result.answered().stream(), result.filtered().stream()).toList();
    }

    /// Returns the peers whose hosts are up, and do not give the [EndedSignal].
    static List<NodeId> mayWrite(Peer self, List<Peer> peers) {
        List<NodeId> up = new ArrayList<>(hostsUp(self, peers));
        List<Peer> asked = peers.stream().filter(peer -> up.contains(peer.node())).toList();
        try {
            sendArp(asked, Peer::endedAddress);
            Time.pause(asked.isEmpty() ? 0 : WAITS_MS.getLast());
            up.removeAll(readArp(asked, Peer::endedAddress));
        } catch (IOException noProgram) {
            // Nothing shows that their containers have ended.
        }
        return up;
    }

    private static Result probe(Prober prober, Peer self, List<Peer> peers) {
        try (Selector selector = Selector.open()) {
            try {
                prober.run(selector, self, peers);
            } finally {
                for (SocketChannel socket : prober.sockets) {
                    socket.close();
                }
            }
        } catch (IOException noSockets) {
            // Nothing is known of the remaining peers, which counts as silence.
        }
        return new Result(List.copyOf(prober.answered), prober.filtered);
    }

    private void run(Selector selector, Peer self, List<Peer> peers) throws IOException {
        long end = Time.now();
        for (long waitMs : WAITS_MS) {
            if (waitMs == WAITS_MS.getLast()) {
                sendArp(silent(peers), peer -> peer.calledBy(0));
            }
            for (Peer peer : peers) {
                if (!answered.contains(peer.node())) {
                    connect(selector, self, peer);
                }
            }
            end += waitMs;
            do {
                selector.select(this::finish, Math.max(1, end - Time.now()));
            } while (answered.size() < peers.size() && Time.now() < end);
            if (answered.size() == peers.size()) {
                return;
            }
        }
        filtered.addAll(readArp(silent(peers), peer -> peer.calledBy(0)));
    }

    /// Returns the peers that should have answered.
    private List<Peer> silent(List<Peer> peers) {
        return peers.stream().filter(expected).filter(peer -> !answered.contains(peer.node()))
                .toList();
    }

    /// The kernel sends a request when a neighbour enters the state `probe`.
    private static void sendArp(List<Peer> peers, Function<Peer, String> address)
            throws IOException {
        Command.batch("ip", peers.stream().flatMap(peer -> Stream.of("stale", "probe").map(state ->
                "neigh replace " + address.apply(peer) + " lladdr " + PortTunnel.mac(peer) + " dev "
                        + PortTunnel.DEVICE + " nud " + state + "\n"))
                .collect(Collectors.joining()));
    }

    private static List<NodeId> readArp(List<Peer> peers, Function<Peer, String> address)
            throws IOException {
        Tunnel reachable = new TunnelListing(peers.isEmpty() ? ""
                : Command.output("ip", "-4", "neigh", "show", "nud", "reachable"))
                .of(PortTunnel.DEVICE);
        return peers.stream()
                .filter(peer -> reachable.neighbours().containsKey(address.apply(peer)))
                .map(Peer::node).toList();
    }

    /// The socket is bound to the tunnel's address, so that nothing is sent if there is no tunnel.
    private void connect(Selector selector, Peer self, Peer peer) throws IOException {
        SocketChannel socket = SocketChannel.open(StandardProtocolFamily.INET);
        sockets.add(socket);
        socket.bind(new InetSocketAddress(self.calledBy(0), 0)).configureBlocking(false)
                .register(selector, SelectionKey.OP_CONNECT, peer.node());
        try {
            socket.connect(new InetSocketAddress(peer.calledBy(self.number()), Peer.PROBE_PORT));
        } catch (IOException failed) {
            onFailure(peer.node(), failed);
        }
    }

    private void finish(SelectionKey key) {
        key.cancel();
        try {
            ((SocketChannel) key.channel()).finishConnect();
        } catch (IOException failed) {
            onFailure((NodeId) key.attachment(), failed);
        }
    }

    private void onFailure(NodeId node, IOException failure) {
        if (failure instanceof ConnectException) {
            answered.add(node);
        }
    }
}
