package e2e.cluster;

import static e2e.cluster.BackupSlow.backup;
import static e2e.cluster.BackupSlow.refused;
import static e2e.cluster.BackupSlow.restore;
import static e2e.cluster.BackupSlow.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// A backup that is made under load, lacks a node, or is restored at another address or too early.
class BackupSoak {
    private static final String MEMBER = "This node is already part of a swarm. Use \"docker swarm "
            + "leave\" to leave this swarm and join another one.";
    private static final String BACK = "This node is back in its swarm.";

    @Test
    void backupUnderLoadFailsNoWriteAndIsComplete() throws IOException {
        BackupSlow.continueOnANewMachine((managers, backup) -> {
            try (BackgroundWriters writers = new BackgroundWriters(managers)) {
                writers.awaitMore();
                backup.run();
                writers.awaitMore();
                assertEquals(List.of(), writers.failures());
            }
        });
    }

    /// The last host has left the swarm. Its address is none that the workers know.
    @Test
    void workersReturnToAManagerAtANewAddressWithOneCommandEach() throws Exception {
        try (TestCluster cluster = TestCluster.onHosts(1, 3); Lab other = Lab.ofProcesses()) {
            Lab fresh = cluster.node(3);
            Path file = fresh.dir().resolve("backup");
            fresh.swarm("leave").ok();
            cluster.node(0).swarm("service", "create", "--name", "all", "--mode", "global", "x",
                    "sleep", "1000001").ok();
            List<Long> tasks = tasks(cluster);
            assertEquals(2, tasks.size());
            String token = cluster.token("worker");
            refused(rejoin(cluster, 1, token, cluster.address(0)), MEMBER);
            backup(cluster.node(0), file).ok();
            cluster.node(0).killWithTasks();
            refused(rejoin(cluster, 1, token, cluster.address(0)), "cannot bring this node back "
                    + "into its swarm: nothing listens at 10.77.0.1:2377");
            restore(fresh, file, "pass", "10.77.0.4").ok();
            String foreign = other.start().init().swarm("join-token", "-q", "worker").ok().text();
            refused(rejoin(cluster, 1, foreign, cluster.address(3)), MEMBER);
            refused(rejoin(cluster, 3, token, cluster.address(3)), MEMBER);

            String command = fresh.swarm("join-token", "worker").ok().lines().stream()
                    .filter(line -> line.contains(" join --token ")).findFirst().orElseThrow();
            String[] words = command.substring(command.indexOf("join")).split(" ");
            assertEquals(BACK, cluster.node(1).swarm(words).ok().text());
            try (ExecutorService both = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<CommandResult> first = both.submit(() -> cluster.node(2).swarm(words));
                CommandResult second = cluster.node(2).swarm(words);
                CommandResult won = second.status() == 0 ? second : first.get();
                assertEquals(BACK, won.ok().text());
                refused(second.status() == 0 ? first.get() : second, MEMBER);
            }
            Lab.await("both workers are ready", () -> state(fresh, "node2").equals("ready")
                    && state(fresh, "node3").equals("ready"));
            cluster.node(2).kill();
            cluster.start(2);
            Lab.await("it has kept the address", () -> TestCluster.info(cluster.node(2))
                    .str("Error").isEmpty() && state(fresh, "node3").equals("ready"));
            assertEquals(tasks, tasks(cluster));
        }
    }

    private static CommandResult rejoin(TestCluster cluster, int node, String token,
            String address) throws IOException {
        return cluster.node(node).swarm("join", "--token", token, address);
    }

    @Test
    void workerThatIsNotInTheBackupKeepsItsStateAndIsToldToJoinAgain() throws IOException {
        try (Lab old = Lab.ofProcesses().start(); Lab worker = Lab.ofProcesses().start();
                Lab fresh = Lab.ofProcesses().start()) {
            old.init();
            Path file = fresh.dir().resolve("backup");
            backup(old, file).ok();
            String token = old.swarm("join-token", "-q", "worker").ok().text();
            worker.swarm("join", "--token", token, old.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "self").ok().text()).ok();
            String node = TestCluster.info(worker).str("NodeID");
            old.kill();
            String address = "127.0.0.2:" + Lab.freePort();
            restore(fresh, file, "pass", address).ok();
            refused(worker.swarm("join", "--token", token, address), "the swarm has no record of "
                    + "it; run `java -jar " + TestPaths.jar()
                    + " leave`, then join again");
            assertEquals(node, TestCluster.info(worker).str("NodeID"));
            worker.swarm("leave").ok();
            worker.swarm("join", "--token", token, address).ok();
        }
    }

    /// The live processes of the tasks on the two workers that stay.
    private static List<Long> tasks(TestCluster cluster) throws IOException {
        return Stream.concat(cluster.node(1).taskPids().stream(),
                cluster.node(2).taskPids().stream())
                .filter(pid -> ProcessHandle.of(pid).isPresent()).sorted().toList();
    }

    @Test
    void swarmThatHasALeaderIsNotRestored() throws IOException {
        try (Lab living = Lab.ofProcesses().start(); Lab copy = Lab.ofProcesses().start()) {
            living.init();
            Path file = copy.dir().resolve("backup");
            backup(living, file).ok();
            String address = "127.0.0.2:" + Lab.freePort();
            refused(restore(copy, file, "pass", address), "it still has a leader, at 127.0.0.1:");
            assertEquals("inactive", TestCluster.info(copy).str("LocalNodeState"));
            living.swarm("leave", "--force").ok();
            restore(copy, file, "pass", address).ok();
        }
    }
}
