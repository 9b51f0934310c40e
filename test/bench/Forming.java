package bench;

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

/// Forms a swarm of three managers and two workers as a user does: `init`, `join-token`, four times
/// `join`, and `node ls` until all are ready. Only the engines run before. The plain jar, an
/// installation, both of the last release, and Docker take turns, each on new hosts.
///
/// The processor time is that of all commands, daemons and engines. `N` is the number of rounds.
final class Forming implements AutoCloseable {
    private static final int HOSTS = 5;
    private static final int MANAGERS = 3;
    /// The processor time includes this time after the last command, when daemons still work.
    private static final Duration AFTERWARDS = Duration.ofSeconds(3);

    private final String program;
    private final DockerSwarm engines;
    private final List<Lab> hosts = new ArrayList<>();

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
        return "ms to form five nodes, " + rounds + " rounds in turn\n" + figures.table();
    }

    private void measure(String side, Figures figures) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(Lab.ofContainers(engines.host(host)));
        }
        long usedMs = processorMs();
        long begun = System.nanoTime();
        form(side, figures);
        figures.took(side + ": time", begun);
        Lab.pause(AFTERWARDS);
        figures.add(side + ": processor time", processorMs() - usedMs);
    }

    private void form(String side, Figures figures) throws IOException {
        String first = engines.net().address(0);
        long begun = System.nanoTime();
        command(0, "swarm init --advertise-addr " + first);
        figures.took(side + ": init", begun);
        String manager = command(0, "swarm join-token -q manager");
        String worker = command(0, "swarm join-token -q worker");
        for (int host = 1; host < HOSTS; host++) {
            boolean isManager = host < MANAGERS;
            begun = System.nanoTime();
            command(host, "swarm join --token " + (isManager ? manager : worker) + " " + first);
            figures.took(side + ": join of a " + (isManager ? "manager" : "worker"), begun);
        }
        StackHosts.await("all nodes are ready", () -> command(0, "node ls").lines()
                .filter(line -> line.contains(" Ready ")).count() == HOSTS);
    }

    private String command(int host, String arguments) throws IOException {
        List<String> words = new ArrayList<>(engines.net().on(host));
        words.addAll(List.of((program + " " + arguments).split(" ")));
        return hosts.get(host).with(words.toArray(String[]::new)).ok().text();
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
