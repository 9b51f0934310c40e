package e2e.cluster;

import static java.util.Comparator.comparing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;

/// A node is identified by its key, whatever its address and name. Managers follow changes of both,
/// and a copy of a manager is notified that it is a copy.
class IdentitySlow {
    @Test
    void changedHostNameIsShownAndDuplicateNamesAreAmbiguous() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 2)) {
            cluster.node(2).kill();
            cluster.node(2).start("--hostname", "node2");
            Lab.await("it has another name", () -> cluster.node(0).swarm("node", "inspect",
                    "--format", "{{.Description.Hostname}} {{.Status.State}}", cluster.id(2)).ok()
                    .text().equals("node2 ready"));
            CommandResult result = cluster.node(0).swarm("node", "rm", "--force", "node2");
            assertEquals(1, result.status());
            assertTrue(result.err().contains("node node2 is ambiguous (2 matches found)"),
                    result.err());
            cluster.awaitStates(TreeMap::new);
            assertEquals(3, cluster.list(0, "/nodes").size());
        }
    }

    /// The manager that does not move is queried last, and names the old address of the leader.
    @Test
    void majorityWithNewAddressesElectsALeader() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            List<Integer> moving = Stream.of(0, 1, 2).sorted(comparing(cluster::address))
                    .toList().subList(0, 2);
            for (int moved : moving) {
                cluster.node(moved).kill();
            }
            for (int moved : moving) {
                String there = "127.0.0.1:" + Lab.freePort();
                cluster.node(moved).start("--hostname", "node" + (moved + 1), "--advertise-addr",
                        there, "--listen-addr", there);
            }
            cluster.awaitStates(TreeMap::new);
        }
    }

    @Test
    void cloneOfAHostThatIsOffGetsNeitherItsPinnedTaskNorItsIdentity() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1); Lab clone = Lab.ofProcesses()) {
            createPinned(cluster.node(0), "worker");
            cluster.node(1).killWithTasks();
            IdentitySoak.copyState(cluster.node(1), clone);
            clone.start("--hostname", "clone");
            Lab.await("the clone is refused",
                    () -> TestCluster.info(clone).str("Error").contains("has pinned volumes"));
            assertTrue(clone.swarm("status").out().contains(".jar leave --force"));

            clone.swarm("leave").ok();
            clone.swarm("join", "--token", cluster.token("worker"), cluster.address(0)).ok();
            assertNotEquals(cluster.id(1), clone.nodeId());
            cluster.start(1);
            cluster.awaitStates(TreeMap::new);
            Lab.await("the task runs on the original", () -> cluster.processes() == 1);
            assertEquals(List.of(), clone.taskPids());
        }
    }

    @Test
    void stateThatWasCopiedBackOnItsHostStaysTheSameNode() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab worker = cluster.node(1);
            String id = cluster.id(1);
            worker.kill();
            worker.shell("cd " + worker.dir() + "; mv state old; cp -a old state").ok();
            cluster.start(1);
            worker.swarm("leave").ok();
            cluster.join(1, cluster.token("worker")).ok();
            assertEquals(id, cluster.id(1));
        }
    }

    @Test
    void onlyManagerRunsItsPinnedTaskOnAnotherMachine() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(onMachine("old"), "--hostname", "old").init()) {
            createPinned(lab, "manager");
            lab.killWithTasks();
            lab.start(onMachine("new"), "--hostname", "new");
            Lab.await("the task runs", () -> lab.taskPids().size() == 1);
            assertEquals("", TestCluster.info(lab).str("Error"));
        }
    }

    @Test
    void onlyManagerOnAnotherMachineIsTheOriginalOnceItHasASecond() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab first = cluster.node(0);
            first.kill();
            cluster.start(0, onMachine("new"));
            Path origin = first.state().resolve("origin.json");
            String before = Files.readString(origin);
            first.swarm("node", "promote", cluster.id(1)).ok();
            Lab.await("it claims its directory", () -> !Files.readString(origin).equals(before));
            Lab.await("it has no problem", () -> first.swarm("status", "--check").status() == 0);
        }
    }

    @Test
    void successorOfASharedTaskStartsOnceTheLeaveHasStoppedIt() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab manager = cluster.node(0);
            manager.swarm("node", "update", "--availability", "pause", cluster.id(0)).ok();
            manager.swarm("service", "create", "--label", "swarm.data=shared", "--update-monitor",
                    "1ms", "--stop-grace-period", "1h", "busybox:lab", "sleep", "1000001").ok();
            manager.swarm("node", "update", "--availability", "active", cluster.id(0)).ok();
            cluster.node(1).swarm("leave").ok();
            Lab.await("the successor runs", () -> manager.taskPids().size() == 1);
        }
    }

    @Test
    void movedWorkerAsksAtOnceAndIsTheOriginalAfterOneCommand() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab manager = cluster.node(0);
            Lab worker = cluster.node(1);
            createPinned(manager, "worker");
            worker.killWithTasks();
            cluster.start(1, onMachine("new"));
            Lab.await("the task runs", () -> runningTasks(worker) == 1);
            Lab.await("it asks", () -> manager.swarm("status").out().contains("another machine"));
            runFirstRemedy(worker);

            worker.killWithTasks();
            worker.start(onMachine("new"), "--hostname", "renamed");
            Lab.await("the task runs after a rename", () -> runningTasks(worker) == 1);

            worker.killWithTasks();
            worker.start(onMachine("third"), "--hostname", "third");
            Lab.await("it counts as a clone",
                    () -> TestCluster.info(worker).str("Error").contains("has pinned volumes"));
            runFirstRemedy(worker);
            Lab.await("the task runs without a restart", () -> runningTasks(worker) == 1);
        }
    }

    /// The history keeps the pids of ended tasks.
    private static long runningTasks(Lab lab) throws IOException {
        return lab.taskPids().stream().flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().command().isPresent()).count();
    }

    private static void runFirstRemedy(Lab lab) throws IOException {
        CommandResult status = lab.swarm("status", "--check");
        assertEquals(1, status.status());
        lab.shell(status.out().split("`")[1]).ok();
        Lab.await("the problem ends", () -> lab.swarm("status", "--check").status() == 0);
    }

    private static void createPinned(Lab manager, String role) throws IOException {
        manager.swarm("service", "create", "--label", "swarm.data=pinned", "--update-monitor",
                "1ms", "--restart-delay", "0s", "--constraint", "node.role==" + role,
                "busybox:lab", "sleep", "1000001").ok();
    }

    /// Returns the words that run a daemon with this id of the firmware.
    private static List<String> onMachine(String id) {
        return List.of("unshare", "--mount", "sh", "-ec", "mount -t tmpfs none /sys/class; "
                + "mkdir -p /sys/class/dmi/id; echo $0 >/sys/class/dmi/id/product_uuid; "
                + "exec \"$@\"", id);
    }

    /// Without its origin, the copy is like the clone of a disk on a machine with the same UUID.
    @Test
    void refusedCopyLeavesWithoutExpellingTheOriginal() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1); Lab clone = Lab.ofProcesses()) {
            cluster.unhurried();
            IdentitySoak.copyState(cluster.node(1), clone);
            Files.delete(clone.state().resolve("origin.json"));
            clone.start();
            Lab.await("the copy is refused",
                    () -> TestCluster.info(clone).str("LocalNodeState").equals("error"));
            clone.swarm("leave").ok();
            clone.swarm("join", "--token", cluster.token("worker"), cluster.address(0)).ok();
            assertNotEquals(cluster.id(1), clone.nodeId());
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// The current identity of a node: its certificate and key.
    static Identity identity(Lab lab) throws IOException {
        try {
            return Identity.fromPem(Files.readString(lab.state().resolve("node.crt")),
                    SigningKey.fromPem(Files.readString(lab.state().resolve("node.key"))));
        } catch (MalformedException e) {
            throw new IOException(e);
        }
    }
}
