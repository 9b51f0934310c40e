package swarm.net.relay;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.model.NodeId;
import swarm.io.wire.Link;
import swarm.runtime.Time;

/// One connection of the relay, with a thread that sends. Packets that do not fit into its queue
/// are dropped, as a router would, so a slow link delays no other.
final class RelayLink {
    /// The interval of greetings. A link that is silent for three is avoided.
    private static final long GREETING_MS = 500;
    private static final long SUSPECT_MS = 3 * GREETING_MS;
    private static final int QUEUE_MAX = 512;

    private final Link link;
    private final NodeId peer;
    private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    /// When a frame came last, and the nodes in the last greeting. Written by the receiving thread.
    private volatile long heardAt = Time.now();
    private volatile BitSet nodes = new BitSet();

    RelayLink(Link link) {
        this.link = link;
        this.peer = link.peerNode();
    }

    /// Returns the node at the other end, by its certificate.
    NodeId peer() {
        return peer;
    }

    boolean isAlive() {
        return Time.now() - heardAt < SUSPECT_MS;
    }

    /// Whether the manager at the other end has a link to a node.
    boolean reaches(int number) {
        return nodes.get(number);
    }

    void send(byte[] frame) {
        queue.offer(frame);
    }

    /// Receives until the link fails or is closed. `greeting` gives this end's greetings.
    void run(Consumer<byte[]> receiver, Supplier<byte[]> greeting) throws IOException {
        Thread sender = Thread.ofPlatform().daemon().name("relay-send")
                .start(() -> sendAll(greeting));
        try (link) {
            while (true) {
                byte[] frame = link.receive(link.timeouts().handshakeMs());
                heardAt = Time.now();
                if (Packet.isGreeting(frame)) {
                    nodes = Packet.nodes(frame);
                } else if (Packet.fits(frame)) {
                    receiver.accept(frame);
                }
            }
        } finally {
            sender.interrupt();
        }
    }

    /// Writes the packets that wait together, so that they share TLS records.
    private void sendAll(Supplier<byte[]> greeting) {
        List<byte[]> frames = new ArrayList<>();
        long greetAt = 0;
        try (link) {
            while (true) {
                Optional.ofNullable(queue.poll(greetAt - Time.now(), TimeUnit.MILLISECONDS))
                        .ifPresent(frames::add);
                queue.drainTo(frames);
                if (Time.now() >= greetAt) {
                    greetAt = Time.now() + GREETING_MS;
                    frames.add(greeting.get());
                }
                link.sendAll(frames);
                frames.clear();
            }
        } catch (IOException | InterruptedException ended) {
            // The link is closed, which ends the receiving thread too.
            return;
        }
    }

    void close() {
        link.close();
    }
}
