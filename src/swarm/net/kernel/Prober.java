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
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.runtime.Time;

/// Finds out which nodes the tunnel for published ports reaches. A node's kernel resets a
/// connection to port 1 of its address there, whether or not its daemon runs.
final class Prober {
    private static final int PORT = 1;
    /// How long to wait after each attempt. TCP itself would repeat only after a second.
    private static final List<Long> WAITS_MS = List.of(200L, 300L, 500L);

    private final TreeSet<NodeId> answered = new TreeSet<>();
    private final List<SocketChannel> sockets = new ArrayList<>();

    private Prober() { }

    /// Returns those of the peers that answer within a second.
    static List<NodeId> probe(Peer self, List<Peer> peers) {
        Prober prober = new Prober();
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
        return List.copyOf(prober.answered);
    }

    private void run(Selector selector, Peer self, List<Peer> peers) throws IOException {
        long end = Time.now();
        for (long waitMs : WAITS_MS) {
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
    }

    /// The socket is bound to the tunnel's address, so that nothing is sent if there is no tunnel.
    private void connect(Selector selector, Peer self, Peer peer) throws IOException {
        SocketChannel socket = SocketChannel.open(StandardProtocolFamily.INET);
        sockets.add(socket);
        socket.bind(new InetSocketAddress(self.calledBy(0), 0)).configureBlocking(false)
                .register(selector, SelectionKey.OP_CONNECT, peer.node());
        try {
            socket.connect(new InetSocketAddress(peer.calledBy(self.number()), PORT));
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
