package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.http.Endpoint;
import swarm.io.engine.Engine;
import swarm.io.engine.docker.DockerEngine;

/// An engine whose socket systemd holds and its operator stops.
class StoppedEngineSlow {
    private static final Path PYTHON = Path.of("/usr/bin/python3");

    @Test
    void stoppedEngineIsLeftStoppedUntilItsOperatorStartsIt() throws IOException {
        TestEngine.need(Files.exists(PYTHON) && "own".equals(System.getenv("SWARM_TEST_WORLD")),
                "this needs Python, and root to see which process has a socket");
        Path dir = TempDirectory.make("swa");
        Path socket = dir.resolve("docker.sock");
        Process systemd = new ProcessBuilder(PYTHON.toString(),
                TestPaths.dir() + "/e2e/activation.py", socket.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        Lab.await("systemd listens", () -> Files.exists(socket));
        try (DockerEngine engine = new DockerEngine(Endpoint.unix(socket.toString()), Specs.LABEL,
                dir, dir.resolve("s.sock")); BufferedReader started = systemd.inputReader()) {
            Lab.await("the first connection starts the engine", () -> answers(engine));
            String first = started.readLine();
            try (Engine.Watch _ = engine.watch(events::add)) {
                Lab.await("it is watched", () -> events.contains(new EngineEvent.Resync()));
                Lab.signal("TERM", Long.parseLong(first));
                Lab.await("it is missed", () -> events.stream()
                        .anyMatch(EngineEvent.Disconnected.class::isInstance));
                assertTrue(assertInstanceOf(EngineAnswer.Failed.class,
                        engine.perform(new EngineCall.Describe())).message()
                        .contains("Cannot connect to the Docker daemon"));
                Lab.signal("USR1", systemd.pid());
                Lab.await("it is found again", () -> answers(engine)
                        && events.getLast().equals(new EngineEvent.Resync()));
            }
            Lab.signal("KILL", Long.parseLong(started.readLine()));
        } finally {
            systemd.destroyForcibly();
            TempDirectory.remove(dir);
        }
    }

    private static boolean answers(DockerEngine engine) {
        return engine.perform(new EngineCall.Describe()) instanceof EngineAnswer.Described;
    }
}
