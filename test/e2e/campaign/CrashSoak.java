package e2e.campaign;

import static e2e.campaign.CrashSlow.SEED;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Rounds of `make crashes`.
class CrashSoak {
    @Test
    void acknowledgedWritesSurviveManyKillsWithProcesses() throws IOException {
        System.out.println(CrashCampaign.withProcesses(SEED, 12));
    }

    @Test
    void acknowledgedWritesSurviveKillsWithContainers() throws IOException {
        System.out.println(CrashCampaign.withContainers(SEED, 3));
    }
}
