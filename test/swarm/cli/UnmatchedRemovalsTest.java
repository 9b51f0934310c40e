package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.model.Service;

/// `--publish-rm` fails if the port that it has named stays open, and only then.
class UnmatchedRemovalsTest {
    private final DeploymentSite site = new DeploymentSite();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -p 8088:80             | --publish-rm 8088 --label-add a=1 | 80
        -p 8088:80 -p 9090:90  | --publish-rm 90 --publish-rm 8088 | 80
        -p 80:81 -p 9090:79    | --publish-rm 79-80                | 81
        """)
    void publishedNumberIsRefusedAndChangesNothing(String ports, String flags, String target) {
        site.create(ports + " v1");
        List<Service> before = site.leader.view.services();
        String said = site.expect(1, "service update -d " + flags + " web");
        assertTrue(said.endsWith("; use --publish-rm " + target + "\n"), said);
        assertEquals(before, site.leader.view.services());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -p 8088:80               | --publish-rm 80
        -p 8088:80               | --publish-rm 8088 --publish-rm 80
        -p 8088:80               | --publish-rm 8088:80 --publish-add 8088:81
        -p 53:53 -p 53:53/udp    | --publish-rm 53/udp
        -p mode=host,target=80   | --publish-rm mode=host,target=80 --publish-add 80:80
        """)
    void removalThatHasWorkedCanBeRepeated(String ports, String flags) {
        site.create(ports + " v1");
        site.expect(0, "service update -d " + flags + " web");
        site.expect(0, "service update -d " + flags + " web");
    }
}
