package e2e.cluster;

import static e2e.cluster.IdentitySlow.createPinned;
import static java.util.Comparator.comparing;
import static org.junit.jupiter.api.Assertions.assertEquals;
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

/// Nodes that are copied, or whose addresses, names or machines change.
class IdentitySoak {
    @Test
    void copyOfANodeIsRefusedWithTheAddressOfTheOriginal() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 2)) {
            cluster.createWeb(0);
            TreeMap<String, String> before = cluster.runningTasks(0);
            int follower = (cluster.leader(0).orElseThrow() + 1) % 3;
            tellCopy(cluster, follower, "this manager's state is in use by another machine, at ");
            tellCopy(cluster, 3, "node " + cluster.id(3) + " is in use by another machine, at ");
            cluster.awaitStates(TreeMap::new);
            assertEquals(before, cluster.runningTasks(0));
        }
    }

    /// Starts a copy of a node on the last node's host, and waits for the message that it is a
    /// copy, in its log and for its users.
    private static void tellCopy(TestCluster cluster, int copied, String words) throws IOException {
        try (Lab copy = Lab.ofProcesses()) {
            copyState(cluster.node(copied), copy);
            copy.start(cluster.net().on(4), "--hostname", "copy", "--listen-addr", "0.0.0.0:2377");
            Lab.await("it is told", () -> copy.logText().contains(words + "10.77.0."
                    + (copied + 1)));
            Lab.await("its users are told", () -> TestCluster.info(copy).str("Error").contains(
                    "is in use by another machine, at 10.77.0." + (copied + 1)));
            assertEquals("error", TestCluster.info(copy).str("LocalNodeState"));
            copy.kill();
        }
    }

    /// Copies the state as a disk is copied while the machine runs. The processes
    /// of tasks are not copied.
    static void copyState(Lab from, Lab to) throws IOException {
        CommandResult.run("cp", "-a", from.state().toString(), to.state().toString()).ok();
        CommandResult.run("rm", "-rf", to.state().resolve("lock").toString(),
                to.state().resolve("tasks").toString()).ok();
    }

    @Test
    void managersWithNewAddressesAreFound() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            for (int moved : List.of(1, 2, 0)) {
                String there = "127.0.0.1:" + Lab.freePort();
                cluster.node(moved).kill();
                cluster.node(moved).start("--hostname", "node" + (moved + 1), "--advertise-addr",
                        there, "--listen-addr", there);
                Lab other = cluster.node((moved + 1) % 3);
                Lab.await("node" + (moved + 1) + " is at " + there, () -> other.swarm("node",
                        "inspect", "--format", "{{.ManagerStatus.Addr}} "
                        + "{{.ManagerStatus.Reachability}}", cluster.id(moved)).text()
                        .equals(there + " reachable"));
                cluster.awaitStates(TreeMap::new);
            }
            cluster.node(3).kill();
            cluster.start(3);
            cluster.awaitStates(TreeMap::new);
        }
    }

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
                    () -> TestCluster.info(worker).str("Error").contains("has the data of tasks"));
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

    /// Returns the words that run a daemon with this id of the firmware.
    private static List<String> onMachine(String id) {
        return List.of("unshare", "--mount", "sh", "-ec", "mount -t tmpfs none /sys/class; "
                + "mkdir -p /sys/class/dmi/id; echo $0 >/sys/class/dmi/id/product_uuid; "
                + "exec \"$@\"", id);
    }
}
