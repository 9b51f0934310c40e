package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.Ids;
import swarm.core.model.Mount;
import swarm.core.model.Volume;
import swarm.http.Request;
import swarm.json.Json;
import swarm.runtime.BlockingCalls;

/// The volumes that this node has made for a move, until a task starts on them. Each has the id of
/// the move's task as a label, and a file in `dir` has the state of them all:
///
/// ```text
/// file         the volumes                 they are
/// ID.partial   may lack files              deleted, unless they are being written
/// ID.whole     have all files, on disk     reported as unused: the move may have been undone
/// none         were started on             the user's, like any other
/// ```
///
/// The file has a line for each [StagedCopy] of a path. It is deleted with the partial volumes, and
/// published when they are whole. A further directory has an empty file for each of the
/// [UnstartedCopies].
///
/// Invariants: the file is durable before the first volume exists. A partial volume is not
/// reported, and no container starts on it. No other is deleted, because a container that is not a
/// task may have written to it. A file is used because a label cannot change, and a prune would
/// remove a container or a further volume.
final class FetchedVolumes {
    static final String UNFINISHED = "some of its data is an unfinished copy of `swarm service "
            + "move`, which is still being written or cannot be removed";
    private static final String PARTIAL = ".partial";
    private static final String WHOLE = ".whole";

    private final EngineFiles files;
    private final DockerApi api;
    private final Path dir;
    private final Path unstarted;
    private final Runnable onChange;
    /// The tasks whose partial volumes a thread writes or deletes. No other touches them.
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();

    /// `onChange` is called when volumes change their state, for which the engine has no event.
    FetchedVolumes(EngineFiles files, Path dir, Runnable onChange) {
        this.files = files;
        this.api = files.api;
        this.dir = dir;
        this.unstarted = dir.resolveSibling("unstarted");
        this.onChange = onChange;
    }

    /// Returns whether the caller now has a task's partial volumes to itself.
    boolean claim(String task) {
        return claimed.add(task);
    }

    void release(String task) {
        claimed.remove(task);
    }

    boolean isPartial(Json.Obj volume) {
        return has(taskOf(volume), PARTIAL);
    }

    boolean isWhole(String task) {
        return has(task, WHOLE);
    }

    /// Returns whether a volume exists, and was made for a move.
    boolean isCopy(String name) throws IOException {
        return VolumeHolder.volume(api, name).filter(its -> !taskOf(its).isEmpty()).isPresent();
    }

    boolean isUnstarted(String name) {
        return name.matches("\\w[\\w.-]*") && Files.exists(unstarted.resolve(name));
    }

    void addUnstarted(String name) throws IOException {
        Files.write(Files.createDirectories(unstarted).resolve(name), new byte[0]);
        force(unstarted);
    }

    void onStarted(String container) throws IOException {
        for (String name : Files.exists(unstarted) ? volumesIn(container) : List.<String>of()) {
            removeUnstarted(name);
        }
    }

    void removeUnstarted(String name) throws IOException {
        if (isUnstarted(name)) {
            Files.deleteIfExists(unstarted.resolve(name));
        }
    }

    /// Creates a volume that counts as partial. The caller has the claim.
    Json.Obj create(String task, String name, SortedMap<String, String> labels) throws IOException {
        append(task, "");
        Json.Obj all = Json.obj();
        for (String key : labels.keySet()) {
            all = all.with(key, labels.get(key));
        }
        Json.Obj made = api.post(VolumeHolder.SLOW, "/volumes/create", Json.obj().with("Name", name)
                .with("Labels", all.with(VolumeHolder.LABEL, task))).expect(201).object("Name");
        requireOwn(task, name);
        return made;
    }

    /// Records the partial copy of a path, before it exists. The caller has the claim.
    void add(String task, StagedCopy copy) throws IOException {
        append(task, Json.arr(List.of(copy.stage().toString(), copy.target().toString())).text()
                + "\n");
    }

    private void append(String task, String text) throws IOException {
        Files.createDirectories(dir);
        Files.writeString(file(task, PARTIAL), text, StandardOpenOption.CREATE,
                StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        force(dir);
        force(dir.getParent());
    }

    /// Returns a task's copies of paths that are neither published nor deleted. A line that a crash
    /// has cut short has none.
    List<StagedCopy> staged(String task) throws IOException {
        Path file = file(task, isWhole(task) ? WHOLE : PARTIAL);
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return BlockingCalls.run("staged-copies", () -> lines.stream()
                .map(line -> Json.parseOrNull(line.getBytes(StandardCharsets.UTF_8)).asArr())
                .filter(paths -> !paths.isEmpty()).map(paths -> new StagedCopy(
                        Path.of(paths.getFirst().asStr()), Path.of(paths.getLast().asStr())))
                .filter(StagedCopy::exists).toList());
    }

    /// Throws unless the volume is the one that was created for the task.
    void requireOwn(String task, String name) throws IOException {
        if (!VolumeHolder.volume(api, name).map(FetchedVolumes::taskOf).equals(Optional.of(task))) {
            throw new IOException("another program has made or removed the volume meanwhile");
        }
    }

    /// Records that all data of a task is on the disk, and publishes its paths. The caller has the
    /// claim.
    void complete(String task) throws IOException {
        if (has(task, PARTIAL)) {
            Files.move(file(task, PARTIAL), file(task, WHOLE), StandardCopyOption.ATOMIC_MOVE);
            force(dir);
            onChange.run();
        }
        for (StagedCopy copy : staged(task)) {
            BlockingCalls.run("publish", () -> {
                copy.publish();
                return copy;
            });
        }
    }

    /// Deletes the volumes of a task if they are partial. The caller has the claim.
    void discard(String task) throws IOException {
        if (has(task, PARTIAL)) {
            for (String name : volumesOf(task)) {
                remove(name);
            }
            for (StagedCopy copy : staged(task)) {
                copy.delete();
            }
            Files.delete(file(task, PARTIAL));
        }
    }

    /// Removes a volume, with the holders and the ended tasks that would prevent it.
    void remove(String name) throws IOException {
        for (Json.Obj user : VolumeHolder.users(api, name, true)) {
            Json.Obj labels = user.obj("Labels");
            if (labels.find(VolumeHolder.LABEL).isPresent()
                    || user.texts("Names").contains("/" + labels.str(Container.TASK_NAME))) {
                api.call(VolumeHolder.SLOW, "DELETE", "/containers/" + user.str("Id"));
            }
        }
        api.call(VolumeHolder.SLOW, "DELETE", "/volumes/" + Request.escaped(name)).expect(204, 404);
    }

    /// Returns a list of volumes without the partial ones. Also deletes what a crash or a failure
    /// has left.
    EngineAnswer finishedOf(EngineAnswer listed) throws IOException {
        if (!(listed instanceof EngineAnswer.Volumes(var all))) {
            return listed;
        }
        files.sweep();
        TreeMap<String, Volume.Driver> finished = new TreeMap<>(all);
        for (String task : tasks()) {
            for (String name : volumesOf(task)) {
                if (isWhole(task)) {
                    finished.computeIfPresent(name, (_, driver) -> driver.withUnused(true));
                } else {
                    finished.remove(name);
                }
            }
            sweep(task);
        }
        return new EngineAnswer.Volumes(finished);
    }

    /// Deletes the partial volumes among the mounts of a new container. Returns the refusal of that
    /// container if one is left.
    Optional<EngineAnswer> clearFor(List<Mount> mounts) throws IOException {
        for (String task : tasksWith(mounts.stream()
                .map(mount -> mount.hostPath().orElse(mount.source())).toList())) {
            sweep(task);
            if (isUnfinished(task)) {
                return Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, UNFINISHED));
            }
        }
        return Optional.empty();
    }

    /// Makes the copies that a container is about to start on the user's. Returns false if one of
    /// them is partial.
    boolean adopt(String container) throws IOException {
        if (tasks().isEmpty()) {
            return true;
        }
        List<String> tasks = tasksWith(volumesIn(container));
        for (String task : tasks) {
            if (isUnfinished(task)) {
                return false;
            }
        }
        for (String task : tasks) {
            Files.deleteIfExists(file(task, WHOLE));
            force(dir);
            onChange.run();
        }
        return true;
    }

    private List<String> volumesIn(String container) throws IOException {
        return api.ask("/containers/" + Request.escaped(container) + "/json").expect(200, 404)
                .found().asObj().arr("Mounts").stream().map(mount -> mount.asObj().str("Name"))
                .toList();
    }

    private boolean isUnfinished(String task) throws IOException {
        return has(task, PARTIAL) || !staged(task).isEmpty();
    }

    private void sweep(String task) {
        if (!claim(task)) {
            return;
        }
        try {
            discard(task);
            complete(task);
            if (volumesOf(task).isEmpty()) {
                Files.deleteIfExists(file(task, WHOLE));
            }
        } catch (IOException stays) {
            // The file stays too, so the volumes are not used, and the next list tries again.
        } finally {
            release(task);
        }
    }

    private List<String> tasksWith(List<String> volumes) throws IOException {
        TreeMap<String, Boolean> found = new TreeMap<>();
        for (String task : volumes.isEmpty() ? List.<String>of() : tasks()) {
            boolean hasPath = staged(task).stream().map(copy -> copy.target().toString())
                    .anyMatch(path -> volumes.stream().anyMatch(name -> Mount.isIn(name, path)));
            found.put(task, hasPath || volumesOf(task).stream().anyMatch(volumes::contains));
        }
        return found.keySet().stream().filter(found::get).toList();
    }

    private List<String> tasks() throws IOException {
        if (!Files.isDirectory(dir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString().split("\\.")[0])
                    .filter(Ids::isId).toList();
        }
    }

    private List<String> volumesOf(String task) throws IOException {
        String filters =
                Json.obj().with("label", Json.arr(List.of(VolumeHolder.LABEL + "=" + task))).text();
        return api.call(VolumeHolder.SLOW, "GET", "/volumes?filters=" + Request.escaped(filters))
                .expect(200).json().asObj().arr("Volumes").stream().map(Json::asObj)
                .filter(volume -> taskOf(volume).equals(task)).map(volume -> volume.str("Name"))
                .toList();
    }

    private static String taskOf(Json.Obj volume) {
        return volume.obj("Labels").str(VolumeHolder.LABEL);
    }

    private boolean has(String task, String state) {
        return Ids.isId(task) && Files.exists(file(task, state));
    }

    private Path file(String task, String state) {
        return dir.resolve(task + state);
    }

    private static void force(Path directory) throws IOException {
        try (FileChannel entries = FileChannel.open(directory)) {
            entries.force(true);
        }
    }
}
