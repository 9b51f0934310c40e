package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A manager of a swarm with an unlock key waits for the key after each start, while its tasks keep
/// running. Docker's client and ours report the same.
public class LockedNodeSlow {
    private static final Pattern KEY = Pattern.compile("SWMKEY-1-[A-Za-z0-9+/]{43}");
    private static final String ANOTHER = "SWMKEY-1-7c37Cc8654o6p38HnroywCi19pllOnGtbdZEgtKxZu8";
    private static final String LOCKED = "Error response from daemon: Swarm is encrypted and needs "
            + "to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock "
            + "it.";

    private static String key(CommandResult shown) {
        Matcher key = KEY.matcher(shown.ok().out());
        assertTrue(key.find(), shown.out());
        return key.group();
    }

    private static String refusal(CommandResult result) {
        assertNotEquals(0, result.status(), result.out());
        return result.err().strip();
    }

    /// Runs `unlock` of Docker's client, which reads the key from standard input here.
    public static CommandResult unlock(Lab lab, String key) throws IOException {
        return lab.shell("echo '" + key + "' | docker -H " + lab.host() + " swarm unlock");
    }

    static void restart(Lab lab) throws IOException {
        lab.kill();
        lab.start();
    }

    public static String state(Lab lab) throws IOException {
        return TestCluster.info(lab).str("LocalNodeState");
    }

    private static String init(Lab lab) throws IOException {
        String address = "127.0.0.1:" + Lab.freePort();
        String key = key(lab.docker("swarm", "init", "--autolock", "--advertise-addr", address,
                "--listen-addr", address));
        lab.swarm("service", "create", "--name", "web", "--replicas", "2", "busybox:lab", "sleep",
                "1000002").ok();
        return key;
    }

    @Test
    void lockedManagerContinuesAfterUnlock() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            String first = init(lab);
            List<Long> tasks = lab.taskPids();
            lab.kill();
            // Version 0.6.0 saves registry logins.
            Path saved = lab.state().resolve("agent.json");
            Files.writeString(saved, Files.readString(saved)
                    .replace("\"Image\":", "\"RegistryAuth\":\"c2VjcmV0\",\"Image\":"));
            assertTrue(Files.readString(saved).contains("c2VjcmV0"));
            lab.start();
            assertEquals("locked", state(lab));
            assertFalse(Files.readString(saved).contains("c2VjcmV0"));
            assertTrue(lab.docker("info").ok().out().contains("\n Swarm: locked\n"));
            for (String command : List.of("node ls", "service ls", "swarm unlock-key -q",
                    "swarm join-token worker", "swarm update --autolock=false",
                    "swarm init --force-new-cluster")) {
                String refusal = refusal(lab.docker(command.split(" ")));
                assertTrue(refusal.endsWith(LOCKED), command + ": " + refusal);
            }
            assertTrue(refusal(lab.swarm("leave")).contains("encrypted and locked"));
            assertTrue(refusal(lab.swarm("init")).contains("already part of a swarm"));
            assertTrue(refusal(unlock(lab, "")).endsWith("daemon: invalid key string"));
            assertTrue(refusal(unlock(lab, ANOTHER)).endsWith("daemon: swarm could not be "
                    + "unlocked: invalid key provided"));
            assertEquals("locked", state(lab));
            assertUndisturbed(lab, tasks);
            unlock(lab, first).ok();
            assertEquals("active", state(lab));
            assertTrue(refusal(unlock(lab, first)).endsWith("swarm is not locked"));
            Lab.await("its tasks are adopted", () -> running(lab) == 2);

            String second = key(lab.swarm("unlock-key", "--rotate"));
            assertNotEquals(first, second);
            restart(lab);
            assertTrue(refusal(unlock(lab, first)).endsWith("invalid key provided"));
            lab.shell("echo '" + second + "' | swarm unlock").ok();
            lab.docker("swarm", "update", "--autolock=false").ok();
            assertEquals("no unlock key is set", refusal(lab.docker("swarm", "unlock-key")));
            restart(lab);
            Lab.await("its tasks are adopted", () -> running(lab) == 2);
            assertUndisturbed(lab, tasks);
            assertFalse(KEY.matcher(lab.logText()).find());
        }
    }

    @Test
    void lockedManagerCanLeaveByForceAndInitAgain() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            init(lab);
            restart(lab);
            lab.swarm("leave", "--force").ok();
            assertEquals("inactive", state(lab));
            assertEquals(List.of(), lab.taskPids());
            assertFalse(Files.exists(lab.state().resolve("locked.keys")));
            lab.init();
            restart(lab);
            assertEquals("active", state(lab));
        }
    }

    private static long running(Lab lab) throws IOException {
        return lab.docker("service", "ps", "web", "--format", "{{.CurrentState}}").ok().lines()
                .stream().filter(state -> state.startsWith("Running")).count();
    }

    private static void assertUndisturbed(Lab lab, List<Long> tasks) throws IOException {
        assertEquals(tasks, lab.taskPids());
        assertTrue(tasks.stream().allMatch(pid -> ProcessHandle.of(pid).isPresent()));
    }
}
