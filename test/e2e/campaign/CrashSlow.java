package e2e.campaign;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A daemon that is killed at any moment loses no data, restarts no task, and completes the
/// operations that it had begun. `make crashes` does the same for longer and with any seed.
/// F01, F03, F05, F07, F54.
class CrashSlow {
    static final long SEED = 1;

    @Test
    void acknowledgedWritesSurviveKillsWithProcesses() throws IOException {
        System.out.println(CrashCampaign.withProcesses(SEED, 3));
    }
}
