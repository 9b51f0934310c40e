package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import swarm.json.Json;

/// Gives the daemon's socket to the tasks that have mounted that of an earlier daemon, because they
/// cannot have the link of [SharedSocket]. Reports the tasks for which that fails.
public final class SocketMounts {
    /// The fields of a line in /proc/PID/mountinfo. (proc_pid_mountinfo(5))
    private static final int SOURCE = 3;
    private static final int PLACE = 4;

    private final Path socket;
    /// The names of the running containers with a dead socket. Guarded by this.
    private final TreeSet<String> lost = new TreeSet<>();
    /// Takes the problem, or an empty text. Set with each membership; guarded by this.
    private Consumer<String> problem = _ -> { };

    SocketMounts(Path socket) {
        this.socket = socket;
    }

    public synchronized void reportTo(Consumer<String> listener) {
        problem = listener;
        lost.clear();
    }

    /// Takes the engine's description of a container. A new daemon inspects all of its tasks.
    synchronized void onInspected(Json.Obj container) {
        long pid = container.obj("State").num("Pid");
        boolean mounts = container.arr("Mounts").stream()
                .anyMatch(mount -> mount.asObj().str("Source").equals(socket.toString()));
        boolean works = !mounts || deadPlaces(pid).stream()
                .allMatch(place -> ContainerMount.replace(pid, place, socket));
        String name = container.str("Name").replace("/", "");
        if (works ? lost.remove(name) : lost.add(name)) {
            report();
        }
    }

    /// Drops the containers that were removed without a last inspection.
    synchronized void onListed(List<String> names) {
        if (lost.retainAll(names)) {
            report();
        }
    }

    private void report() {
        problem.accept(lost.isEmpty() ? "" : "cannot give the restarted daemon's socket to "
                + String.join(", ", lost) + ": that needs root and Linux 5.2");
    }

    /// Returns the places at which a process has a deleted socket; none if it has ended.
    private List<String> deadPlaces(long pid) {
        try {
            return new String(Files.readAllBytes(Path.of("/proc/" + pid + "/mountinfo")),
                    StandardCharsets.UTF_8).lines().map(line -> line.split(" "))
                    .filter(its -> its[SOURCE].endsWith("/" + socket.getFileName() + "//deleted"))
                    .map(its -> its[PLACE].translateEscapes()).toList();
        } catch (IOException ended) {
            return List.of();
        }
    }
}
