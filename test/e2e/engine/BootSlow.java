package e2e.engine;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A real engine is restarted while the daemon is stopped, as in a reboot.
class BootSlow {
    private static final String SCRIPT = "trap 'exit 0' TERM; sleep 1d & wait";

    @Test void taskThatExitsWithZeroAtTheShutdownIsReplaced() throws IOException {
        try (TestEngine engine = TestEngine.startForSwarm();
                Lab lab = Lab.ofContainers(engine.host())) {
            create(lab.start().init());
            lab.stop();
            engine.restart();
            lab.start();
            Lab.await("it is replaced", () -> states(lab).equals("Running Failed"));
            lab.stop();
            engine.docker("stop", engine.container("db")).ok();
            lab.start();
            Lab.await("without a boot it has completed",
                    () -> states(lab).equals("Complete Failed"));
        }
    }

    static void create(Lab manager) throws IOException {
        manager.docker("service", "create", "-d", "--name", "db", "--restart-condition",
                "on-failure", "--restart-delay", "100ms", "--no-resolve-image", "busybox:lab", "sh",
                "-c", SCRIPT).ok();
        Lab.await("it runs", () -> states(manager).equals("Running"));
    }

    /// Returns the states of the tasks, newest first.
    private static String states(Lab manager) throws IOException {
        return String.join(" ", manager.docker("service", "ps", "--format", "{{.CurrentState}}",
                "db").ok().lines().stream().map(line -> line.split(" ")[0]).toList());
    }
}
