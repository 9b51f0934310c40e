package swarm.node.exec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Predicate;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.http.ByteStream;
import swarm.http.ClientResponse;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.http.Request;
import swarm.http.ReverseProxy;
import swarm.http.SingleRequest;
import swarm.http.Timeouts;
import swarm.io.engine.Engine;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.process.ProcessEngine;
import swarm.json.Json;
import swarm.json.JsonException;

/// Serves a manager's request about the container of one of this node's tasks: checks it, logs it
/// and forwards it to the engine. Any other request, and any other container, is refused. `own`
/// tells whether a container belongs to this node.
public record ContainerServer(Engine engine, Predicate<Container> own, Consumer<String> log) {
    private static final Timeouts TIMEOUTS = new Timeouts(2_000, 120_000, 30_000);
    private static final Headers JSON = Headers.of("Content-Type", "application/json");
    /// More than the arguments and the environment of a process can have.
    private static final int BODY_BYTES_MAX = 4 << 20;

    /// Serves the request that arrives on the stream from the manager with this name.
    public void serve(ByteStream stream, String manager) throws IOException {
        SingleRequest.serve(stream, exchange -> handle(exchange, manager));
    }

    private void handle(Exchange exchange, String manager) throws IOException {
        Request request = exchange.request();
        ContainerCall call = ContainerCall.of(request).orElseThrow(() ->
                new HttpException(403, "a node does not serve " + request.path() + " to managers"));
        Container container = container(call);
        log.accept("manager " + manager + " asks for " + request.method()
                + (call.exec().isEmpty() ? " " : " exec/") + call.operation() + " of task "
                + container.name());
        if (call.isRun()) {
            serveRun(exchange, call, container);
            return;
        }
        DockerEngine docker = docker();
        exchange.retarget(version(docker.api(), call) + call.engineTarget(container.id()));
        if (call.operation().equals("exec")) {
            createExec(exchange, docker.api(), container);
        } else {
            docker.networks().ids()
                    .translating(new ReverseProxy(docker.api().endpoint(), error -> error))
                    .handle(exchange);
        }
    }

    private void serveRun(Exchange exchange, ContainerCall call, Container container)
            throws IOException {
        if (call.resumesAt().isPresent()) {
            docker().attachments().resume(exchange, container.id(), call.resumesAt().get());
        } else if (container.state() != Container.State.CREATED) {
            throw new HttpException(409, "its container was started by another client");
        } else if (engine instanceof ProcessEngine processes) {
            processes.serve(exchange, container.id());
        } else {
            docker().attachments().serve(exchange, container.id());
        }
    }

    private DockerEngine docker() throws HttpException {
        return DockerEngine.of(engine).orElseThrow(() -> new HttpException(501,
                "cannot reach the task's container: its node has no Docker engine"));
    }

    /// Returns the container of a call, if it is a task of this node and has the exec instance.
    private Container container(ContainerCall call) throws IOException {
        EngineAnswer found = engine.perform(new EngineCall.Inspect(call.container()));
        if (found instanceof EngineAnswer.Failed failed) {
            throw new HttpException(failed.cause() == EngineAnswer.Cause.NOT_FOUND ? 404 : 503,
                    failed.message());
        }
        Container container = ((EngineAnswer.Inspected) found).container();
        if (!container.isTask() || !own.test(container)) {
            throw new HttpException(403, "container " + call.container() + " is not a task");
        }
        if (!call.exec().isEmpty()) {
            Request inspect = new Request("GET", "/exec/" + call.exec() + "/json", Headers.NONE);
            try (ClientResponse exec = docker().api().send(TIMEOUTS, inspect, new byte[0])) {
                if (!json(exec).str("ContainerID").equals(container.id())) {
                    throw new HttpException(404, "No such exec instance: " + call.exec());
                }
            }
        }
        return container;
    }

    /// Returns the client's API version, or none if this engine is older. The client has agreed on
    /// it with the manager's engine.
    private static String version(DockerApi api, ContainerCall call) throws IOException {
        String minor = call.version().substring(call.version().indexOf('.') + 1);
        return minor.isEmpty() || api.since(Integer.parseInt(minor)) ? call.version() : "";
    }

    /// Creates an exec instance, and responds with the id that [ContainerCall] describes.
    private static void createExec(Exchange exchange, DockerApi api, Container container)
            throws IOException {
        Request request = new Request(exchange.request().method(), exchange.request().target(),
                JSON);
        try (ClientResponse made = api.send(TIMEOUTS, request, exchange.body(BODY_BYTES_MAX))) {
            Json.Obj reply = json(made);
            reply = made.status() == 201 ? reply.with("Id", reply.str("Id") + container.id())
                    : reply;
            exchange.respond(made.status(), JSON, reply.text().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Json.Obj json(ClientResponse response) throws IOException {
        try {
            return Json.parse(response.body().readAll(BODY_BYTES_MAX)).asObj();
        } catch (JsonException e) {
            throw new IOException("the engine's answer is not JSON: " + e.getMessage(), e);
        }
    }
}
