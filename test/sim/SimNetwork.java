package sim;

import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.oracles.Violation;
import sim.worlds.Timeline;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.RaftInput;

/// The network between the nodes. It carries bytes, and delays, loses, duplicates and reorders
/// them, or cuts one direction of a path. It does not interpret the bytes.
public final class SimNetwork extends Paths<MemberId> {
    private final Simulator time;
    private final Timeline timeline;
    private final RandomGenerator random;

    /// The nodes that can receive.
    private final TreeMap<MemberId, SimNode> nodes = new TreeMap<>();

    /// The shares of packets that are lost, duplicated and late, and the maximum delay. Each is 0
    /// at first and stays in force until it is changed.
    public double lossRate;
    public double duplicateRate;
    private double delayRate;
    private long delayMaxUs;

    public SimNetwork(Simulator time, Timeline timeline, RandomGenerator random) {
        this.time = time;
        this.timeline = timeline;
        this.random = random;
    }

    public void connect(SimNode node) {
        nodes.put(node.id, node);
    }

    /// Delays this share of all packets by up to `byUs`.
    public void delay(double rate, long byUs) {
        delayRate = rate;
        delayMaxUs = byUs;
    }

    @Override public void heal() {
        super.heal();
        lossRate = 0;
        duplicateRate = 0;
        delay(0, 0);
    }

    /// Returns the delay of one packet: half a millisecond, or much more if the packet is late, so
    /// that the next one may overtake it.
    public long delayUs() {
        long late = random.nextDouble() < delayRate ? random.nextLong(delayMaxUs) : 0;
        return 300 + random.nextLong(400) + late;
    }

    void send(MemberId from, MemberId to, Message message) {
        byte[] bytes = MessageCodec.encode(message);
        timeline.mix(time.nowUs());
        timeline.mix(from.number());
        timeline.mix(to.number());
        timeline.mix(bytes);
        int copies = random.nextDouble() < duplicateRate ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            if (isOpen(from, to) && random.nextDouble() >= lossRate && nodes.containsKey(to)) {
                time.schedule(delayUs(), () -> deliver(from, to, bytes));
            }
        }
    }

    private void deliver(MemberId from, MemberId to, byte[] bytes) {
        if (isOpen(from, to)) {
            nodes.get(to).receive(from, decoded(bytes));
        }
    }

    static Message decoded(byte[] bytes) {
        try {
            return MessageCodec.decode(bytes);
        } catch (MessageCodec.MalformedMessageException e) {
            throw new Violation("what was encoded cannot be decoded: " + e.getMessage());
        }
    }

    /// Ends the other nodes' connections to a process that has died, where the path is open.
    void onProcessEnd(MemberId ended) {
        for (SimNode node : nodes.values()) {
            if (!node.id.equals(ended) && isOpen(ended, node.id)) {
                time.schedule(delayUs(), () -> node.put(new RaftInput.ConnectionClosed(ended)));
            }
        }
    }

    /// Dials once. The dial is refused if the process does not run and the path is open both ways;
    /// otherwise there is no answer.
    void dial(MemberId from, MemberId to) {
        time.schedule(2 * delayUs(), () -> {
            SimNode target = nodes.get(to);
            if (target != null && !target.running() && isOpen(from, to) && isOpen(to, from)) {
                nodes.get(from).put(new RaftInput.ConnectionRefused(to));
            }
        });
    }
}
