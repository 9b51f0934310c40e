package bench;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import run.TestPaths;

/// The duration of a command: `node ls` by docker and by our jar on the same socket, compared
/// with the minimum for a JVM; then that of the first `init`.
final class CommandLine {
    private CommandLine() {
    }

    static String run() throws IOException {
        Path hello = hello();
        try (Installation installed = Installation.make();
                Lab lab = Lab.ofContainers(TestEngine.address()).start()) {
            lab.init();
            String jar = TestPaths.jar();
            return new Comparison("node ls", "ms", 30).run(List.of(
                    Variant.timed("docker node ls", () -> lab.docker("node", "ls").ok()),
                    Variant.timed("java -jar swarm.jar node ls",
                            () -> lab.with(Lab.java(), "-jar", jar, "node", "ls").ok()),
                    Variant.timed("swarm node ls, installed",
                            () -> lab.with(installed.program(), "node", "ls").ok()),
                    Variant.timed("swarm version, installed",
                            () -> lab.with(installed.program(), "version").ok()),
                    Variant.timed("java -jar hello.jar",
                            () -> CommandResult.run(Lab.java(), "-jar", hello.toString()).ok())));
        } finally {
            TempDirectory.remove(hello.getParent());
        }
    }

    /// Makes a jar whose only class prints one line.
    private static Path hello() throws IOException {
        Path dir = Files.createTempDirectory("hello");
        Files.writeString(dir.resolve("Hello.java"), "public class Hello { public static void main("
                + "String[] a) { System.out.println(\"hello\"); } }\n");
        String bin = Path.of(Lab.java()).getParent().toString();
        CommandResult.run(bin + "/javac", "-d", dir.toString(), dir + "/Hello.java").ok();
        CommandResult.run(bin + "/jar", "--create", "--file", dir
                + "/hello.jar", "--main-class", "Hello",
                "-C", dir.toString(), "Hello.class").ok();
        return dir.resolve("hello.jar");
    }
}
