package e2e.cluster;

import static e2e.cluster.BackupSlow.backup;
import static e2e.cluster.BackupSlow.refused;
import static e2e.cluster.BackupSlow.restore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restore, a join or a forced cluster that fails leaves the host as it was.
class FailedRecoverySlow {
    private static final String IN_USE = "the address is already in use";

    @AutoClose private ServerSocket otherProgram;
    private String address;

    @BeforeEach
    void occupyAnAddress() throws IOException {
        otherProgram = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.2"));
        address = "127.0.0.2:" + otherProgram.getLocalPort();
    }

    @Test
    void failedRestoreKeepsTheContainers() throws IOException {
        try (Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            String container = runTask(host.init(), host);
            Path file = host.dir().resolve("backup");
            backup(host, file).ok();
            loseState(host);

            refused(restore(host, file, "pass", address), IN_USE);
            assertTrue(runs(host, container));

            otherProgram.close();
            restore(host, file, "pass", address).ok();
            assertFalse(runs(host, container));
        }
    }

    @Test
    void failedJoinOfAManagerKeepsTheContainers() throws IOException {
        try (Lab leader = Lab.ofProcesses().start();
                Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            leader.init();
            host.swarm("join", "--token", token(leader, "worker"), managerAddress(leader)).ok();
            String container = runTask(leader, host);
            loseState(host);
            String[] join = {"join", "--token", token(leader, "manager"), "--advertise-addr",
                    address, managerAddress(leader)};

            refused(host.swarm(join), IN_USE);
            assertTrue(runs(host, container));

            otherProgram.close();
            host.swarm(join).ok();
            assertFalse(runs(host, container));
        }
    }

    @Test
    void failedForceKeepsTheCluster() throws IOException {
        try (Lab manager = Lab.ofProcesses().start()) {
            String before = manager.init().swarm("node", "ls").ok().text();
            refused(manager.swarm("init", "--force-new-cluster", "--availability", "drain",
                    "--advertise-addr", address), IN_USE);
            Lab.await("the manager is back",
                    () -> manager.swarm("node", "ls").out().matches("(?s).* Ready .* Leader.*"));
            assertEquals(before, manager.swarm("node", "ls").ok().text());
        }
    }

    /// Returns the id of the task's container.
    private static String runTask(Lab manager, Lab host) throws IOException {
        manager.swarm("service", "create", "--quiet", "--no-resolve-image", "--update-monitor",
                "1ms", "--constraint", "node.id==" + host.nodeId(), "busybox:lab", "sleep", "1d")
                .ok();
        return host.with("docker", "ps", "--quiet", "--filter",
                "label=com.docker.swarm.node.id=" + host.nodeId()).ok().text();
    }

    private static boolean runs(Lab host, String container) throws IOException {
        return host.with("docker", "ps", "--quiet").ok().lines().contains(container);
    }

    private static void loseState(Lab host) throws IOException {
        host.kill();
        TempDirectory.remove(host.state());
        host.start();
    }

    private static String token(Lab manager, String role) throws IOException {
        return manager.swarm("join-token", "--quiet", role).ok().text();
    }

    private static String managerAddress(Lab manager) throws IOException {
        return manager.swarm("node", "inspect", "--format", "{{.ManagerStatus.Addr}}", "self")
                .ok().text();
    }
}
