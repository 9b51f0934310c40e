package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `make compare NAME=chores`. The soak also runs it on the newest engine.
class ChoresSoak {
    @Test
    void noChoreLosesWhatDockerKeeps() throws IOException {
        assertEquals(List.of(), ChorePlayer.failures());
    }
}
