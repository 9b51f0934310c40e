package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import swarm.cli.command.CommandException;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.Hints;
import swarm.io.disk.Directories;

/// Unpacks the installer that the jar carries, and runs it with the streams of this process.
///
/// An edge. The installer is `src/install/install.sh`, which makes all decisions. If this process
/// is stopped, it stops the installer and waits until that has cleaned up.
final class Installer {
    /// The folder of the jar that has `src/install` and `man`.
    private static final String CARRIED = "META-INF/install/";

    private Installer() {
    }

    /// Runs `install` or `uninstall`, and returns the exit status.
    static int run(String verb, GlobalFlags global, Hints hints) throws CommandException {
        if (global.remote()) {
            throw CommandException.of("cannot " + verb + " swarm at " + global.text("host")
                    + "; run the command on that machine");
        }
        try {
            Path jar = Path.of(System.getProperty("java.class.path")).toRealPath();
            Path dir = Files.createTempDirectory("swarm-install");
            try {
                unpack(jar, dir);
                ProcessBuilder script = new ProcessBuilder("sh",
                        dir.resolve("src/install/install.sh").toString(), verb).inheritIO();
                script.environment().put("JAR", jar.toString());
                script.environment().put("SUDO_PROGRAM", hints.sudoProgram());
                addSettings(script.environment(), global);
                return await(script.start(), dir);
            } finally {
                delete(dir);
            }
        } catch (IOException failed) {
            throw CommandException.of("unpack the installer into "
                    + System.getProperty("java.io.tmpdir"), failed);
        }
    }

    /// Returns the text of a script in `src/install`.
    static String script(String name) throws IOException {
        try (InputStream in =
                ClassLoader.getSystemResourceAsStream(CARRIED + "src/install/" + name)) {
            if (in == null) {
                throw new IOException("the jar lacks " + name + "; build it with `make`");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void unpack(Path jar, Path dir) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith(CARRIED) && !entry.isDirectory()) {
                    Path file = dir.resolve(entry.getName().substring(CARRIED.length()));
                    Files.createDirectories(file.getParent());
                    try (InputStream content = zip.getInputStream(entry)) {
                        Files.copy(content, file);
                    }
                }
            }
        }
    }

    /// Adds this Java, the daemon's flags for it, and each global option as its variable.
    private static void addSettings(Map<String, String> variables, GlobalFlags global) {
        variables.put("JAVA", System.getProperty("java.home") + "/bin/java");
        variables.put("DAEMON_FLAGS", String.join(" ", JvmFlags.DAEMON));
        List<String> words = global.daemonFlags();
        for (int at = 0; at < words.size(); at += 2) {
            String name = words.get(at).substring("--".length()).replace('-', '_');
            variables.put("SWARM_" + name.toUpperCase(Locale.ROOT), words.get(at + 1));
        }
    }

    private static int await(Process script, Path dir) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            script.destroy();
            script.onExit().join();
            delete(dir);
        }));
        return script.onExit().join().exitValue();
    }

    /// The command's thread and the hook may both call this.
    private static synchronized void delete(Path dir) {
        try {
            Directories.delete(dir);
        } catch (IOException left) {
            System.err.println("Warning: cannot remove " + dir + ": " + left.getMessage());
        }
    }
}
