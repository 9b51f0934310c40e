package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import swarm.core.engine.Container;
import swarm.io.engine.ProcessStat;

/// Finds out without the engine which containers have ended. A container runs while a process is
/// in its control group, whose path has the container's id with every runtime and cgroup driver.
///
/// The processes of some engines are hidden: the engine runs on another machine, or this daemon in
/// a container. Their containers count as ended if the engine refuses connections and has no
/// live-restore, because such an engine ends them when it stops or starts again.
///
/// Source: proc(5), /proc/PID/cgroup; Docker's manual, "Live restore".
final class ContainerProcesses {
    private static final Path PROCESSES = Path.of("/proc");

    /// Whether the process of a running container was ever found, and whether one was missed. A
    /// single miss proves little, because the process may just have ended. Set by any thread.
    private volatile boolean found;
    private volatile boolean missed;

    /// From the engine's last description, and whether it has refused a connection since. Set by
    /// any thread.
    private volatile boolean liveRestore;
    private volatile boolean refused;

    /// By container id, the main processes that inspections have shown. [#exited] drops old ones.
    private final Map<String, Long> pids = new ConcurrentHashMap<>();

    /// `local` is false for an engine on another machine.
    ContainerProcesses(boolean local) {
        missed = !local;
    }

    /// Learns from a running container whether the engine's processes are visible.
    void onInspected(Container container) {
        if (!found && container.alive()) {
            boolean there = groups(PROCESSES.resolve("" + container.pid()))
                    .contains(container.id());
            if (there) {
                found = true;
            } else {
                missed = true;
            }
        }
        if (found && container.alive()) {
            pids.put(container.id(), container.pid());
        }
    }

    /// Returns the containers that are listed as running although their process has ended. An
    /// engine whose log driver is blocked never completes such an exit, and sends no event for it.
    List<Container> exited(List<Container> listed) {
        TreeSet<String> ended = new TreeSet<>();
        pids.forEach((id, pid) -> {
            if (Files.notExists(PROCESSES.resolve("" + pid))) {
                ended.add(id);
            }
        });
        List<Container> exited = listed.stream()
                .filter(container -> container.alive() && ended.contains(container.id())).toList();
        exited.forEach(container -> ended.remove(container.id()));
        ended.forEach(pids::remove);
        return exited;
    }

    void onDescribed(boolean hasLiveRestore) {
        liveRestore = hasLiveRestore;
        refused = false;
    }

    boolean liveRestore() {
        return liveRestore;
    }

    void onRefused() {
        refused = true;
    }

    /// Returns those of the containers that do not run.
    List<String> ended(List<String> ids) throws IOException {
        if (ids.isEmpty() || missed && !found) {
            return refused && !liveRestore ? ids : List.of();
        }
        TreeSet<String> groups = new TreeSet<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            all.forEach(process -> groups.add(groups(process)));
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return ids.stream().filter(id -> groups.stream().noneMatch(its -> its.contains(id)))
                .toList();
    }

    /// Returns the control groups of a process; empty if it has ended.
    private static String groups(Path process) {
        try {
            return ProcessStat.parse(read(process.resolve("stat"))).alive()
                    ? read(process.resolve("cgroup")) : "";
        } catch (IOException ended) {
            return "";
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
