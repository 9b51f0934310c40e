package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each member that is read is in the answers that `EngineFieldsSoak` has recorded.
class EngineFieldsTest {
    @Test void oldestAndNewestEngineHaveAllThatIsRead() throws IOException {
        for (String engine : List.of("20.10", "28.5")) {
            assertEquals(List.of(), EngineFields.missing(
                    Files.readAllLines(EngineFields.RECORDED.resolve(engine + ".txt"))), engine);
        }
    }
}
