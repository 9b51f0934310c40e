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
        Optional<Link> idle = links.take(addr);
        Link link;
        try {
            link = idle.isPresent() ? idle.get() : links.dial(addr);
        } catch (IOException unreachable) {
            return new RpcOutcome.NotSent();
        }
        try {
            Answered call = send(addr, link, idle.isPresent(), request, replyMs);
            Runnable keep = () -> links.keep(addr, call.link);
            if (call.reply instanceof RpcReply.ResultInParts(ApiResponse head)) {
                return new RpcOutcome.Replied(
                        new RpcReply.Result(head.with(ReplyFrames.body(call.link, keep))));
            }
            keep.run();
            return new RpcOutcome.Replied(call.reply);
        } catch (IOException lost) {
            return new RpcOutcome.Unanswered();
        }
    }

    /// A reply, and the link on which it came.
    private record Answered(Link link, RpcReply reply) { }

    /// Sends a request, and again on a new link if a `kept` one has ended. Closes a link that
    /// fails.
    private Answered send(String addr, Link link, boolean kept, RpcRequest request, long replyMs)
            throws IOException {
        try {
            return new Answered(link, ask(link, request, replyMs));
        } catch (IOException failed) {
            link.close();
            boolean ended = failed instanceof EOFException || failed instanceof SocketException;
            if (kept && ended) {
                return send(addr, links.dial(addr), false, request, replyMs);
            }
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

    /// Sends a request that opens a stream, and passes the link to `client` if the manager accepts
    /// it. Returns once the client has finished. The link is kept if the client has ended a
    /// [OneWayStream] on it.
    ///
    /// @throws IOException if the client fails
    public RpcOutcome stream(String addr, RpcRequest request, long replyMs,
            StreamBroker.Handler client) throws IOException {
        Answered call;
        try {
            call = open(addr, request, replyMs, request instanceof RpcRequest.SubscribeLogs);
        } catch (IOException lost) {
            return new RpcOutcome.Unanswered();
        }
        serve(addr, call, link -> {
            link.expectHeartbeats();
            client.handle(link);
        });
        return new RpcOutcome.Replied(call.reply);
    }

    /// Like `stream`, for a stream that this node serves. `oneWay` tells if it is a [OneWayStream].
    ///
    /// @throws IOException also if the manager does not reply
    void deliver(String addr, RpcRequest request, long replyMs, boolean oneWay,
            StreamBroker.Handler source) throws IOException {
        serve(addr, open(addr, request, replyMs, oneWay), link -> {
            link.sendHeartbeats();
            source.handle(link);
        });
    }

    /// Only a stream that returns its link takes a kept one. If that is silent, as after a NAT has
    /// lost its state, so are the others. A dial then shows soon whether the manager is there.
    private Answered open(String addr, RpcRequest request, long replyMs, boolean oneWay)
            throws IOException {
        Optional<Link> idle = oneWay ? links.take(addr) : Optional.empty();
        if (idle.isPresent()) {
            try {
                return send(addr, idle.get(), true, request, idle.get().timeouts().replyMs());
            } catch (SocketTimeoutException silent) {
                closeIdle();
            }
        }
        return send(addr, links.dial(addr), false, request, replyMs);
    }

    private void serve(String addr, Answered call, StreamBroker.Handler handler)
            throws IOException {
        boolean reusable = false;
        try {
            if (call.reply.done()) {
                handler.handle(call.link);
            }
            reusable = call.reply.done() && !call.link.hasStream();
        } finally {
            if (reusable) {
                links.keep(addr, call.link);
            } else {
                call.link.close();
            }
        }
    }

    /// Closes the links that are idle now.
    void closeIdle() {
        links.keepOnly(List.of());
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
