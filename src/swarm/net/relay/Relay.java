package swarm.net.relay;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import swarm.core.model.NodeId;
import swarm.core.routes.RouteTables;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.runtime.Time;

/// Carries packets between this node's tunnels and those of other nodes. The kernel routes the
/// packets for node N to the address `241.0.0.0 + N`, and from there into a tun device. The relay
/// of node N hands them to its tunnel on loopback.
///
/// A node with packets to relay keeps a link to every manager. A packet goes straight to its
/// receiver if there is a link to it, and otherwise to the first manager that has one. The first
/// node that receives a packet writes the sender's number into it, from the link's certificate.
///
/// Threads: one reads the device, and each link has two. All are platform threads, because busy
/// virtual ones would hold up those that serve agents. The links carry nothing but packets.
public final class Relay implements AutoCloseable {
    /// How soon a link is dialled again, and a change of the managers is noticed.
    private static final int RETRY_MS = 250;
    /// The least time between two handshakes with a manager that does not keep the link.
    private static final long HANDSHAKES_MS = 1_000;
    /// The headers of IPv4 and UDP before the VXLAN header, and the offsets in the first of the
    /// protocol and of the last two bytes of the destination.
    private static final int HEADER_BYTES = 28;
    private static final int PROTOCOL = 9;
    private static final int DESTINATION = 18;
    private static final int UDP = 17;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final Supplier<Dialer> dialer;
    private final Supplier<List<String>> managers;
    private final Consumer<String> problem;
    /// The links that other nodes have opened to this manager, by their numbers.
    private final Map<Integer, RelayLink> accepted = new ConcurrentHashMap<>();
    /// The links of this node to managers, by their addresses.
    private final Map<String, RelayLink> dialled = new ConcurrentSkipListMap<>();
    /// The threads that keep these links; used by the thread of the device.
    private final TreeMap<String, Thread> dialling = new TreeMap<>();
    /// Replaced by `set`.
    private volatile Admission admission;
    /// The thread of the device; started by the first `set` that needs it. Guarded by this.
    private final Thread reader = Thread.ofPlatform().daemon().name("relay").unstarted(this::run);
    /// Never unset.
    private volatile boolean closed;

    /// `managers` gives the addresses of the other managers. `problem` is called with the reason
    /// why the relay does not work, or an empty text.
    public Relay(NodeId self, Supplier<Dialer> dialer, Supplier<List<String>> managers,
            Consumer<String> problem) {
        this.admission = new Admission(RouteTables.of(self, 0, false, List.of()));
        this.dialer = dialer;
        this.managers = managers;
        this.problem = problem;
    }

    /// Follows the tables, which the kernel has.
    public synchronized void set(RouteTables tables) {
        admission = admission.with(tables);
        if (admission.sends() && reader.getState() == Thread.State.NEW) {
            reader.start();
        }
        notifyAll();
    }

    /// Serves a link that another node has opened to this manager, until it ends.
    public void serve(Link link) {
        RelayLink from = new RelayLink(link);
        int number = admission.number(from.peer());
        if (number > 0) {
            Time.awaitEnd(Thread.ofPlatform().daemon().name("relay-receive").start(() -> {
                Optional.ofNullable(accepted.put(number, from)).ifPresent(RelayLink::close);
                accepted.values().forEach(other -> other.send(greeting()));
                receive(from, true);
                accepted.remove(number, from);
                accepted.values().forEach(other -> other.send(greeting()));
            }));
        }
    }

    private byte[] greeting() {
        BitSet nodes = new BitSet();
        accepted.forEach((number, link) -> nodes.set(number, link.isAlive()));
        return Packet.greeting(nodes);
    }

    /// Receives until the link ends. `first` is true if the packets come from their sender; others
    /// come from a manager that has checked it.
    private void receive(RelayLink from, boolean first) {
        NodeId peer = from.peer();
        try (DatagramChannel kernel = DatagramChannel.open(StandardProtocolFamily.INET)) {
            from.run(packet -> {
                Admission now = admission;
                if (first) {
                    Packet.setSender(packet, now.number(peer));
                }
                if (Packet.receiver(packet) == now.self()) {
                    deliver(kernel, packet, now.port(packet));
                } else if (first && Packet.sender(packet) > 0) {
                    Optional.ofNullable(accepted.get(Packet.receiver(packet)))
                            .ifPresent(to -> to.send(packet));
                }
            }, this::greeting);
        } catch (IOException ended) {
            // The node that has dialled does so again.
            from.close();
        }
    }

    private static void deliver(DatagramChannel kernel, byte[] packet, int port) {
        try {
            if (port > 0) {
                kernel.send(ByteBuffer.wrap(packet).position(Packet.HEAD_BYTES),
                        new InetSocketAddress(LOOPBACK, port));
            }
        } catch (IOException refused) {
            // The packet is lost, as in any network.
        }
    }

    private void run() {
        while (awaitNeed()) {
            try (TunDevice device = new TunDevice(RouteTables.RELAY_DEVICE)) {
                problem.accept("");
                while (isNeeded()) {
                    managers.get().forEach(this::keepLink);
                    readUntil(Time.now() + RETRY_MS, device);
                }
            } catch (IOException e) {
                problem.accept(isNeeded() ? "cannot relay packets: " + e.getMessage() : "");
                Time.pause(RETRY_MS);
            }
            if (!isNeeded()) {
                problem.accept("");
                dialled.values().forEach(RelayLink::close);
            }
        }
    }

    private boolean isNeeded() {
        return !closed && admission.sends();
    }

    /// Waits until there are packets to relay. Returns false if the relay is closed.
    private synchronized boolean awaitNeed() {
        return Time.await(this, Long.MAX_VALUE, () -> closed || admission.sends()) && !closed;
    }

    private void readUntil(long end, TunDevice device) throws IOException {
        while (Time.now() < end) {
            MemorySegment read = device.read();
            if (read.byteSize() == 0) {
                device.await(RETRY_MS);
            } else if (read.byteSize() > HEADER_BYTES
                    && read.get(ValueLayout.JAVA_BYTE, PROTOCOL) == UDP) {
                byte[] packet = read.asSlice(HEADER_BYTES - Packet.HEAD_BYTES)
                        .toArray(ValueLayout.JAVA_BYTE);
                Packet.setSender(packet, admission.self());
                MemorySegment.copy(read, ValueLayout.JAVA_BYTE, DESTINATION, packet, 2, 2);
                linkTo(Packet.receiver(packet)).ifPresent(link -> link.send(packet));
            }
        }
    }

    /// Returns the link for a node's packets. One that has been silent is the last choice.
    private Optional<RelayLink> linkTo(int number) {
        return linkTo(number, RelayLink::isAlive).or(() -> linkTo(number, _ -> true));
    }

    private Optional<RelayLink> linkTo(int number, Predicate<RelayLink> usable) {
        Optional<RelayLink> best = Optional.ofNullable(accepted.get(number)).filter(usable);
        for (RelayLink link : dialled.values()) {
            if (usable.test(link) && admission.number(link.peer()) == number) {
                return Optional.of(link);
            }
            best = best.or(() -> Optional.of(link).filter(its -> its.reaches(number))
                    .filter(usable));
        }
        return best;
    }

    /// Dials a manager unless there is a link to it, or a dial is in progress.
    private void keepLink(String addr) {
        dialling.values().removeIf(thread -> !thread.isAlive());
        dialling.computeIfAbsent(addr, _ -> Thread.ofPlatform().daemon().name("relay-receive")
                .start(() -> dial(addr)));
    }

    private void dial(String addr) {
        long again = Time.now() + HANDSHAKES_MS;
        try (Link link = dialer.get().dial(addr, Protocol.DATA, Dialer.CONNECT_MS)) {
            RelayLink to = new RelayLink(link);
            dialled.put(addr, to);
            if (isNeeded()) {
                receive(to, false);
            }
        } catch (IOException away) {
            // The probes of the paths report what users have to know.
            again = away instanceof ConnectException ? 0 : again;
        }
        dialled.remove(addr);
        Time.pause(Math.max(0, again - Time.now()));
    }

    /// Closes the device and the links that this node has opened.
    @Override public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        Time.awaitEnd(reader);
    }
}
