package swarm.io.engine.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.engine.Container;
import swarm.core.model.ContainerSpec;
import swarm.core.model.PortConfig;
import swarm.http.HttpReader;
import swarm.io.disk.Directories;
import swarm.io.engine.ProcessStat;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// A task of the process engine. All its state is in its directory: its description (`record`) and
/// the files of its script ([TaskScript]). The directory is created complete by a rename. It is
/// removed by a rename too, after which no script can start a program in it, and is deleted then.
///
/// Nothing is cached, so a restarted daemon finds everything in the directory. A recorded process
/// is accepted only if the boot, its id and its start time match.
final class ProcessContainer {
    /// The signal that kills a task.
    static final String KILL = "KILL";
    private static final String RECORD = "record";
    /// The file with the grace period in ns, if the task has its own.
    private static final String GRACE = "grace";
    private static final String NEW = "new-";
    private static final String GONE = "gone-";
    private static final String UNSEEN = "how the process ended was not seen";
    /// The exit code of a process whose end was not recorded.
    private static final long UNSEEN_CODE = 255;

    private final String id;
    /// The boot id of the machine.
    private final String boot;
    private final Spec spec;
    /// The current directory. Changed once, by `retire`.
    private volatile Path dir;

    /// The description of a task. `places` are the paths at which its program may be.
    record Spec(String name, SortedMap<String, String> labels, String program,
            List<String> places, String stopSignal, List<PortConfig> ports) { }

    /// The file `pid`: the task and its parent, each by id and start time, and the boot id.
    private record PidFile(long pid, String startTime, long parent, String parentStartTime,
            String boot) { }

    private ProcessContainer(Path dir, String boot, Spec spec) {
        this.id = dir.getFileName().toString();
        this.boot = boot;
        this.dir = dir;
        this.spec = spec;
    }

    /// Creates the directory of a new task.
    static ProcessContainer make(Path dir, String boot, Spec spec, String script,
            Optional<Long> graceNs) throws IOException {
        Path made = dir.resolveSibling(NEW + dir.getFileName());
        Files.createDirectory(made);
        Files.writeString(made.resolve("run"), script);
        Files.writeString(made.resolve(RECORD), RecordCodec.toJson(spec, JsonView.LOG).text());
        if (graceNs.isPresent()) {
            Files.writeString(made.resolve(GRACE), graceNs.get().toString());
        }
        Files.move(made, dir, StandardCopyOption.ATOMIC_MOVE);
        return new ProcessContainer(dir, boot, spec);
    }

    long graceNs() throws IOException {
        try {
            return Long.parseLong(Files.readString(dir.resolve(GRACE)));
        } catch (NoSuchFileException | NumberFormatException none) {
            return ContainerSpec.STOP_GRACE_NS;
        }
    }

    /// Returns the task of an existing directory. Absent if the directory belongs to no task, or if
    /// its daemon died while creating or removing it.
    static Optional<ProcessContainer> found(Path dir, String boot) throws IOException {
        String name = dir.getFileName().toString();
        if (name.startsWith(NEW) || name.startsWith(GONE)) {
            return Optional.empty();
        }
        try {
            byte[] saved = Files.readAllBytes(dir.resolve(RECORD));
            return Optional.of(new ProcessContainer(dir, boot,
                    RecordCodec.fromBytesLeniently(Spec.class, saved)));
        } catch (JsonException | NoSuchFileException torn) {
            return Optional.empty();
        }
    }

    /// Kills what may run in a directory that belongs to no task, and deletes it.
    static void sweep(Path dir, String boot) throws IOException {
        ProcessContainer task = new ProcessContainer(dir, boot, new Spec("", new TreeMap<>(), "",
                List.of(), "", List.of()));
        task.signal(KILL);
        task.delete();
    }

    String id() {
        return id;
    }

    Spec kept() {
        return spec;
    }

    /// Returns one of the task's files. Its output is in `out` and `err`.
    Path file(String name) {
        return dir.resolve(name);
    }

    /// Returns whether the directory still exists.
    boolean exists() {
        return Files.exists(dir);
    }

    /// Returns the task as a container. It counts as running until its parent has recorded
    /// how it ended, or has died.
    Container inspect() throws IOException {
        Optional<PidFile> recorded = recorded();
        if (recorded.isEmpty()) {
            return inspect(Container.State.CREATED, 0, 0, "");
        }
        PidFile process = recorded.get();
        long exitCode = exitCode();
        if (exitCode >= 0) {
            return inspect(Container.State.EXITED, 0, exitCode, "");
        }
        ProcessStat task = stat(process.pid(), process.startTime(), process.boot());
        boolean parent = stat(process.parent(), process.parentStartTime(), process.boot()).alive();
        if (task.alive() || parent) {
            return inspect(task.frozen() ? Container.State.PAUSED : Container.State.RUNNING,
                    process.pid(), 0, "");
        }
        exitCode = exitCode();
        return exitCode >= 0 ? inspect(Container.State.EXITED, 0, exitCode, "")
                : inspect(Container.State.EXITED, 0, UNSEEN_CODE, UNSEEN);
    }

    private Container inspect(Container.State state, long pid, long exitCode, String error) {
        return new Container(id, spec.name(), spec.labels(), state, pid, exitCode, false, error,
                Optional.empty(), pid > 0 ? spec.ports() : List.of());
    }

    /// Starts the script. It does not depend on the daemon, which may die at any time.
    Process run(Map<String, String> environment, boolean hasInput) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("setsid", "sh", file("run").toString())
                .redirectInput(hasInput ? ProcessBuilder.Redirect.PIPE
                        : ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(file("trouble").toFile());
        shell.environment().clear();
        shell.environment().put("PATH", environment.getOrDefault("PATH", "/usr/bin:/bin"));
        return shell.start();
    }

    /// Returns the error messages of the script's shell.
    String trouble() throws IOException {
        return read("trouble").orElse("").replace('\n', ' ');
    }

    /// Sends a signal, by name or number, to all processes of the task. Does nothing if
    /// the task is not running.
    void signal(String name) throws IOException {
        Optional<PidFile> recorded = recorded();
        if (recorded.isPresent() && inspect().alive()) {
            String plain = name.startsWith("SIG") ? name.substring(3) : name;
            Process shell = new ProcessBuilder("sh", "-c", "kill -s \"$1\" -- \"-$2\"", "kill",
                    plain, Long.toString(recorded.get().pid()))
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            try {
                shell.waitFor();
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }
    }

    /// Renames the directory, so that no program can be started in it.
    void retire() throws IOException {
        Path gone = dir.resolveSibling(GONE + id);
        if (!dir.equals(gone)) {
            Files.move(dir, gone, StandardCopyOption.ATOMIC_MOVE);
            dir = gone;
        }
    }

    /// Deletes the directory.
    void delete() throws IOException {
        Directories.delete(dir);
    }

    /// Reads the file `pid`. Absent before the start. A file that was damaged by a crash of the
    /// machine matches no process.
    private Optional<PidFile> recorded() throws IOException {
        Optional<String> text = read("pid");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String[] words = (text.get() + " 0 0 0 0 0").split(" ", -1);
        return Optional.of(new PidFile(HttpReader.number(words[0], 10), words[1],
                HttpReader.number(words[2], 10), words[3], words[4]));
    }

    /// Returns the exit code, or -1 if it is not recorded yet.
    private long exitCode() throws IOException {
        return HttpReader.number(read("exit").orElse(""), 10);
    }

    private Optional<String> read(String name) throws IOException {
        Path file = dir.resolve(name);
        return Files.exists(file) ? Optional.of(Files.readString(file).strip())
                : Optional.empty();
    }

    private ProcessStat stat(long pid, String startTime, String startedIn) {
        try {
            ProcessStat stat = ProcessStat.parse(Files.readString(Path.of("/proc/" + pid
                    + "/stat")));
            boolean same = stat.startTime().equals(startTime) && boot.equals(startedIn);
            return same ? stat : ProcessStat.NONE;
        } catch (IOException gone) {
            return ProcessStat.NONE;
        }
    }
}
