package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.cluster.PostgresSoak;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Types the guide's recipe for a lost host, with a real PostgreSQL and uploads, and then the one
/// that tears the swarm down. Needs Debian's package `postgresql`.
class LostHostSoak {
    static final String RESTORE = "LOST HOST";
    static final String TEAR_DOWN = "TEAR THE SWARM DOWN";
    /// The commands that make the backups, before the loss.
    private static final int BACKUPS = 2;
    private static final int COMMANDS_MAX = 8;
    private static final int LOST = 2;
    /// Adds the clients and a VOLUME to the files of [PostgresSoak#IMAGE], which has just run.
    private static final String SHOP_IMAGE = """
            for name in psql pg_dump pg_restore pg_isready; do
                cp "$bin/$name" bin
                cp -L --parents $(ldd "$bin/$name" | grep -o '[[:space:]]/[^ ]*') .
            done
            chmod -R a+rX bin lib*
            for engine; do
                tar -c --numeric-owner . | docker -H "$engine" import -c 'USER 999:999' \\
                    -c 'VOLUME /data' -c 'ENV PGHOST=/tmp' -c 'CMD ["/bin/sh", "/start"]' - shop:db
            done
            """;
    /// Takes the mounts of the database. A program notes each start at which it finds no upload.
    private static final String STACK = """
            services:
              db:
                image: shop:db
                volumes: [%s]
                stop_signal: SIGINT
                healthcheck: {test: pg_isready, interval: 1s, start_period: 60s}
              app: &app
                image: busybox:lab
                command: sh -c '[ -e /uploads/photo ] || touch /dev/shm/empty; exec sleep 1d'
                init: true
                volumes: ["uploads:/uploads"]
              worker: {<<: *app, command: sleep 1d}
              web: {<<: *app, command: sleep 2d, volumes: ["uploads:/uploads:ro"]}
            volumes: {rows: {}, uploads: {}}
            """;

    private TestCluster cluster;

    @ParameterizedTest @ValueSource(strings = {"'rows:/data'", ""})
    void siteIsRestoredInEightCommandsAndNeverServedEmpty(String mounts) throws IOException {
        String programs = PostgresSoak.programs();
        List<Recipe.Command> commands = Recipe.of(RESTORE).commands();
        List<Recipe.Command> restore = commands.subList(BACKUPS, commands.size());
        assertTrue(restore.size() <= COMMANDS_MAX, restore.toString());
        assertTrue(restore.stream().allMatch(command -> command.text().startsWith("swarm ")));
        try (TestCluster started = TestCluster.onEngines(3, 0)) {
            cluster = started;
            cluster.heartbeat("5s");
            deploy(programs, mounts);
            type(commands.subList(0, BACKUPS));
            cluster.node(LOST).kill();
            cluster.net().isolate(LOST);
            cluster.awaitStates(() -> new TreeMap<>(Map.of(LOST, "down")));
            for (Recipe.Command command : restore) {
                assertTrue(!isServed() || hasRows(), "served empty before " + command.text());
                type(List.of(command));
            }
            assertTrue(isServed() && hasRows());
            for (String service : List.of("app", "worker", "web")) {
                assertEquals("cat", sh("swarm exec shop_" + service + " cat /uploads/photo"));
            }
            assertEquals("", sh("swarm exec shop_app ls /dev/shm"));
            tearDown();
        }
    }

    private void deploy(String programs, String mounts) throws IOException {
        CommandResult.run("sh", "-euc", PostgresSoak.IMAGE + SHOP_IMAGE, "image", programs,
                cluster.node(0).dir().toString(), cluster.engine(1).host(),
                cluster.engine(LOST).host()).ok();
        Files.writeString(cluster.node(0).dir().resolve("shop.yml"), STACK.formatted(mounts));
        sh("""
                for node in node1 node2; do swarm node update --availability pause $node; done
                swarm stack deploy --resolve-image never -c shop.yml shop
                swarm service wait --timeout 2m --stack shop
                for node in node1 node2; do swarm node update --availability active $node; done
                swarm exec shop_db psql -c 'CREATE TABLE orders AS SELECT generate_series(1, 100)'
                swarm exec shop_app sh -c 'echo cat > /uploads/photo'
                """);
    }

    private void tearDown() throws IOException {
        assertFalse(cluster.engine(1).docker("volume", "ls", "-q").ok().text().isEmpty());
        type(Recipe.of(TEAR_DOWN).commands());
        for (int host = 0; host < LOST; host++) {
            assertEquals("", cluster.engine(host).docker("volume", "ls", "-q").ok().text());
        }
    }

    /// Returns whether the new home has a container of a service other than the database.
    private boolean isServed() throws IOException {
        return cluster.engine(1).docker("ps", "--format", "{{.Names}}").ok().lines().stream()
                .anyMatch(name -> name.matches("shop_(app|worker|web)\\..*"));
    }

    private boolean hasRows() throws IOException {
        return run(0, "swarm exec shop_db psql -Atc 'SELECT count(*) FROM orders'").text()
                .equals("100");
    }

    /// Types each command on those of its hosts that are not lost.
    private void type(List<Recipe.Command> commands) throws IOException {
        for (Recipe.Command command : commands) {
            for (int number : command.hosts().stream().filter(its -> its != LOST + 1).toList()) {
                if (command.onlyReads()) {
                    Lab.await(command.text() + " prints " + command.shown(),
                            () -> command.agreesWith(run(number - 1, command.text()).out()));
                } else {
                    CommandResult result = run(number - 1, command.text()).ok();
                    assertTrue(command.agreesWith(result.out() + result.err()), result.toString());
                }
            }
        }
    }

    private String sh(String script) throws IOException {
        return run(0, script).ok().text();
    }

    private CommandResult run(int host, String script) throws IOException {
        return cluster.node(host).shell("cd " + cluster.node(host).dir() + "\n"
                + "docker() { command docker -H " + cluster.engine(host).host() + " \"$@\"; }\n"
                + script.replace("xargs -r docker", "xargs -r docker -H "
                        + cluster.engine(host).host()));
    }
}
