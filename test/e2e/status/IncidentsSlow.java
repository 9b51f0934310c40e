package e2e.status;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// `swarm status` names the cause of a failing service, and its command ends the problem.
class IncidentsSlow {
    @Test void mostCommonIncidentsAreExplainedAndEnd() throws IOException {
        Incidents.play(Incidents.MOST_COMMON);
    }
}
