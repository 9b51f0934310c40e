package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.json.Json;

/// The output of a health check is a user's text, which the managers store and show.
class ContainerHealthTest {
    private static String shown(String printed) {
        return ContainerHealth.output(Json.obj().with("Health", Json.obj().with("Log",
                new Json.Arr(List.of(probe(1, "older"), probe(1, printed), probe(0, "fine"))))));
    }

    private static Json probe(long exitCode, String output) {
        return Json.obj().with("ExitCode", exitCode).with("Output", output);
    }

    @Test void lastFailureIsShownWithoutControlCharacters() {
        assertEquals("a [2J b c", shown("a\u001b[2J\r\n b\u202ec\n"));
    }

    @Test void longOutputKeepsItsEndAndWholeCharacters() {
        assertEquals("…" + "😀".repeat(199) + "!", shown("😀".repeat(1_000) + "!"));
    }
}
