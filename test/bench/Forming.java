package bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import run.Argument;
import run.ProcessorTime;

/// Forms a swarm of two managers and a worker as a user does: `init`, twice `join-token` and
/// `join`, and `node ls`. Only the engines run before. The plain jar, an installation, both of the
/// last release, and Docker take turns, each on new hosts.
///
/// The processor time is that of all commands, daemons and engines. `N` is the number of rounds.
final class Forming implements AutoCloseable {
    private static final List<String> ROLES = List.of("manager", "worker");
    private static final int HOSTS = 1 + ROLES.size();
    /// The hosts share processors, so the next command waits while a new daemon still works.
    private static final Duration AFTERWARDS = Duration.ofSeconds(2);

    private final String program;
    private final DockerSwarm engines;
    private final List<Lab> hosts = new ArrayList<>();
    /// The time of the commands so far, in ms.
    private long allMs;

    private Forming(String program) throws IOException {
        this.program = program;
        this.engines = DockerSwarm.unformed(HOSTS - 1, DockerSwarm.USUAL_ENGINE);
    }

    static String run() throws IOException {
        long rounds = new Argument("N", System.getProperty("bench.n", ""))
                .number(1, 100, 5);
        Figures figures = new Figures();
        try (Installation current = Installation.make();
                Installation released = Installation.of(ReleasedJar.LAST)) {
            Map<String, String> programs = new LinkedHashMap<>();
            programs.put("jar", Lab.java() + " -jar " + current.plainJar());
            programs.put("jar, last release", Lab.java() + " -jar " + released.plainJar());
            programs.put("installed", current.program());
            programs.put("installed, last release", released.program());
            programs.put("Docker", "docker");
            for (int round = 0; round < rounds; round++) {
                for (String side : programs.keySet()) {
                    try (Forming forming = new Forming(programs.get(side))) {
                        forming.measure(side, figures);
                    }
                }
            }
        }
        return "ms to form three nodes, " + rounds + " rounds in turn\n" + figures.table();
    }

    private void measure(String side, Figures figures) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(Lab.ofContainers(engines.host(host)));
        }
        long usedMs = processorMs();
        String first = engines.net().address(0);
        time(figures, "init: " + side, 0, "swarm init --advertise-addr " + first);
        Lab.pause(AFTERWARDS);
        for (String role : ROLES) {
            String token = time(figures, "join-token: " + side, 0, "swarm join-token -q " + role);
            time(figures, "join of a " + role + ": " + side, 1 + ROLES.indexOf(role),
                    "swarm join --token " + token + " " + first);
            Lab.pause(AFTERWARDS);
        }
        String nodes = time(figures, "node ls: " + side, 0, "node ls");
        assertEquals(HOSTS, nodes.lines().filter(line -> line.contains(" Ready ")).count(), nodes);
        figures.add("all commands: " + side, allMs);
        figures.add("processor time: " + side, processorMs() - usedMs);
    }

    /// Adds the time of a command to a row, and returns its output.
    private String time(Figures figures, String row, int host, String arguments)
            throws IOException {
        List<String> words = new ArrayList<>(engines.net().on(host));
        words.addAll(List.of((program + " " + arguments).split(" ")));
        CommandResult result = hosts.get(host).with(words.toArray(String[]::new)).ok();
        figures.add(row, result.ms());
        allMs += result.ms();
        return result.text();
    }

    /// Returns the processor time of all processes but the benchmark's own.
    private static long processorMs() throws IOException {
        return ProcessorTime.ms() - ProcessorTime.ownMs(Path.of("/proc/self"));
    }

    @Override public void close() throws IOException {
        try (engines) {
            for (Lab host : hosts) {
                host.close();
            }
        }
    }
}
