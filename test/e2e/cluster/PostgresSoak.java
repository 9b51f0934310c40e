package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// A real PostgreSQL under pgbench keeps every acknowledged row while its node fails in several
/// ways. Like the official image, this one makes a new database if it finds an empty volume.
///
/// Needs Debian's package `postgresql`, from whose files the image is made.
public class PostgresSoak {
    private static final Duration AWAY = Duration.ofSeconds(10);
    /// The number of further rows that show that the database works again.
    private static final int PROGRESS_ROWS = 20;
    /// Takes the folder of the programs, a folder to work in, and the engines.
    public static final String IMAGE = """
            bin=$1; mkdir "$2/image"; cd "$2/image"; shift 2
            mkdir -p bin etc tmp data
            cp "$(command -v busybox)" bin/sh
            cp -L --parents "$bin/postgres" "$bin/initdb" "$bin"/../lib/plpgsql.so \\
                "$bin"/../lib/dict_snowball.so /usr/share/zoneinfo/UTC \\
                $(ldd "$bin/postgres" "$bin/initdb" | grep -o '[[:space:]]/[^ ]*' | sort -u) .
            cp -r --parents /usr/share/postgresql .
            echo 'postgres:x:999:999::/data:/bin/sh' > etc/passwd
            cat > start <<END
            if [ ! -e /data/PG_VERSION ]; then
                $bin/initdb --auth trust --locale C /data
                echo 'host all all all trust' >> /data/pg_hba.conf
            fi
            exec $bin/postgres -D /data -h 0.0.0.0 -k /tmp -c jit=off
            END
            chmod -R a+rX .; chmod 1777 tmp; chmod 700 data; chown 999:999 data
            for engine; do
                tar -c --numeric-owner . | docker -H "$engine" import -c 'USER 999:999' \\
                    -c 'CMD ["/bin/sh", "/start"]' - postgres:lab
            done
            """;
    /// pgbench runs the last line only once the server has acknowledged the row.
    private static final String INSERT = """
            \\set id random(1, 4000000000000000000)
            INSERT INTO acknowledged VALUES (:id);
            \\shell echo :id >> %s
            """;

    private TestCluster cluster;
    private String programs;
    /// The ids of the acknowledged rows, one a line.
    private Path acknowledged;

    @Test void everyAcknowledgedRowSurvives() throws IOException {
        programs = programs();
        try (TestCluster started = TestCluster.onEngines(1, 2)) {
            cluster = started;
            // A task that is placed without regard to its data goes to the lower id.
            int home = cluster.id(1).compareTo(cluster.id(2)) > 0 ? 1 : 2;
            createDatabase(3 - home);
            Process load = startLoad();
            try {
                survive(home);
            } finally {
                List<ProcessHandle> children = load.descendants().toList();
                load.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    /// Returns the folder of PostgreSQL's programs.
    public static String programs() throws IOException {
        String found = CommandResult.run("sh", "-c",
                "ls /usr/lib/postgresql/*/bin/pgbench | tail -n 1").text().replace("/pgbench", "");
        TestEngine.need(!found.isEmpty(), "the image is made of Debian's package postgresql");
        return found;
    }

    private void survive(int home) throws IOException {
        String first = checkRows(home);

        cluster.net().isolate(home);
        awaitDown(home);
        Lab.pause(AWAY);
        String tasks = swarm("service", "ps", "--no-trunc", "db");
        cluster.net().heal(home);
        assertEquals(first, checkRows(home), "after a cut");
        assertTrue(tasks.contains("waiting for data on node" + (home + 1) + " (volume rows)"),
                tasks);

        cluster.node(home).stop();
        Lab.pause(AWAY);
        cluster.start(home);
        assertEquals(first, checkRows(home), "after a restart of the daemon");

        cluster.node(home).kill();
        cluster.engine(home).docker("kill", first).ok();
        awaitDown(home);
        cluster.engine(home).crash();
        cluster.start(home);
        String rebooted = checkRows(home);
        assertNotEquals(first, rebooted);

        swarm("service", "update", "--force", "--no-resolve-image", "db");
        assertNotEquals(rebooted, checkRows(home));
    }

    private void createDatabase(int spare) throws IOException {
        CommandResult.run("sh", "-euc", IMAGE, "image", programs, cluster.node(0).dir().toString(),
                cluster.engine(1).host(), cluster.engine(2).host()).ok();
        swarm("node", "update", "--availability", "pause", cluster.id(spare));
        cluster.node(0).docker("service", "create", "-d", "--name", "db", "--no-resolve-image",
                "--network", "host", "--constraint", "node.role==worker", "--stop-signal", "SIGINT",
                "--mount", "source=rows,target=/data", "postgres:lab").ok();
        Lab.await("the database answers", () -> sql("SELECT 1").status() == 0);
        swarm("node", "update", "--availability", "active", cluster.id(spare));
        sql("CREATE TABLE acknowledged (id bigint PRIMARY KEY)").ok();
        CommandResult.run(Map.of(), client(programs + "/pgbench", "-i", "-q")).ok();
    }

    /// Runs pgbench again whenever it has lost its connections.
    private Process startLoad() throws IOException {
        Path dir = cluster.node(0).dir();
        acknowledged = Files.createFile(dir.resolve("acknowledged"));
        Path script = Files.writeString(dir.resolve("insert.sql"), INSERT.formatted(acknowledged));
        return new ProcessBuilder(client("sh", "-c", "while :; do \"$@\"; sleep 0.2; done", "load",
                programs + "/pgbench", "-n", "-c", "4", "-R", "100", "-T", "3600",
                "-b", "tpcb-like", "-f", script.toString())).redirectErrorStream(true)
                .redirectOutput(dir.resolve("pgbench.log").toFile()).start();
    }

    /// Waits until rows are written again, checks that none is lost and that no other node has the
    /// volume, and returns the id of the database's container.
    private String checkRows(int home) throws IOException {
        cluster.awaitStates(TreeMap::new);
        Lab.await("the database answers", () -> sql("SELECT 1").status() == 0);
        assertEquals("", cluster.engine(3 - home).docker("volume", "ls", "-q").ok().text());
        int before = Files.readAllLines(acknowledged).size();
        Lab.await("more rows are acknowledged",
                () -> Files.readAllLines(acknowledged).size() > before + PROGRESS_ROWS);
        TreeSet<String> lost = new TreeSet<>(Files.readAllLines(acknowledged));
        sql("SELECT id FROM acknowledged").ok().lines().forEach(lost::remove);
        assertEquals(new TreeSet<>(), lost);
        return cluster.engine(home).container("db");
    }

    private void awaitDown(int node) throws IOException {
        cluster.awaitStates(() -> new TreeMap<>(Map.of(node, "down")));
    }

    private String swarm(String... args) throws IOException {
        return cluster.node(0).swarm(args).ok().out();
    }

    private CommandResult sql(String statement) throws IOException {
        return CommandResult.run(Map.of(), client(programs + "/psql", "-XAtc", statement));
    }

    /// Returns a command on the manager's host that finds the database on either worker.
    private List<String> client(String... command) {
        List<String> all = new ArrayList<>(cluster.net().on(0));
        all.addAll(List.of("env", "PGUSER=postgres", "PGCONNECT_TIMEOUT=2",
                "PGHOST=" + cluster.net().address(1) + "," + cluster.net().address(2)));
        all.addAll(List.of(command));
        return all;
    }
}
