package bench;

import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import run.TestPaths;

/// Hosts on which [CommandsBench] times commands. With an installation their swarm is ours, and
/// otherwise Docker's. The first host leads, and the next two are its followers.
final class CommandSwarm implements AutoCloseable {
    static final int MANAGERS = 3;
    private static final Path FUNCTIONS = TestPaths.dir().resolve("bench/commands.sh");
    private static final Path STUB = TestPaths.dir().resolve("bench/stub.py");

    private final DockerSwarm engines;
    /// The number of this swarm's first host among the engines.
    private final int first;
    private final Optional<Installation> ours;
    private final List<Lab> daemons = new ArrayList<>();
    private final Path dir = TempDirectory.make("swc");
    /// The stub of our follower; empty for Docker's swarm, and before `furnish`.
    private Optional<Process> stub = Optional.empty();
    /// The number of scripts so far.
    private int runs;

    CommandSwarm(DockerSwarm engines, int first, Optional<Installation> ours) throws IOException {
        this.engines = engines;
        this.first = first;
        this.ours = ours;
    }

    /// Starts our daemons on this many hosts. They are in no swarm, as after `install`.
    void start(int hosts) throws IOException {
        for (int host = 0; ours.isPresent() && host < hosts; host++) {
            List<String> command = new ArrayList<>(engines.net().on(first + host));
            // Like the engines: the kernel shares the processors among sessions.
            command.addAll(
                    List.of("setsid", ours.get().program(), "daemon", "--hostname", name(host)));
            daemons.add(Lab.ofContainers(engine(host)));
            daemons.getLast().startProgram(command);
        }
    }

    /// Forms a swarm of this many managers, and waits until all are ready.
    void form(int hosts) throws IOException {
        String leader = engines.net().address(first);
        StringBuilder script = new StringBuilder("docker swarm init --advertise-addr " + leader);
        for (int host = 1; host < hosts; host++) {
            script.append("\njoin %s manager %s".formatted(api(host), leader));
        }
        run(CommandRow.Group.LEADER, script + "\nready " + hosts);
    }

    /// Creates the services and the stub that the rows use.
    void furnish() throws IOException {
        if (ours.isPresent()) {
            stub = Optional.of(new ProcessBuilder("python3", "-IS", STUB.toString(), dir + "/stub",
                    api(1).substring("unix://".length())).inheritIO().start());
        }
        run(CommandRow.Group.LEADER, "furnish");
    }

    void prepare(CommandRow row) throws IOException {
        run(row.group(), row.before());
    }

    /// Returns the time of one run, in ms.
    long time(CommandRow row) throws IOException {
        return run(row.group(), ours.isPresent() ? row.ours() : row.docker()).ms();
    }

    private CommandResult run(CommandRow.Group group, String script) throws IOException {
        String api = group == CommandRow.Group.FLOOR && stub.isPresent() ? "unix://" + dir + "/stub"
                : api(group == CommandRow.Group.LEADER ? 0 : 1);
        Map<String, String> variables = new TreeMap<>(Map.of("DOCKER_HOST", api, "SWARM_HOST", api,
                "FIRST_ENGINE", engine(0), "THIRD_ENGINE", engine(2), "THIRD_API", api(2),
                "ENGINES", engine(0) + " " + engine(1) + " " + engine(2),
                "FIRST_NODE", name(0), "THIRD_NODE", name(2), "k", "" + ++runs));
        variables.put("CLIENT", ours.filter(_ -> group == CommandRow.Group.OWN_CLIENT)
                .map(Installation::program).orElse("docker"));
        return CommandResult.run(variables, List.of("sh", "-euc",
                "cd " + dir + "; . " + FUNCTIONS + "; exec >/dev/null\n" + script)).ok();
    }

    private String name(int host) {
        return "node" + (first + host + 1);
    }

    private String engine(int host) {
        return engines.host(first + host);
    }

    private String api(int host) {
        return ours.isPresent() ? daemons.get(host).host() : engine(host);
    }

    @Override public void close() throws IOException {
        stub.ifPresent(Process::destroy);
        for (Lab daemon : daemons) {
            daemon.kill();
            daemon.close();
        }
        TempDirectory.remove(dir);
    }
}
