package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.examples.Document;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.Program;

/// Types the commands of swarm-upgrade(7) on three Debian hosts with the last release, there and
/// back, while a client asks each host for the page of the example stack. node1 has the plain jar,
/// node2 an installation by make, and node3 the bundle and no other Java. The way back is open
/// only while a manager has the last release.
///
/// The hosts have ufw. `db` and the three replicas of `kv` have only their image's VOLUME, and the
/// last release has moved the volume of `files`.
class InstalledUpgradeSoak {
    /// Writes a line for each request to the file `$0`, until it is killed.
    private static final String LOAD = """
            while sleep 0.2; do
                for host; do
                    timeout 30 busybox wget -Y off -qO /dev/null "http://$host:8080" \\
                            && echo answered || echo "$host failed at $(date +%T)"
                done
            done > "$0" 2>&1
            """;

    private static final String DATA = """
            create='swarm service create -q --no-resolve-image --init --update-monitor 1s'
            swarm node update --availability pause node1
            swarm node update --availability pause node3
            $create --name db rows sleep 1d
            $create --name files --mount src=files,dst=/data busybox sleep 1d
            swarm node update --availability active node1
            swarm node update --availability active node3
            $create --name kv --replicas 3 rows sleep 1d
            swarm exec db.1 sh -c 'echo one > /data/rows'
            swarm exec files.1 sh -c 'echo one > /data/rows'
            swarm service move files.1 node3
            swarm exec files.1 sh -c 'echo two > /data/rows'
            """;
    private static final int TASKS = 8;

    private final List<DebianHost> hosts = new ArrayList<>();
    private Path dir;
    private TestNetwork net;
    private Process load;

    @AfterEach void powerOff() throws IOException {
        if (load != null) {
            load.destroyForcibly();
        }
        for (DebianHost host : hosts) {
            host.stop();
        }
        if (net != null) {
            net.close();
            TempDirectory.remove(dir);
        }
    }

    @Test @Timeout(2_400)
    void noRequestFailsOnTheWayToThisVersionAndBack() throws IOException {
        startHosts();
        String old = node(1).sh("java -jar old/swarm.jar version | cut -d ' ' -f 3");
        formOldSwarm();
        Path answers = startLoad();
        List<String> containers = containers();

        type(1, "java -jar swarm.jar install", Program.VERSION);
        type(2, "java -jar swarm.jar install", Program.VERSION);
        node(2).sh("swarm service create -d --name later --no-resolve-image --replicas 0 busybox");
        type(1, "java -jar old/", old);
        type(2, "java -jar old/", old);
        installBundle(".", Program.VERSION);
        installBundle("old", old);
        assertEquals(containers, containers());
        node(1).sh("swarm service scale later=0; swarm service rm later");

        type(1, "java -jar swarm.jar install", Program.VERSION);
        type(2, "java -jar swarm.jar install", Program.VERSION);
        installBundle(".", Program.VERSION);
        assertEquals(containers, containers());

        assertTrue(load.isAlive());
        assertEquals(List.of("answered"), Files.readAllLines(answers).stream().distinct().toList());
        drainAndMove();
        tryTheWayBackTooLate();
    }

    private void drainAndMove() throws IOException {
        assertEquals("one", node(3).sh("swarm service run db cat /data/rows </dev/null"));
        node(3).sh("swarm node update --availability drain node2");
        Lab.await("node2 is empty", () -> node(2).sh("docker ps -q").isEmpty());
        node(3).sh("swarm service wait --timeout 2m kv");
        assertEquals("0/1", node(3).sh("swarm service ls -f name=db --format {{.Replicas}}"));
        node(3).sh("""
                swarm service move db node1
                swarm node update --availability active node2
                swarm service update -q --force files
                """);
        assertRows();
    }

    private void tryTheWayBackTooLate() throws IOException {
        node(2).sh(Document.block("man/swarm-upgrade.7.md", "java -jar old/"));
        String message = Document.block("man/swarm-upgrade.7.md", "the daemon cannot go on");
        String pattern = message.strip().replaceAll("[0-9]+|\\.\\.\\.", ".*");
        Lab.await("the log has the page's message", () ->
                node(2).run("journalctl -u swarm | grep -E '" + pattern + "'").status() == 0);
        type(2, "java -jar swarm.jar install", Program.VERSION);
        assertRows();
    }

    private void assertRows() throws IOException {
        assertEquals("one\ntwo",
                node(2).sh("swarm exec db.1 cat /data/rows; swarm exec files.1 cat /data/rows"));
    }

    /// Gives each host the new jar, and in `old` a clone of the last release with jar and bundle.
    private void startHosts() throws IOException {
        TestEngine.need(DebianHost.isFetched(), "this needs `sh test/e2e/debian.sh fetch`");
        dir = TempDirectory.make("swu");
        net = TestNetwork.of(3);
        for (int host = 0; host < 3; host++) {
            hosts.add(new DebianHost(net, host, dir.resolve("" + host)));
        }
        Path old = Files.createDirectories(node(1).file("/root/old"));
        ReleasedJar.unpack(ReleasedJar.LAST, old);
        CommandResult.run("sh", "-ec", "cd \"$0\"; make bundle; mv build/*.tar.gz .; "
                + "rm -r build/bundle test; cp \"$1\" ..", old.toString(),
                BundleSoak.archive().toString()).ok();
        node(1).installPackages();
        node(1).sh("""
                cp swarm/swarm.jar .
                mkdir image/data; tar -C image -c . | docker import -c 'VOLUME /data' - rows
                apt-get install -y --no-install-recommends ufw
                """);
        node(1).stop();
        node(1).copyTo(node(2));
        node(1).copyTo(node(3));
        for (DebianHost host : hosts) {
            host.start();
            host.sh(Document.block("man/swarm-net.7.md", "ufw allow") + "\nufw --force enable");
        }
    }

    private void formOldSwarm() throws IOException {
        node(2).installBuildTools();
        node(2).sh("make -C old -o swarm.jar install; systemctl enable --now swarm");
        node(3).sh("""
                apt-get autopurge -y 'openjdk-25-*'
                tar -xzf old/swarm-linux-*.tar.gz -C /usr/local --strip-components=1
                systemctl enable --now swarm
                """);
        String plain = "java -jar old/swarm.jar ";
        node(1).sh(plain + "init --dispatcher-heartbeat 10s --advertise-addr " + node(1).address());
        String join = "swarm join " + node(1).address() + " --token "
                + node(1).sh(plain + "join-token -q manager");
        node(2).sh(join);
        node(3).sh(join);
        node(3).sh("swarm stack deploy -c old/examples/stack.yml demo");
        node(3).sh(DATA);
        awaitNoProblem(3);
    }

    /// Starts the client once all hosts answer. Returns the file with its results.
    private Path startLoad() throws IOException {
        List<String> client = net.addStranger("10.77.0.200");
        Path answers = dir.resolve("answers");
        List<String> command = new ArrayList<>(client);
        command.addAll(List.of("sh", "-c", LOAD, answers.toString()));
        for (DebianHost host : hosts) {
            Lab.await("the stack answers at " + host.address(), () -> TestNetwork.sh(client,
                    "for i in 1 2 3 4; do timeout 3 busybox wget -Y off -qO- http://"
                            + host.address() + ":8080 || exit; done").status() == 0);
            command.add(host.address());
        }
        load = new ProcessBuilder(command).start();
        return answers;
    }

    /// Types the page's example that begins with these words.
    private void type(int number, String beginning, String version) throws IOException {
        install(number, Document.block("man/swarm-upgrade.7.md", beginning), version);
    }

    /// Types the guide's steps on node3, in the folder that has the bundle of this version.
    private void installBundle(String folder, String version) throws IOException {
        String example = Document.block("man/swarm-guide.7.md", "all$ mkdir bundle");
        install(3, "cd " + folder + "\n" + example.replace("all$ ", ""), version);
    }

    /// After the commands the unit's daemon has the version, and the next host may follow.
    private void install(int number, String commands, String version) throws IOException {
        DebianHost host = node(number);
        String warnings = host.run(commands).ok().err();
        assertEquals("", warnings);
        assertEquals(host.sh("systemctl show --value -p MainPID swarm"),
                host.sh("cat /var/lib/swarm/lock"));
        String served = host.sh("docker -H unix:///run/swarm.sock version");
        assertTrue(served.contains(version), served);
        awaitNoProblem(number);
    }

    private void awaitNoProblem(int number) throws IOException {
        Lab.await("node" + number + " shows no problem",
                () -> node(number).run("swarm status --check").status() == 0);
    }

    private List<String> containers() throws IOException {
        List<String> running = new ArrayList<>();
        for (DebianHost host : hosts) {
            running.addAll(host.run("docker ps -q").ok().lines());
        }
        assertEquals(TASKS, running.size());
        return running;
    }

    private DebianHost node(int number) {
        return hosts.get(number - 1);
    }
}
