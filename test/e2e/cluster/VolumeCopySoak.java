package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `service move` between real engines. Each service begins on host 1, a worker, and goes to host
/// 2, another worker that accepts no connection.
class VolumeCopySoak {
    private static final String LIST = "cd /d; stat -c '%n %a %u %g %h %F' . $(find . | sort); "
            + "find . -type f | sort | xargs -r md5sum";

    private static TestCluster cluster;

    @BeforeAll static void start() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        cluster.unhurried();
        cluster.net().blockIncomingConnections(1);
        cluster.net().blockIncomingConnections(2);
    }

    @AfterAll static void stop() throws IOException {
        cluster.close();
    }

    private static CommandResult swarm(String line) throws IOException {
        return cluster.node(0).swarm(line.split(" "));
    }

    private static CommandResult move(String flags, String name, int host) throws IOException {
        return swarm("service move " + flags + name + ".1 " + cluster.id(host));
    }

    private static String inside(int host, String name, String script) throws IOException {
        return cluster.engine(host)
                .docker("exec", cluster.engine(host).container(name), "sh", "-ec", script).ok()
                .text();
    }

    /// Creates a service with a volume of its name, and returns the list of its files.
    private static String create(String name, String flags, String fill) throws IOException {
        return create(name, flags, fill, "busybox:lab");
    }

    private static String create(String name, String flags, String fill, String image)
            throws IOException {
        String constraint = "node.id==" + cluster.id(1);
        swarm("service create -q --no-resolve-image --update-monitor 1ms --stop-signal KILL "
                + "--constraint " + constraint + " --mount dst=/d,src=" + name + flags + " --name "
                + name + " " + image + " sleep 1d").ok();
        swarm("service update -q --constraint-rm " + constraint + " " + name).ok();
        return inside(1, name, "cd /d; " + fill + "; " + LIST);
    }

    private static boolean hasVolume(int host, String name) throws IOException {
        return cluster.engine(host).docker("volume", "inspect", name).status() == 0;
    }

    private static void awaitRunning(int host, String name) throws IOException {
        Lab.await(name + " runs", () -> !cluster.engine(host)
                .docker("ps", "-qf", "name=^" + name).ok().text().isEmpty());
    }

    /// As a database's image does in a service for dumps, or with a mistyped target.
    @Test void volumeOfTheImageBesideTheMountMovesToo() throws IOException {
        for (int host = 1; host <= 2; host++) {
            cluster.engine(host).docker("create", "--name=base", "busybox:lab", "true").ok();
            cluster.engine(host).docker("commit", "-c", "VOLUME /pg", "base", "pg:lab").ok();
        }
        String files = create("dumps", "", "echo one >a; echo row >/pg/rows", "pg:lab");
        move("", "dumps", 2).ok();
        assertEquals(files, inside(2, "dumps", LIST));
        assertEquals("row", inside(2, "dumps", "cat /pg/rows"));
    }

    @Test void filesArriveAndTheOldCopyIsRefusedUntilItIsDeleted() throws IOException {
        String files = create("db", "", "echo one >a; ln a b; ln -s /etc c; mkfifo p; "
                + "chown 12:34 . a; chmod 4750 a; chmod 700 .");
        move("", "db", 2).ok();
        assertEquals(files, inside(2, "db", LIST));
        String newer = inside(2, "db", "echo two >/d/a; " + LIST);
        String running = cluster.engine(2).container("db");
        String refusal = move("-d ", "db", 1).err();
        assertTrue(refusal.contains("has an old copy of volume db"), refusal);
        assertEquals(running, cluster.engine(2).container("db"));
        CommandResult.run(Map.of("DOCKER_HOST", cluster.engine(1).host()),
                List.of("sh", "-ec", refusal.split("`")[1])).ok();
        cluster.engine(1).docker("volume", "create", "db").ok();
        move("", "db", 1).ok();
        assertEquals(newer, inside(1, "db", LIST));
    }

    @Test void otherCopyIsNotOverwritten() throws IOException {
        create("kept", "", "echo source >a");
        cluster.engine(2).docker("run", "--rm", "-v", "kept:/d", "busybox:lab", "sh", "-c",
                "echo target >/d/b").ok();
        assertTrue(move("", "kept", 2).err().contains("or other files under that name"));
        move("--no-copy ", "kept", 2).ok();
        assertEquals("target", inside(2, "kept", "cat /d/*"));
    }

    /// The target lacks a socket, which is not copied, so the move is undone after the copy.
    @Test void wholeCopyOfAnUndoneMoveKeepsWhatAContainerWroteToIt() throws IOException {
        Path file = Files.writeString(cluster.node(1).dir().resolve("needed.sock"), "");
        create("undone", " --mount type=bind,readonly,dst=/n,src=" + file, "echo one >a");
        Files.delete(file);
        assertTrue(move("", "undone", 2).err().contains("It keeps its home"));
        Files.writeString(file, "");
        String write = "echo mine >>/d/b; cat /d/*";
        cluster.engine(2).docker("run", "--rm", "-v", "undone:/d", "busybox:lab", "sh", "-c", write)
                .ok();
        String refusal = move("", "undone", 2).err();
        assertTrue(refusal.contains("has an old copy of volume undone"), refusal);
        assertEquals("one\nmine\nmine", cluster.engine(2).docker("run", "--rm", "-v", "undone:/d",
                "busybox:lab", "sh", "-c", write).ok().text());
    }

    @Test void sameFilesAreNeitherCopiedNorRefused() throws IOException {
        create("same", "", "echo one >a");
        cluster.engine(2).docker("run", "--rm", "-v", "same:/d", "busybox:lab", "sh", "-c",
                "echo one >/d/a; touch -t 200101010000 /d/a").ok();
        move("", "same", 2).ok();
        assertEquals("2001", inside(2, "same", "date -r /d/a +%Y"));
    }

    @Test void pathIsCopiedAndOtherFilesThereRefuseTheMoveBeforeTheTaskStops() throws IOException {
        String path = cluster.node(0).dir() + "/bound-{{.Node.ID}}/data";
        Path from = Files.createDirectories(Path.of(path.replace("{{.Node.ID}}", cluster.id(1))));
        Path to = Path.of(path.replace("{{.Node.ID}}", cluster.id(2)));
        create("bound", " --mount type=bind,dst=/b,src=" + path, "echo one >a; echo two >/b/b");
        move("", "bound", 2).ok();
        assertEquals("one\ntwo", inside(2, "bound", "cat /d/a /b/b; echo newer >/b/b"));
        cluster.engine(1).docker("container", "prune", "-f").ok();
        cluster.engine(1).docker("volume", "rm", "bound").ok();
        String running = cluster.engine(2).container("bound");
        String refusal = move("", "bound", 1).err();
        assertTrue(refusal.contains("has other files in path " + from), refusal);
        assertEquals(running, cluster.engine(2).container("bound"));
        Files.delete(from.resolve("b"));
        move("", "bound", 1).ok();
        assertEquals(Files.readString(to.resolve("b")), Files.readString(from.resolve("b")));
    }

    @Test void emptyPathGetsItsOwner() throws IOException {
        String path = cluster.node(0).dir() + "/owned-{{.Node.ID}}";
        for (int node = 1; node <= 2; node++) {
            Files.createDirectories(Path.of(path.replace("{{.Node.ID}}", cluster.id(node))));
        }
        create("owned", " --mount type=bind,dst=/b,src=" + path, "echo one >a; chown 999 /b");
        move("", "owned", 2).ok();
        assertEquals("999", inside(2, "owned", "stat -c %u /b"));
    }

    @Test void pathBehindALinkInAnotherPathRefusesTheMove() throws IOException {
        String path = cluster.node(0).dir() + "/linked-{{.Node.ID}}/app";
        Path from = Files.createDirectories(Path.of(path.replace("{{.Node.ID}}", cluster.id(1))));
        Files.createSymbolicLink(from.resolve("data"),
                Files.createDirectory(from.resolveSibling("disk")));
        create("linked", " --mount type=bind,dst=/a,src=" + path + " --mount type=bind,dst=/b,src="
                + path + "/data", "echo one >/b/b");
        String refusal = move("", "linked", 2).err();
        assertTrue(refusal.contains("a link may lead from " + from), refusal);
        assertEquals("one", inside(1, "linked", "cat /b/b"));
    }

    @Test void changeOfAVolumeThatWasCopiedAlreadyUndoesTheMove() throws IOException {
        create("late", " --mount src=early,dst=/e",
                "echo one >/e/a; head -c 9000000 /dev/urandom >a");
        cluster.net().sh(0, "tc qdisc add dev eth0 root tbf rate 1mbit burst 64k latency 100ms");
        try {
            move("-d ", "late", 2).ok();
            Lab.await("the second volume is copied", () -> swarm("service ps --no-trunc late")
                    .out().contains("copying volume late"));
            cluster.engine(1).docker("run", "--rm", "-v", "early:/e", "busybox:lab", "sh", "-c",
                    "echo two >/e/a").ok();
        } finally {
            cluster.net().sh(0, "tc qdisc del dev eth0 root");
        }
        Lab.await("the move is undone", () -> swarm("status").out().contains("move of late.1 was"));
        awaitRunning(1, "late");
        assertEquals("two", inside(1, "late", "cat /e/a"));
    }

    @Test void readerThatIsNotATaskUndoesTheMove() throws IOException {
        create("read", "", "echo one >a");
        cluster.engine(1).docker("run", "-d", "--name", "outsider", "-v", "read:/d:ro",
                "busybox:lab", "sleep", "1d").ok();
        String refusal = move("", "read", 2).err();
        assertTrue(refusal.contains("container outsider has the volume"), refusal);
        awaitRunning(1, "read");
        assertFalse(hasVolume(2, "read"));
    }

    @Test void daemonThatDiesDuringTheCopyLeavesNoPartOfIt() throws IOException {
        String files = create("cut", "", "head -c 40000000 /dev/zero >a; echo end >z");
        cluster.net().sh(0, "tc qdisc add dev eth0 root tbf rate 20mbit burst 64k latency 100ms");
        move("-d ", "cut", 2).ok();
        Lab.await("a part has arrived", () -> swarm("service ps --no-trunc cut").out()
                .contains(" MB/s"));
        cluster.node(2).kill();
        cluster.net().sh(0, "tc qdisc del dev eth0 root");
        move("", "cut", 1).ok();
        awaitRunning(1, "cut");
        String newer = inside(1, "cut", "echo later >/d/z; " + LIST);
        assertTrue(hasVolume(2, "cut") && !files.equals(newer));
        cluster.start(2);
        Lab.await("the part is deleted", () -> !hasVolume(2, "cut"));
        Lab.await("the slot moves", () -> move("", "cut", 2).status() == 0);
        assertEquals(newer, inside(2, "cut", LIST));
    }

    @Test void engineOfTheSourceThatDiesDuringTheCopyKeepsNoHolder() throws IOException {
        create("held", "", "head -c 40000000 /dev/zero >a");
        cluster.net().sh(0, "tc qdisc add dev eth0 root tbf rate 20mbit burst 64k latency 100ms");
        try {
            move("-d ", "held", 2).ok();
            Lab.await("a part has arrived", () -> swarm("service ps --no-trunc held").out()
                    .contains(" MB/s"));
            cluster.engine(1).crash();
        } finally {
            cluster.net().sh(0, "tc qdisc del dev eth0 root");
        }
        Lab.await("the move is undone", () -> swarm("status").out().contains("move of held.1 was"));
        awaitRunning(1, "held");
        Lab.await("no holder stays", () -> cluster.engine(1)
                .docker("ps", "-aqf", "label=io.swarm.copy").ok().text().isEmpty());
    }

    @Test void copyThatIsPrunedBeforeItsTaskStartsIsCopiedAgain() throws IOException {
        String files = moveWithoutStart("pruned");
        swarm("service scale -d pruned=1").ok();
        awaitRunning(2, "pruned");
        assertEquals(files, inside(2, "pruned", LIST));
    }

    @Test void taskDoesNotStartEmptyIfBothCopiesArePruned() throws IOException {
        moveWithoutStart("gone");
        deleteVolume(1, "gone");
        swarm("service scale -d gone=1").ok();
        Lab.await("the task is refused", () -> swarm("service ps --no-trunc gone").out()
                .contains("start empty with `docker volume create gone`"));
        cluster.engine(2).docker("volume", "create", "gone").ok();
        awaitRunning(2, "gone");
    }

    @Test void copyOfAMoveThatIsOverMayBeDeleted() throws IOException {
        moveWithoutStart("over");
        swarm("service rm with-over").ok();
        swarm("service scale -d over=1").ok();
        awaitRunning(2, "over");
        assertEquals("", inside(2, "over", "ls /d"));
    }

    /// Moves a service as a partner without tasks, and deletes its own volume on the target.
    private static String moveWithoutStart(String name) throws IOException {
        String common = " --mount dst=/c,src=common-" + name;
        create("with-" + name, common, "echo one >a");
        String files = create(name, common + " --restart-delay 1s", "echo two >a");
        swarm("service scale " + name + "=0").ok();
        move("", "with-" + name, 2).ok();
        deleteVolume(2, name);
        return files;
    }

    private static void deleteVolume(int host, String name) throws IOException {
        cluster.engine(host).docker("container", "prune", "-f").ok();
        cluster.engine(host).docker("volume", "rm", name).ok();
    }

    @Test void targetWithoutRoomRefusesBeforeTheTaskStops() throws IOException {
        String files = create("large", "", "head -c 9000000 /dev/zero >a");
        String running = cluster.engine(1).container("large");
        String volumes = cluster.engine(2).docker("info", "-f", "{{.DockerRootDir}}").ok().text()
                + "/volumes";
        String enter = "nsenter -m -t " + cluster.engine(2).pid();
        cluster.net().sh(2, enter + " mount -t tmpfs -o size=2m tmpfs " + volumes);
        try {
            String refusal = move("", "large", 2).err();
            assertTrue(refusal.contains("no space"), refusal);
            Lab.await("the part is deleted", () -> !hasVolume(2, "large"));
        } finally {
            cluster.net().sh(2, enter + " umount -l " + volumes);
        }
        assertEquals(running, cluster.engine(1).container("large"));
        assertEquals(files, inside(1, "large", LIST));
    }
}
