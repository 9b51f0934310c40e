package e2e.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.model.LogOptions;
import swarm.http.Endpoint;
import swarm.io.engine.LogFrame;
import swarm.io.engine.docker.DockerEngine;

/// The output of a container keeps its bytes on Docker 20.10, whose log driver `local` drops the
/// end of a line that it has split into pieces.
class LongLinesTest {
    private static final String PIECE = "x".repeat(16 << 10);

    @TempDir
    private Path state;

    @Test void lineEndIsRestoredUnlessTheOutputEndsThere() throws IOException {
        String log = frame(1, PIECE) + frame(1, "a") + frame(2, PIECE) + frame(2, "")
                + frame(3, "short\n") + frame(4, PIECE) + frame(4, "unended");
        assertEquals("Xa\nX\nshort\nXunended", output(false, "", log));
    }

    @Test void followerGetsThePiecesThatTheEngineLeavesOutAtAnExit() throws IOException {
        String followed = frame(1, "short\n") + frame(2, PIECE);
        assertEquals("short\nXXa\nlast\n", output(true, followed,
                followed + frame(2, PIECE) + frame(2, "a") + frame(3, "last\n")));
    }

    /// Returns the output with an `X` for each full piece.
    private String output(boolean follow, String followed, String whole) throws IOException {
        StringBuilder out = new StringBuilder();
        String request = "GET /containers/one/logs?stdout=true&stderr=true&follow=";
        try (FakeEngine fake = new FakeEngine();
                DockerEngine engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL,
                        state.resolve("test"), Path.of("s.sock"))) {
            fake.json("GET /containers/one/json", 200, "{\"Id\":\"one\"}");
            fake.answer(request + true, "HTTP/1.1 200 OK\r\n\r\n" + followed);
            fake.answer(request + false, "HTTP/1.1 200 OK\r\n\r\n" + whole);
            engine.logs("one", new LogOptions(true, true, follow, false, "", "", "all", false),
                    frame -> out.append(new String(frame.line(), UTF_8)));
        }
        return out.toString().replace(PIECE, "X");
    }

    /// The lengths of these texts give headers that are ASCII.
    private static String frame(int second, String text) {
        String line = "2026-01-01T00:00:0" + second + ".000000000Z " + text;
        return new String(LogFrame.of(LogFrame.STDOUT, line).bytes(), UTF_8);
    }
}
