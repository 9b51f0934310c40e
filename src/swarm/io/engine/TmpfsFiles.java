package swarm.io.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall.ContainerFile;
import swarm.io.disk.Directories;

/// Stores the secrets and configs of containers as files on a tmpfs, so that they are never written
/// to a disk. Each container has its own directory, named after it. The directory is deleted once
/// the container has ended, because containers are never started twice.
///
/// Every user can create names on that tmpfs, but cannot replace those of others. So a directory's
/// name cannot be guessed, and entries of other users are ignored.
public final class TmpfsFiles {
    private static final Path MEMORY = Path.of("/dev/shm");
    /// Prefix of the directories of all engines.
    private static final String ALL = "swarm-";
    /// Separates the container's name from the rest of the directory's name. Container
    /// names cannot contain it.
    private static final String MARK = "~";

    private final Path memory;
    /// Prefix of this engine's directories.
    private final String ours;
    /// The directories of containers that are being created.
    private final Set<Path> making = new ConcurrentSkipListSet<>();

    /// Creates the store of the engine whose other files are in `home`.
    public TmpfsFiles(Path home) {
        this(home, MEMORY);
    }

    /// Creates a store that keeps its directories in `memory`.
    public TmpfsFiles(Path home, Path memory) {
        this.memory = memory;
        ours = ALL + UUID.nameUUIDFromBytes(home.toAbsolutePath().toString()
                .getBytes(StandardCharsets.UTF_8)) + MARK;
    }

    /// Writes a container's files below a new directory and returns the directory. Only the
    /// container's root can enter it. It is kept at least until `made` is called.
    public Path write(String container, List<ContainerFile> files, FileAccess access)
            throws IOException {
        if (files.isEmpty()) {
            return memory;
        }
        if (!Files.isDirectory(memory) || !Files.getFileStore(memory).type().equals("tmpfs")) {
            throw new IOException("secrets and configs are kept in memory only, and " + memory
                    + " is no tmpfs");
        }
        Path dir = memory.resolve(ours + container + MARK + UUID.randomUUID());
        making.add(dir);
        try {
            Files.createDirectory(dir, Directories.OWNER_ONLY);
            for (ContainerFile file : files) {
                Path path = at(dir, file);
                Files.createDirectories(path.getParent());
                Files.write(path, file.data());
                own(path, "group", access.rootGroup(), file.gid());
                own(path, "user", access.rootUser(), file.uid());
                Files.setAttribute(path, "unix:mode", Math.toIntExact(file.mode()));
            }
            // Last, because the new owner could put links in the way of the writes above.
            own(dir, "user", access.rootUser(), "");
            return dir;
        } catch (IOException refused) {
            made(dir);
            throw refused;
        } catch (InvalidPathException unmappable) {
            made(dir);
            throw new IOException("the daemon's locale lacks characters of the file name "
                    + unmappable.getInput() + "; start it with LC_ALL=C.UTF-8", unmappable);
        }
    }

    /// Returns whether an engine's message is about one of these files.
    public static boolean named(String message) {
        return message.contains(MEMORY.resolve(ALL).toString());
    }

    /// Returns the path of a file below the container's directory.
    public static Path at(Path dir, ContainerFile file) {
        return dir.resolve(Path.of("/").relativize(Path.of(file.path()).normalize()));
    }

    /// Called when the container was created, or could not be. Its directory
    /// may be deleted from now on.
    public void made(Path dir) {
        making.remove(dir);
    }

    /// Returns the directories of containers that were created and may have ended.
    public List<Path> old(FileAccess access) throws IOException {
        List<Path> old = new ArrayList<>();
        if (Files.isDirectory(memory)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(memory, ours + "*")) {
                for (Path entry : all) {
                    if (isOurs(entry, access)) {
                        old.add(entry);
                    }
                }
            }
        }
        old.removeAll(making);
        return old;
    }

    private static boolean isOurs(Path entry, FileAccess access) {
        try {
            return (Directories.owner(entry) == access.rootUser() || Directories.isTrusted(entry))
                    && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException gone) {
            return false;
        }
    }

    /// Deletes the directories of a container that is being removed, if its users are not mapped.
    public void delete(String container) throws IOException {
        for (Path dir : old(FileAccess.SAME)) {
            if (dir.getFileName().toString().startsWith(ours + container + MARK)) {
                Directories.delete(dir);
            }
        }
    }

    /// Deletes the directories of containers that have ended. The list of containers must be newer
    /// than the list of directories.
    public static void sweep(List<Path> old, List<Container> containers) {
        TreeSet<String> needed = new TreeSet<>(containers.stream().filter(container ->
                container.alive() || container.state() == Container.State.CREATED)
                .map(Container::name).toList());
        for (Path dir : old) {
            try {
                if (!needed.contains(dir.getFileName().toString().split(MARK, -1)[1])) {
                    Directories.delete(dir);
                }
            } catch (IOException changed) {
                // The next sweep tries again. One directory must not fail the engine's calls.
            }
        }
    }

    /// Sets a file's user or group to the given id inside the container. `root` is the id on this
    /// machine of the container's id 0. For root (0 or empty) the file stays owned by the daemon's
    /// user; root in the container can read it anyway.
    private static void own(Path file, String kind, int root, String id) throws IOException {
        if (!id.matches("[0-9]{0,9}")) {
            throw new IOException("found \"" + id + "\" as the owner of a secret or config, "
                    + "expected the number of a user or group");
        }
        int owner = root + (id.isEmpty() ? 0 : Integer.parseInt(id));
        if (owner == 0) {
            return;
        }
        try {
            Files.setAttribute(file, kind.equals("user") ? "unix:uid" : "unix:gid", owner);
        } catch (FileSystemException refused) {
            throw new IOException("cannot give a secret or config to " + kind + " " + owner
                    + ": the swarm daemon is not root; leave out its uid and gid", refused);
        }
    }
}
