package e2e.upgrade;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The client of [OldClientSlow] from an earlier release.
class OldClientSoak {
    @Test
    void wallOfTheFourthReleaseShowsTheSwarm() throws IOException {
        OldClientSlow.assertWallShowsTheSwarm("1d59ab1");
    }
}
