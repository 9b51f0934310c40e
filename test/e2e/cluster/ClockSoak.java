package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Nodes whose clocks are set through a file by `libfaketime`. One has a wrong clock when it joins;
/// for others months pass within a test, so that certificates age and expire.
public final class ClockSoak {
    private static final List<Path> LIBRARIES = List.of(
            Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
            Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"));
    /// A node checks its certificate's age every minute, and the library slows down the JVM.
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final List<Lab> nodes = new ArrayList<>();

    private Lab node(String clock) throws IOException {
        Lab node = Lab.ofProcesses();
        nodes.add(node);
        set(node, clock);
        start(node);
        return node;
    }

    private static void start(Lab node) throws IOException {
        node.start(withClock("FAKETIME_TIMESTAMP_FILE=" + file(node)));
    }

    /// Returns the command that runs a daemon with this setting of the library.
    public static List<String> withClock(String setting) {
        Path library = LIBRARIES.stream().filter(Files::exists).findFirst().orElseThrow();
        return List.of("env", "LD_PRELOAD=" + library, setting, "FAKETIME_CACHE_DURATION=1",
                // Without the last setting each timed wait of the JVM keeps a processor busy.
                "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0");
    }

    private static Path file(Lab node) {
        return node.dir().resolve("clock");
    }

    /// Sets the offset of the node's clock, such as `+2h`.
    private static void set(Lab node, String clock) throws IOException {
        Files.writeString(file(node), clock);
    }

    @AfterEach
    void end() throws IOException {
        for (Lab node : nodes) {
            node.close();
        }
    }

    private static String certificate(Lab node) throws IOException {
        return Files.readString(node.state().resolve("node.crt"));
    }

    private void assertRenewed(List<String> old) throws IOException {
        Lab.await("every node is ready with a new certificate", PATIENCE, () -> {
            for (int i = 0; i < nodes.size(); i++) {
                if (certificate(nodes.get(i)).equals(old.get(i))) {
                    return false;
                }
            }
            return nodes.getFirst().swarm("node", "ls", "--format", "{{.Status}}").out()
                    .equals("Ready\n".repeat(nodes.size()));
        });
    }

    private List<String> certificates() throws IOException {
        List<String> all = new ArrayList<>();
        for (Lab node : nodes) {
            all.add(certificate(node));
        }
        return all;
    }

    @Test
    void wrongClockIsNamedAndCertificatesAreRenewedInTime() throws IOException {
        assumeTrue(LIBRARIES.stream().anyMatch(Files::exists), "libfaketime");
        Lab manager = node("+0");
        String addr = "127.0.0.1:" + Lab.freePort();
        manager.swarm("init", "--advertise-addr", addr, "--listen-addr", addr).ok();
        String token = manager.swarm("join-token", "-q", "worker").ok().text();
        Lab worker = node("+2h");
        for (String wrong : List.of("+2h", "-2d", "+400d")) {
            set(worker, wrong);
            Lab.await("a join at " + wrong + " names the clock", PATIENCE, () -> {
                CommandResult refused = worker.swarm("join", "--token", token, addr);
                assertEquals(1, refused.status());
                return refused.err().contains("clock");
            });
        }
        set(worker, "+0");
        Lab.await("the clock is right", PATIENCE, () ->
                worker.swarm("join", "--token", token, addr).status() == 0);

        List<String> first = certificates();
        set(manager, "+80d");
        set(worker, "+80d");
        assertRenewed(first);

        List<String> second = certificates();
        worker.kill();
        set(manager, "+400d");
        set(worker, "+400d");
        start(worker);
        assertRenewed(second);
    }
}
