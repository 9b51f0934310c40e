package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;
import swarm.core.model.Cluster;
import swarm.io.disk.StateDir;

/// A join writes its files in the order of the table in swarm-state(5).
class JoinFilesSlow {
    private static final Path PAGE = TestPaths.dir().resolveSibling("man/swarm-state.5.md");

    @Test void workerAndManagerWriteTheFilesOfTheManual(@TempDir Path dir)
            throws IOException, InterruptedException {
        try (LoopbackNode first = new LoopbackNode(dir.resolve("first")).init()) {
            Cluster.JoinTokens tokens = first.cluster().joinTokens();
            assertEquals(listed("worker"), written(dir.resolve("worker"), first, tokens.worker()));
            assertEquals(listed("manager"),
                    written(dir.resolve("manager"), first, tokens.manager()));
        }
    }

    private static List<String> listed(String role) throws IOException {
        return Pattern.compile("(?m)^\\| (?:both|" + role + ") \\| `?([\\w.]+)/?`? \\|")
                .matcher(Files.readString(PAGE)).results().map(row -> row.group(1)).toList();
    }

    /// Returns the names that appear in the state directory, up to that of the membership. A file
    /// that is replaced appears again.
    private static List<String> written(Path state, LoopbackNode manager, String token)
            throws IOException, InterruptedException {
        try (LoopbackNode node = new LoopbackNode(state);
                WatchService watcher = state.getFileSystem().newWatchService()) {
            state.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
            node.perform(node.joining(manager, token));
            List<String> names = new ArrayList<>();
            while (!names.contains(StateDir.NODE)) {
                WatchKey key = watcher.poll(Lab.PATIENCE_S, TimeUnit.SECONDS);
                key.pollEvents().forEach(event -> names.add(String.valueOf(event.context())));
                key.reset();
            }
            names.removeIf(name -> name.endsWith(".tmp"));
            return names.subList(0, names.indexOf(StateDir.NODE) + 1);
        }
    }
}
