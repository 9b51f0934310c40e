package e2e.net;

import static e2e.net.ClientsSlow.docker;
import static e2e.net.ClientsSlow.finds;
import static e2e.net.ClientsSlow.manager;
import static e2e.net.ClientsSlow.web;
import static e2e.net.ClientsSlow.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Docker Compose on the swarm of `ClientsSlow`.
class ComposeSoak {
    private static final String COMPOSE = """
            services:
              db:
                image: busybox:lab
                command: sleep 100000
                init: true
                networks: {default: {}, front: {}, fixed: {ipv4_address: 10.60.0.%d}}
            networks: {front: {external: true}, fixed: {external: true}}
            """;

    @BeforeAll static void formSwarm() throws IOException {
        ClientsSlow.formSwarm();
    }

    @AfterAll static void close() throws IOException {
        ClientsSlow.close();
    }

    /// Debian 12 has only the first version of Compose, which does not compare networks.
    @Test void composeKeepsUnchangedContainers(@TempDir Path files) throws IOException {
        Path program = TestEngine.fetched("sid", "docker-compose").resolve("docker-compose");
        Files.createSymbolicLink(Files.createDirectory(files.resolve("cli-plugins"))
                .resolve(program.getFileName()), program);
        String compose = "--config " + files + " compose -p app -f " + files.resolve("c.yml");
        docker(manager, "network create -d overlay --attachable --subnet 10.60.0.0/24 fixed");
        for (Lab node : List.of(manager, worker)) {
            Files.writeString(files.resolve("c.yml"), COMPOSE.formatted(node == manager ? 8 : 9));
            docker(node, compose + " up -d");
            docker(node, compose + " up -d --force-recreate");
            String id = docker(node, compose + " ps -q");
            docker(node, compose + " up -d");
            assertEquals(id, docker(node, compose + " ps -q"));
            Lab.await("names work", () -> finds(node, id, "tasks.web")
                    && finds(manager, web(), "db"));
            docker(node, compose + " down");
        }
    }
}
