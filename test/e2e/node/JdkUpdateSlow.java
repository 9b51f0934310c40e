package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// A daemon keeps working when a package manager changes its JDK. The daemon is started without
/// the launchers' flags, and has done nothing before the change.
class JdkUpdateSlow {
    @Test
    void daemonWorksAfterAllFilesOfItsJdkWereReplaced() throws IOException {
        assertWorksAfter("""
                find jdk -type f > files
                while read -r file; do
                    echo 'exit 1' > new; chmod +x new; mv -f new "$file"
                done < files
                """);
    }

    static void assertWorksAfter(String change) throws IOException {
        try (Lab lab = Lab.ofProcesses(); Lab other = Lab.ofProcesses()) {
            lab.startProgram(List.of(copyJdk(lab), "-XX:TieredStopAtLevel=1", "-jar",
                    TestPaths.jar(), "daemon"));
            lab.shell("cd \"$TMPDIR\"\n" + change).ok();

            lab.init();
            lab.swarm("service", "create", "-d", "--name", "web", "x", "sh", "-c",
                    "echo hello; sleep 1d").ok();
            Lab.await("the daemon has started a program",
                    () -> lab.swarm("service", "logs", "web").out().contains("hello"));
            join(other.start(), lab);
            lab.swarm("update", "--autolock").ok();
            lab.swarm("ca", "--rotate", "--detach").ok();
            assertTrue(Files.readString(Path.of("/proc/" + lab.pid() + "/maps"))
                    .contains("libsyslookup.so"), "the daemon can call the C library");
            lab.swarm("leave", "--force").ok();
            assertEquals(0, lab.stop());
            assertFalse(lab.logText().contains("\tat "), lab.logText());
        }
    }

    /// Copies the JDK with the targets of its links, and returns the copy's `java`.
    private static String copyJdk(Lab lab) throws IOException {
        Path copy = Files.createDirectory(lab.dir().resolve("jdk"));
        CommandResult.run("sh", "-euc", """
                cd "$0"
                find -L bin/java conf lib -type f ! -name src.zip ! -name 'classes_*' \\
                    -exec cp --parents -t "$1" {} +
                """, System.getProperty("java.home"), copy.toString()).ok();
        return copy.resolve("bin/java").toString();
    }

    private static void join(Lab worker, Lab manager) throws IOException {
        String own = "127.0.0.2:" + Lab.freePort();
        String token = manager.swarm("join-token", "-q", "worker").ok().text();
        String addr = manager.swarm("node", "inspect", "-f", "{{.ManagerStatus.Addr}}", "self")
                .ok().text();
        worker.swarm("join", "--advertise-addr", own, "--listen-addr", own, "--token", token, addr)
                .ok();
    }
}
