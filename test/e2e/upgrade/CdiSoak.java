package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A task has its CDI device, or fails with the cause. The device is `/dev/zero` by another name.
final class CdiSoak {
    private static final String LABEL = "-l swarm.devices=";
    private static final String CARD = "example.org/card=all";
    private static final String SPEC = """
            {"cdiVersion": "0.5.0", "kind": "example.org/card", "devices": [{"name": "all",
             "containerEdits": {"deviceNodes": [{"path": "/dev/card", "hostPath": "/dev/zero"}]}}]}
            """;

    @Test void taskHasItsDeviceOrFails(@TempDir Path dir) throws IOException {
        Path config = Files.writeString(dir.resolve("daemon.conf"), "{}");
        Files.writeString(dir.resolve("card.json"), SPEC);
        try (TestEngine engine = TestEngine.start(Map.of("SWARM_TEST_DOCKERD", "trixie",
                        "ENGINE_FLAGS", "--config-file=" + config));
                Lab lab = Lab.ofContainers(engine.host());
                Lab old = Lab.ofContainers(engine.host())) {
            lab.start().init();
            awaitTask(lab, "off", LABEL + CARD, "has no CDI");
            Files.writeString(config,
                    "{\"features\": {\"cdi\": true}, \"cdi-spec-dirs\": [\"" + dir + "\"]}");
            engine.restart();
            awaitTask(lab, "on", LABEL + CARD + ",/dev/null:/dev/other", "Running");
            assertEquals("\0\0", engine.docker("exec", engine.container("on"), "head", "-qc2",
                    "/dev/card", "/dev/other").ok().out());
            awaitTask(lab, "unknown", LABEL + "example.org/card=7", "card=7");

            old.install(ReleasedJar.of(ReleasedJar.LAST));
            String addr = "127.0.0.2:" + Lab.freePort();
            old.start().swarm("join", "--advertise-addr", addr, "--listen-addr", addr, "--token",
                    lab.docker("swarm", "join-token", "-q", "worker").ok().text(), lab.docker(
                    "node", "inspect", "-f", "{{.ManagerStatus.Addr}}", "self").ok().text()).ok();
            String onWorker = LABEL + CARD + " --constraint node.role==worker";
            awaitTask(lab, "old", onWorker, "Running");
        }
    }

    /// Creates a service, and waits until its task's state or error has the expected text.
    private static void awaitTask(Lab lab, String name, String flags, String expected)
            throws IOException {
        lab.docker(("service create -d --no-resolve-image --restart-condition none --name " + name
                + " " + flags + " busybox:lab sleep 1000").split(" ")).ok();
        Lab.await(name + " shows " + expected, () -> lab.docker("service", "ps", "--no-trunc",
                "--format", "{{.CurrentState}} {{.Error}}", name).ok().out().contains(expected));
    }
}
