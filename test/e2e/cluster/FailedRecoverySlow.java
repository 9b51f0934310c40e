package e2e.cluster;

import static e2e.OccupiedAddress.IN_USE;
import static e2e.cluster.BackupSlow.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.OccupiedAddress;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.engine.EngineProxy;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A join or a forced cluster that fails leaves the host as it was. A new swarm removes the
/// containers of the old one.
class FailedRecoverySlow {
    @AutoClose private final OccupiedAddress address;

    FailedRecoverySlow() throws IOException {
        address = new OccupiedAddress();
    }

    @Test
    void failedJoinOfAManagerKeepsTheContainers() throws IOException {
        try (Lab leader = Lab.ofProcesses().start();
                Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            joinAsWorker(leader.init(), host);
            String container = runTask(leader, host, "exit");
            loseState(host);
            String[] join = {"join", "--token", token(leader, "manager"), "--advertise-addr",
                    address.text(), managerAddress(leader)};

            refused(host.swarm(join), IN_USE);
            assertTrue(runs(host, container));

            address.close();
            host.swarm(join).ok();
            Lab.await("the container is removed", () -> !runs(host, container));
        }
    }

    /// An empty state directory may only lack its mount, so nothing is removed before the `init`.
    @Test
    void newSwarmWaitsForTheOldWriterAndSparesASecondDaemon() throws IOException {
        try (Lab second = Lab.ofContainers(TestEngine.address()).start();
                Lab host = Lab.ofContainers(TestEngine.address()).start()) {
            String spared = runTask(second.init(), second, "exit");
            String old = runTask(host.init(), host, "sleep 12; touch /data/old; exit", "1m");
            loseState(host);
            refused(host.swarm("leave", "--force"), "not part of a swarm");
            assertTrue(runs(host, old));

            runTask(host.init(), host, "sleep 1; touch /data/new; exit");
            assertFalse(runs(host, old));
            host.swarm("leave", "--force").ok();
            host.with("docker", "run", "--rm", "--network", "none", "--volume",
                    volume(host) + ":/data", "busybox:lab", "ls", "/data/old", "/data/new").ok();
            assertTrue(runs(second, spared));
        }
    }

    @Test
    void recoveredEngineLosesTheOldWriterBeforeItGetsANewOne() throws IOException {
        try (EngineProxy engine = new EngineProxy(TestEngine.address());
                Lab leader = Lab.ofProcesses().start();
                Lab host = Lab.ofContainers(engine.host()).start()) {
            joinAsWorker(leader.init(), host);
            String slowToStop = runTask(leader, host, "echo stopping");
            loseState(host);
            engine.set(EngineProxy.Condition.GONE);
            joinAsWorker(leader, host);

            engine.set(EngineProxy.Condition.WELL);
            runTask(leader, host, "exit");
            assertFalse(runs(host, slowToStop));
        }
    }

    @Test
    void failedForceKeepsTheCluster() throws IOException {
        try (Lab manager = Lab.ofProcesses().start()) {
            String before = manager.init().swarm("node", "ls").ok().text();
            refused(manager.swarm("init", "--force-new-cluster", "--availability", "drain",
                    "--advertise-addr", address.text()), IN_USE);
            Lab.await("the manager is back",
                    () -> manager.swarm("node", "ls").out().matches("(?s).* Ready .* Leader.*"));
            assertEquals(before, manager.swarm("node", "ls").ok().text());

            manager.swarm("init", "--force-new-cluster", "--data-path-addr", "127.0.0.9").ok();
            assertTrue(Files.readString(manager.state().resolve("node.json"))
                    .contains("127.0.0.9"), "one that succeeds has the new data path");
        }
    }

    /// Runs a task with a volume and a command for its stop signal. Returns its container's id.
    static String runTask(Lab manager, Lab host, String onStop) throws IOException {
        return runTask(manager, host, onStop, "10s");
    }

    static String runTask(Lab manager, Lab host, String onStop, String grace)
            throws IOException {
        return runTask(manager, host, onStop, grace, volume(host));
    }

    static String runTask(Lab manager, Lab host, String onStop, String grace, String volume)
            throws IOException {
        manager.swarm("service", "create", "--quiet", "--no-resolve-image", "--update-monitor",
                "1ms", "--constraint", "node.id==" + host.nodeId(), "--stop-grace-period", grace,
                "--mount", "dst=/data,src=" + volume, "busybox:lab",
                "sh", "-c", "trap '" + onStop + "' TERM; while :; do sleep 1d & wait; done").ok();
        return host.with("docker", "ps", "--quiet", "--latest", "--filter",
                "label=com.docker.swarm.node.id=" + host.nodeId()).ok().text();
    }

    private static String volume(Lab host) {
        return host.dir().getFileName().toString();
    }

    static boolean runs(Lab host, String container) throws IOException {
        return host.with("docker", "ps", "--quiet").ok().lines().contains(container);
    }

    static void joinAsWorker(Lab manager, Lab host) throws IOException {
        host.swarm("join", "--token", token(manager, "worker"), managerAddress(manager)).ok();
    }

    static void loseState(Lab host) throws IOException {
        host.kill();
        TempDirectory.remove(host.state());
        host.start();
    }

    static String token(Lab manager, String role) throws IOException {
        return manager.swarm("join-token", "--quiet", role).ok().text();
    }

    static String managerAddress(Lab manager) throws IOException {
        return manager.swarm("node", "inspect", "--format", "{{.ManagerStatus.Addr}}", "self")
                .ok().text();
    }
}
