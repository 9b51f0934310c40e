package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.cluster.PostgresSoak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// A PostgreSQL at a published port, and a client on this machine. Like the official image, this
/// one makes a new database if it finds an empty volume.
final class ExampleDatabase {
    /// Imports the files of [#pack] on a host.
    static final String IMPORT = "docker import postgres.tar postgres:lab";
    static final String CREATE = "swarm service create -d --name db --no-resolve-image "
            + "--user 999:999 --stop-signal SIGINT --stop-grace-period 5m -p 5432:5432 "
            + "--mount source=rows,target=/data postgres:lab /bin/sh /start";
    private static final int ROWS = 10_000;

    private final String programs;
    private final String address;
    private final Duration patience;
    /// The number of rows that the server has acknowledged.
    private long written;

    /// `address` is that of any node.
    ExampleDatabase(String address, Duration patience) throws IOException {
        this.programs = PostgresSoak.programs();
        this.address = address;
        this.patience = patience;
    }

    /// Returns an archive in `dir` with the files of the image.
    Path pack(Path dir) throws IOException {
        Path archive = dir.resolve("postgres.tar");
        CommandResult.run("sh", "-euc", PostgresSoak.IMAGE, "image", programs, dir.toString()).ok();
        CommandResult.run("tar", "-C", dir + "/image", "--numeric-owner", "-cf",
                archive.toString(), ".").ok();
        return archive;
    }

    void addRows() throws IOException {
        awaitAnswer();
        sql("CREATE TABLE IF NOT EXISTS rows (id bigint); INSERT INTO rows "
                + "SELECT generate_series(" + (written + 1) + ", " + (written + ROWS) + ")").ok();
        written += ROWS;
    }

    void checkRows() throws IOException {
        awaitAnswer();
        assertEquals("" + written, sql("SELECT count(DISTINCT id) FROM rows").ok().text());
    }

    private void awaitAnswer() throws IOException {
        Lab.await("the database answers", patience, () -> {
            boolean answers = sql("SELECT 1").status() == 0;
            Lab.pause(answers ? Duration.ZERO : patience.dividedBy(200));
            return answers;
        });
    }

    private CommandResult sql(String statement) throws IOException {
        return CommandResult.run(programs + "/psql", "-XAtc", statement,
                "user=postgres connect_timeout=30 host=" + address);
    }
}
