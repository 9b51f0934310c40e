package swarm.io.transport;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import swarm.core.api.ApiResponse;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;
import swarm.runtime.Time;

/// Sends requests to managers and returns their replies. Links are kept for later requests, so that
/// a request forwarded by a follower needs no handshake. If a kept link has been closed, the
/// request is sent again on a new one. Every request must therefore be safe to repeat.
public final class RpcClient implements AutoCloseable {
    private final LinkPool links;

    public RpcClient(Supplier<Dialer> dialer) {
        links = new LinkPool(dialer, Protocol.ASK);
    }

    /// Returns the number of these managers that accept a connection in time.
    public long reachable(List<String> managers, long timeoutMs) {
        List<Callable<Boolean>> all = managers.stream()
                .<Callable<Boolean>>map(addr -> () -> answers(addr)).toList();
        try (ExecutorService dials = Time.threads("reachable-")) {
            return dials.invokeAll(all, timeoutMs, TimeUnit.MILLISECONDS).stream()
                    .filter(dial -> dial.state() == Future.State.SUCCESS && dial.resultNow())
                    .count();
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    private boolean answers(String addr) {
        try (Link link = links.dial(addr)) {
            return link.isOpen();
        } catch (IOException away) {
            return false;
        }
    }

    /// Sends a request to the manager at an address, and waits `replyMs` for its reply. A long body
    /// is received while the caller reads it, which is possible once.
    public RpcOutcome ask(String addr, RpcRequest request, long replyMs) {
        boolean asked = false;
        try {
            Optional<Link> idle = links.take(addr);
            if (idle.isPresent()) {
                asked = true;
                try {
                    return new RpcOutcome.Replied(ask(addr, idle.get(), request, replyMs));
                } catch (EOFException | SocketException ended) {
                    idle.get().close();
                }
            }
            Link link = links.dial(addr);
            asked = true;
            return new RpcOutcome.Replied(ask(addr, link, request, replyMs));
        } catch (IOException lost) {
            return asked ? new RpcOutcome.Unanswered() : new RpcOutcome.NotSent();
        }
    }

    private RpcReply ask(String addr, Link link, RpcRequest request, long replyMs)
            throws IOException {
        try {
            RpcReply reply = ask(link, request, replyMs);
            if (reply instanceof RpcReply.ResultInParts(ApiResponse head)) {
                return new RpcReply.Result(
                        head.with(ReplyFrames.body(link, () -> links.keep(addr, link))));
            }
            links.keep(addr, link);
            return reply;
        } catch (IOException failed) {
            link.close();
            throw failed;
        }
    }

    /// Sends a request on an open link.
    public static RpcReply ask(Link link, RpcRequest request, long replyMs) throws IOException {
        byte[] frame = request.frame(link.release());
        if (frame.length == 0) {
            return RpcReply.error(501, "the manager at " + link.remoteAddress()
                    + " runs an older version; upgrade it first");
        }
        link.send(frame);
        try {
            byte[] reply = link.receive(replyMs);
            if (reply.length == 0) {
                throw new EOFException("the manager has closed the connection");
            }
            return RpcReply.of(reply);
        } catch (SocketTimeoutException silent) {
            throw new SocketTimeoutException("the manager at " + link.remoteAddress()
                    + " was asked and does not reply");
        } catch (JsonException e) {
            throw new IOException("a manager's reply cannot be read: " + e.getMessage(), e);
        }
    }

    /// Sends a request on a link of its own, and passes the link to `client` if the manager accepts
    /// the request. Returns once the client has finished.
    ///
    /// @throws IOException if the client fails
    public static RpcOutcome stream(Dialer dialer, String addr, RpcRequest request,
            long replyMs, StreamBroker.Handler client) throws IOException {
        boolean begun = false;
        try (Link link = dialer.dial(addr, Protocol.ASK, Dialer.CONNECT_MS)) {
            RpcReply reply = ask(link, request, replyMs);
            if (reply.done()) {
                begun = true;
                link.expectHeartbeats();
                client.handle(link);
            }
            return new RpcOutcome.Replied(reply);
        } catch (IOException e) {
            if (begun) {
                throw e;
            }
            return new RpcOutcome.Unanswered();
        }
    }

    /// Opens links to these addresses in the background, so that the next
    /// request needs no handshake.
    public void preconnect(List<String> addrs) {
        for (String addr : addrs) {
            Thread.ofVirtual().name("ready " + addr).start(() -> links.preconnect(addr));
        }
    }

    @Override public void close() {
        links.close();
    }
}
