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
        node(1).sh("cp swarm/swarm.jar .");
        node(1).stop();
        node(1).copyTo(node(2));
        node(1).copyTo(node(3));
        for (DebianHost host : hosts) {
            host.start();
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
        assertEquals(3, running.size(), "the stack has three tasks");
        return running;
    }

    private DebianHost node(int number) {
        return hosts.get(number - 1);
    }
}
