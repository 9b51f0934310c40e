package swarm.node;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import swarm.io.disk.Directories;

/// The files that a command has replaced and deleted in a state directory, in the kernel's order.
/// The first of these writes, applied to a copy from before, give the directory after a crash.
record RecordedWrites(Path state, List<Write> writes) {
    private static final String LAST = "end-of-recording";

    /// `content` is that at the end of the command; empty if the file is gone by then.
    record Write(String name, boolean deletes, byte[] content) {
        @Override public String toString() {
            return (deletes ? "-" : "+") + name;
        }
    }

    static RecordedWrites of(Path state, Runnable command)
            throws IOException, InterruptedException {
        List<Write> writes = new ArrayList<>();
        try (WatchService watcher = state.getFileSystem().newWatchService()) {
            state.register(watcher, ENTRY_CREATE, ENTRY_DELETE);
            command.run();
            Files.createFile(state.resolve(LAST));
            while (writes.stream().noneMatch(write -> write.name.equals(LAST))) {
                WatchKey key = watcher.poll(Lab.PATIENCE_S, TimeUnit.SECONDS);
                for (WatchEvent<?> event : key.pollEvents()) {
                    Path file = state.resolve((Path) event.context());
                    writes.add(new Write(event.context().toString(), event.kind() == ENTRY_DELETE,
                            Files.exists(file) ? Files.readAllBytes(file) : new byte[0]));
                }
                key.reset();
            }
        }
        writes.removeIf(write -> write.name.equals(LAST) || write.name.endsWith(".tmp"));
        return new RecordedWrites(state, writes);
    }

    /// Gives the directory the files of `before`, and the first `count` writes. The file `format`
    /// keeps its inode, or else the directory would count as a copy.
    void crashAfter(int count, Path before) throws IOException {
        try (Stream<Path> files = Files.list(state)) {
            for (Path file : files.filter(each -> !each.endsWith("format")).toList()) {
                Directories.delete(file);
            }
        }
        copy(before, state);
        for (Write write : writes.subList(0, count)) {
            Path file = state.resolve(write.name);
            if (write.deletes) {
                Directories.delete(file);
            } else if (write.content.length > 0 || !Files.exists(file)) {
                // A file whose new content is unknown keeps its old one.
                Files.write(file, write.content);
            }
        }
    }

    /// Copies the directory of a stopped node. A file that exists is overwritten in place.
    static Path copy(Path from, Path to) throws IOException {
        CommandResult.run("cp", "-aT", from.toString(), to.toString()).ok();
        return to;
    }
}
