package e2e.engine;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Secrets on engines that cannot reach every path of the host.
class ConfinedEngineSoak {
    @TempDir Path programs;

    @Test
    void engineThatMapsUsersReadsSecrets() throws IOException {
        try (TestEngine engine = start("""
                mount -t tmpfs none /mnt
                echo daemon:231072:65536 >/mnt/ids
                mount --bind /mnt/ids /etc/subuid
                mount --bind /mnt/ids /etc/subgid
                chmod 711 "$(dirname "$2")"
                set -- "$@" --userns-remap daemon""");
                Lab lab = Lab.ofContainers(engine.host())) {
            deploy(lab);
            awaitSecret(lab);
        }
    }

    /// A snap has the host's `/dev`, but not its `/var/lib`.
    @Test
    void snapIsReportedAndWorksWithALink() throws IOException {
        try (TestEngine engine = start("mount -t tmpfs none /var/lib");
                Lab lab = Lab.ofContainers(engine.host())) {
            deploy(lab);
            Lab.await("the node says why", () -> lab.swarm("status").out().contains("snap"));
            Files.createSymbolicLink(lab.state().resolve("secrets"), Path.of("/dev/shm"));
            awaitSecret(lab);
        }
    }

    /// Starts an engine in a mount namespace that a script prepares.
    private TestEngine start(String script) throws IOException {
        CommandResult.run("mount", "--make-shared", "/var/lib/swarm-secrets").ok();
        Files.setAttribute(Files.writeString(programs.resolve("dockerd"), """
                #!/usr/bin/env -S unshare --mount --propagation slave sh -e
                %s
                PATH=${PATH#*:}
                exec dockerd "$@"
                """.formatted(script)), "unix:mode", 0700);
        return TestEngine.start(Map.of("SWARM_TEST_DOCKERD", programs.toString()));
    }

    private static void deploy(Lab lab) throws IOException {
        lab.start().init();
        lab.shell("echo the-word | docker -H " + lab.host() + " secret create key -").ok();
        lab.swarm("service", "create", "-d", "--name", "web", "--secret", "source=key,mode=0400",
                "--stop-grace-period", "0s", "busybox:lab", "tail", "-f", "/run/secrets/key").ok();
    }

    private static void awaitSecret(Lab lab) throws IOException {
        Lab.await("the task prints its secret",
                () -> lab.swarm("service", "logs", "web").out().contains("the-word"));
    }
}
