package bench;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import swarm.json.Json;

/// Three installed managers without an engine, each on a host of its own, and what their logs say.
/// The first one leads at the start.
final class SiteManagers implements AutoCloseable {
    private static final int MANAGERS = 3;
    private static final Pattern ELECTION = Pattern.compile("BecameLeader Term=(\\d+)");
    private static final Pattern PAUSE = Pattern.compile("Pause .* ([0-9.]+)ms");

    private final Installation installed;
    private final TestNetwork net;
    private final List<Lab> labs = new ArrayList<>();
    /// For each manager, the length of its log when it was last read.
    private final long[] read = new long[MANAGERS];

    /// The elections that were won, and the longest pause of the garbage collector.
    record Report(long elections, double pauseMs) { }

    SiteManagers(Installation installed) throws IOException {
        this.installed = installed;
        this.net = TestNetwork.of(MANAGERS);
    }

    /// Starts the managers and makes them a swarm with the default settings.
    void form() throws IOException {
        net.connectSelf();
        for (int i = 0; i < MANAGERS; i++) {
            labs.add(Lab.ofProcesses());
            start(i);
            try (ApiClient api = new ApiClient(labs.get(i))) {
                api.ask("POST", i == 0 ? "/swarm/init" : "/swarm/join", """
                        {"AdvertiseAddr":"%s","ListenAddr":"%1$s","Availability":"drain",
                        "RemoteAddrs":["%s"],"JoinToken":"%s"}""".formatted(address(i), address(0),
                        i == 0 ? "" : token("Manager"))).ok();
            }
        }
    }

    /// Starts a manager in a session of its own, as `init` does. The kernel then shares the
    /// processors between it and the simulated nodes, not between their threads (sched(7)).
    void start(int manager) throws IOException {
        Lab lab = labs.get(manager);
        List<String> command = new ArrayList<>(net.on(manager));
        command.addAll(List.of("setsid", "env", "_JAVA_OPTIONS=-Xlog:gc:stderr "
                + System.getenv().getOrDefault("SWARM_TEST_JAVA_OPTIONS", ""),
                installed.program(), "daemon", "--engine", "none", "--hostname", "m" + manager));
        lab.startProgram(command);
    }

    /// Runs the installed `swarm status` on a follower.
    void status() throws IOException {
        follower(leader()).with(installed.program(), "status").ok();
    }

    Lab lab(int manager) {
        return labs.get(manager);
    }

    /// Returns a manager that runs and is not this leader.
    Lab follower(int leader) throws IOException {
        Lab next = labs.get((leader + 1) % MANAGERS);
        return next.answers() ? next : labs.get((leader + 2) % MANAGERS);
    }

    String address(int manager) {
        return net.address(manager) + ":2377";
    }

    /// Returns the token of the role `Manager` or `Worker`.
    String token(String role) throws IOException {
        try (ApiClient api = new ApiClient(labs.getFirst())) {
            return api.read("/swarm").ok().json().asObj().obj("JoinTokens").str(role);
        }
    }

    /// Asks the first manager, or the second while the first is killed.
    int leader() throws IOException {
        try (ApiClient api = new ApiClient(labs.get(labs.getFirst().answers() ? 0 : 1))) {
            Json.Obj leader = api.list("/nodes").stream().filter(node ->
                    node.obj("ManagerStatus").bool("Leader")).findFirst().orElseThrow();
            return Integer.parseInt(leader.obj("Description").str("Hostname").substring(1));
        }
    }

    /// Returns what the managers have logged since the last call.
    Report report() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < MANAGERS; i++) {
            try (InputStream log = Files.newInputStream(labs.get(i).log())) {
                log.skipNBytes(read[i]);
                byte[] added = log.readAllBytes();
                read[i] += added.length;
                text.append(new String(added, StandardCharsets.UTF_8));
            }
        }
        return new Report(ELECTION.matcher(text).results().count(), highest(PAUSE, text));
    }

    private static double highest(Pattern line, CharSequence text) {
        return line.matcher(text).results()
                .mapToDouble(found -> Double.parseDouble(found.group(1))).max().orElse(0);
    }

    @Override public void close() throws IOException {
        for (Lab lab : labs) {
            lab.kill();
        }
        for (Lab lab : labs) {
            lab.close();
        }
        net.close();
    }
}
