package swarm.node.logs;

import java.io.IOException;
import java.io.OutputStream;
import swarm.core.api.Route;
import swarm.core.protocol.RpcRequest;
import swarm.io.transport.RpcClient;
import swarm.io.transport.RpcOutcome;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Dialer;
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
    default RpcOutcome relay(Dialer dialer, String leader, Route.LogTarget target,
            long replyMs) throws IOException {
        RpcRequest request = new RpcRequest.SubscribeLogs(target);
        return RpcClient.stream(dialer, leader, request, replyMs, link -> {
            OutputStream out = begin(link::close);
            for (byte[] bytes = link.receive(); bytes.length > 0; bytes = link.receive()) {
                out.write(bytes);
                out.flush();
            }
            out.close();
        });
    }

    /// Returns a subscriber for a manager that does not lead. The link is used for nothing else.
    static LogSubscriber at(Link link) {
        return left -> {
            StreamBroker.accept(link);
            StreamBroker.onClose(link, left);
            return new OutputStream() {
                @Override public void write(int b) throws IOException {
                    link.send(new byte[] {(byte) b});
                }

                @Override public void write(byte[] bytes) throws IOException {
                    link.send(bytes);
                }

                @Override public void close() throws IOException {
                    link.goodbye();
                }
            };
        };
    }
}
