package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.cli.command.Environment;

/// `service logs` copies any bytes, and asks for names once. Texts here have a character per byte.
class LogCommandTest {
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    private final List<String> asked = new ArrayList<>();

    @Test void outputOfATerminalIsCopiedWhateverItBeginsWith() {
        for (char first = 0; first < 256; first++) {
            String banner = first + "\u0095\u0094\u00e2\u0095\u0090\u00e2\u0095\u0090\r\n";
            assertEquals(0, logs(banner, "--raw"));
            assertEquals(banner, world.out.toString());
        }
    }

    @Test void messageKeepsItsBytes() {
        assertEquals(0, logs(frame(1, "caf\u00e9\n"), "--no-task-ids"));
        assertEquals("web.1@host    | caf\u00e9\n", world.out.toString());
    }

    @Test void namesAreListedOnceForAllTasks() {
        assertEquals(0, logs(frame(1, "a\n") + frame(2, "b\n") + frame(3, "c\n"), "--no-trunc"));
        assertEquals(List.of("/services", "/nodes"),
                asked.stream().filter(path -> path.lastIndexOf('/') == 0).toList());
    }

    @Test void lineThatBreaksOffIsAnError() {
        assertEquals(1, logs(frame(1, "whole\n").replace("le\n", ""), "--raw"));
        assertTrue(world.err.toString().contains("ends within a line"), world.err.toString());
    }

    private static String frame(int task, String message) {
        String line = "com.docker.swarm.task.id=t" + task + " " + message;
        return "\1\0\0\0\0\0\0" + (char) line.length() + line;
    }

    private int logs(String output, String flag) {
        world.out.setLength(0);
        world.daemon = Optional.of((_, target, _, _) -> {
            asked.add(target.replaceAll("^/v[0-9.]+|\\?.*", ""));
            String body = switch (asked.getLast()) {
                case "/services/web/logs" -> output;
                case "/services" -> "[{\"ID\":\"s\",\"Spec\":{\"Name\":\"web\"}}]";
                case "/nodes" -> "[{\"ID\":\"n\",\"Description\":{\"Hostname\":\"host\"}}]";
                default -> "{\"ServiceID\":\"s\",\"NodeID\":\"n\",\"Slot\":1}";
            };
            return new Environment.Answer(200,
                    new ByteArrayInputStream(body.getBytes(StandardCharsets.ISO_8859_1)), "");
        });
        return world.run("service", "logs", flag, "web");
    }
}
