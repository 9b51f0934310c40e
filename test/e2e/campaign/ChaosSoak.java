package e2e.campaign;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A round of `make chaos` with random faults.
class ChaosSoak {
    private static final long SEED = 1;

    @Test
    void clientsGetCorrectAnswersDuringFaultsAndTheSwarmRecovers() throws IOException {
        Chaos.run(SEED, 2);
    }
}
