package swarm.node.gateway;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import swarm.core.agent.ContainerLabels;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.EngineNetworks;
import swarm.http.ClientResponse;
import swarm.http.Exchange;
import swarm.http.Handler;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.http.Request;
import swarm.http.ReverseProxy;
import swarm.http.Timeouts;
import swarm.io.disk.StateDir;
import swarm.io.engine.Engine;
import swarm.io.engine.NoEngine;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.DockerContext;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.JsonLines;
import swarm.io.engine.docker.NetworkIds;
import swarm.io.engine.docker.SharedSocket;
import swarm.io.engine.process.ProcessEngine;
import swarm.json.Json;
import swarm.runtime.IoConsumer;

/// The engine as clients of the API see it: forwards their requests, and returns the
/// engine's version, information and events. On a node without a Docker engine,
/// forwarded requests are refused.
public final class EngineGateway implements AutoCloseable {
    private static final String DOCKER_SOCKET = "/var/run/docker.sock";
    private static final Timeouts TIMEOUTS = new Timeouts(2_000, 5_000, 5_000);
    /// The headers of `/_ping` that tell whether the engine builds with BuildKit and whether its
    /// experimental features are on.
    private static final List<String> ABILITIES = List.of("Builder-Version",
            "Docker-Experimental");
    /// Creating a hundred containers at once keeps an engine busy for this long.
    private static final Timeouts PATIENT = new Timeouts(2_000, 120_000, 30_000);
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    private static final String LOGIN = "X-Registry-Auth";

    private final Engine engine;
    private final String kind;
    /// Empty on a node without a Docker engine.
    private final Optional<DockerApi> api;
    private final Handler passThrough;
    private final ExecStreams execs;
    private final CachedEngineReply version = new CachedEngineReply(() -> object("/version"));
    private final CachedEngineReply info = new CachedEngineReply(() -> object("/info"));
    private final CachedEngineReply abilities = new CachedEngineReply(this::ping);

    private EngineGateway(Engine engine, String kind, StateDir dir) {
        this.engine = engine;
        this.kind = kind;
        this.execs = new ExecStreams(dir);
        this.api = docker().map(DockerEngine::api);
        this.passThrough = api.map(docker -> networkIds().translating(new ReverseProxy(
                docker.endpoint(), error -> ApiRouter.replaceEngineError(error.body())
                .map(ours -> new ReverseProxy.ErrorResponse(ours.status(), ours.body()))
                .orElse(error)))).orElse(this::noEngine);
    }

    /// Opens the engine of this kind: `docker`, at the endpoint in Docker's environment variables,
    /// `process` or `none`. The daemon's own `socket` must be bound before, so that an engine
    /// address which names it is found.
    ///
    /// @throws IOException with a one-sentence message if the kind is unknown
    /// or the address is unusable
    public static EngineGateway open(String kind, Path socket, StateDir dir) throws IOException {
        Path tasks = dir.path(StateDir.TASKS);
        Engine engine = switch (kind) {
            case "docker" -> new DockerEngine(
                    new DockerContext(System.getenv(), DOCKER_SOCKET).endpoint(),
                    ContainerLabels.LABEL, tasks, socket);
            case "process" -> ProcessEngine.open(tasks, System.getenv());
            case "none" -> new NoEngine();
            default -> throw new IOException("unknown engine \"" + kind
                    + "\": expected docker, process or none");
        };
        EngineGateway gateway = new EngineGateway(engine, kind, dir);
        Path place = Path.of(gateway.api.map(docker -> docker.endpoint().path()).orElse(""));
        if (SharedSocket.isSame(place.toAbsolutePath(), socket)) {
            engine.close();
            throw new IOException("DOCKER_HOST names this daemon's own socket, unix://" + place
                    + "; unset it, or name the socket of a Docker engine");
        }
        gateway.version();
        return gateway;
    }

    public Engine engine() {
        return engine;
    }

    Optional<DockerEngine> docker() {
        return DockerEngine.of(engine);
    }

    /// Only for a node with a Docker engine.
    NetworkIds networkIds() {
        return docker().orElseThrow().networks().ids();
    }

    @Override public void close() {
        engine.close();
    }

    /// Returns a handler that forwards requests to the engine.
    Handler passThrough() {
        return passThrough;
    }

    ExecStreams execs() {
        return execs;
    }

    /// Returns the newest API version that both the engine and its clients support. Every answer
    /// has it, so this does not wait for an engine that hangs.
    String apiVersion() {
        return api.flatMap(DockerApi::lastVersion).orElse(ApiRouter.MAX_VERSION);
    }

    /// Returns the engine's `/version`; empty if it is unavailable.
    Json.Obj version() {
        return version.get();
    }

    /// Returns the headers of the engine's `/_ping` that list its features;
    /// empty if it is unavailable. An engine that an agent watches need not be asked.
    Json.Obj abilities(boolean isWatched) {
        return api.filter(_ -> isWatched).flatMap(DockerApi::lastPing)
                .map(EngineGateway::abilitiesIn).orElseGet(abilities::get);
    }

    /// Returns the engine's `/info`; empty if it is unavailable.
    Json.Obj info() {
        return info.get();
    }

    /// Returns the Docker engine for queries; empty on a node without one.
    ///
    /// @throws HungEngineException if the whole engine hangs
    Optional<DockerEngine> answering() throws HungEngineException {
        if (api.isPresent() && api.get().hangs()) {
            throw new HungEngineException(api.get().endpoint());
        }
        return docker();
    }

    /// Returns the engine's answer to a request that a client sent to this daemon. A query is
    /// refused while the whole engine hangs.
    ApiResponse ask(Request request, byte[] body) throws IOException {
        if ((request.method().equals("GET") ? answering() : docker()).isEmpty()) {
            return ApiResponse.error(501, unavailable(request));
        }
        Headers json = Headers.of("Content-Type", "application/json");
        Headers headers = !request.headers().has(LOGIN) ? json
                : json.with(LOGIN, request.headers().value(LOGIN));
        try (ClientResponse call = api.get().forward(PATIENT,
                new Request(request.method(), request.target(), headers), body)) {
            return new ApiResponse(call.status(), "application/json",
                    call.body().readAll(ANSWER_BYTES_MAX), "");
        } catch (ConnectException e) {
            return ApiResponse.error(503, api.get().failure(e).message());
        }
    }

    /// Returns the engine's answer to a request without a body.
    ApiResponse ask(String method, String target) throws IOException {
        return ask(new Request(method, target, Headers.NONE), new byte[0]);
    }

    /// Whether the engine has a network of its own by this name or id.
    boolean hasOwnNetwork(String name) throws IOException {
        return EngineNetworks.isOwn(name, ask("GET", "/networks/" + Request.escaped(name)));
    }

    /// Passes each event of the engine at `target` to the sink, until the engine ends the stream.
    void events(String target, Timeouts patience, IoConsumer<Json.Obj> sink) throws IOException {
        if (api.isEmpty()) {
            return;
        }
        try (ClientResponse call = query(patience, target)) {
            if (call.status() != 200) {
                throw new IOException("the engine answers with status " + call.status());
            }
            JsonLines lines = new JsonLines(call.body());
            for (Optional<Json.Obj> event = lines.next(); event.isPresent(); event = lines.next()) {
                sink.accept(networkIds().translated(event.get()));
            }
        }
    }

    private Json.Obj ping() {
        try (ClientResponse call = query(TIMEOUTS, "/_ping")) {
            return abilitiesIn(call.response().headers());
        } catch (IOException unavailable) {
            return Json.obj();
        }
    }

    private static Json.Obj abilitiesIn(Headers ping) {
        Json.Obj found = Json.obj();
        for (String name : ABILITIES) {
            found = ping.has(name) ? found.with(name, ping.value(name)) : found;
        }
        return found;
    }

    private Json.Obj object(String target) {
        try (ClientResponse call = query(TIMEOUTS, target)) {
            return call.status() != 200 ? Json.obj()
                    : Json.parseOrNull(call.readAll(ANSWER_BYTES_MAX)).asObj();
        } catch (IOException unavailable) {
            return Json.obj();
        }
    }

    /// Sends a query, unless there is no Docker engine, or it would start one that was stopped.
    private ClientResponse query(Timeouts patience, String target) throws IOException {
        if (api.isEmpty() || engine.stopped()) {
            throw new ConnectException("no Docker engine runs");
        }
        return api.get().forward(patience, new Request("GET", target, Headers.NONE), new byte[0]);
    }

    private void noEngine(Exchange exchange) throws IOException {
        throw new HttpException(501, unavailable(exchange.request()));
    }

    private String unavailable(Request request) {
        return "this node's engine is \"" + kind + "\": " + request.path()
                + " needs a Docker engine";
    }
}
