package e2e.engine;

import static e2e.engine.BootSlow.create;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Hosts that boot one after the other.
class BootSoak {
    @Test void workerThatBootsBeforeItsManagerStartsNothing() throws IOException {
        try (TestEngine engine = TestEngine.startForSwarm();
                Lab manager = Lab.ofProcesses(); Lab worker = Lab.ofContainers(engine.host())) {
            manager.start().init();
            String address = "127.0.0.2:" + Lab.freePort();
            worker.start().swarm("join", "--advertise-addr", address, "--listen-addr", address,
                    "--token", manager.swarm("join-token", "-q", "worker").ok().text(),
                    manager.docker("node", "inspect", "self", "-f", "{{.ManagerStatus.Addr}}").ok()
                            .text()).ok();
            manager.docker("node", "update", "--availability", "pause", manager.nodeId()).ok();
            create(manager);
            manager.kill();
            worker.stop();
            engine.docker("kill", engine.container("db")).ok();
            worker.start();
            Lab.await("a restart of the daemon is no boot", () -> running(engine) == 1);
            worker.stop();
            engine.docker("kill", engine.container("db")).ok();
            engine.restart();
            long losses = losses(worker);
            worker.start();
            Lab.await("it has no manager", () -> losses(worker) > losses);
            Lab.pause(Duration.ofSeconds(5));
            assertEquals(0, running(engine));
            manager.start();
            Lab.await("it runs again", () -> running(engine) == 1);
        }
    }

    private static int running(TestEngine engine) throws IOException {
        return engine.docker("ps", "-q", "-f", "name=db.1").ok().lines().size();
    }

    private static long losses(Lab lab) throws IOException {
        return lab.logText().lines().filter(line -> line.contains("ManagersLost")).count();
    }
}
