package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.Program;

/// The logs of real daemons whose standard error stream is declared to be the journal.
class JournalSlow {
    /// Sets the variable as systemd does.
    private static final List<String> UNDER_JOURNAL = List.of("sh", "-c",
            "export JOURNAL_STREAM=$(stat -L -c %d:%i /proc/$$/fd/2); exec \"$@\"", "sh");
    private static final String SECRET = "hunter2";

    @Test void onlyIncidentsAreWarnings() throws IOException {
        try (Lab manager = Lab.ofProcesses(); Lab worker = Lab.ofProcesses()) {
            manager.start(UNDER_JOURNAL, "--hostname", "node1");
            worker.start(UNDER_JOURNAL, "--hostname", "node2");
            healthyDay(manager, worker);
            for (Lab lab : List.of(manager, worker)) {
                String log = lab.logText();
                assertTrue(log.lines().filter(line -> line.startsWith("<")).findFirst()
                        .orElseThrow().contains(" Version=\"" + Program.VERSION), log);
                // The disk of a machine that runs many tests can really be slow.
                assertEquals(List.of(), log.lines().filter(line -> line.matches("<[0-4]>.*"))
                        .filter(line -> !line.contains("slow_disk")).toList(), log);
                assertFalse(log.contains("Socket closed") || log.contains("ManagersLost"), log);
            }
            night(manager, worker);
            String logs = manager.logText() + worker.logText();
            assertFalse(logs.contains(SECRET) || logs.contains("SWMTKN"), logs);
            assertEquals(2, logs.split("ServiceCreated Service=\"shop\"").length, logs);
        }
    }

    private static void healthyDay(Lab manager, Lab worker) throws IOException {
        String first = "127.0.0.1:" + Lab.freePort();
        String second = "127.0.0.2:" + Lab.freePort();
        manager.swarm("init", "--advertise-addr", first, "--listen-addr", first).ok();
        String token = manager.swarm("join-token", "-q", "worker").ok().out().strip();
        worker.swarm("join", "--advertise-addr", second, "--listen-addr", second, "--token", token,
                first).ok();
        await(manager, 6, "NodeJoined Node=\"node2\"");
        manager.swarm("service", "create", "--name", "shop", "--env", "WORD=" + SECRET,
                "--constraint", "node.hostname==node2", "--update-monitor", "1s", "busybox",
                "sleep", "1d").ok();
        manager.swarm("service", "update", "--detach", "--force", "shop").ok();
        await(manager, 6, "UpdateCompleted Service=\"shop\"");
        worker.stop();
        worker.start(UNDER_JOURNAL, "--hostname", "node2");
        await(manager, 6, "NodeBack Node=\"node2\"");
        manager.swarm("node", "promote", "node2").ok();
        await(worker, 6, "this node is a manager now");
        manager.swarm("node", "demote", "node2").ok();
        await(worker, 6, "this node is no longer a manager");
    }

    private static void night(Lab manager, Lab worker) throws IOException {
        manager.swarm("update", "--dispatcher-heartbeat", "1s").ok();
        manager.swarm("service", "create", "--detach", "--name", "mail", "--restart-delay", "500ms",
                "--constraint", "node.hostname==node2", "busybox", "sh", "-c", "exit 3").ok();
        await(manager, 4, "TaskFailed Slot=\"mail.1\" Node=\"node2\" .*ExitCode=3 .* Count=");
        manager.swarm("service", "rm", "mail").ok();
        manager.kill();
        await(worker, 4, "ProblemBegan Node=\"node2\" Kind=\"no_manager\"");
        int before = manager.logText().length();
        manager.start(List.of("env", "JOURNAL_STREAM=1:1"), "--hostname", "node1");
        await(worker, 6, "ProblemEnded Node=\"node2\" Kind=\"no_manager\"");
        assertFalse(manager.logText().substring(before).contains("<6>"), "another stream");
        manager.swarm("node", "promote", "node2").ok();
        Lab.await("both vote", () -> worker.swarm("node", "ls").out().contains("Reachable"));
        manager.kill();
        await(worker, 4, "ProblemBegan Node=\"node2\" Kind=\"no_leader\"");
    }

    private static void await(Lab lab, int priority, String pattern) throws IOException {
        Lab.await(pattern, () -> lab.logText().lines()
                .anyMatch(line -> line.matches("<" + priority + ">\\S+ " + pattern + ".*")));
    }
}
