package swarm.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.json.Json;
import swarm.runtime.IoAction;

/// One request on a server's connection, and its response. The handler responds once, in one of
/// three ways: with a whole response, with a stream, or by taking over the connection. The handler
/// sets the headers that describe the content. This class adds those that frame the message.
///
/// Invariants: no response is sent twice; the connection serves another request only when both
/// bodies have ended.
///
/// Source: RFC 9112 §6, §9; RFC 9110 §10.1.1 (Expect).
public final class Exchange {
    private static final byte[] EMPTY = new byte[0];

    final HttpConnection connection;
    /// The request as it was received, or with the target that the handler has given it.
    private Request request;
    /// The request's body. Unlike `body()`, reading it here does not send 100 Continue.
    final HttpBody body;
    final ServerLimits limits;
    /// Runs before the head of the response is sent.
    private final IoAction onBegin;
    /// True while the client waits for 100 Continue before it sends the body.
    private boolean expects;
    /// True once the head of a response is being sent.
    boolean begun;
    /// True while the connection may serve another request. Never set again once it is cleared.
    private volatile boolean keepAlive;
    /// True if the handler has taken over the connection.
    private boolean takenOver;
    /// Writes the chunks of a streamed response; empty if the response is not streamed.
    private Optional<HttpWriter> chunks = Optional.empty();
    /// The thread that reads from the connection while the handler responds, if there is one.
    private Optional<Thread> inBackground = Optional.empty();

    /// A handler's wait in the middle of a body.
    public interface Pause {
        void await() throws IOException;
    }

    /// `reusable` is false if the connection serves no further request in any case.
    Exchange(HttpConnection connection, Request request, ServerLimits limits, boolean reusable,
            IoAction onBegin) throws IOException {
        this.connection = connection;
        this.request = request;
        this.body = new HttpBody(connection.in, HttpReader.length(request.headers(), 0));
        this.expects = request.headers().lists("Expect", "100-continue");
        this.limits = limits;
        this.onBegin = onBegin;
        this.keepAlive = reusable && !connection.in.isHttp10()
                && !request.headers().lists("Connection", "close");
    }

    public Request request() {
        return request;
    }

    /// Replaces the request's target, for the handler to which the exchange is passed next.
    public void retarget(String target) {
        request = new Request(request.method(), target, request.headers());
    }

    /// Returns the request's body as a stream, whatever its size.
    public InputStream body() throws IOException {
        if (expects && !begun) {
            HttpWriter.send(connection, Response.of(100, Headers.NONE), Headers.NONE, EMPTY);
        }
        expects = false;
        return body;
    }

    /// Returns the request's whole body. A body longer than `max` bytes is refused with 413.
    public byte[] body(int max) throws IOException {
        return body(max, max, () -> { });
    }

    /// The same, but runs `beforeRest` once `small` bytes were read. That may wait without using
    /// up the client's time.
    public byte[] body(int max, int small, Pause beforeRest) throws IOException {
        if (body.left() > max) {
            throw HttpBody.tooLong(max);
        }
        connection.setDeadline(limits.bodyMs(), true);
        byte[] first = body().readNBytes(small);
        if (first.length == small) {
            connection.setDeadline(0, true);
            beforeRest.await();
            connection.setDeadline(limits.bodyMs(), true);
        }
        byte[] bytes = body.readAll(first, max);
        connection.setDeadline(0, true);
        return bytes;
    }

    /// Sends a whole response. `headers` has its Content-Type and all else that describes it.
    public void respond(int status, Headers headers, byte[] bytes) throws IOException {
        Response response = Response.of(status, headers);
        Headers framed = response.bodiless() ? headers
                : headers.with("Content-Length", Integer.toString(bytes.length));
        boolean silent = response.bodiless() || request.method().equals("HEAD");
        begin(response, framed, silent ? EMPTY : bytes);
    }

    /// Starts a response of unknown length, in which each write is sent at once. The response ends
    /// when the handler returns. If the handler throws, the response is cut short, so that the
    /// client can detect the failure, unless it speaks HTTP/1.0. Closing the stream does nothing.
    public OutputStream stream(int status, Headers headers) throws IOException {
        Headers framed = headers.with("Transfer-Encoding", "chunked");
        begin(Response.of(status, headers), framed, EMPTY);
        if (request.method().equals("HEAD")) {
            return OutputStream.nullOutputStream();
        }
        chunks = Optional.of(new HttpWriter(connection));
        return chunks.get();
    }

    /// Runs `task` on another thread once the client has closed its end or the connection is
    /// broken. Only handlers that stream without end need this. The request's body must have been
    /// read.
    public void whenClientLeaves(Runnable task) {
        inBackground(() -> {
            boolean another = false;
            try {
                another = connection.in.ready();
            } finally {
                if (!another) {
                    task.run();
                }
            }
        });
    }

    /// Whether the handler's failure cuts a response short that the client is still reading.
    public boolean cutsShort() {
        return begun && !connection.abandoned();
    }

    /// Runs a task that reads from the connection, on a virtual thread of its own. The next request
    /// is read only after the task has ended.
    public void inBackground(IoAction task) {
        String name = Thread.currentThread().getName() + "-in";
        inBackground = Optional.of(Thread.ofVirtual().name(name).start(() -> {
            try {
                task.run();
            } catch (IOException e) {
                leave();
            }
        }));
    }

    /// Sends the head of the connection's last response. The caller writes everything that follows.
    void takeOver(Response response, Headers headers) throws IOException {
        leave();
        begun = true;
        takenOver = true;
        onBegin.run();
        HttpWriter.send(connection, response, headers, EMPTY);
    }

    /// Sends an error in Docker's format, if no response was begun. The connection serves no
    /// further request.
    void fail(int status, String message) throws IOException {
        leave();
        if (!begun) {
            String json = Json.obj().with("message", message).text() + "\n";
            respond(status, Headers.of("Content-Type", "application/json"),
                    json.getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Ends the response. Returns true if the connection may serve another request.
    boolean finish() throws IOException {
        if (!begun) {
            fail(500, "the request was not answered");
        }
        if (chunks.isPresent()) {
            chunks.get().end(Headers.NONE);
        }
        return keepAlive;
    }

    /// Waits until no other thread reads from the connection.
    void awaitBackground() throws InterruptedException {
        if (inBackground.isPresent()) {
            inBackground.get().join();
        }
    }

    /// Prevents further requests on this connection.
    void leave() {
        keepAlive = false;
    }

    /// True if nothing of this request is left to read.
    boolean requestRead() {
        return takenOver || body.ended();
    }

    void begin(Response response, Headers framed, byte[] bytes) throws IOException {
        if (begun) {
            throw new IllegalStateException("answered twice: " + request.target());
        }
        begun = true;
        onBegin.run();
        HttpWriter.send(connection, response, keepAlive ? framed
                : framed.with("Connection", "close"), bytes);
    }
}
