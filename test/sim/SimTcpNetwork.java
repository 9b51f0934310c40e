package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sim.worlds.ClusterWorld;
import swarm.io.wire.Protocol;

/// The network between hosts, as TCP presents it: a connection delivers its messages once and in
/// order, or ends. A lost packet is sent again and delays those after it. A cut of one direction
/// delays everything until it is repaired.
public final class SimTcpNetwork extends Paths<Integer> {
    /// The time until a lost packet is sent again, in microseconds.
    static final long RETRANSMIT_US = 200_000;

    private final ClusterWorld world;
    private final RandomGenerator random;

    private final List<Connection> connections = new ArrayList<>();
    /// The paths on which a dial gets no answer, although connections from the other end work.
    private final Paths<Integer> dials = new Paths<>();

    /// The share of packets that must be sent again, from 0 to 1, and the maximum delay of packets.
    private double lossRate;
    private long delayMaxUs;

    public SimTcpNetwork(ClusterWorld world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void degrade(double loss, long delayUs) {
        lossRate = loss;
        delayMaxUs = delayUs;
    }

    /// Closes a host's port to some others, and ends their connections to it.
    public void closePort(SimHost host, List<SimHost> dialers) {
        List<Integer> numbers = dialers.stream().filter(other -> other != host)
                .map(other -> other.number).toList();
        dials.cut((from, to) -> to == host.number && numbers.contains(from));
        List.copyOf(connections).stream()
                .filter(open -> !dials.isOpen(open.dialer.number, open.listener.number))
                .forEach(open -> open.close(false));
    }

    @Override public void heal() {
        super.heal();
        dials.heal();
        degrade(0, 0);
    }

    boolean isOpen(SimHost from, SimHost to) {
        return from.equals(to) || isOpen(from.number, to.number);
    }

    /// Whether a manager would answer a dial now.
    public boolean reaches(SimHost from, SimHost to) {
        return isOpen(from, to) && isOpen(to, from) && to.running() && !to.paused()
                && to.manager().isPresent();
    }

    long delayUs(SimHost from, SimHost to) {
        if (from.equals(to)) {
            return 20 + random.nextLong(50);
        }
        long delayUs = delayMaxUs == 0 ? 0 : random.nextLong(delayMaxUs);
        long retransmitUs = lossRate > 0 && random.nextDouble() < lossRate ? RETRANSMIT_US : 0;
        return 200 + random.nextLong(300) + delayUs + retransmitUs;
    }

    /// Dials the host at an address. Its manager checks the access rules. `failed` gets true if
    /// the dial is refused because no process listens there, and false if the dialer has no access
    /// or the dial times out.
    void dial(SimHost from, String addr, Protocol protocol, Consumer<Connection> connected,
            Consumer<Boolean> failed) {
        SimHost to = world.hostAt(addr);
        long roundTripUs = delayUs(from, to) + delayUs(to, from);
        boolean reachable = isOpen(from, to) && isOpen(to, from) && to.powered() && !to.paused();
        if (!reachable || !dials.isOpen(from.number, to.number)) {
            from.later(dialTimeoutMs(protocol) * 1000, () -> failed.accept(false));
        } else if (!to.listens(protocol)) {
            from.later(roundTripUs, () -> failed.accept(true));
        } else {
            int life = to.life();
            from.later(roundTripUs, () -> {
                if (to.life() == life && to.listens(protocol) && to.admits(protocol, from)) {
                    Connection connection = new Connection(from, to, protocol);
                    connections.add(connection);
                    connected.accept(connection);
                } else {
                    failed.accept(false);
                }
            });
        }
    }

    private static long dialTimeoutMs(Protocol protocol) {
        return switch (protocol) {
            case AGENT -> 250;
            case JOIN, ASK, RAFT, DATA -> 1_000;
            case HELLO -> 2_000;
        };
    }

    void remove(Connection connection) {
        connections.remove(connection);
    }

    /// Ends the connections of a process that has died. What it had sent still arrives, followed by
    /// the end, unless its host has lost power.
    void onProcessEnd(SimHost host, boolean power) {
        for (Connection connection : List.copyOf(connections)) {
            if (connection.involves(host)) {
                connection.onProcessEnd(host, power);
            }
        }
    }

    /// Closes the connections of a host that is no longer a manager: those to it, and
    /// its own to raft members.
    void onManagerStopped(SimHost host) {
        for (Connection connection : List.copyOf(connections)) {
            if (connection.listener.equals(host)) {
                connection.close(false);
            } else if (connection.dialer.equals(host)
                    && connection.protocol == Protocol.RAFT) {
                connection.close(true);
            }
        }
    }
}
