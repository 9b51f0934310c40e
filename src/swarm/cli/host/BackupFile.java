package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Set;
import swarm.io.disk.Backup;
import swarm.io.disk.FileDisk;

/// Writes a backup into a directory of the user's, where others may have files and links too.
///
/// An edge. The content goes to a new file with a random name, which is then renamed.
/// Invariants: a file with its final name is complete and durable. Nothing but a regular file of
/// that name is replaced, and no link of that name is followed.
final class BackupFile {
    private BackupFile() {
    }

    static void write(Path path, String passphrase, InputStream content) throws IOException {
        Path file = path.toAbsolutePath();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("it is " + (Files.isSymbolicLink(file) ? "a symbolic link"
                    : Files.isDirectory(file) ? "a directory" : "not a regular file")
                    + "; name a regular file, or `-` for standard output");
        }
        SecureRandom random = new SecureRandom();
        Path aside = file.resolveSibling(".backup-" + Long.toHexString(random.nextLong()) + ".tmp");
        FileChannel channel = FileChannel.open(aside,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                FileDisk.OWNER_ONLY);
        aside.toFile().deleteOnExit();
        try (channel) {
            Backup.write(Channels.newOutputStream(channel), passphrase, random, content);
            channel.force(false);
            FileDisk directory = new FileDisk(file.getParent());
            directory.rename(aside.getFileName().toString(), file.getFileName().toString());
            directory.syncDirectory();
        } finally {
            Files.deleteIfExists(aside);
        }
    }
}
