package swarm.io.engine;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import swarm.io.disk.Directories;
import swarm.runtime.Subprocess;

/// The tmpfs that the daemon mounts in its state directory, where containers do not see it. It is
/// mounted only while it has files, so a node that has left its swarm leaves no mount behind. The
/// mount belongs to the host, and outlasts the daemon.
///
/// Source: moby `createSecretsDir`, which mounts a tmpfs below Docker's data root.
final class PrivateTmpfs {
    /// The source in the table of mounts. A tmpfs with another one is the operator's.
    private static final String SOURCE = "swarm-secrets";
    private static final long TIMEOUT_S = 60;
    private static final int CAP_SYS_ADMIN = 21;
    private static final String CAPABILITIES = "CapEff:";

    private PrivateTmpfs() { }

    /// Returns whether this process can make a mount that the host's other programs see.
    static boolean canMount() {
        try (Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
            long capabilities = Long.parseUnsignedLong(status
                    .filter(line -> line.startsWith(CAPABILITIES)).findFirst().orElseThrow()
                    .substring(CAPABILITIES.length()).strip(), 16);
            return (capabilities >> CAP_SYS_ADMIN & 1) == 1
                    && Files.isSameFile(Path.of("/proc/self/ns/mnt"), Path.of("/proc/1/ns/mnt"));
        } catch (IOException denied) {
            return false;
        }
    }

    /// Returns whether a directory exists, and is on a tmpfs.
    static boolean isTmpfs(Path dir) throws IOException {
        return Files.isDirectory(dir) && Files.getFileStore(dir).type().equals("tmpfs");
    }

    /// Mounts the tmpfs on an existing directory, unless that is on one already.
    static void mount(Path dir) throws IOException {
        if (!isTmpfs(dir)) {
            Subprocess.run("", TIMEOUT_S, "mount", "-t", "tmpfs", "-o", "nodev,nosuid", SOURCE,
                    dir.toString())
                    .orFail("cannot mount a tmpfs for secrets and configs on " + dir);
            // As an option of the mount, the mode would show in containers, unlike in Docker.
            Files.setPosixFilePermissions(dir, Directories.OWNER_ONLY.value());
        }
    }

    /// Unmounts a directory if `mount` has mounted it, and it is empty.
    static void unmountIfEmpty(Path dir) throws IOException {
        try (Stream<Path> entries = Files.list(dir)) {
            if (entries.findAny().isPresent()) {
                return;
            }
        }
        FileStore store = Files.getFileStore(dir);
        if (store.name().equals(SOURCE)) {
            Subprocess.run("", TIMEOUT_S, "umount", "-l", dir.toString())
                    .orFail("cannot unmount " + dir);
        }
    }
}
