package swarm.io.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import swarm.io.wire.Link;
import swarm.runtime.IoConsumer;
import swarm.runtime.TimeSlice;

/// A stream of frames in one direction, after which its link can carry the next request. A new link
/// costs more than a short stream.
///
/// The sender ends with a goodbye, and the receiver answers it with its own. Only then has the link
/// no stream any longer ([Link#hasStream]). A receiver that leaves earlier closes the link.
///
/// Threads: any may send, and one of the stream's own waits for the receiver.
public final class OneWayStream {
    private final Link link;
    /// Opens when the receiver has answered or left.
    private final CountDownLatch heard = new CountDownLatch(1);
    /// Set before the goodbye is sent.
    private volatile boolean ending;

    private OneWayStream(Link link) {
        this.link = link;
    }

    /// Begins to send on a link that has heartbeats. `left` runs on another thread if the receiver
    /// leaves early.
    public static OneWayStream begin(Link link, Runnable left) {
        OneWayStream stream = new OneWayStream(link);
        Thread.ofVirtual().name("stream-end").start(() -> stream.awaitReceiver(left));
        return stream;
    }

    private void awaitReceiver(Runnable left) {
        try {
            if (link.receive().length == 0 && ending) {
                link.endStream();
            }
        } catch (IOException gone) {
            link.close();
        } finally {
            heard.countDown();
            if (!ending) {
                left.run();
            }
        }
    }

    /// Ends the stream, and waits until the receiver has all of it or has left.
    public void end() throws IOException {
        ending = true;
        link.goodbye();
        try {
            heard.await();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /// Passes each frame of a stream to the sink. Call [#confirm] afterwards.
    public static void receive(Link link, IoConsumer<byte[]> sink) throws IOException {
        TimeSlice slice = new TimeSlice();
        for (byte[] frame = link.receive(); frame.length > 0; frame = link.receive()) {
            sink.accept(frame);
            slice.yieldIfOver();
        }
    }

    /// Answers the end of a stream. The stream is complete even if that fails.
    public static void confirm(Link link) {
        try {
            link.goodbye();
            link.endStream();
        } catch (IOException gone) {
            // The link still has its stream, and so is not used again.
        }
    }
}
