package e2e.examples;

import static e2e.examples.ReadmeSlow.JVM_FLAGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TempDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Labs of plain processes: one that a script drives, and one that cannot be started.
class LabSoak {
    private static final Path ROOT = TestPaths.dir().getParent();

    private Path scratch;
    private Path place;

    @BeforeEach void makeScratch() throws IOException {
        scratch = TempDirectory.make("swm");
        place = scratch.resolve("lab");
    }

    @AfterEach void removeScratch() throws IOException {
        run("examples/lab.sh down");
        TempDirectory.remove(scratch);
    }

    @Test void scriptOfTheReadmeEarnsEveryPoint() throws IOException {
        String script = Document.lesson(ROOT.resolve("examples/README.md")).getFirst();
        List<String> lines = run(script).ok().lines();
        assertEquals(3, lines.stream().filter(line -> line.startsWith("pass: ")).count(),
                lines.toString());
        assertFalse(Files.exists(place));
    }

    @Test void nodesInNoSwarmAreFormedOnLoopbackWithBothClients() throws IOException {
        String script = Document.lesson(ROOT.resolve("examples/README.md")).get(1);
        String shown = run(script.replace("$lab down",
                "! ss -Hltn sport 2377 | grep -v 127.0 || exit 1")).ok().out();
        assertTrue(shown.contains("as a worker") && shown.contains("Reachable"), shown);
    }

    @Test void replicasOnOneWorkerMissAPointAndAFinishedJobMissesNone() throws IOException {
        CommandResult graded = run("""
                lab=examples/lab.sh; $lab up --no-demo 1 2
                create="$lab on 1 service create --quiet"
                $create --name shop --replicas 4 --constraint node.hostname==node2 lab sleep 1d
                $create --name once --mode replicated-job lab true
                $lab wait; examples/grade.sh | cut -c 1-4 | xargs""").ok();
        assertEquals("pass pass FAIL", graded.lines().getLast(), graded.out());
    }

    @Test void gradingOfTheFirstExerciseLosesTheLeader() throws IOException {
        CommandResult graded = run("""
                examples/lab.sh up --no-demo 3 2
                examples/grade.sh swarm | cut -c 1-4 | xargs""").ok();
        assertEquals("pass pass pass pass", graded.lines().getLast(), graded.out());
    }

    @Test void failedLabStartLeavesNothing() throws IOException {
        try (ServerSocket _ = new ServerSocket(2377, 1, InetAddress.ofLiteral("127.0.0.2"))) {
            CommandResult up = run("make lab");
            assertNotEquals(0, up.status(), up.out());
        }
        assertFalse(Files.exists(place));
    }

    private CommandResult run(String script) throws IOException {
        Map<String, String> environment = Map.of("DOCKER_HOST", "unix:///nonexistent/docker.sock",
                "SWARM_LAB", place.toString(), "JAVA_TOOL_OPTIONS", JVM_FLAGS);
        return CommandResult.run(environment, List.of("sh", "-ec", "cd '" + ROOT + "'\n" + script));
    }
}
