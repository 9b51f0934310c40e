package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import run.TestPaths;

/// Replays sessions that were recorded with Docker's own swarm against our daemons, with the same
/// client and the same commands, and compares the output.
///
/// The idea: `golden/sessions` has the output of Docker 20.10 with its client 28.2. Where ours
/// differs, `differences.txt` has our output and the reason. An unlisted difference fails, and so
/// does a listed difference that no longer exists.
///
/// The hosts of a session have addresses of their own, from 10.77.0.1 on. If there are several
/// hosts, each has its own engine too. In commands `$NODE1` is the socket of the first host, and so
/// on; `$FILES` is the folder of the sessions. `restart` kills a host's daemon and starts it again.
/// A read-only command is repeated until its output is as expected, because states need time to
/// settle.
public final class RecordedSessions implements AutoCloseable {
    private static final Path GOLDEN = TestPaths.dir().resolve("golden", "sessions");
    private static final String CLIENT = "Docker version 28.";

    private final List<TestEngine> engines = new ArrayList<>();
    private final List<Lab> hosts = new ArrayList<>();
    private final Map<String, String> environment = new TreeMap<>();
    private final TestNetwork network;

    private RecordedSessions(int hosts) throws IOException {
        environment.put("PATH", pathWithClient());
        network = TestNetwork.of(hosts);
        environment.put("FILES", GOLDEN.toString());
    }

    /// Returns a `PATH` whose `docker` prints what was recorded: the installed one if it has the
    /// recorded version, and otherwise that of Debian 13.
    static String pathWithClient() throws IOException {
        return (hasRecordedClient() ? "" : TestEngine.fetched("trixie", "docker-cli") + ":")
                + System.getenv("PATH");
    }

    static boolean hasRecordedClient() throws IOException {
        return CommandResult.run("sh", "-c", "docker --version").out().startsWith(CLIENT);
    }

    /// Replays a session, and fails with a list of all differences.
    static void replay(String name) throws IOException {
        List<Step> steps = recorded(name);
        int last = steps.stream().mapToInt(Step::host).max().orElseThrow();
        try (RecordedSessions session = new RecordedSessions(last + 1)) {
            for (int host = 0; host <= last; host++) {
                session.add(last == 0 ? TestEngine.address() : session.engine(host));
            }
            assertEquals("", session.run(steps,
                    differences().getOrDefault(name, List.of())));
        }
    }

    static List<Step> recorded(String name) throws IOException {
        return Step.read(Files.readString(GOLDEN.resolve(name + ".txt")));
    }

    /// The steps whose output differs on purpose, with our output, by session.
    static TreeMap<String, List<Step>> differences() throws IOException {
        TreeMap<String, List<Step>> all = new TreeMap<>();
        String[] parts = Files.readString(GOLDEN.resolve("differences.txt")).split("\n@ ");
        for (int i = 1; i < parts.length; i++) {
            int end = parts[i].indexOf('\n');
            all.put(parts[i].substring(0, end), Step.read(parts[i].substring(end)));
        }
        return all;
    }

    private String engine(int host) throws IOException {
        engines.add(TestEngine.start(network.name(host)));
        return engines.getLast().host();
    }

    private void add(String engine) throws IOException {
        Lab lab = Lab.ofContainers(engine);
        hosts.add(lab);
        environment.put("NODE" + hosts.size(), lab.host());
        start(hosts.size() - 1);
    }

    private void start(int host) throws IOException {
        hosts.get(host).start(network.on(host), "--hostname", "node" + (host + 1));
    }

    private String run(List<Step> steps, List<Step> differences) throws IOException {
        StringBuilder wrong = new StringBuilder();
        for (Step step : steps) {
            Step ours = differences.stream().filter(step::asks).findFirst().orElse(step);
            wrong.append(verdict(step, ours, perform(ours)));
        }
        return wrong.toString();
    }

    /// Describes what is wrong with the output of a step; "" if it is as recorded or as
    /// listed in the differences.
    public static String verdict(Step recorded, Step listed, String printed) {
        if (!listed.matches(printed)) {
            return "\nexpected " + listed + "but was\n" + printed;
        }
        return listed == recorded || !recorded.matches(printed) ? ""
                : "\nno difference any more: " + listed;
    }

    /// Runs a step on its host and returns its output.
    private String perform(Step step) throws IOException {
        Lab lab = hosts.get(step.host());
        if (step.command().equals("restart")) {
            lab.kill();
            start(step.host());
            return "";
        }
        environment.put("DOCKER_HOST", lab.host());
        environment.put("HOME", lab.dir().toString());
        return step.perform(() -> CommandResult.run(environment,
                List.of("sh", "-c", "cd\n" + step.command())));
    }

    @Override public void close() throws IOException {
        for (Lab lab : hosts) {
            lab.close();
        }
        for (TestEngine engine : engines) {
            engine.close();
        }
        network.close();
    }
}
