package e2e.campaign;

import static e2e.campaign.ArgumentsSoak.make;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A short round of `make sim` and `make mutants`, so that they work when they are needed.
class CampaignSoak {
    @Test
    void simulatorRunsTheSeedAskedFor() throws IOException {
        List<String> lines = make("sim", "SEED=5", "N=1").ok().lines();
        assertEquals(13, lines.size(), lines.toString());
        assertEquals("1 seeds of the raft world from 5", lines.get(0));
        assertTrue(lines.get(1).startsWith("seed 5: events "), lines.get(1));
        assertEquals("1 seeds of the cluster world from 5", lines.get(2));
        assertTrue(lines.get(3).startsWith("seed 5: hosts "), lines.get(3));
        assertEquals("1 seeds of the split world from 5", lines.get(4));
        assertEquals("1 seeds of the maintenance world from 5", lines.get(6));
        assertEquals("1 seeds of the volumes world from 5", lines.get(8));
        assertEquals("1 seeds of the slow world from 5", lines.get(10));
        assertEquals("all hold", lines.getLast());
    }

    /// Tests one planted bug for each kind of judge, and that the source line of
    /// every planted bug exists.
    @ParameterizedTest
    @CsvSource(delimiter = ':', value = {
        "installs a snapshot without its state: seed \\d+ \\| .*",
        "leads in raft without control loops: seed \\d+ \\| not at rest .*",
        "starts an election while it is the leader: test \\w+.*"})
        void plantedBugIsCaught(String bug, String noticed) throws IOException {
            List<String> lines = make("mutants", "NAME=" + bug).ok().lines();
            assertEquals(2, lines.size(), lines.toString());
            assertTrue(lines.getFirst().matches("\\Q" + bug + "\\E .*\\| " + noticed),
                    lines.getFirst());
            assertEquals("all caught", lines.getLast());
        }
}
