package swarm.node.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import swarm.core.api.Route;
import swarm.core.protocol.RpcRequest;
import swarm.io.transport.OneWayStream;
import swarm.io.transport.RpcClient;
import swarm.io.transport.RpcOutcome;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Link;

/// The receiver of tasks' output: a client of this daemon's socket, or another manager on
/// behalf of its own client. Each write to the stream returned by `begin` is sent at once, and
/// waits if the receiver is slow.
public interface LogSubscriber {
    /// Starts the output and returns the stream for it. The caller closes the stream
    /// after writing everything. Called once. If the client disconnects before that,
    /// `left` runs on another thread.
    OutputStream begin(Runnable left) throws IOException;

    /// Passes the leader's output on to this client as it arrives. The leader's link is read only
    /// as fast as the client reads, and closed when the client disconnects.
    ///
    /// Departs from reads and writes: once output has begun, no other manager continues it. If the
    /// leader changes, the stream is cut short, which the client sees.
    ///
    /// @return the outcome, whose reply has status 200 if everything was passed on
    /// @throws IOException if the stream is cut short
    default RpcOutcome relay(RpcClient rpc, String leader, Route.LogTarget target, long replyMs)
            throws IOException {
        return rpc.stream(leader, new RpcRequest.SubscribeLogs(target), replyMs, link -> {
            // A client that leaves after the end must not close a link that another one uses.
            AtomicBoolean ended = new AtomicBoolean();
            OutputStream out = begin(() -> {
                if (!ended.getAndSet(true)) {
                    link.close();
                }
            });
            OneWayStream.receive(link, bytes -> {
                out.write(bytes);
                out.flush();
            });
            if (!ended.getAndSet(true)) {
                OneWayStream.confirm(link);
            }
            out.close();
        });
    }

    /// Returns a subscriber for a manager that does not lead, and has asked on this link.
    static LogSubscriber at(Link link) {
        return left -> {
            StreamBroker.accept(link);
            OneWayStream stream = OneWayStream.begin(link, left);
            return new OutputStream() {
                @Override public void write(int b) throws IOException {
                    link.send(new byte[] {(byte) b});
                }

                @Override public void write(byte[] bytes) throws IOException {
                    link.send(bytes);
                }

                @Override public void close() throws IOException {
                    stream.end();
                }
            };
        };
    }
}
