package e2e.campaign;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Streams, services and memberships that have ended leave no resources in the daemon. `make leaks`
/// does the same for longer.
class LeakSoak {
    @Test
    void memoryAndFilesDoNotGrowWithFinishedWork() throws IOException {
        LeakCampaign.run(20, 10, 3);
    }
}
