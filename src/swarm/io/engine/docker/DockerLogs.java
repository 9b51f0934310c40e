package swarm.io.engine.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.LogOptions;
import swarm.http.ClientResponse;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.engine.LineSplitter;
import swarm.io.engine.LogFrame;
import swarm.json.Json;
import swarm.runtime.Time;

/// Copies the output of the container at an API `path`. A follower gets every line, although the
/// engine ends its stream early in two cases:
/// - The container has not started yet. So the start is awaited.
/// - The container exits, and Docker 20.10 leaves out its last line, mostly one without a line end
///   (moby issue 43860). So the last lines are requested again, and recognised by their times. That
///   needs frames, which the output of a terminal lacks.
///
/// The engine splits a long line into pieces with one time. In Docker 20.10 the driver `local`
/// drops the line end of the last piece (moby daemon/logger/local/read.go). It is restored when the
/// stream continues, because until then the piece may be the end of an output without a line end.
record DockerLogs(DockerApi api, String path) {
    /// A start may wait for a task with the same data to stop. A container may also never start.
    private static final long START_MS = 120_000;
    private static final long POLL_MS = 200;
    /// An engine answers nothing about a container while it starts that container.
    private static final Timeouts PATIENT = new Timeouts(2_000, START_MS, 0);
    /// The API version of Docker 26, the oldest that is known to send every line.
    private static final int COMPLETE_SINCE = 45;
    /// The API version of Docker 23, the oldest that keeps the end of a long line.
    private static final int LINE_ENDS_SINCE = 42;
    /// The length of each piece but the last (moby daemon/logger/copier.go).
    private static final int PIECE_BYTES = 16 << 10;
    /// More lines than the engine is behind when a container exits.
    private static final String LAST_LINES = "1000";

    void copy(LogOptions request, LogFrame.Sink sink) throws IOException {
        Optional<Json.Obj> container = inspect(patience(request));
        if (container.isEmpty()) {
            return;
        }
        LogOptions wanted = request;
        if (request.follow() && awaitsStart(container.get())) {
            awaitStart();
            wanted = request.withoutTail();
        }
        boolean tty = container.get().obj("Config").bool("Tty");
        if (tty) {
            read(wanted, true, sink);
        } else if (wanted.follow() && !api.since(COMPLETE_SINCE)) {
            followAndComplete(wanted, sink);
        } else {
            readWithLineEnds(wanted, sink);
        }
    }

    private static Timeouts patience(LogOptions request) {
        return request.follow() ? PATIENT : DockerApi.STREAM;
    }

    private Optional<Json.Obj> inspect(Timeouts patience) throws IOException {
        EngineResponse container = api.call(patience, "GET", path + "/json");
        if (container.status() == 404) {
            return Optional.empty();
        }
        if (container.status() != 200) {
            throw new IOException(container.message());
        }
        return Optional.of(container.object("Id"));
    }

    private static boolean awaitsStart(Json.Obj container) {
        return container.obj("State").str("Status").equals("created")
                && container.obj("State").str("Error").isEmpty();
    }

    private void awaitStart() throws IOException {
        long deadline = Time.now() + START_MS;
        do {
            Time.pause(POLL_MS);
        } while (Time.now() < deadline
                && inspect(PATIENT).filter(DockerLogs::awaitsStart).isPresent());
    }

    private void followAndComplete(LogOptions request, LogFrame.Sink sink) throws IOException {
        Instant begun = Time.wall();
        // The time of the latest line of each stream. The streams are not in order with each other.
        Map<Integer, Instant> latest = new TreeMap<>();
        // The number of its frames with that time. The engine may stop within a long line.
        Map<Integer, Integer> pieces = new TreeMap<>();
        readWithLineEnds(timed(request, true, request.tail()), frame -> {
            if (time(frame).isAfter(latest.getOrDefault(frame.stream(), Instant.MIN))) {
                latest.put(frame.stream(), time(frame));
                pieces.remove(frame.stream());
            }
            pieces.merge(frame.stream(), 1, Integer::sum);
            sink.put(asRequested(frame, request));
        });
        readWithLineEnds(timed(request, false, LAST_LINES), frame -> {
            Instant last = latest.getOrDefault(frame.stream(), begun);
            boolean isMissedPiece =
                    time(frame).equals(last) && pieces.merge(frame.stream(), -1, Integer::sum) < 0;
            if (time(frame).isAfter(last) || isMissedPiece) {
                sink.put(asRequested(frame, request));
            }
        });
    }

    /// Asks an old engine for times, without which it sends no frame for an empty last piece.
    private void readWithLineEnds(LogOptions request, LogFrame.Sink sink) throws IOException {
        if (api.since(LINE_ENDS_SINCE)) {
            read(request, false, sink);
            return;
        }
        TreeSet<Integer> unendedStreams = new TreeSet<>();
        read(timed(request, request.follow(), request.tail()), false, frame -> {
            if (unendedStreams.remove(frame.stream())) {
                String time = new String(frame.line(), 0, timeLength(frame), ISO_8859_1);
                sink.put(asRequested(LogFrame.of(frame.stream(), time + " \n"), request));
            }
            if (lacksLineEnd(frame)) {
                unendedStreams.add(frame.stream());
            }
            sink.put(asRequested(frame, request));
        });
    }

    private static boolean lacksLineEnd(LogFrame frame) {
        byte[] line = frame.line();
        boolean isLastPiece = line.length - timeLength(frame) - 1 < PIECE_BYTES;
        return isLastPiece && line.length > 0 && line[line.length - 1] != '\n';
    }

    private static LogOptions timed(LogOptions request, boolean follow, String tail) {
        return new LogOptions(request.stdout(), request.stderr(), follow, true, request.since(),
                request.until(), tail, request.details());
    }

    /// Returns the time before the frame's line; the epoch if it has none, as in an error.
    private static Instant time(LogFrame frame) {
        return ImageOrigins.time(new String(frame.line(), 0, timeLength(frame), ISO_8859_1));
    }

    private static int timeLength(LogFrame frame) {
        return Math.max(0, new String(frame.line(), ISO_8859_1).indexOf(' '));
    }

    private static LogFrame asRequested(LogFrame frame, LogOptions request) {
        if (request.timestamps() || frame.stream() == LogFrame.SYSTEM_ERROR) {
            return frame;
        }
        return new LogFrame(frame.stream(),
                Arrays.copyOfRange(frame.line(), timeLength(frame) + 1, frame.line().length));
    }

    private void read(LogOptions request, boolean tty, LogFrame.Sink sink) throws IOException {
        String query = "?stdout=" + request.stdout() + "&stderr=" + request.stderr() + "&follow="
                + request.follow() + "&timestamps=" + request.timestamps() + "&since="
                + Request.escaped(request.since()) + "&until="
                + Request.escaped(request.until()) + "&tail=" + Request.escaped(request.tail());
        try (ClientResponse call = api.send(patience(request), "GET", path + "/logs" + query)) {
            // 409: the container is being removed.
            if (call.status() == 404 || call.status() == 409) {
                return;
            }
            if (call.status() != 200) {
                throw new IOException(EngineResponse.by(call).message());
            }
            if (tty) {
                LineSplitter lines = new LineSplitter(sink, LogFrame.STDOUT);
                call.body().transferTo(lines);
                lines.end();
                return;
            }
            for (var next = LogFrame.read(call.body()); next.isPresent();
                    next = LogFrame.read(call.body())) {
                sink.put(next.get());
            }
        }
    }
}
