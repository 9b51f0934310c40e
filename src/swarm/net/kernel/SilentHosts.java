package swarm.net.kernel;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.routes.ConnectionJudge;
import swarm.runtime.Time;

/// Probes nodes that are down, before their connections are ended. Often only the daemon is away.
/// Each probe takes the way of the connection, because a firewall may close all others.
public final class SilentHosts {
    /// TCP repeats a lost first packet after a second.
    private static final int CONNECT_MS = 1_500;

    private SilentHosts() { }

    /// Returns the verdicts whose hosts do not answer. `self` is this node if it has the tunnel.
    /// All are probed at once.
    public static Set<ConnectionJudge.GoneIfSilent> among(
            Set<ConnectionJudge.GoneIfSilent> doubts, Optional<Peer> self) {
        Set<ConnectionJudge.GoneIfSilent> silent = ConcurrentHashMap.newKeySet();
        silent.addAll(doubts);
        List<Peer> tunnelled = doubts.stream().filter(doubt -> doubt.direct().isEmpty())
                .map(ConnectionJudge.GoneIfSilent::peer).toList();
        try (ExecutorService threads = Time.threads("probe")) {
            doubts.forEach(doubt -> threads.execute(() -> {
                if (doubt.direct().filter(SilentHosts::answers).isPresent()) {
                    silent.remove(doubt);
                }
            }));
            List<NodeId> up = self.map(own -> Prober.hostsUp(own, tunnelled)).orElse(List.of());
            silent.removeIf(doubt -> up.contains(doubt.peer().node()));
        }
        return silent;
    }

    private static boolean answers(ConnectionJudge.Direct port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(port.address(), port.port()), CONNECT_MS);
            return true;
        } catch (IOException failure) {
            return failure instanceof ConnectException;
        }
    }
}
