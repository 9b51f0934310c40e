package swarm.io.transport;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import swarm.core.protocol.RpcRequest;
import swarm.io.wire.Dialer;
import swarm.runtime.EventLog;
import swarm.runtime.Journal;
import swarm.runtime.Time;

/// Delivers the streams that a manager's [StreamBroker] has requested from this node.
///
/// Threads: one for each stream, and one that interrupts it when the manager closes the link. One
/// more closes the kept links.
public final class StreamSender implements AutoCloseable {
    /// How long a link is kept for the next output at most. A user who reads logs soon reads more,
    /// but a leader should not have a second link to each node for ever.
    private static final long KEPT_MS = 300_000;

    private final Supplier<Dialer> dialer;
    private final RpcClient rpc;
    /// Whether a thread waits to close the kept links.
    private final AtomicBoolean closesLater = new AtomicBoolean();
    private final EventLog log;
    private final ExecutorService threads = Time.threads("stream-");
    private final ExecutorService closer = Time.threads("kept-links-");

    public StreamSender(Supplier<Dialer> dialer, EventLog log) {
        this.dialer = dialer;
        this.rpc = new RpcClient(dialer);
        this.log = log;
    }

    /// Runs a task that delivers a stream on a thread of its own.
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /// Connects to the manager that has requested the stream, and lets `source` write it. Returns
    /// false if the stream has failed.
    public boolean deliver(String addr, String stream, StreamBroker.Handler source) {
        return connect(addr, stream, link -> {
            Thread copying = Thread.currentThread();
            StreamBroker.onClose(link, copying::interrupt);
            source.handle(link);
            if (!copying.isInterrupted()) {
                link.goodbye();
            }
        });
    }

    /// Like `deliver`, for a manager that reads a [OneWayStream]. The link is kept for a while.
    public void deliverAndKeep(String addr, String stream, StreamBroker.Handler source) {
        connect(addr, stream, true, link -> {
            Thread copying = Thread.currentThread();
            OneWayStream output = OneWayStream.begin(link, copying::interrupt);
            source.handle(link);
            if (!copying.isInterrupted()) {
                output.end();
            }
        });
        if (!closesLater.getAndSet(true)) {
            closer.execute(() -> {
                Time.pause(KEPT_MS);
                closesLater.set(false);
                closeKept();
            });
        }
    }

    public void closeKept() {
        rpc.closeIdle();
    }

    /// Connects to the manager that has requested the stream. The handler may read and write.
    /// Returns false if the stream has failed.
    public boolean connect(String addr, String stream, StreamBroker.Handler handler) {
        return connect(addr, stream, false, handler);
    }

    private boolean connect(String addr, String stream, boolean oneWay,
            StreamBroker.Handler handler) {
        try {
            rpc.deliver(addr, new RpcRequest.DeliverStream(stream),
                    dialer.get().timeouts().requestMs(), oneWay, handler);
            return true;
        } catch (IOException e) {
            // This is also how a stream ends whose client has left.
            log.log(Journal.Priority.INFO, "a stream for the manager at " + addr + " is lost", e);
            return false;
        }
    }

    /// Ends all streams.
    @Override public void close() {
        threads.shutdownNow();
        threads.close();
        closer.shutdownNow();
        rpc.close();
    }
}
