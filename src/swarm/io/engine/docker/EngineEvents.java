package swarm.io.engine.docker;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.engine.Container;
import swarm.core.engine.EngineEvent;
import swarm.http.ClientResponse;
import swarm.http.Request;
import swarm.io.engine.Engine;
import swarm.json.Json;
import swarm.runtime.Backoff;

/// Reads an engine's event stream. Each time the stream starts, it first reports a `Resync`.
/// Earlier events are not replayed.
final class EngineEvents implements Engine.Watch {
    /// The events that change the result of an inspect, the list of volumes, or the holds of
    /// images. Others, such as the commands of health checks, are not requested. Engine 20.10
    /// sends only `prune` for a pruned volume.
    private static final List<String> WANTED = List.of("create", "start", "die", "destroy",
            "pause", "unpause", "restart", "rename", "oom", "health_status", "tag", "untag",
            "prune");
    private static final long RETRY_MIN_MS = 100;
    private static final long RETRY_MAX_MS = 2_000;

    private final DockerApi api;
    private final String label;
    private final ImageHolds holds;
    private final Consumer<EngineEvent> listener;
    /// The current stream, if there is one. Guarded by this.
    private Optional<ClientResponse> stream = Optional.empty();
    /// The pause before the next stream. Grows each time until an event arrives. Used
    /// only by the reading thread.
    private final Backoff retry = new Backoff(RETRY_MIN_MS, RETRY_MAX_MS);
    /// Whether the engine has opened a stream and not ended it. Used only by the reading thread.
    private boolean connected;
    /// Set when the watch is closed, so that no new stream is opened. Guarded by this.
    private boolean closed;

    EngineEvents(DockerApi api, String label, ImageHolds holds, Consumer<EngineEvent> listener) {
        this.api = api;
        this.label = label;
        this.holds = holds;
        this.listener = listener;
    }

    /// Returns a container as it last exited, if that is among the 256 events that an engine keeps.
    /// The query ends with the present second of the engine's own clock.
    static Optional<Container> lastExit(DockerApi api, String container) throws IOException {
        long until = ContainerJson.time(api.info().found().asObj().str("SystemTime"))
                .map(now -> now.getEpochSecond() + 1).orElse(1L);
        Json.Obj filters = Json.obj().with("container", Json.arr(List.of(container)))
                .with("event", Json.arr(List.of("die")));
        EngineResponse past = api.ask("/events?since=1&until=" + until + "&filters="
                + Request.escaped(filters.text()));
        if (past.status() != 200) {
            return Optional.empty();
        }
        Optional<Container> last = Optional.empty();
        JsonLines lines = new JsonLines(new ByteArrayInputStream(past.body()));
        for (Optional<Json.Obj> line = lines.next(); line.isPresent(); line = lines.next()) {
            last = Optional.of(ContainerJson.died(line.get().obj("Actor")));
        }
        return last;
    }

    /// Starts reading, on a thread of its own.
    void start() {
        Thread.ofVirtual().name("engine-events").start(this::follow);
    }

    @Override public synchronized void close() {
        closed = true;
        notifyAll();
        try {
            if (stream.isPresent()) {
                stream.get().close();
            }
        } catch (IOException e) {
            stream = Optional.empty();
        }
    }

    private void follow() {
        boolean first = true;
        while (open()) {
            String why = read();
            if (open() && (connected || first)) {
                listener.accept(new EngineEvent.Disconnected("lost the connection to the engine at "
                        + api.endpoint.text() + ": " + why));
            }
            connected = false;
            api.forget();
            first = false;
            pause(retry.nextDelayMs());
        }
    }

    /// Reads one stream to its end. Returns why it ended.
    private String read() {
        try (ClientResponse call = api.send(DockerApi.STREAM, "GET", target())) {
            if (call.status() != 200) {
                return "status " + call.status();
            }
            if (reading(Optional.of(call))) {
                connected = true;
                listener.accept(new EngineEvent.Resync());
                report(new JsonLines(call.body()));
            }
            return "it ended the stream of events";
        } catch (EOFException e) {
            return "it has closed the connection, as it does when it stops";
        } catch (IOException e) {
            return e.getMessage();
        } finally {
            reading(Optional.empty());
        }
    }

    /// Has no filter for labels, because the engine would demand all of them at once.
    private String target() {
        Json.Obj filters = Json.obj()
                .with("type", Json.arr(List.of("container", "volume", "image")))
                .with("event", Json.arr(WANTED));
        return "/events?filters=" + Request.escaped(filters.text());
    }

    private void report(JsonLines lines) throws IOException {
        for (Optional<Json.Obj> line = lines.next(); line.isPresent(); line = lines.next()) {
            retry.succeeded();
            Json.Obj event = line.get();
            if (event.str("Type").equals("image")) {
                holds.onEvent(event.str("Action"),
                        event.obj("Actor").obj("Attributes").str("name"));
            } else if (!event.str("Type").equals("volume")) {
                reportContainer(event.str("Action"), event.obj("Actor"));
            } else if (DockerVolumes.isNamed(event.obj("Actor").str("ID"))) {
                listener.accept(new EngineEvent.VolumesChanged());
            }
        }
    }

    private void reportContainer(String action, Json.Obj actor) {
        Json.Obj labels = actor.obj("Attributes");
        if (labels.find(label).isPresent()) {
            listener.accept(new EngineEvent.ContainerChanged(actor.str("ID"), labels.str("name")));
        }
        if (labels.find(label).isPresent() && labels.find(Container.ATTACHMENT).isEmpty()) {
            return;
        }
        if (action.equals("destroy")) {
            listener.accept(new EngineEvent.AttachedRemoved(labels.find(Container.ATTACHMENT)
                    .map(Json::asStr).orElse(actor.str("ID"))));
        } else {
            listener.accept(new EngineEvent.AttachedChanged());
        }
    }

    private synchronized boolean reading(Optional<ClientResponse> call) {
        stream = call;
        return !closed;
    }

    private synchronized boolean open() {
        return !closed;
    }

    private synchronized void pause(long ms) {
        try {
            if (!closed) {
                wait(ms);
            }
        } catch (InterruptedException e) {
            closed = true;
        }
    }
}
