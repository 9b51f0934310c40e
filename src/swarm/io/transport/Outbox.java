package swarm.io.transport;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.BiFunction;
import swarm.io.wire.FrameChannel;

/// A queue of messages for a link, for senders that must not wait for the network: the threads of
/// a manager and of an agent. A separate thread sends the messages in order. If the receiver is
/// so slow that the queue overflows, the link is closed. Both ends then repeat the important
/// messages on the next link.
final class Outbox<M> {
    /// More messages than a manager or an agent ever has unacknowledged on one link.
    private static final int MESSAGES_MAX = 256;

    private final BlockingQueue<M> waiting = new ArrayBlockingQueue<>(MESSAGES_MAX);
    private final FrameChannel link;
    private final BiFunction<M, Integer, byte[]> frame;
    private final Thread writer;

    private Outbox(FrameChannel link, BiFunction<M, Integer, byte[]> frame) {
        this.link = link;
        this.frame = frame;
        this.writer = Thread.ofVirtual().name("agent-write " + link.remoteAddress())
                .unstarted(this::write);
    }

    static <M> Outbox<M> start(FrameChannel link, BiFunction<M, Integer, byte[]> frame) {
        Outbox<M> outbox = new Outbox<>(link, frame);
        outbox.writer.start();
        return outbox;
    }

    void put(M message) {
        if (!waiting.offer(message)) {
            close();
        }
    }

    /// Closes the link, with a goodbye if it is not stuck. Waiting messages are dropped. The
    /// interrupt closes the socket if the virtual thread is stuck in a write.
    void close() {
        writer.interrupt();
    }

    /// Sends the messages. Encodes them on this thread and not on the sender's, because the list of
    /// all tasks of a node is long. Skips a message that does not exist in the other end's release.
    private void write() {
        try (link) {
            sendUntilClosed();
            link.goodbye();
        } catch (IOException e) {
            // The thread that reads the link finds it closed, and reports the reason.
            waiting.clear();
        }
    }

    private void sendUntilClosed() throws IOException {
        try {
            while (true) {
                byte[] next = frame.apply(waiting.take(), link.release());
                if (next.length > 0) {
                    link.send(next);
                }
            }
        } catch (InterruptedException e) {
            waiting.clear();
        }
    }
}
