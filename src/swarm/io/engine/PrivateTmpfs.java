package swarm.io.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import swarm.runtime.Subprocess;

/// The tmpfs that the daemon mounts for secrets and configs. It is not below `/dev` or `/run`,
/// which containers often mount, and not in the state directory, which operators copy and remove.
/// It is mounted only while it has files. The mount belongs to the host, and outlasts the daemon.
///
/// Source: moby `createSecretsDir`, which mounts a tmpfs below Docker's data root.
final class PrivateTmpfs {
    /// The source in the table of mounts. A tmpfs with another one is the operator's.
    private static final String SOURCE = "swarm-secrets";
    private static final Path MOUNT_POINTS = Path.of("/var/lib", SOURCE);
    /// The mapped root of an engine with `userns-remap` must reach its own directories.
    private static final int SEARCHABLE = 0711;
    private static final long TIMEOUT_S = 60;
    private static final int CAP_SYS_ADMIN = 21;
    private static final String CAPABILITIES = "CapEff:";

    private PrivateTmpfs() { }

    /// Returns the mount point for the daemon with this absolute state directory.
    static Path mountPoint(Path state) {
        return MOUNT_POINTS.resolve(state.normalize().toString().substring(1).replace('/', '-'));
    }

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

    /// Returns whether a daemon has mounted its tmpfs on a directory.
    static boolean isMounted(Path dir) throws IOException {
        return Files.isDirectory(dir) && Files.getFileStore(dir).name().equals(SOURCE);
    }

    /// Mounts the tmpfs on an existing directory, unless that is on one already.
    static void mount(Path dir) throws IOException {
        if (!isTmpfs(dir)) {
            Subprocess.run("", TIMEOUT_S, "mount", "-t", "tmpfs", "-o", "nodev,nosuid", SOURCE,
                    dir.toString())
                    .orFail("cannot mount a tmpfs for secrets and configs on " + dir);
            // As an option of the mount, the mode would show in containers, unlike in Docker.
            Files.setAttribute(dir, "unix:mode", SEARCHABLE);
            Files.setAttribute(MOUNT_POINTS, "unix:mode", SEARCHABLE);
        }
    }

    /// Unmounts a directory if `mount` has mounted it, and it is empty.
    static void unmountIfEmpty(Path dir) throws IOException {
        try (Stream<Path> entries = Files.list(dir)) {
            if (entries.findAny().isEmpty()) {
                unmount(dir);
            }
        }
    }

    /// Unmounts a directory if `mount` has mounted it. Containers keep the files that they have.
    static void unmount(Path dir) throws IOException {
        if (isMounted(dir)) {
            Subprocess.run("", TIMEOUT_S, "umount", "-l", dir.toString())
                    .orFail("cannot unmount " + dir);
        }
    }
}
