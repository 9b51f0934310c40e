package swarm.node.images;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import swarm.runtime.Time;

/// An image on its way from one node to several others. All get the same parts, so the sending
/// engine prepares and reads the image once.
///
/// A few parts wait for each receiver. If one has no room for more, the others wait for it. So
/// memory does not grow with the image. A receiver that is much slower than the others is dropped.
/// It may ask again, and then does not delay them.
///
/// Threads: one gives the frames; each receiver has one that takes them.
final class ImageTransfer {
    /// Enough for short pauses of a receiver.
    private static final int WAITING_MAX = 3;
    private static final long POLL_MS = 100;
    static final byte[] END = {};

    private final long slowMs;
    private final long begunAt = Time.now();
    private final List<Receiver> receivers = new CopyOnWriteArrayList<>();
    /// The frame before the parts of the image. `END` until it is known. Guarded by this.
    private byte[] head = END;

    /// A receiver may delay the others for `slowMs`, and after that for half of the time.
    ImageTransfer(long slowMs) {
        this.slowMs = slowMs;
    }

    /// Takes the frames for one node.
    final class Receiver {
        private final BlockingQueue<byte[]> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
        /// How long the others have waited for this one. Changed by the thread that gives.
        private long delayMs;
        /// Whether the image ends before its last part. Set before `END` is added.
        private volatile boolean cut;

        /// Returns the next frame, and `END` after the last.
        ///
        /// @throws IOException if the image is cut short
        byte[] next() throws IOException {
            try {
                byte[] frame = waiting.take();
                if (cut) {
                    throw new IOException("an image for another node was cut short");
                }
                return frame;
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }

        /// Ends the frames for this receiver. Does nothing after the last one.
        void leave() {
            if (receivers.remove(this)) {
                cut = true;
                waiting.clear();
                waiting.add(END);
            }
        }

        private void give(byte[] frame) throws InterruptedException {
            for (boolean given = false; !given && receivers.contains(this); ) {
                long before = Time.now();
                given = waiting.offer(frame, POLL_MS, TimeUnit.MILLISECONDS);
                if (receivers.stream().anyMatch(
                        other -> other != this && other.waiting.isEmpty())) {
                    delayMs += Time.now() - before;
                }
                if (delayMs > Math.max(slowMs, (Time.now() - begunAt) / 2)) {
                    leave();
                }
            }
        }
    }

    /// Adds a receiver. The caller ensures that no part was given yet.
    synchronized Receiver join() {
        Receiver joining = new Receiver();
        if (head.length > 0) {
            joining.waiting.add(head);
        }
        receivers.add(joining);
        return joining;
    }

    /// Gives all receivers the first frame, also those that join later.
    synchronized void begin(byte[] frame) {
        head = frame;
        receivers.forEach(each -> each.waiting.add(frame));
    }

    /// Gives all receivers the next part, or the end.
    ///
    /// @throws IOException if no receiver is left
    void give(byte[] part) throws IOException {
        try {
            for (Receiver each : receivers) {
                each.give(part);
            }
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
        if (abandoned()) {
            throw new IOException("no node receives the image any more");
        }
    }

    /// Ends the frames for all receivers that have not got the end yet.
    void cut() {
        receivers.forEach(Receiver::leave);
    }

    /// Whether all receivers have left.
    boolean abandoned() {
        return receivers.isEmpty();
    }
}
