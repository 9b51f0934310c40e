package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.cluster.BackgroundWriters;
import e2e.net.TrafficLab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import run.TestPaths;
import swarm.Program;

/// Managers of the last release are upgraded one by one, and taken back half way after an update.
/// The stack keeps its containers, and no request to it or to the managers fails.
class RollingUpgradeSlow extends StackHosts {
    private static final String NEW = Program.VERSION;

    /// Its many starts of daemons take up to ten minutes beside the other tests of a slow machine.
    @Test @Timeout(1_200)
    void stackKeepsItsContainersAndIsServedAtEveryStep() throws IOException {
        String released = ReleasedJar.of(ReleasedJar.LAST);
        String old = "0.15.0";
        form(released);
        deploy(1);
        List<String> containers = containers();
        Process load = startLoad();
        int leader = leader();
        int first = leader == 1 ? 2 : 1;
        int second = leader == 0 ? 2 : 0;

        install(first, THIS);
        awaitVersions(first, Map.of(leader, old, first, NEW, second, old));
        nodes.get(first).docker("network", "create", "-d", "overlay", "--opt", "encrypted",
                "secret").ok();
        install(first, released);
        install(first, THIS);
        install(second, THIS);
        install(leader, released);
        awaitVersions(first, Map.of(leader, old, first, NEW, second, NEW));
        assertEquals(containers, containers());

        updateClients();
        containers = containers();
        install(first, released);
        install(second, released);
        assertEquals(containers, containers(), "after the way back");
        install(first, THIS);
        install(second, THIS);

        assertKeepsItsAbilities(leader, nodes.get(first));
        deploy(2);
        containers = containers();
        install(leader, THIS);
        awaitServed(2);
        awaitVersions(first, Map.of());
        assertEquals(containers, containers());
        changeHeartbeat();
        assertEquals(containers, containers());
        load.getOutputStream().close();
        assertEquals("[]", load.inputReader().readLine(), "the failed requests");
    }

    private void updateClients() throws IOException {
        Lab manager = nodes.getFirst();
        manager.swarm("service", "update", "-d", "--env-add", "A=b", "--update-parallelism", "0",
                "--update-monitor", "1s", "demo_client1").ok();
        Lab.await("the update completes", () -> manager.swarm("service", "inspect", "-f",
                "{{.UpdateStatus.State}}", "demo_client1").text().equals("completed"));
    }

    /// Changes the timeouts in both directions while clients write.
    private void changeHeartbeat() throws IOException {
        int leader = leader();
        BackgroundWriters writers = new BackgroundWriters(nodes);
        try (writers) {
            for (String period : List.of("10s", "4s")) {
                nodes.getFirst().swarm("update", "--dispatcher-heartbeat", period).ok();
                writers.awaitMore();
            }
        }
        assertEquals(List.of(), writers.failures());
        assertEquals(leader, leader());
    }

    /// Starts a client that requests pages of all hosts and keeps a connection to each busy.
    private Process startLoad() throws IOException {
        List<String> command = new ArrayList<>(net.addStranger(TrafficLab.CLIENT));
        command.addAll(List.of("python3", "-S", TestPaths.dir() + "/e2e/peer.py",
                "load", "8010", net.address(0), net.address(1), net.address(2)));
        Process load = new ProcessBuilder(command).redirectErrorStream(true).start();
        assertEquals("begun", load.inputReader().readLine());
        return load;
    }

    /// A node of the last release gets a task with a setting of the host and an encrypted network,
    /// and serves a command for its container that arrives at a manager of this version.
    private void assertKeepsItsAbilities(int host, Lab manager) throws IOException {
        manager.swarm("service", "create", "-d", "--name", "able", "--network", "secret", "--label",
                "swarm.shm-size=128m", "--constraint", "node.hostname==node" + (host + 1),
                "busybox:lab", "sleep", "100000").ok();
        Lab.await("the task runs", () ->
                manager.swarm("service", "ps", "able", "--format", "{{.CurrentState}}").ok().text()
                        .startsWith("Running"));
        String container = engines.get(host).docker("ps", "-qf", "name=able").ok().text();
        assertTrue(manager.docker("exec", container, "grep", "/dev/shm", "/proc/mounts").ok().out()
                .contains("size=131072k"));
    }

    /// Ends a node's daemon and starts one of another version, while clients of the others write.
    private void install(int host, String jar) throws IOException {
        BackgroundWriters writers = new BackgroundWriters(List.of(nodes.get((host + 1) % HOSTS)));
        try (writers) {
            writers.awaitMore();
            nodes.get(host).stop();
            writers.awaitMore();
        }
        assertEquals(List.of(), writers.failures());
        nodes.get(host).install(jar);
        start(host);
        awaitReady();
        awaitServed(1);
    }

    private void awaitVersions(int asked, Map<Integer, String> expected) throws IOException {
        Lab.await("the versions are " + expected, () -> {
            TreeMap<Integer, String> versions = new TreeMap<>();
            shown(asked).forEach((host, node) -> node.obj("Description").find("SwarmVersion")
                    .ifPresent(version -> versions.put(host, version.asStr())));
            return versions.equals(expected);
        });
    }
}
