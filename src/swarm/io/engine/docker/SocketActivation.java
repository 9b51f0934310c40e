package swarm.io.engine.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.runtime.Time;

/// Finds out without a connection whether an engine serves its unix socket. With socket activation
/// systemd has the socket too, and keeps it when the engine is stopped. Any connection would then
/// start the engine again, against the will of the operator who has stopped it.
///
/// Source: systemd.socket(5); proc(5), /proc/net/unix and /proc/PID/fd.
final class SocketActivation {
    private static final Path PROCESSES = Path.of("/proc");
    private static final String SERVICE_MANAGER = "systemd";
    /// In /proc/net/unix: the fields of a line, and the flag of a socket that accepts connections.
    private static final int FLAGS = 3;
    private static final int INODE = 6;
    private static final int PATH = 7;
    private static final String ACCEPTS = "00010000";
    /// How often all processes are searched while none serves the socket.
    private static final long LOOK_MS = 1_000;

    private final Path socket;
    /// The socket among the open files of the engine's process, as last found. Guarded by this,
    /// like all fields below.
    private Optional<Path> served = Optional.empty();
    /// The target of that link.
    private String link = "";
    /// The result of the last search, and its time in monotonic ms.
    private boolean idle;
    private long lookedAt = Time.now() - LOOK_MS;

    SocketActivation(Path socket) {
        this.socket = socket;
    }

    /// Returns whether only systemd has the socket. Returns false if this user cannot find it out.
    synchronized boolean idle() {
        if (served.filter(this::isOpen).isEmpty()
                && (served.isPresent() || Time.now() - lookedAt >= LOOK_MS)) {
            served = Optional.empty();
            idle = false;
            try {
                search();
            } catch (IOException hidden) {
                idle = false;
            }
            lookedAt = Time.now();
        }
        return idle;
    }

    private void search() throws IOException {
        Optional<String> inode = inode();
        if (inode.isEmpty()) {
            return;
        }
        link = "socket:[" + inode.get() + "]";
        for (Path process : list(PROCESSES)) {
            Optional<Path> file = process.getFileName().toString().matches("[0-9]+")
                    ? list(process.resolve("fd")).stream().filter(this::isOpen).findFirst()
                    : Optional.empty();
            if (file.isPresent() && !Files.readString(process.resolve("comm")).strip()
                    .equals(SERVICE_MANAGER)) {
                served = file;
                idle = false;
                return;
            }
            idle |= file.isPresent();
        }
    }

    private Optional<String> inode() throws IOException {
        List<String> names = List.of(socket.toString(), socket.toRealPath().toString());
        for (String line : Files.readAllLines(PROCESSES.resolve("net/unix"),
                StandardCharsets.ISO_8859_1)) {
            String[] fields = line.strip().split(" +", PATH + 1);
            if (fields.length > PATH && fields[FLAGS].equals(ACCEPTS)
                    && names.contains(fields[PATH])) {
                return Optional.of(fields[INODE]);
            }
        }
        return Optional.empty();
    }

    private boolean isOpen(Path file) {
        try {
            return Files.readSymbolicLink(file).toString().equals(link);
        } catch (IOException closed) {
            return false;
        }
    }

    /// Returns the files of a directory; none if its process has ended.
    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (NoSuchFileException | UncheckedIOException ended) {
            return List.of();
        }
    }
}
