package bench;

import bench.ApplicationTour.Event;
import bench.ApplicationTour.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The [ApplicationTour] on our swarm and then on Docker's, as one table.
final class ApplicationBench {
    /// The rows of swarm-performance(7).
    private static final List<Application> MEASURED = List.of(Application.ETCD, Application.CLUSTER,
            Application.SENTINEL, Application.NGINX, Application.TRAEFIK);

    private ApplicationBench() { }

    static String run(RunSize size) throws IOException {
        List<Application> wanted = size == RunSize.FULL ? MEASURED : List.of(Application.NGINX);
        List<Event> events =
                size == RunSize.FULL ? List.of(Event.values()) : List.of(Event.RESTART);
        List<Application> present = wanted.stream().filter(Application::isInstalled).toList();
        Map<Application, Map<Event, Outcome>> ours;
        try (Installation installed = Installation.make();
                ApplicationTour tour = new ApplicationTour(Optional.of(installed), present)) {
            ours = tour.play(events);
        }
        Map<Application, Map<Event, Outcome>> dockers;
        try (ApplicationTour tour = new ApplicationTour(Optional.empty(), present)) {
            dockers = tour.play(events);
        }
        StringBuilder table =
                new StringBuilder("the longest gap in s (failed writes); * has stayed broken\n");
        table.append(row("", events.stream().map(event -> event.name().toLowerCase(Locale.ROOT))));
        for (Application application : wanted) {
            if (present.contains(application)) {
                table.append(row(application.title + ", swarm", cells(ours.get(application))));
                table.append(row(application.title + ", Docker", cells(dockers.get(application))));
            } else {
                table.append("  " + application.title + " is skipped; see test/run/needs.sh\n");
            }
        }
        return table.toString();
    }

    private static Stream<String> cells(Map<Event, Outcome> outcomes) {
        return outcomes.values().stream().map(outcome -> String.format(Locale.ROOT, "%s%.1f (%d)",
                outcome.harm().isPresent() ? "*" : "", outcome.gapSeconds(), outcome.failures()));
    }

    private static String row(String title, Stream<String> cells) {
        return cells.map("%13s"::formatted).reduce("  %-24s".formatted(title), String::concat)
                + "\n";
    }
}
