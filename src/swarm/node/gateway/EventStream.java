package swarm.node.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import swarm.core.api.EventFilter;
import swarm.core.api.SwarmEvent;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.node.manager.EventBuffer;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;

/// A client's stream of events on a node: those of the swarm, mixed with those of the node's
/// engine. Past events come first, in the order of their time. If the engine is unavailable, hangs
/// or ends its stream, it is asked again from where it stopped; the swarm's events do not wait for
/// it. If events of the engine are still missing at the end, the stream is cut short.
///
/// Threads: one for the swarm's events and one for the engine's; the client's thread waits for
/// both. Each event is written as a whole.
final class EventStream {
    private static final Timeouts PAST = new Timeouts(2_000, 5_000, 5_000);
    private static final Timeouts LIVE = new Timeouts(2_000, 10_000, 0);
    /// The maximum of past events of an engine. Docker keeps 256; an engine that
    /// sends more may never stop.
    private static final int PAST_MAX = 1_000;
    private static final long RETRY_MS = 500;
    /// How long the engine may take to end its stream after the client's end time.
    private static final long LAST_MS = 5_000;

    private final EventFilter query;
    private final EventBuffer swarm;
    private final EngineGateway engine;
    private final OutputStream out;
    /// The newest event when the client connected; events up to it are past events.
    private final long pastIndex;
    /// The start of the engine's events not sent yet. Used only by the
    /// engine's thread once it runs.
    private Optional<Instant> engineSince;
    /// Whether the engine's last stream ended normally. Used only by the
    /// engine's thread once it runs.
    private boolean engineDone = true;
    /// The index of the last event of the swarm that was read. Used only by the
    /// swarm's thread once it runs.
    private long told;

    EventStream(EventFilter query, EventBuffer swarm, EngineGateway engine, OutputStream out) {
        this.query = query;
        this.swarm = swarm;
        this.engine = engine;
        this.out = out;
        this.pastIndex = swarm.newest();
        this.engineSince = query.since();
    }

    /// Serves the client until its end time, or until it disconnects.
    ///
    /// @throws IOException if the stream is cut short
    void serve(Consumer<Runnable> whenItLeaves) throws IOException {
        Instant now = Time.wall();
        long deadline = query.until().map(until -> Time.now()
                + Math.max(0, Duration.between(now, until).toMillis())).orElse(Long.MAX_VALUE);
        try (ExecutorService threads = Time.threads("events-")) {
            if (query.past()) {
                tellPast(query.until().filter(now::isAfter).orElse(now));
            }
            Future<?> own = threads.submit(() -> followSwarm(deadline));
            if (query.engineToo()) {
                threads.execute(() -> followEngine(deadline));
            }
            whenItLeaves.accept(threads::shutdownNow);
            try {
                own.get();
                threads.shutdown();
                threads.awaitTermination(LAST_MS, TimeUnit.MILLISECONDS);
            } finally {
                threads.shutdownNow();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("events are cut short: " + e.getMessage(), e);
        }
        if (!engineDone) {
            throw new IOException("the engine's stream of events broke off");
        }
    }

    /// Sends the events from before the client connected that the engine and
    /// this manager still have.
    private void tellPast(Instant until) throws IOException, InterruptedException {
        List<Json.Obj> past = new ArrayList<>();
        if (query.engineToo()) {
            hearEngine(Optional.of(until), PAST, event -> {
                if (past.size() == PAST_MAX) {
                    throw new IOException("the engine returned more than " + PAST_MAX
                            + " past events");
                }
                past.add(event);
            });
            engineSince = engineDone ? Optional.of(until.plusNanos(1)) : engineSince;
        }
        past.addAll(nextSwarmEvents(0));
        past.sort(Comparator.comparingLong(event -> event.num("timeNano")));
        for (Json.Obj event : past) {
            tell(event);
        }
    }

    private Void followSwarm(long deadline) throws IOException, InterruptedException {
        while (Time.now() < deadline) {
            for (Json.Obj event : nextSwarmEvents(deadline)) {
                tell(event);
            }
        }
        return null;
    }

    /// Returns the client's next events; waits for a new one until the deadline.
    private List<Json.Obj> nextSwarmEvents(long deadline) throws IOException, InterruptedException {
        List<SwarmEvent> news = swarm.after(told, deadline);
        told = news.isEmpty() ? told : news.getLast().index();
        return news.stream().filter(event -> query.admits(event, event.index() <= pastIndex))
                .map(SwarmEvent::json).toList();
    }

    private void followEngine(long deadline) {
        while (Time.now() < deadline && !Thread.currentThread().isInterrupted()) {
            hearEngine(query.until(), LIVE, this::tell);
            Time.pause(Math.clamp(deadline - Time.now(), 0, RETRY_MS));
        }
    }

    /// Passes the engine's events to the sink, from where its last stream
    /// stopped, until the stream ends.
    private void hearEngine(Optional<Instant> until, Timeouts patience,
            IoConsumer<Json.Obj> sink) {
        try {
            engine.events(query.target(engineSince, until), patience, event -> {
                if (query.admits(event)) {
                    sink.accept(event);
                }
                engineSince = Optional.of(Instant.ofEpochSecond(0, event.num("timeNano") + 1));
            });
            engineDone = true;
        } catch (IOException problem) {
            engineDone = false;
        }
    }

    private void tell(Json.Obj event) throws IOException {
        byte[] line = (event.text() + "\n").getBytes(StandardCharsets.UTF_8);
        synchronized (out) {
            out.write(line);
        }
    }
}
