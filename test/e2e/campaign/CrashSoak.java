package e2e.campaign;

import static e2e.campaign.CrashSlow.SEED;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A round of `make crashes` with containers.
class CrashSoak {
    @Test
    void acknowledgedWritesSurviveKillsWithContainers() throws IOException {
        System.out.println(CrashCampaign.withContainers(SEED, 3));
    }
}
