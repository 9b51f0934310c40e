package swarm.io.engine.docker;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import swarm.core.engine.EngineAnswer;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpReader;
import swarm.http.Request;
import swarm.http.ReverseProxy;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.runtime.Deadline;
import swarm.runtime.Time;

/// The connections to an engine's API, and the API version to use: the newest that both the engine
/// and this program support. The engine reports its version in the reply to `/_ping`. It is
/// requested again after the connection was lost, because the engine may have been replaced.
///
/// Source: Docker Engine API, "Versioning". The functions used here exist since 1.24.
public final class DockerApi {
    /// For streams, which may be silent for any time.
    static final Timeouts STREAM = new Timeouts(2_000, 10_000, 0);
    /// For queries about the engine or a container, which are answered quickly or not at all.
    private static final Timeouts QUESTION = new Timeouts(2_000, 10_000, 10_000);
    /// For a query whose last response will do. Ends before a silent engine counts as lost.
    private static final Timeouts REFRESH = new Timeouts(2_000, 2_000, 10_000);
    /// An engine that has answered nothing for this long hangs. A shorter stall is awaited.
    private static final long HUNG_MS = 30_000;
    /// How long each further ping waits for such an engine.
    private static final long RECOVERY_MS = 1_000;
    /// A response this recent is as good as that to a ping. A command's requests come in a row.
    private static final long RECENT_MS = 100;
    private static final String VERSION_HEADER = "Api-Version";
    private static final String MAJOR = "1.";
    private static final int NEWEST_MINOR = 47;

    final Endpoint endpoint;
    private final Optional<SocketActivation> activation;
    /// Whether an engine has answered since the start of this program. Set by any thread.
    private volatile boolean answered;
    /// The headers of the engine's ping, with the newest version that it supports, such as `1.41`.
    /// An engine that reports none uses its own newest. Empty until known. Set by any thread.
    private volatile Headers ping = Headers.NONE;
    /// The version in the latest response that had one; empty before that. It outlasts the engine.
    /// Set by any thread.
    private volatile Optional<String> lastVersion = Optional.empty();
    /// When the first request since the last response or refused connection was sent, in monotonic
    /// ms; NEVER if none was.
    private final AtomicLong unansweredSince = new AtomicLong(Deadline.NEVER);
    /// When the last response arrived, in monotonic ms; MIN_VALUE before it. Set by any thread.
    private volatile long respondedAt = Long.MIN_VALUE;
    /// This engine's last description. Set by any thread.
    private volatile Optional<EngineResponse> info = Optional.empty();

    public DockerApi(Endpoint endpoint) {
        this.endpoint = endpoint;
        this.activation = Optional.of(endpoint).filter(Endpoint::unix)
                .map(unix -> new SocketActivation(Path.of(unix.path())));
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /// Returns the newest API version of the engine that has responded last, without a request.
    public Optional<String> lastVersion() {
        return lastVersion;
    }

    /// Returns the headers of the engine's ping without a request, if they are known. They are
    /// current only while the engine's events are watched, since their end shows a restart.
    public Optional<Headers> lastPing() {
        return Optional.of(ping).filter(said -> said.has(VERSION_HEADER));
    }

    /// Sends a request as it is and waits for the head of the response. Uses a new connection,
    /// because an engine that is stopping, or has lost its socket, still answers on old ones.
    public ClientResponse send(Timeouts patience, Request request, byte[] body) throws IOException {
        unansweredSince.compareAndSet(Deadline.NEVER, Time.now());
        ClientResponse call;
        try {
            call = new HttpClient(endpoint, patience, 0).send(request, body);
        } catch (ConnectException stopped) {
            unansweredSince.set(Deadline.NEVER);
            throw stopped;
        }
        unansweredSince.set(Deadline.NEVER);
        respondedAt = Time.now();
        String version = call.response().headers().value(VERSION_HEADER);
        if (!version.isEmpty()) {
            lastVersion = Optional.of(version);
        }
        return call;
    }

    /// Sends a request on behalf of a client. A query that the engine refuses is repeated in the
    /// version to use: the swarm serves older versions than Docker 29.0, which begins at 1.44.
    public ClientResponse forward(Timeouts patience, Request request, byte[] body)
            throws IOException {
        ClientResponse response = send(patience, request, body);
        String target = request.target().replaceFirst("^/v[0-9.]+/", "/");
        if (response.status() != 400 || !request.method().equals("GET")
                || target.equals(request.target())) {
            return response;
        }
        response.close();
        return send(patience, "GET", target, request.headers(), body);
    }

    /// Sends a request in the API version to use.
    ClientResponse send(Timeouts patience, String method, String target, Headers headers,
            byte[] body) throws IOException {
        return send(patience, new Request(method, version() + target, headers), body);
    }

    /// Sends a request without headers and body.
    ClientResponse send(Timeouts patience, String method, String target) throws IOException {
        return send(patience, method, target, Headers.NONE, new byte[0]);
    }

    /// Sends a request without headers and body, and reads the whole response.
    EngineResponse call(Timeouts patience, String method, String target) throws IOException {
        return EngineResponse.by(send(patience, method, target));
    }

    /// Posts an object and reads the whole response.
    EngineResponse post(Timeouts patience, String target, Json.Obj body) throws IOException {
        return EngineResponse.by(send(patience, "POST", target,
                Headers.of("Content-Type", "application/json"),
                body.text().getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns a stream of the engine, which the caller closes.
    ///
    /// @throws IOException with the engine's message if the engine refuses
    ClientResponse open(Timeouts patience, String target) throws IOException {
        ClientResponse stream = send(patience, "GET", target);
        if (stream.status() != 200) {
            throw new IOException(EngineResponse.by(stream).message());
        }
        return stream;
    }

    /// Sends a tar file that arrives in parts.
    ClientResponse send(Timeouts patience, String method, String target, HttpClient.Parts tar)
            throws IOException {
        return new HttpClient(endpoint, patience, 0).send(new Request(method, version() + target,
                Headers.of("Content-Type", "application/x-tar")), tar);
    }

    /// Sends a query and returns the response.
    EngineResponse ask(String target) throws IOException {
        return get(version() + target);
    }

    /// Returns the engine's description, or its last one if the new one is late. During a pull, an
    /// engine answers this query only after it has looked up the registry's name. With a name
    /// server that is silent, that takes ten seconds or more, in which all else works.
    EngineResponse info() throws IOException {
        Optional<EngineResponse> last = info;
        try {
            EngineResponse fresh = call(last.isPresent() ? REFRESH : QUESTION, "GET", "/info");
            info = Optional.of(fresh).filter(response -> response.status() == 200);
            return fresh;
        } catch (SocketTimeoutException late) {
            return last.orElseThrow(() -> late);
        }
    }

    /// Whether the engine keeps its images in containerd, by its last description.
    boolean hasContainerdStore() throws IOException {
        return lastInfo().arr("DriverStatus").stream()
                .anyMatch(row -> row.text().contains("io.containerd.snapshotter"));
    }

    /// Returns the engine's last description, and asks only if there is none.
    Json.Obj lastInfo() throws IOException {
        Optional<EngineResponse> last = info;
        return (last.isPresent() ? last.get() : info()).object("ServerVersion");
    }

    /// Sends a query as it is. Without a version the engine answers in its newest.
    EngineResponse get(String target) throws IOException {
        return EngineResponse.by(
                send(QUESTION, new Request("GET", target, Headers.NONE), new byte[0]));
    }

    /// Whether the engine supports this version, 1.MINOR, even if it is spoken to in an older one.
    public boolean since(int minor) throws IOException {
        return minor(engineVersion()) >= minor;
    }

    /// Returns whether the whole engine hangs. Waits for a ping until the engine has been silent
    /// for [#HUNG_MS], counting the requests of all callers.
    public boolean hangs() {
        if (respondedAt > Time.now() - RECENT_MS) {
            return false;
        }
        long silentMs = Math.max(0, Time.now() - unansweredSince.get());
        long waitMs = Math.max(RECOVERY_MS, HUNG_MS - silentMs);
        try {
            if (!stopped()) {
                send(new Timeouts(QUESTION.connectMs(), waitMs, waitMs),
                        new Request("GET", "/_ping", Headers.NONE), new byte[0]).close();
            }
            return false;
        } catch (IOException failed) {
            return failed instanceof SocketTimeoutException;
        }
    }

    /// Whether the engine was stopped, and a connection would start it again. An engine that has
    /// not answered yet may be started.
    boolean stopped() {
        return answered && activation.filter(SocketActivation::idle).isPresent();
    }

    /// Returns the prefix of each path, such as `/v1.41`.
    private String version() throws IOException {
        return prefix(engineVersion());
    }

    private String engineVersion() throws IOException {
        if (stopped()) {
            throw new ConnectException("the engine was stopped");
        }
        Headers known = ping;
        if (minor(known.value(VERSION_HEADER)) < 0) {
            known = get("/_ping").headers();
            ping = known;
            answered = true;
        }
        return known.value(VERSION_HEADER);
    }

    /// Returns the result of a call without a response, or with one that cannot be read.
    public EngineAnswer.Failed failure(IOException e) {
        return new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE,
                e instanceof ConnectException unreached
                ? ReverseProxy.unreachable(endpoint, unreached)
                : "the engine at " + endpoint.text() + " failed: " + e.getMessage());
    }

    /// Forgets the API version and the description, because another engine may respond from now on.
    void forget() {
        info = Optional.empty();
        ping = Headers.NONE;
    }

    public static String prefix(String version) {
        long minor = minor(version);
        return minor < 0 ? "" : "/v" + MAJOR + Math.min(NEWEST_MINOR, minor);
    }

    /// Returns MINOR of the version 1.MINOR; negative for any other text.
    static long minor(String version) {
        return version.startsWith(MAJOR)
                ? HttpReader.number(version.substring(MAJOR.length()), 10) : -1;
    }
}
