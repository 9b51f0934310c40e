package bench;

import bench.ApplicationTour.Event;
import bench.ApplicationTour.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The [ApplicationTour] on our swarm and on Docker's in turn, as one table of medians.
final class ApplicationBench {
    /// The rows of swarm-performance(7).
    private static final List<Application> MEASURED = List.of(Application.ETCD, Application.CLUSTER,
            Application.SENTINEL, Application.NGINX, Application.TRAEFIK, Application.LBSWARM);
    /// A restart is not compared: Docker's ends the containers, and ours does not.
    private static final List<Event> COMPARED =
            List.of(Event.UPDATE, Event.DRAIN, Event.LOSS, Event.POWER);

    /// The outcomes of each round.
    private final List<Map<Application, Map<Event, Outcome>>> ours = new ArrayList<>();
    private final List<Map<Application, Map<Event, Outcome>>> dockers = new ArrayList<>();

    private ApplicationBench() {
    }

    static String run(long rounds) throws IOException {
        ApplicationBench bench = new ApplicationBench();
        try (Installation installed = Installation.make()) {
            for (int round = 0; round < rounds; round++) {
                bench.ours.add(bench.play(Optional.of(installed)));
                bench.dockers.add(bench.play(Optional.empty()));
            }
        }
        return "the longest gap in s, medians of " + rounds + " rounds in turn; "
                + "a * for each round in which it has stayed broken\n" + bench.table();
    }

    private Map<Application, Map<Event, Outcome>> play(Optional<Installation> installed)
            throws IOException {
        System.out.println(installed.isPresent() ? "on swarm" : "on Docker");
        try (ApplicationTour tour = new ApplicationTour(installed,
                MEASURED.stream().filter(Application::isInstalled).toList())) {
            return tour.play(COMPARED);
        }
    }

    private String table() {
        StringBuilder table = new StringBuilder(
                row("", COMPARED.stream().map(event -> event.name().toLowerCase(Locale.ROOT))));
        for (Application application : MEASURED) {
            if (!application.isInstalled()) {
                table.append("  " + application.title + " is skipped; see test/run/needs.sh\n");
                continue;
            }
            table.append(row(application.title + ", swarm", cells(ours, application)));
            // Docker runs it without that label, only so that both have the same work.
            if (application != Application.LBSWARM) {
                table.append(row(application.title + ", Docker", cells(dockers, application)));
            }
        }
        return table.toString();
    }

    private Stream<String> cells(List<Map<Application, Map<Event, Outcome>>> rounds,
            Application application) {
        return COMPARED.stream().map(event ->
                cell(rounds.stream().map(round -> round.get(application).get(event)).toList()));
    }

    private static String cell(List<Outcome> outcomes) {
        Samples gaps = new Samples();
        outcomes.forEach(outcome -> gaps.add(outcome.gapSeconds()));
        long harmed = outcomes.stream().filter(outcome -> outcome.harm().isPresent()).count();
        return String.format(Locale.ROOT, "%s%.1f", "*".repeat((int) harmed), gaps.median());
    }

    private static String row(String title, Stream<String> cells) {
        return cells.map("%10s"::formatted).reduce("  %-30s".formatted(title), String::concat)
                + "\n";
    }
}
