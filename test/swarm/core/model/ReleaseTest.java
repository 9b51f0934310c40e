package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.Program;
import swarm.json.Since;

/// The table of releases ends with this program, and earlier releases keep what they can do.
class ReleaseTest {
    @Test
    void lastReleaseIsThisProgramAndHasAVersionOfItsOwn() {
        assertEquals(Since.RELEASE, Release.values().length);
        assertEquals(Release.of(Since.RELEASE), Release.ofAgent(Program.VERSION));
    }

    @Test
    void agentIsKnownByItsVersion() {
        assertEquals(List.of(Release.R1, Release.R3, Release.of(Since.RELEASE)),
                Stream.of("", "0.4.0", "99.0.0").map(Release::ofAgent).toList());
    }

    @Test
    void additionsOfTheThirdReleaseBeginThere() {
        for (int number = 1; number <= Since.RELEASE; number++) {
            Release release = Release.of(number);
            for (boolean able : List.of(release.reportsVersion(), release.obeysHostSettings(),
                    release.confirmsRoutes(), release.servesContainers(),
                    release.comparesWrites())) {
                assertEquals(number >= 3, able, release.name());
            }
        }
    }
}
