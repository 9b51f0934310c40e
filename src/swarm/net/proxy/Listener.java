package swarm.net.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.model.Problem;

/// The sockets at which one published port is bound.
///
/// A UDP reply must come from the address that the client has sent to, and the JDK does not tell
/// which of a host's addresses that was. So a UDP port that is bound at all addresses has an extra
/// socket for each, to which the kernel gives the datagrams for that address.
///
/// `set` is called by any thread, all other methods by the proxy's.
final class Listener {
    /// The kernel lowers it to its own maximum (net.core.somaxconn).
    private static final int BACKLOG = Integer.MAX_VALUE;
    /// Extra sockets share the budget as if they belonged to one client.
    private static final String EXTRA = "extra";

    private final Proxy proxy;
    private final LoadBalancer balancer;
    private final Map<InetAddress, SelectionKey> sockets = new HashMap<>();
    private final Map<InetAddress, SelectionKey> extras = new HashMap<>();
    /// The argument of the last `set`.
    private volatile PublishedPort port;
    /// Why the last `bind` failed. Empty if it did not.
    private Optional<Problem> problem = Optional.empty();
    /// Whether a datagram has arrived. Never unset.
    private boolean used;

    Listener(Proxy proxy, PublishedPort port, Consumer<String> log) {
        this.proxy = proxy;
        this.port = port;
        this.balancer = new LoadBalancer(port.name(), log);
    }

    void set(PublishedPort changed) {
        port = changed;
        balancer.routeTo(changed.targets());
    }

    PublishedPort port() {
        return port;
    }

    Optional<Problem> problem() {
        return problem;
    }

    boolean bound() {
        return problem.isEmpty() && !sockets.isEmpty();
    }

    /// Closes the sockets at addresses that the port or the host no longer has.
    void closeOutdated() {
        retain(proxy.addresses.required(port.subnet()));
    }

    void close() {
        retain(List.of());
    }

    private void retain(List<InetAddress> addresses) {
        closeOthers(sockets, addresses, proxy.budget::releaseListener);
        closeOthers(extras, extras.isEmpty() || common().isEmpty() ? List.of()
                : proxy.addresses.all(), () -> proxy.budget.release(EXTRA, 1));
    }

    private static void closeOthers(Map<InetAddress, SelectionKey> keys, List<InetAddress> kept,
            Runnable release) {
        for (InetAddress address : List.copyOf(keys.keySet())) {
            if (!kept.contains(address)) {
                Proxy.close(keys.remove(address).channel());
                release.run();
            }
        }
    }

    /// Opens the sockets that are missing. Unless `eager`, extra sockets wait for the port's
    /// first datagram.
    void bind(boolean eager) {
        problem = Optional.empty();
        for (InetAddress address : proxy.addresses.required(port.subnet())) {
            if (sockets.containsKey(address)) {
                // Resumes a socket that `TcpProxy.accept` has paused.
                sockets.get(address).interestOps(
                        port.udp() ? SelectionKey.OP_READ : SelectionKey.OP_ACCEPT);
            } else if (proxy.budget.takeListener()) {
                open(address);
            } else {
                problem = Optional.of(unbound("the daemon may open too few files")
                        .withRemedy("Raise its limit (ulimit -n), and restart it."));
            }
        }
        if (eager || used) {
            openExtras();
        }
    }

    private Problem unbound(String why) {
        return Problem.Kind.PORTS.of(
                "cannot bind published port " + port.name() + " on this node: " + why);
    }

    private void open(InetAddress address) {
        try {
            sockets.put(address, port.udp() ? openUdp(address, false) : openTcp(address));
        } catch (IOException e) {
            proxy.budget.releaseListener();
            problem = Optional.of(unbound(e.getMessage()));
        }
    }

    private SelectionKey openTcp(InetAddress address) throws IOException {
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.bind(new InetSocketAddress(address, port.number()), BACKLOG);
            return proxy.register(socket, SelectionKey.OP_ACCEPT,
                    key -> proxy.tcp.accept(key, port, balancer));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private SelectionKey openUdp(InetAddress address, boolean extra) throws IOException {
        DatagramChannel socket = DatagramChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, extra);
            socket.bind(new InetSocketAddress(address, port.number()));
            return proxy.register(socket, SelectionKey.OP_READ, _ -> onDatagrams(socket));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void onDatagrams(DatagramChannel socket) {
        if (!used) {
            used = true;
            openExtras();
        }
        proxy.udp.forward(socket, common().orElse(socket), port, balancer);
    }

    /// Returns the UDP socket that is bound at all addresses.
    private Optional<DatagramChannel> common() {
        return sockets.keySet().stream().filter(at -> port.udp() && at.isAnyLocalAddress())
                .findAny().map(at -> (DatagramChannel) sockets.get(at).channel());
    }

    private void openExtras() {
        common().ifPresent(common -> {
            for (InetAddress address : proxy.addresses.all()) {
                if (!extras.containsKey(address) && proxy.budget.take(EXTRA, 1)) {
                    openExtra(common, address);
                }
            }
        });
    }

    /// Both sockets need the option while the second one is bound. Without it on the common
    /// socket, no other program can bind the port.
    private void openExtra(DatagramChannel common, InetAddress address) {
        try {
            common.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            try {
                extras.put(address, openUdp(address, true));
            } finally {
                common.setOption(StandardSocketOptions.SO_REUSEADDR, false);
            }
        } catch (IOException e) {
            // The address has been removed, or is not usable yet. The common socket serves it.
            proxy.budget.release(EXTRA, 1);
        }
    }
}
