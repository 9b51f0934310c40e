package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import swarm.json.Json;
import swarm.runtime.BlockingCalls;

/// Keeps the daemon's socket working in the tasks that mount it, such as a reverse proxy.
///
/// A bind mount holds on to the socket's file. A daemon that restarts creates a new file, so the
/// task is left with a deleted one at which nothing listens. [SharedSocket] avoids that for new
/// tasks. For the others, this class mounts the present socket over the deleted one, and reports
/// the containers in which that fails.
public final class SocketMounts {
    /// The fields of a line in /proc/PID/mountinfo. (proc_pid_mountinfo(5))
    private static final int ROOT = 3;
    private static final int MOUNT_POINT = 4;
    /// How long an inspection waits for a mount, whose place may be below a file share that hangs.
    private static final long REMOUNT_MS = 5_000;

    private final Path socket;
    private final BlockingCalls<Long, Boolean> remounts = new BlockingCalls<>("remount");
    /// The names of the running containers with a deleted socket. Guarded by this.
    private final TreeSet<String> broken = new TreeSet<>();
    /// Receives the cause of a problem, or an empty text at its end. Absent before the node is in a
    /// swarm. Guarded by this.
    private Optional<Consumer<String>> listener = Optional.empty();

    SocketMounts(Path socket) {
        this.socket = socket;
    }

    /// Begins the reports for a new membership.
    public synchronized void reportTo(Consumer<String> next) {
        listener = Optional.of(next);
        broken.clear();
    }

    /// Takes the engine's description of a container. A new daemon inspects all of its tasks.
    void onInspected(Json.Obj container) throws IOException {
        long pid = container.obj("State").num("Pid");
        onChecked(container.str("Name").replace("/", ""), !mountsSocket(container)
                || remounts.await(pid, REMOUNT_MS, () -> remount(pid)).orElse(false));
    }

    private synchronized void onChecked(String name, boolean works) {
        boolean changed = works ? broken.remove(name) : broken.add(name);
        if (changed) {
            report();
        }
    }

    /// Drops the containers that were removed without a last inspection.
    synchronized void onListed(List<String> names) {
        boolean changed = broken.retainAll(names);
        if (changed) {
            report();
        }
    }

    private boolean mountsSocket(Json.Obj container) {
        return container.arr("Mounts").stream()
                .anyMatch(mount -> mount.asObj().str("Source").equals(socket.toString()));
    }

    /// Replaces each deleted socket of a process. Returns whether that has worked.
    private boolean remount(long pid) {
        for (String mountPoint : deletedSockets(pid)) {
            if (!ContainerMount.replace(pid, mountPoint, socket)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the mount points at which a process has a deleted socket; none if it has ended.
    private List<String> deletedSockets(long pid) {
        String deleted = "/" + socket.getFileName() + "//deleted";
        try {
            byte[] mounts = Files.readAllBytes(Path.of("/proc/" + pid + "/mountinfo"));
            return new String(mounts, StandardCharsets.UTF_8).lines().map(line -> line.split(" "))
                    .filter(fields -> fields[ROOT].endsWith(deleted))
                    .map(fields -> fields[MOUNT_POINT].translateEscapes()).toList();
        } catch (IOException ended) {
            return List.of();
        }
    }

    private void report() {
        String cause = broken.isEmpty() ? "" : "cannot give the restarted daemon's socket to "
                + String.join(", ", broken) + ": that needs root and Linux 5.2";
        listener.ifPresent(present -> present.accept(cause));
    }
}
