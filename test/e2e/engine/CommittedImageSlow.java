package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Containers from `docker commit` inherit the swarm's labels, and are still the user's.
class CommittedImageSlow {
    private Lab lab;

    @Test void copiesOfTasksAndOfAttachedContainersAreTheUsers() throws IOException {
        try (TestCluster cluster = TestCluster.onEngines(1, 0)) {
            lab = cluster.node(0);
            String task = copyATask(cluster);
            copyAnAttachedContainer();
            lab.swarm("leave", "--force").ok();
            assertEquals(List.of("mine", "original", task), names("is-task=false"));
        }
    }

    /// Leaves two copies, one of them under the name of the task, which is returned.
    private String copyATask(TestCluster cluster) throws IOException {
        createService(cluster, "busybox:lab");
        String task = names("is-task=true").getFirst();
        lab.docker("commit", task, "saved").ok();
        lab.docker("run", "-d", "--name", "mine", "saved").ok();
        assertEquals(List.of(task), names("is-task=true"));
        removeService(task);
        lab.docker("create", "--name", task, "saved").ok();
        // A restart makes the agent list its containers, and a task of the image is a task.
        lab.kill();
        cluster.start(0);
        createService(cluster, "saved");
        List<String> tasks = names("is-task=true");
        assertEquals(1, tasks.size());
        removeService(tasks.getFirst());
        assertEquals(List.of("mine", task), names("is-task=false"));
        return task;
    }

    private void copyAnAttachedContainer() throws IOException {
        lab.docker("network", "create", "-d", "overlay", "--attachable", "front").ok();
        for (String name : List.of("original", "last")) {
            lab.docker("run", "-d", "--name", name, "--network", "front", "busybox:lab", "sleep",
                    "1d").ok();
        }
        lab.docker("commit", "original", "attached").ok();
        lab.docker("create", "--name", "copy", "attached").ok();
        lab.docker("network", "connect", "front", "copy").ok();
        Lab.await("each has its own name", () -> resolves("copy") && resolves("original"));
        lab.docker("rm", "copy").ok();
        lab.docker("rm", "-f", "last").ok();
        // Events are handled in order, so that of the copy is over when this address is free.
        Lab.await("the last one has no address", () -> !resolves("last"));
        assertTrue(resolves("original"));
    }

    /// Asks the swarm's name server, because the engine knows the names of this host too.
    private boolean resolves(String name) throws IOException {
        return lab.docker("exec", "original", "nslookup", "-type=a", name, lab.docker("inspect",
                "-f", "{{index .HostConfig.Dns 0}}", "original").ok().text()).status() == 0;
    }

    private void createService(TestCluster cluster, String image) throws IOException {
        lab.docker("service", "create", "-d", "--name", "web", "--no-resolve-image",
                "--stop-grace-period", "0s", image, "sleep", "1d").ok();
        Lab.await("the task runs", () -> cluster.runningTasks(0).size() == 1);
    }

    private void removeService(String task) throws IOException {
        lab.docker("service", "rm", "web").ok();
        Lab.await("the task is removed", () -> !names("name=web").contains(task));
    }

    private List<String> names(String filter) throws IOException {
        return lab.docker("ps", "-a", "--filter", filter, "--format", "{{.Names}}").ok().lines()
                .stream().sorted().toList();
    }
}
