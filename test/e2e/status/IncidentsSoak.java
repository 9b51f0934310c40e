package e2e.status;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The [Incidents] that take too long for the gate.
class IncidentsSoak {
    @Test void incidentsOfServicesAreExplainedAndEnd() throws IOException {
        Incidents.play(Incidents.OF_SERVICES);
    }

    @Test void incidentsOfSettingsAreExplainedAndEnd() throws IOException {
        Incidents.play(Incidents.OF_SETTINGS);
    }

    @TestFactory Stream<DynamicTest> incidentsOfHostsAreExplainedAndEnd() {
        return Incidents.OF_HOSTS.stream().map(incident ->
                DynamicTest.dynamicTest(incident.name(), () -> Incidents.play(List.of(incident))));
    }
}
