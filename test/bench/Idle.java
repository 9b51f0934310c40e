package bench;

import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import run.Argument;

/// The processor time and memory of the hosts of an [IdleSite] at rest: in the third minute, while
/// the JVM still compiles, and after thirty. Docker compiles nothing, so it is measured once.
/// The machine's load is reported too, because the cost of a wake-up depends on it.
///
/// `N` is the number of rounds, each on new hosts. `FORM` is `plain`, or `ports` for published
/// ports and health checks.
final class Idle {
    private static final List<String> ROLES = List.of("leader", "follower", "worker");
    private static final int SHORT_REST_MINUTES = 2;
    private static final int LONG_REST_MINUTES = 30;

    /// The figures, by row and column.
    private final Map<String, Map<String, Samples>> results = new LinkedHashMap<>();
    /// The engines' version; empty before the first round.
    private String version = "";

    /// The processes that are counted for one cell of the table.
    private record Cell(String role, String column, HostUsage usage) { }

    private Idle() {
    }

    static String run() throws IOException {
        List<String> forms = new Argument("FORM", System.getProperty("bench.form", ""))
                .among(List.of("plain", "ports"));
        long rounds = new Argument("N", System.getProperty("bench.n", ""))
                .number(1, 100, 1);
        Idle bench = new Idle();
        try (Installation installed = Installation.make()) {
            for (int round = 0; round < rounds; round++) {
                for (String form : forms) {
                    bench.measure(form, Optional.empty(), List.of(SHORT_REST_MINUTES));
                    bench.measure(form, Optional.of(installed),
                            List.of(SHORT_REST_MINUTES, LONG_REST_MINUTES));
                }
            }
        }
        return "hosts at rest on Docker " + bench.version + ", medians of " + rounds + " rounds\n"
                + bench.table();
    }

    private void measure(String form, Optional<Installation> ours, List<Integer> rests)
            throws IOException {
        try (IdleSite site = new IdleSite(ours)) {
            site.deploy(form.equals("ports"));
            long deployed = System.nanoTime();
            version = site.hosts.docker(0, "version -f '{{.Server.Version}}'");
            List<Cell> cells = cells(site);
            for (int minutes : rests) {
                Duration left = Duration.ofMinutes(minutes)
                        .minusNanos(System.nanoTime() - deployed);
                Lab.pause(left.isNegative() ? Duration.ZERO : left);
                watch(form + ", minute " + (minutes + 1), cells, site.hosts);
            }
        }
    }

    private static List<Cell> cells(IdleSite site) throws IOException {
        List<Cell> cells = new ArrayList<>();
        for (String role : ROLES) {
            int host = host(site, role);
            long engine = site.hosts.engines.pid(host);
            if (site.hosts.isOurs()) {
                long daemon = site.hosts.daemon(host).pid();
                cells.add(cell(role, "swarm", daemon, engine));
                cells.add(cell(role, "of that our daemon", daemon));
            } else {
                cells.add(cell(role, "docker", engine));
            }
        }
        return cells;
    }

    private static Cell cell(String role, String column, Long... daemons) {
        return new Cell(role, column, new HostUsage(List.of(daemons)));
    }

    private static int host(IdleSite site, String role) throws IOException {
        return switch (role) {
            case "leader" -> site.hosts.leader();
            case "follower" -> (site.hosts.leader() + 1) % IdleSite.MANAGERS;
            default -> IdleSite.WORKER;
        };
    }

    private void watch(String title, List<Cell> cells, StackHosts hosts) throws IOException {
        int seconds = 60;
        Map<Cell, Double> beforeMs = new LinkedHashMap<>();
        for (Cell cell : cells) {
            beforeMs.put(cell, cell.usage().processorMs());
        }
        double machineBeforeMs = hosts.processorMs()[0];
        Lab.pause(Duration.ofSeconds(seconds));
        add(title + ": CPU, ms a second, machine", hosts.isOurs() ? "swarm" : "docker",
                (hosts.processorMs()[0] - machineBeforeMs) / seconds);
        for (Cell cell : cells) {
            add(title + ": CPU, ms a second, " + cell.role(), cell.column(),
                    (cell.usage().processorMs() - beforeMs.get(cell)) / seconds);
        }
        for (Cell cell : cells) {
            add(title + ": resident MiB, " + cell.role(), cell.column(),
                    cell.usage().residentMiB());
            add(title + ": anonymous MiB, " + cell.role(), cell.column(),
                    cell.usage().anonymousMiB());
        }
    }

    private void add(String row, String column, double value) {
        results.computeIfAbsent(row, _ -> new LinkedHashMap<>())
                .computeIfAbsent(column, _ -> new Samples()).add(value);
        System.out.printf(Locale.ROOT, "  %s: %s %.1f%n", row, column, value);
    }

    private String table() {
        StringBuilder text = new StringBuilder();
        results.forEach((row, columns) -> {
            text.append("  %-45s".formatted(row));
            columns.forEach((column, samples) -> text.append(
                    String.format(Locale.ROOT, "  %s %5.1f", column, samples.median())));
            text.append('\n');
        });
        return text.toString();
    }
}
