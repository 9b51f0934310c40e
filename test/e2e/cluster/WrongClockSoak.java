package e2e.cluster;

import e2e.Lab;
import e2e.TestCluster;
import e2e.images.RolledBackBuildSlow;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A clock that is off by minutes is named by `swarm status`, and changes no choice of an image.
class WrongClockSoak {
    @Test
    void leaderIsNamedIfItsWorkersAgree() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 2)) {
            cluster.unhurried();
            Lab leader = cluster.node(0);
            leader.stop();
            cluster.start(0, ClockSoak.withClock("FAKETIME=+3m"));
            Lab.await("the clock is named", () -> leader.swarm("status").out()
                    .contains("! node1: its clock is 180 seconds ahead"));
            leader.stop();
            cluster.start(0);
            Lab.await("all is well", () -> leader.swarm("status", "--check").status() == 0);
        }
    }

    /// The leader's clock differs from that of the engine that builds.
    @ParameterizedTest
    @ValueSource(strings = {"+3m", "-3m"})
    void forcedUpdateChoosesTheSameBuilds(String offset) throws IOException {
        RolledBackBuildSlow.updateAndRollBack(ClockSoak.withClock("FAKETIME=" + offset));
    }
}
