package e2e.cluster;

import static e2e.OccupiedAddress.IN_USE;
import static e2e.cluster.BackupSlow.backup;
import static e2e.cluster.BackupSlow.refused;
import static e2e.cluster.BackupSlow.restore;
import static e2e.cluster.FailedRecoverySlow.joinAsWorker;
import static e2e.cluster.FailedRecoverySlow.loseState;
import static e2e.cluster.FailedRecoverySlow.managerAddress;
import static e2e.cluster.FailedRecoverySlow.runTask;
import static e2e.cluster.FailedRecoverySlow.runs;
import static e2e.cluster.FailedRecoverySlow.token;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.OccupiedAddress;
import e2e.TestEngine;
import e2e.engine.EngineProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A restore that fails leaves the host as it was. A removal of old containers that fails or is
/// interrupted is completed.
class FailedRecoverySoak {
    @AutoClose private final OccupiedAddress address;

    FailedRecoverySoak() throws IOException {
        address = new OccupiedAddress();
    }

    @Test
    void failedRestoreKeepsTheContainers() throws IOException {
        try (Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            String container = runTask(host.init(), host, "exit");
            Path file = host.dir().resolve("backup");
            backup(host, file).ok();
            loseState(host);

            refused(restore(host, file, "pass", address.text()), IN_USE);
            assertTrue(runs(host, container));

            address.close();
            restore(host, file, "pass", address.text()).ok();
            assertFalse(runs(host, container));
        }
    }

    @Test
    void interruptedJoinIsCompletedAtTheNextStart() throws IOException {
        try (ExecutorService client = Executors.newVirtualThreadPerTaskExecutor();
                Lab leader = Lab.ofProcesses().start();
                Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            leader.init();
            String[] join = {"join", "--token", token(leader, "worker"), managerAddress(leader)};
            host.swarm(join).ok();
            String container = runTask(leader, host, "echo stopping");
            loseState(host);

            client.submit(() -> host.swarm(join));
            Lab.await("the join stops the container",
                    () -> host.with("docker", "logs", container).out().contains("stopping"));
            host.kill();
            host.start();
            Lab.await("the container is removed", () -> !host.with("docker", "ps", "--all",
                    "--quiet").ok().lines().contains(container));
        }
    }

    @Test
    void stuckContainerIsReportedUntilItIsRemoved() throws IOException {
        try (StuckContainerEngine engine = new StuckContainerEngine(TestEngine.address());
                Lab leader = Lab.ofProcesses().start();
                Lab host = Lab.ofContainers(engine.host()).start()) {
            joinAsWorker(leader.init(), host);
            String other = runTask(leader, host, "exit");
            String stuck = runTask(leader, host, "exit");
            loseState(host);
            engine.stuck = Optional.of(stuck);

            joinAsWorker(leader, host);
            Lab.await("the other is removed", () -> !runs(host, other));
            Lab.await("the manager reports it", () -> reportsStuckContainer(leader));
            assertTrue(runs(host, runTask(leader, host, "exit", "10s", host.nodeId())));

            host.stop();
            engine.answer = new CompletableFuture<>();
            host.start();
            assertTrue(runs(host, runTask(leader, host, "exit", "10s", host.nodeId())),
                    "while the removal hangs");
            engine.answer.complete(null);
            Lab.await("the manager reports it again", () -> reportsStuckContainer(leader));

            engine.stuck = Optional.empty();
            Lab.await("the problem ends", () -> !reportsStuckContainer(leader));
            assertFalse(runs(host, stuck));
        }
    }

    @Test
    void restoreWithoutAnEngineRemovesTheContainersLater() throws IOException {
        try (EngineProxy engine = new EngineProxy(TestEngine.address());
                Lab host = Lab.ofContainers(engine.host()).start()) {
            Path file = host.dir().resolve("backup");
            backup(host.init(), file).ok();
            String container = runTask(host, host, "exit");
            loseState(host);
            engine.set(EngineProxy.Condition.GONE);
            address.close();
            restore(host, file, "pass", address.text()).ok();

            engine.set(EngineProxy.Condition.WELL);
            Lab.await("the container is removed", () -> !runs(host, container));
        }
    }

    private static boolean reportsStuckContainer(Lab manager) throws IOException {
        return manager.swarm("status", "--format", "json").out()
                .contains(StuckContainerEngine.ERROR);
    }
}
