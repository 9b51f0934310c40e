package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// A client that was written against `swarm.json` and `swarm.http` of a release runs with this jar.
class OldClientSlow {
    @Test
    void wallOfTheLastReleaseShowsTheSwarm() throws IOException {
        assertWallShowsTheSwarm(ReleasedJar.LAST);
    }

    static void assertWallShowsTheSwarm(String commit) throws IOException {
        String source = ReleasedJar.source(commit, "examples/Wall.java");
        try (Lab lab = Lab.ofProcesses().start("--engine", "none")) {
            String address = "127.0.0.1:" + Lab.freePort();
            lab.swarm("init", "--advertise-addr", address, "--listen-addr", address).ok();
            lab.swarm("service", "create", "-d", "--name", "web", "x").ok();
            Lab.await("there is a task", () ->
                    !lab.swarm("service", "ps", "-q", "web").ok().text().isEmpty());
            Path out = lab.dir().resolve("wall.out");
            ProcessBuilder builder = new ProcessBuilder(Lab.java(), "-XX:TieredStopAtLevel=1",
                    "-cp", TestPaths.jar(),
                    Files.writeString(lab.dir().resolve("Wall.java"), source).toString());
            builder.environment().put("SWARM_HOST", lab.host());
            Process wall = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
            try {
                Lab.await("the address is printed", () ->
                        !wall.isAlive() || Files.readString(out).matches("http:.*\n"));
                assertTrue(wall.isAlive(), Files.readString(out));
                try (InputStream in = URI.create(Files.readString(out).strip()).toURL()
                        .openStream()) {
                    String page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                    assertTrue(page.contains("\"name\":\"web.1\""), page);
                }
            } finally {
                CommandResult.await(wall.destroyForcibly(), Lab.PATIENCE_S);
            }
        }
    }
}
