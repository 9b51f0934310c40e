package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Version 0.7.0 keeps secrets in `/dev/shm`, which a container with `--ipc=host` can read, and
/// 0.8.0 in the state directory. The upgrade takes them from there, and their tasks run on.
class SecretsUpgradeSoak {
    private static final String VERSION_0_7_0 = "763f17f4";
    private static final String VERSION_0_8_0 = "7d905c72";
    private static final String WORD = "word-of-the-upgrade";

    @Test
    void secretsLeaveTheSharedMemoryAndTheirTasksKeepThem() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            startWithSecret(lab, VERSION_0_7_0);
            String before = create(lab, "before");
            assertEquals(1, exposed(lab).size());
            restartInThisVersion(lab);
            String after = create(lab, "after");
            assertEquals(List.of(), exposed(lab));
            assertHasSecret(lab, before);
            restart(lab, ReleasedJar.of(VERSION_0_7_0));
            assertHasSecret(lab, before);
            assertHasSecret(lab, after);
            restartInThisVersion(lab);
            removeServices(lab);
        }
    }

    @Test
    void secretsLeaveTheStateDirectoryAndTheirTasksKeepThem() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            startWithSecret(lab, VERSION_0_8_0);
            String before = create(lab, "before");
            String[] search = {"grep", "-rl", WORD, lab.state().toString()};
            assertEquals(1, lab.with(search).lines().size());
            restartInThisVersion(lab);
            String after = create(lab, "after");
            assertEquals("", lab.with(search).text());
            assertFalse(lab.with("mount").ok().out().contains(lab.state() + "/"));
            restart(lab, ReleasedJar.of(ReleasedJar.LAST));
            assertHasSecret(lab, before);
            assertHasSecret(lab, after);
            restartInThisVersion(lab);
            assertHasSecret(lab, before);
            assertHasSecret(lab, after);
            removeServices(lab);
        }
    }

    private static void startWithSecret(Lab lab, String commit) throws IOException {
        lab.install(ReleasedJar.of(commit));
        lab.start();
        String address = "127.0.0.1:" + Lab.freePort();
        lab.docker("swarm", "init", "--advertise-addr", address, "--listen-addr", address).ok();
        lab.shell("printf " + WORD + " | docker -H " + lab.host() + " secret create key -").ok();
    }

    private static void removeServices(Lab lab) throws IOException {
        lab.docker("service", "rm", "before", "after").ok();
        Lab.await("the links and the copies are deleted", () -> lab.with("find", "/dev/shm",
                "/var/lib/swarm-secrets", lab.state().toString(), "-name", "*~before.*", "-o",
                "-name", "*~after.*").text().isEmpty());
    }

    private static void restartInThisVersion(Lab lab) throws IOException {
        restart(lab, TestPaths.jar());
    }

    private static void restart(Lab lab, String jar) throws IOException {
        assertEquals(0, lab.stop());
        lab.install(jar);
        lab.start();
    }

    /// Creates a service with the secret, and returns its container.
    private static String create(Lab lab, String name) throws IOException {
        lab.docker("service", "create", "-d", "--name", name, "--secret",
                "source=key,uid=7,mode=0400", "--stop-grace-period", "0s", "busybox:lab", "sleep",
                "1d").ok();
        String[] list = {"docker", "ps", "-q", "--filter", "name=^" + name + ".1", "--filter",
                "label=com.docker.swarm.node.id=" + lab.nodeId()};
        Lab.await("the task runs", () -> !lab.with(list).text().isEmpty());
        return lab.with(list).text();
    }

    /// Returns the files with the secret that a container with the host's memory finds.
    private static List<String> exposed(Lab lab) throws IOException {
        return lab.with("docker", "run", "--rm", "--ipc=host", "--network=none", "busybox:lab",
                "sh", "-c", "grep -rls " + WORD + " /dev/shm || true").ok().lines();
    }

    /// For `docker cp` the engine mounts the file again.
    private static void assertHasSecret(Lab lab, String container) throws IOException {
        assertEquals(WORD, lab.with("docker", "exec", container, "cat", "/run/secrets/key").text());
        String copied = lab.with("sh", "-c", "docker cp " + container + ":/run/secrets/key - "
                + "| tar -t -v --numeric-owner").ok().text();
        assertTrue(copied.startsWith("-r-------- 7/0 "), copied);
    }
}
