package sim;

import java.util.ArrayDeque;
import java.util.Optional;
import sim.worlds.ClusterWorld;
import swarm.io.wire.Protocol;

/// A connection between two processes, with two directions. Each keeps the order of its messages.
final class Connection {
    private final ClusterWorld world;
    final SimHost dialer;
    final SimHost listener;
    final Protocol protocol;
    private final Pipe toListener;
    private final Pipe toDialer;

    /// Called at each end when the other end is closed.
    Runnable onEndAtDialer = () -> { };
    Runnable onEndAtListener = () -> { };

    /// The host that has lost power, until the other end has learned of that.
    private Optional<SimHost> vanished = Optional.empty();

    Connection(SimHost dialer, SimHost listener, Protocol protocol) {
        this.world = dialer.world;
        this.dialer = dialer;
        this.listener = listener;
        this.protocol = protocol;
        this.toListener = new Pipe(dialer, listener);
        this.toDialer = new Pipe(listener, dialer);
    }

    boolean involves(SimHost host) {
        return dialer.equals(host) || listener.equals(host);
    }

    /// Sends a message from one end; `onArrival` runs at the other. A host that has booted since
    /// answers with a reset.
    void send(boolean byDialer, Runnable onArrival) {
        (byDialer ? toListener : toDialer).send(onArrival);
        SimHost from = byDialer ? dialer : listener;
        if (vanished.filter(to -> to != from && to.powered() && world.network.isOpen(from, to)
                && world.network.isOpen(to, from)).isPresent()) {
            from.later(2 * world.network.delayUs(dialer, listener),
                    byDialer ? onEndAtDialer : onEndAtListener);
            vanished = Optional.empty();
        }
    }

    /// Closes one end. Its messages still arrive, followed by the end of the connection;
    /// it receives nothing more.
    void close(boolean byDialer) {
        (byDialer ? toDialer : toListener).readClosed = true;
        Pipe out = byDialer ? toListener : toDialer;
        // The other end may set its handler only when the earlier messages arrive.
        out.send(() -> (byDialer ? onEndAtListener : onEndAtDialer).run());
        out.writeClosed = true;
        world.network.remove(this);
    }

    /// Ends the connection of a process that has died. After a power failure the
    /// other end is not notified.
    void onProcessEnd(SimHost host, boolean power) {
        if (dialer.equals(listener)) {
            world.network.remove(this);
        } else {
            close(dialer.equals(host));
        }
        vanished = Optional.of(host).filter(_ -> power);
        if (power || dialer.equals(listener)) {
            toListener.readClosed = true;
            toDialer.readClosed = true;
        }
    }

    private record Packet(long dueUs, Runnable onArrival) { }

    /// One direction.
    private final class Pipe {
        private final SimHost from;
        private final SimHost to;
        private final int life;
        private final ArrayDeque<Packet> inFlight = new ArrayDeque<>();
        private long lastUs;
        /// Nothing arrives from now on.
        private boolean readClosed;
        /// Nothing is sent from now on.
        private boolean writeClosed;

        Pipe(SimHost from, SimHost to) {
            this.from = from;
            this.to = to;
            this.life = to.life();
        }

        void send(Runnable onArrival) {
            if (!readClosed && !writeClosed) {
                long now = world.time.nowUs();
                lastUs = Math.max(lastUs + 1, now + world.network.delayUs(from, to));
                inFlight.add(new Packet(lastUs, onArrival));
                world.time.schedule(lastUs - now, this::deliverDue);
            }
        }

        private void deliverDue() {
            while (!readClosed && to.life() == life && !inFlight.isEmpty()
                    && inFlight.peek().dueUs <= world.time.nowUs()) {
                if (!world.network.isOpen(from, to)) {
                    world.time.schedule(SimTcpNetwork.RETRANSMIT_US, this::deliverDue);
                    return;
                }
                to.later(0, inFlight.poll().onArrival);
            }
        }
    }
}
