package bench;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import run.Argument;
import swarm.json.Json;
import swarm.runtime.IoAction;

/// What people wait for: a stack of 20 global services, each on a network of its own, is deployed
/// on three hosts and updated, a worker boots, and the stack is removed. A step ends when the
/// engines show its result. Our swarm, Docker's and the engines alone take turns, on new hosts.
///
/// `N` is the number of rounds. `FORM` selects one side, or `clients` for [LostHostClients].
/// `hosts-10` and `hosts-20` are [ManyHosts], and `applications` is [ApplicationBench].
final class StackBench {
    static final String PROGRAM = "trap exit TERM; sleep 1d & wait";

    private static final List<String> SIDES = List.of("swarm", "docker", "engine");
    private static final int HOSTS = 3;
    private static final int BOOTED = 2;
    private static final int SERVICES = 20;

    /// The seconds, by step and side.
    private final Map<String, Map<String, Samples>> results = new LinkedHashMap<>();
    /// The side that is being measured, and the engines' version; empty before the first.
    private String side = "";
    private String version = "";

    private StackBench() {
    }

    static String run() throws IOException {
        Argument form = new Argument("FORM", System.getProperty("bench.form", ""));
        List<String> forms = form.word().isEmpty() ? SIDES
                : form.among(List.of("swarm", "docker", "engine", "clients", "hosts-10",
                        "hosts-20", "applications"));
        long rounds = new Argument("N", System.getProperty("bench.n", ""))
                .number(1, 100, 3);
        if (form.word().startsWith("hosts-")) {
            return ManyHosts.run(form.word().equals("hosts-10") ? 10 : 20, rounds);
        }
        if (form.word().equals("applications")) {
            return ApplicationBench.run(rounds);
        }
        StackBench bench = new StackBench();
        try (Installation installed = Installation.make()) {
            for (int round = 0; round < rounds; round++) {
                for (String each : forms) {
                    if (SIDES.contains(each) || each.equals("clients")) {
                        bench.measure(each, installed);
                    }
                }
            }
        }
        return "on Docker " + bench.version + ", s, medians of " + rounds + " rounds in turn\n"
                + bench.table();
    }

    private void measure(String form, Installation installed) throws IOException {
        side = form.equals("clients") ? "swarm" : form;
        try (StackHosts hosts =
                new StackHosts(HOSTS, Optional.of(installed).filter(_ -> side.equals("swarm")));
                Containers engine = new Containers(hosts.engines.host(0))) {
            version = engine.read("/version").asObj().str("Version");
            switch (form) {
                case "clients" -> new LostHostClients(hosts).measure(this::add);
                case "engine" -> withoutSwarm(hosts);
                default -> inSwarm(hosts);
            }
        }
    }

    private void inSwarm(StackHosts hosts) throws IOException {
        hosts.form(1);
        start("deploy", hosts, "1", () -> hosts.docker(0, deploy("1")));
        start("update", hosts, "2", () -> hosts.docker(0, deploy("2")));
        powerOff(hosts);
        hosts.awaitReady(HOSTS - 1);
        start("boot", hosts, "2", () -> hosts.boot(BOOTED));
        remove(hosts, () -> hosts.docker(0, "stack rm bench"));
    }

    private void withoutSwarm(StackHosts hosts) throws IOException {
        PlainStack stack = new PlainStack(hosts, SERVICES);
        start("deploy", hosts, "1", () -> stack.deploy("1"));
        start("update", hosts, "2", () -> stack.update("2"));
        powerOff(hosts);
        start("boot", hosts, "2", () -> stack.boot(BOOTED, "2"));
        remove(hosts, stack::remove);
    }

    private static void powerOff(StackHosts hosts) throws IOException {
        hosts.halt(BOOTED);
        hosts.engines.net().reset(BOOTED);
    }

    /// Returns the arguments of the client that deploy a release of the stack.
    private String deploy(String release) {
        StringBuilder file = new StringBuilder("version: '3.8'\nservices:\n");
        StringBuilder networks = new StringBuilder("networks:\n");
        for (int service = 0; service < SERVICES; service++) {
            file.append("""
                      s%d:
                        image: busybox:lab
                        command: [sh, -c, '%s']
                        labels: {release: '%s'}
                        networks: [n%1$d]
                        deploy: {mode: global}
                    """.formatted(service, PROGRAM, release));
            networks.append("  n" + service + ":\n");
        }
        return "stack deploy --resolve-image never -c - bench <<'END'\n" + file + networks + "END";
    }

    /// Measures a step that ends when all containers of a release run.
    private void start(String step, StackHosts hosts, String release, IoAction action)
            throws IOException {
        time(step, hosts, () -> {
            action.run();
            await(hosts, "/containers/json", SERVICES,
                    container -> container.obj("Labels").str("release").equals(release));
        });
    }

    private void remove(StackHosts hosts, IoAction action) throws IOException {
        time("remove", hosts, () -> {
            action.run();
            await(hosts, "/containers/json?all=1", 0, _ -> true);
            await(hosts, "/networks", 0, network -> network.str("Name").startsWith("bench_"));
        });
    }

    private void time(String step, StackHosts hosts, IoAction action) throws IOException {
        long[] before = hosts.processorMs();
        long begun = System.nanoTime();
        action.run();
        took(step, begun);
        long[] after = hosts.processorMs();
        System.out.printf("    processor ms: machine %d, our daemons %d, their programs %d%n",
                after[0] - before[0], after[1] - before[1], after[2] - before[2]);
    }

    private static void await(StackHosts hosts, String path, int count, Predicate<Json.Obj> test)
            throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            String engine = hosts.engines.host(host);
            StackHosts.await("host " + host + " has " + count + " of " + path,
                    () -> StackHosts.list(engine, path).stream().filter(test).count() == count);
        }
    }

    private void took(String step, long begunNs) {
        add(step, (System.nanoTime() - begunNs) / 1e9);
    }

    private void add(String step, double seconds) {
        results.computeIfAbsent(step, _ -> new LinkedHashMap<>())
                .computeIfAbsent(side, _ -> new Samples()).add(seconds);
        System.out.printf(Locale.ROOT, "  %s: %s %.2f s%n", side, step, seconds);
    }

    /// Returns a line for each step: each side's time, and ours as a part of the others'.
    private String table() {
        StringBuilder text = new StringBuilder();
        results.forEach((step, sides) -> {
            text.append("  %-28s".formatted(step));
            sides.forEach((name, samples) -> {
                text.append(String.format(Locale.ROOT, "  %s %5.1f", name, samples.median()));
                if (!name.equals("swarm") && sides.containsKey("swarm")) {
                    text.append(String.format(Locale.ROOT, " (ratio %.2f)",
                            sides.get("swarm").median() / samples.median()));
                }
            });
            text.append('\n');
        });
        return text.toString();
    }
}
