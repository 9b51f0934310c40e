package swarm.io.engine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// Deletes the directories in which engines keep the files of a container.
public final class Directories {
    private Directories() { }

    /// Deletes a directory with its content.
    public static void delete(Path dir) throws IOException {
        try (DirectoryStream<Path> inside = Files.newDirectoryStream(dir)) {
            for (Path each : inside) {
                if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
                    delete(each);
                } else {
                    Files.deleteIfExists(each);
                }
            }
        }
        Files.deleteIfExists(dir);
    }
}
