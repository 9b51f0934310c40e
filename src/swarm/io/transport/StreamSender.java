package swarm.io.transport;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import swarm.core.protocol.RpcRequest;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.runtime.EventLog;
import swarm.runtime.Journal;
import swarm.runtime.Time;

/// Delivers the streams that a manager's [StreamBroker] has requested from this node.
///
/// Threads: one for each stream, and one that interrupts it when the manager closes the link.
public final class StreamSender implements AutoCloseable {
    private final Supplier<Dialer> dialer;
    private final EventLog log;
    private final ExecutorService threads = Time.threads("stream-");

    public StreamSender(Supplier<Dialer> dialer, EventLog log) {
        this.dialer = dialer;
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

    /// Connects to the manager that has requested the stream. The handler may read and write.
    /// Returns false if the stream has failed.
    public boolean connect(String addr, String stream, StreamBroker.Handler handler) {
        try (Link link = dialer.get().dial(addr, Protocol.ASK, Dialer.CONNECT_MS)) {
            long replyMs = link.timeouts().requestMs();
            if (RpcClient.ask(link, new RpcRequest.DeliverStream(stream), replyMs).done()) {
                link.sendHeartbeats();
                handler.handle(link);
            }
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
    }
}
