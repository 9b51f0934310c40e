package bench;

import e2e.DockerSwarm;
import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import run.Argument;

/// The everyday commands ([CommandRow]) on our swarm and on Docker's, which run side by side and
/// take turns at each command. Each of the `N` rounds has new hosts and daemons, and no command is
/// given before it is timed: a user meets a daemon whose code is mostly cold. The short commands
/// are timed again when they have been repeated; a gap that remains then is real work.
///
/// `ONLY` is a pattern that selects rows by their names.
final class CommandsBench {
    /// The time in which the daemons finish what their start and the first services have caused.
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private final Installation installed;
    private final Map<CommandRow, Times> found = new LinkedHashMap<>();

    /// The times of one row, in ms.
    private record Times(Samples ours, Samples docker) {
        Times() {
            this(new Samples(), new Samples());
        }

        double ratio() {
            return ours.median() / docker.median();
        }

        String columns() {
            return String.format(Locale.ROOT, " %8.0f %8.0f %8.2f", ours.median(), docker.median(),
                    ratio());
        }
    }

    private CommandsBench(Installation installed) {
        this.installed = installed;
    }

    static String run() throws IOException {
        long rounds = new Argument("N", System.getProperty("bench.n", "")).number(1, 100, 3);
        Argument only = new Argument("ONLY", System.getenv().getOrDefault("ONLY", ""));
        List<CommandRow> rows =
                CommandRow.all().stream().filter(row -> selects(only, row.name())).toList();
        if (rows.isEmpty()) {
            only.refuse("a part of a row's name, such as logs");
        }
        try (Installation installed = Installation.make()) {
            CommandsBench bench = new CommandsBench(installed);
            for (int round = 0; round < rounds; round++) {
                bench.timeOnNewHosts(rows);
            }
            return "medians in ms of " + rounds + " rounds: ours, Docker, ratio; then warm\n"
                    + bench.table();
        }
    }

    private static boolean selects(Argument only, String name) {
        return Pattern.compile(only.word()).matcher(name).find();
    }

    private void timeOnNewHosts(List<CommandRow> rows) throws IOException {
        int hosts = CommandSwarm.MANAGERS;
        try (DockerSwarm engines = DockerSwarm.unformed(2 * hosts - 1, DockerSwarm.USUAL_ENGINE);
                CommandSwarm ours = new CommandSwarm(engines, 0, Optional.of(installed));
                CommandSwarm docker = new CommandSwarm(engines, hosts, Optional.empty())) {
            for (CommandSwarm swarm : List.of(ours, docker)) {
                swarm.start(hosts);
                swarm.form(hosts);
                swarm.furnish();
            }
            Lab.pause(SETTLING);
            for (CommandRow row : rows) {
                Times times = found.computeIfAbsent(row, _ -> new Times());
                ours.prepare(row);
                docker.prepare(row);
                for (int run = 0; run < row.runs(); run++) {
                    times.ours.add(ours.time(row));
                    times.docker.add(docker.time(row));
                }
            }
        }
    }

    private String table() {
        StringBuilder text = new StringBuilder();
        for (CommandRow.Group group : CommandRow.Group.values()) {
            List<CommandRow> rows = new ArrayList<>(found.keySet());
            rows.removeIf(row -> row.group() != group);
            if (!rows.isEmpty()) {
                text.append(group.title).append('\n');
                rows.stream().filter(_ -> group != CommandRow.Group.WARM)
                        .forEach(row -> text.append(line(row)));
                text.append(mean(rows));
            }
        }
        return text.toString();
    }

    private String line(CommandRow row) {
        Optional<Times> warm = Optional.ofNullable(found.get(row.warm()))
                .filter(_ -> row.group() == CommandRow.Group.FOLLOWER);
        return "  %-34s%s%s%n".formatted(row.name(), found.get(row).columns(),
                warm.map(Times::columns).orElse(""));
    }

    private String mean(List<CommandRow> rows) {
        double logarithm = rows.stream().mapToDouble(row -> Math.log(found.get(row).ratio()))
                .average().orElseThrow();
        return String.format(Locale.ROOT, "  %-52s %8.2f%n",
                "geometric mean of " + rows.size() + " rows", Math.exp(logarithm));
    }
}
