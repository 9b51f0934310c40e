package bench;

import e2e.Lab;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import run.TestPaths;

/// What a change costs on many hosts, where each node hears of each task: one global service on a
/// network is deployed, and updated twice, five tasks at a time. It has no virtual address and no
/// port, because Docker would need IPVS for those. The plain jar, that of the last release, and
/// Docker take turns, each on new hosts.
record ManyHosts(StackHosts hosts, String side, Figures figures) {
    private static final String FLAGS = "src/swarm/cli/host/JvmFlags.java";
    private static final String RELEASED_FLAGS = "src/swarm/cli/JvmFlags.java";
    private static final Duration PAUSE = Duration.ofMillis(400);

    static String run(int count, long rounds) throws IOException {
        Map<String, List<String>> programs = new LinkedHashMap<>();
        programs.put("swarm", plain(TestPaths.jar(),
                Files.readString(TestPaths.dir().resolveSibling(FLAGS))));
        programs.put("Docker", List.of());
        programs.put("last release", plain(ReleasedJar.of(ReleasedJar.LAST),
                ReleasedJar.source(ReleasedJar.LAST, RELEASED_FLAGS)));
        Figures figures = new Figures();
        for (int round = 0; round < rounds; round++) {
            for (String side : programs.keySet()) {
                try (StackHosts hosts = new StackHosts(count, programs.get(side))) {
                    new ManyHosts(hosts, side, figures).measure();
                }
            }
        }
        return "ms on " + count + " hosts, " + rounds + " rounds in turn\n" + figures.table();
    }

    /// Returns the command for a jar, with the flags that its `init` would give the daemon.
    private static List<String> plain(String jar, String flagsSource) {
        List<String> command = new ArrayList<>(List.of(Lab.java()));
        flagsSource.lines().map(String::strip).filter(line -> line.startsWith("-"))
                .forEach(line -> command.addAll(List.of(line.split(" "))));
        command.addAll(List.of("-jar", jar));
        return command;
    }

    private void measure() throws IOException {
        hosts.form(3);
        hosts.docker(0, "network create -d overlay app");
        step("deploy", "create -d --no-resolve-image --name web --mode global --network app "
                + "--endpoint-mode dnsrr --update-parallelism 5 --container-label release=0 "
                + "busybox:lab sh -c '" + StackBench.PROGRAM + "'", "0");
        step("update", "update -d --container-label-add release=1 web", "1");
        step("second update", "update -d --container-label-add release=2 web", "2");
    }

    /// A step ends when the release runs on all hosts, and its update has completed.
    private void step(String name, String command, String release) throws IOException {
        long[] before = hosts.processorMs();
        long begun = System.nanoTime();
        hosts.docker(0, "service " + command);
        for (int host = 0; host < hosts.count; host++) {
            String engine = hosts.engines.host(host);
            await("host " + host + " runs the release", () ->
                    StackHosts.list(engine, "/containers/json").stream()
                            .anyMatch(its -> its.obj("Labels").str("release").equals(release)));
        }
        await("the update has completed", () -> List.of("", "completed").contains(StackHosts
                .list(hosts.api(0), "/services").getFirst().obj("UpdateStatus").str("State")));
        figures.took(side + ": " + name + ", time", begun);
        long[] after = hosts.processorMs();
        figures.add(side + ": " + name + ", processor time", after[0] - before[0]);
        figures.print(String.format(Locale.ROOT, "  of that, our daemons %d, their programs %d",
                after[1] - before[1], after[2] - before[2]));
    }

    private static void await(String what, Lab.Condition condition) throws IOException {
        StackHosts.await(what, () -> {
            boolean holds = condition.holds();
            Lab.pause(holds ? Duration.ZERO : PAUSE);
            return holds;
        });
    }
}
