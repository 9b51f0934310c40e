package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Short sequences that need one safeguard of builds each, and some of the random ones.
class BuildsSoak {
    private static final List<String> STORIES = List.of(
            // The previous build has neither a tag of the user nor a container.
            "BUILD_CHANGE DEPLOY SYSTEM_PRUNE ROLLBACK BUILD_CHANGE CRASH",
            // It loses its tag just before the prune, while it runs on another host.
            "DRAIN BUILD_CHANGE IMAGE_PRUNE DEPLOY SYSTEM_PRUNE ROLLBACK",
            // An equal build has another id: with the classic store once the cache is gone.
            "SYSTEM_PRUNE_ALL BUILD_SAME DEPLOY_SETTING SYSTEM_PRUNE_ALL DRAIN",
            "SYSTEM_PRUNE_ALL BUILD_SAME CRASH SYSTEM_PRUNE_ALL DRAIN",
            // The running build has lost its tag, or loses it just after its hold.
            "BUILD_CHANGE IMAGE_PRUNE_ALL CRASH",
            "IMAGE_PRUNE_ALL BUILD_CHANGE CRASH",
            // Only the worker has the service's build, until it comes back.
            "DRAIN SYSTEM_PRUNE_ALL BUILD_SAME DEPLOY DRAIN SYSTEM_PRUNE_ALL DRAIN",
            // A build that has come back is built again from the cache.
            "DRAIN BUILD_CHANGE DEPLOY IMAGE_PRUNE_ALL DRAIN ROLLBACK BUILD_SAME DEPLOY",
            // The running build has its tag from the start, or has got it back.
            "RMI DEPLOY_SETTING SYSTEM_PRUNE_ALL BUILD_SAME DEPLOY RMI CRASH",
            // The previous build is gone.
            "BUILD_CHANGE DEPLOY SYSTEM_PRUNE_ALL ROLLBACK");
    private static final int SEEDS = 3;

    @ParameterizedTest
    @FieldSource("e2e.compare.BuildPlayer#BOTH_STORES")
    void buildsKeepTheirPromises(String engine) throws IOException {
        List<List<BuildStep>> sequences = new ArrayList<>();
        for (String story : STORIES) {
            sequences.add(Stream.of(story.split(" ")).map(BuildStep::valueOf).toList());
        }
        for (int seed = 0; seed < SEEDS; seed++) {
            sequences.add(BuildStep.sequence(seed));
        }
        assertEquals(List.of(), BuildPlayer.failures(engine, sequences));
    }
}
