package swarm.io.disk;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/// Checks and deletes directories in places that other users can change.
public final class Directories {
    public static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    public static final Set<PosixFilePermission> ALL_READ =
            PosixFilePermissions.fromString("rwxr-xr-x");
    /// The deepest level that a deletion opens. Each level needs stack and file descriptors.
    private static final int DEPTH_MAX = 32;

    private Directories() { }

    /// Creates a directory and its missing parents, which all users may read whatever the umask.
    public static void createReadable(Path dir) throws IOException {
        if (!Files.isDirectory(dir)) {
            createReadable(dir.toAbsolutePath().getParent());
            Files.setPosixFilePermissions(Files.createDirectories(dir), ALL_READ);
        }
    }

    /// Returns the id of the user who owns a file. A link is not followed.
    public static int owner(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    /// Returns whether a file, and its target if it is a link, belong to this user or to root.
    /// In a place such as `/tmp` another user can take a name first.
    public static boolean isTrusted(Path path) throws IOException {
        return isTrusted(owner(path)) && isTrusted(owner(path.toRealPath()));
    }

    private static boolean isTrusted(int user) throws IOException {
        return user == 0 || user == owner(Path.of("/proc/self/."));
    }

    /// Refuses a file that is not trusted.
    public static void requireTrusted(Path path) throws IOException {
        if (!isTrusted(path)) {
            throw new IOException(path + " belongs to another user; remove it, or choose a place "
                    + "that other users cannot write");
        }
    }

    /// Deletes a file, or a directory with its content, if it exists. Follows no link, even if the
    /// tree changes during the walk: each name is resolved in a directory that is open already.
    public static void delete(Path tree) throws IOException {
        try (DirectoryStream<Path> parent =
                Files.newDirectoryStream(tree.toAbsolutePath().getParent())) {
            if (!(parent instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("cannot delete " + tree + ": this system lacks openat(2)");
            }
            boolean again = true;
            while (again) {
                again = delete(secure, tree.getFileName(), secure, 0);
            }
        } catch (DirectoryIteratorException unreadable) {
            throw unreadable.getCause();
        }
    }

    /// Deletes an entry of `parent`. Directories that lie too deep are moved to `top`, the tree's
    /// own directory. Returns whether any were moved, in which case `top` needs another pass.
    private static boolean delete(SecureDirectoryStream<Path> parent, Path name,
            SecureDirectoryStream<Path> top, int depth) throws IOException {
        boolean moved = false;
        try {
            if (!attributes(parent, name).isDirectory()) {
                parent.deleteFile(name);
                return false;
            }
            if (depth == DEPTH_MAX) {
                parent.move(name, top, Path.of(UUID.randomUUID().toString()));
                return true;
            }
            // With the dot, opening fails on a named pipe. NOFOLLOW_LINKS would wait for a writer.
            try (SecureDirectoryStream<Path> dir = parent.newDirectoryStream(name.resolve("."))) {
                if (!attributes(dir, Path.of(".")).fileKey()
                        .equals(attributes(parent, name).fileKey())) {
                    throw new IOException("cannot delete " + name + ": it was replaced");
                }
                for (Path entry : dir) {
                    moved |= delete(dir, entry.getFileName(), depth == 0 ? dir : top, depth + 1);
                }
            }
            if (depth > 0 || !moved) {
                parent.deleteDirectory(name);
            }
        } catch (NoSuchFileException gone) {
            // It never existed, or another thread has deleted it.
        }
        return moved;
    }

    private static BasicFileAttributes attributes(SecureDirectoryStream<Path> parent, Path name)
            throws IOException {
        return parent.getFileAttributeView(name, BasicFileAttributeView.class,
                LinkOption.NOFOLLOW_LINKS).readAttributes();
    }
}
