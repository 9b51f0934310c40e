package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import swarm.core.model.ResolverSettings;
import swarm.json.Json;
import swarm.runtime.Cache;

/// Gives the swarm's name server to containers that were created without it, or on a network that
/// they have left. The engine's API cannot change a container's servers, so a gateway becomes the
/// first line of its `resolv.conf`. For names that the swarm's server refuses, the container asks
/// the engine, as before.
///
/// The engine writes the file again at each start, some milliseconds before the container's first
/// process runs. A thread watches for that. It waits until the file names the engine's resolver,
/// because engines do not complete a file that somebody else has changed.
final class ResolverFiles implements AutoCloseable {
    private static final Path FILE = Path.of("resolv.conf");
    private static final String HEAD = "# The name server of the swarm's networks:\nnameserver ";
    /// A container can write to its file; a larger one is not the engine's.
    private static final int BYTES_MAX = 64 << 10;
    /// More containers than one node has.
    private static final int CREATED_MAX = 10_000;

    private final DockerApi api;
    /// By container id.
    private final Cache<String, Created> created = new Cache<>(CREATED_MAX);
    /// The gateway for each watched directory of a container. Guarded by this, as all below.
    private final Map<WatchKey, String> gateways = new HashMap<>();
    /// Empty until the first container needs it.
    private Optional<WatchService> watcher = Optional.empty();

    /// What a container has from its creation on: its directory, and its own name servers.
    private record Created(Path directory, List<String> servers) { }

    ResolverFiles(DockerApi api) {
        this.api = api;
    }

    /// Has a container ask one of the gateways of its overlay networks from now on. Does nothing if
    /// this process cannot change the engine's files.
    void set(String container, List<String> gateways) throws IOException {
        Optional<Created> found = api.endpoint.unix() ? created(container) : Optional.empty();
        if (found.isPresent()) {
            boolean served = found.get().servers().stream().anyMatch(gateways::contains);
            String gateway = served || gateways.isEmpty() ? "" : gateways.getFirst();
            watch(found.get().directory(), gateway);
            write(found.get().directory(), gateway);
        }
    }

    private Optional<Created> created(String container) throws IOException {
        Optional<Created> known = created.find(container);
        if (known.isPresent()) {
            return known;
        }
        Json.Obj found = api.ask("/containers/" + container + "/json").found().asObj();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        // `ResolvConfPath` is empty before the first start, and may be a file of the user's.
        Path directory = Path.of(api.ask("/info").object("DockerRootDir").str("DockerRootDir"),
                "containers", container);
        return Optional.of(created.put(container, new Created(directory,
                found.obj("HostConfig").texts("Dns"))));
    }

    private synchronized void watch(Path directory, String gateway) {
        if (gateway.isEmpty() && watcher.isEmpty()) {
            return;
        }
        try {
            if (watcher.isEmpty()) {
                WatchService made = directory.getFileSystem().newWatchService();
                watcher = Optional.of(made);
                Thread.ofVirtual().name("resolver-files").start(() -> follow(made));
            }
            WatchKey key = directory.register(watcher.get(), StandardWatchEventKinds.ENTRY_MODIFY);
            gateways.put(key, gateway);
            if (gateway.isEmpty()) {
                gateways.remove(key);
                key.cancel();
            }
        } catch (IOException | ClosedWatchServiceException unwatched) {
            // Each list of the agent still corrects the file.
            return;
        }
    }

    private void follow(WatchService changes) {
        try {
            while (true) {
                onChange(changes.take());
            }
        } catch (InterruptedException | ClosedWatchServiceException closed) {
            return;
        }
    }

    private synchronized void onChange(WatchKey key) {
        // The container's log is in the same directory. An overflow has no context.
        boolean changed = key.pollEvents().stream().map(WatchEvent::context)
                .anyMatch(name -> name == null || FILE.equals(name));
        if (!key.reset()) {
            gateways.remove(key);
        } else if (changed) {
            write((Path) key.watchable(), gateways.getOrDefault(key, ""));
        }
    }

    /// Changes the file in place, because the container has it mounted.
    private synchronized void write(Path directory, String gateway) {
        try (FileChannel file = FileChannel.open(directory.resolve(FILE), StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
            file.read(bytes);
            String text =
                    new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
            String wanted = withGateway(text, gateway);
            if (bytes.hasRemaining() && !wanted.equals(text)) {
                file.write(ByteBuffer.wrap(wanted.getBytes(StandardCharsets.ISO_8859_1)), 0);
                file.truncate(wanted.length());
            }
        } catch (IOException missingOrForbidden) {
            return;
        }
    }

    private static String withGateway(String text, String gateway) {
        String engines = text.replaceFirst("^" + HEAD + ".*\n", "");
        return gateway.isEmpty() || !engines.contains("nameserver " + ResolverSettings.ENGINE)
                ? engines : HEAD + gateway + "\n" + engines;
    }

    @Override public synchronized void close() {
        try {
            if (watcher.isPresent()) {
                watcher.get().close();
            }
        } catch (IOException e) {
            gateways.clear();
        }
    }
}
