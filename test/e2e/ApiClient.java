package e2e;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.json.JsonException;

/// A client of a daemon's socket for tests that count writes: it sends bodies unchanged and
/// keeps its connection. If no response comes, it throws an IOException; the outcome of the
/// request is then unknown.
public final class ApiClient implements AutoCloseable {
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;
    private static final Timeouts TIMEOUTS = new Timeouts(PATIENCE_MS, PATIENCE_MS, PATIENCE_MS);
    private static final int ANSWER_BYTES_MAX = 256 << 20;

    private final HttpClient http;

    public ApiClient(Lab lab) {
        this(lab.host());
    }

    /// A client of the socket at `unix://PATH`.
    public ApiClient(String host) {
        this(Endpoint.unix(host.substring("unix://".length())));
    }

    public ApiClient(Endpoint server) {
        http = new HttpClient(server, TIMEOUTS, 1);
    }

    /// A response: its status and its body.
    public record Response(int status, String text) {
        /// Returns this response, or fails if the status is an error.
        public Response ok() {
            if (status >= 300) {
                throw new AssertionError("status " + status + ": " + text);
            }
            return this;
        }

        public Json json() {
            try {
                return Json.parse(text);
            } catch (JsonException nonsense) {
                throw new AssertionError("no JSON: " + text, nonsense);
            }
        }
    }

    public Response ask(String method, String target, String body) throws IOException {
        Headers headers = body.isEmpty() ? Headers.NONE
                : Headers.of("Content-Type", "application/json");
        try (ClientResponse call = http.send(new Request(method, target, headers),
                body.getBytes(StandardCharsets.UTF_8))) {
            return new Response(call.status(), new String(call.body().readAll(ANSWER_BYTES_MAX),
                    StandardCharsets.UTF_8));
        }
    }

    public Response read(String target) throws IOException {
        return ask("GET", target, "");
    }

    /// Reads a response, which must have status 200, and returns only the length of its body.
    public long skip(String target) throws IOException {
        try (ClientResponse call = http.send(new Request("GET", target, Headers.NONE),
                new byte[0])) {
            if (call.status() != 200) {
                throw new AssertionError(target + ": status " + call.status() + ": " + new String(
                        call.body().readAll(ANSWER_BYTES_MAX), StandardCharsets.UTF_8));
            }
            return call.body().transferTo(OutputStream.nullOutputStream());
        }
    }

    /// The objects of a list.
    public List<Json.Obj> list(String target) throws IOException {
        return ((Json.Arr) read(target).ok().json()).items().stream().map(Json::asObj).toList();
    }

    /// Creates a swarm of one manager, which makes a snapshot every `snapshotInterval` log entries.
    public Response init(long snapshotInterval) throws IOException {
        String address = "127.0.0.1:" + Lab.freePort();
        return ask("POST", "/swarm/init", "{\"AdvertiseAddr\":\"" + address
                + "\",\"ListenAddr\":\"" + address
                + "\",\"Spec\":{\"Raft\":{\"SnapshotInterval\":" + snapshotInterval + "}}}");
    }

    @Override public void close() throws IOException {
        http.close();
    }
}
