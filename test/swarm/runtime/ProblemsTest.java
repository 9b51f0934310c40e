package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.runtime.Problems.Source;

/// The table of a node's problems.
class ProblemsTest {
    @Test void listenerReceivesEachChangeOnceInTheOrderOfTheSources() {
        List<String> reported = new ArrayList<>();
        Problems problems = new Problems(reported::add);
        problems.set(Source.ROLE, "");
        problems.set(Source.FILES, "no tmpfs");
        problems.set(Source.PORTS, "no port 80");
        problems.set(Source.PORTS, "no port 80");
        problems.set(Source.PORTS, "no port 81");
        problems.set(Source.FILES, "");
        assertEquals(List.of("no tmpfs", "no port 80; no tmpfs", "no port 81; no tmpfs",
                "no port 81"), reported);
    }
}
