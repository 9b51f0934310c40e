package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The disks of two of three managers are set back, and they elect a leader that lacks a secret.
class SetBackSoak {
    @Test
    void managerThatHasTheSecretStopsAndNamesTheRemedies() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            int complete = cluster.leader(0).orElseThrow();
            List<Integer> others = List.of((complete + 1) % 3, (complete + 2) % 3);
            Lab last = cluster.node(complete);
            for (int other : others) {
                cluster.node(other).stop();
                CommandResult.run("cp", "-a", cluster.node(other).state().toString(),
                        copy(cluster.node(other)).toString()).ok();
                cluster.start(other);
                cluster.awaitStates(TreeMap::new);
            }
            last.shell("printf word | swarm secret create key -").ok();
            Lab.signal("STOP", last.pid());
            for (int other : others) {
                Lab lab = cluster.node(other);
                lab.kill();
                lab.shell("rm -r " + lab.state() + " && mv " + copy(lab) + " " + lab.state()).ok();
            }
            for (int other : others) {
                cluster.start(other);
            }
            cluster.awaitOtherLeader(others.getFirst(), complete);
            Lab.signal("CONT", last.pid());
            awaitStopped(last);
            last.kill();
            cluster.start(complete);
            awaitStopped(last);
            Lab.await("the others do not count it", () -> cluster.states(others.getFirst())
                    .get(cluster.id(complete)).equals("unreachable"));
            last.swarm("init", "--force-new-cluster").ok();
            last.swarm("secret", "inspect", "key").ok();
        }
    }

    private static Path copy(Lab lab) {
        return lab.dir().resolve("copy");
    }

    private static void awaitStopped(Lab manager) throws IOException {
        Lab.await("the manager stops", () ->
                TestCluster.info(manager).str("Error").startsWith("this manager has stopped"));
        CommandResult result = manager.swarm("secret", "ls");
        assertEquals(1, result.status());
        assertTrue(result.err().contains(" leave --force`"), result.err());
    }
}
