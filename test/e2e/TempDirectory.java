package e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Directories that belong to one test alone, under TMPDIR if it is set.
///
/// A TMPDIR that is too long is ignored, because the path of a socket holds at most 107 bytes.
public final class TempDirectory {
    private static final int BASE_CHARS_MAX = 60;

    private TempDirectory() { }

    /// Creates an empty directory whose name has this prefix.
    public static Path make(String prefix) throws IOException {
        String named = System.getenv().getOrDefault("TMPDIR", "");
        boolean fits = !named.isEmpty() && named.length() < BASE_CHARS_MAX;
        return Files.createTempDirectory(Path.of(fits ? named : "/tmp").toAbsolutePath(), prefix);
    }

    /// Removes a directory and everything in it, also the tmpfs that version 0.8.0 has left there.
    public static void remove(Path dir) throws IOException {
        for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
            if (mount.startsWith("swarm-secrets " + dir + "/")) {
                CommandResult.run("umount", "-l", mount.split(" ")[1]).ok();
            }
        }
        try (Stream<Path> files = Files.walk(dir)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.deleteIfExists(file);
            }
        }
    }
}
