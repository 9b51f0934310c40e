package bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import bench.ApplicationTour.Event;
import bench.ApplicationTour.Outcome;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Real databases and proxies return by themselves after each event of the [ApplicationTour], and
/// those that promise it lose no acknowledged write.
class ApplicationsSoak {
    private static Map<Application, Map<Event, Outcome>> outcomes;

    @Timeout(value = 28, unit = TimeUnit.MINUTES)
    @BeforeAll static void playAllEvents() throws IOException {
        List<Application> present =
                Stream.of(Application.values()).filter(Application::isInstalled).toList();
        try (Installation installed = Installation.make();
                ApplicationTour tour = new ApplicationTour(Optional.of(installed), present)) {
            outcomes = tour.play(List.of(Event.values()));
        }
    }

    @ParameterizedTest @EnumSource
    void applicationReturnsByItself(Application application) {
        TestEngine.need(application.isInstalled(),
                application.title + " is missing; run `sh test/run/needs.sh soak`");
        for (Event event : Event.values()) {
            assertEquals(Optional.empty(), outcomes.get(application).get(event).harm(),
                    event.name());
        }
    }
}
