package e2e.campaign;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A fifth of the work of `make leaks N=1000`, which takes longer than an item of the soak may.
class AgeingSoak {
    @Test void daemonsReturnToRestAfterClientsStacksAndCrashes() throws IOException {
        Ageing.run(200);
    }
}
