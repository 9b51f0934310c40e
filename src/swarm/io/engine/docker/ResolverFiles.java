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
import swarm.core.model.Problem;
import swarm.core.model.ResolverSettings;
import swarm.json.Json;
import swarm.runtime.BlockingCalls;
import swarm.runtime.Cache;

/// Gives the swarm's name server to containers whose engine does not ask it for them. The engine's
/// API cannot change a container's servers, so a gateway is added to its `resolv.conf`:
///
/// - As the first server, if a user's container was created without it, or on a network that it has
///   left. For names that the swarm's server refuses, the container asks the engine.
/// - As the last server, if a container is only on internal networks, on an engine before 26.1.3.
///   Some of these fail all names that they do not know, and the version does not tell which:
///   Debian 12 has added that to 20.10.24. (moby issue 47822)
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
    /// The API version of Docker 27.
    private static final int ALWAYS_FORWARDS = 46;
    /// The older versions that do so too.
    private static final String MENDED = "26\\.1\\.[3-9].*";

    private final DockerApi api;
    private final NetworkIds networkIds;
    /// By container id.
    private final Cache<String, Created> created = new Cache<>(CREATED_MAX);
    /// By the watched directory of a container. Guarded by this, as all below.
    private final Map<WatchKey, Addition> additions = new HashMap<>();
    /// Empty until the first container needs it.
    private Optional<WatchService> watcher = Optional.empty();

    /// What a container has from its creation on: its directory, and its own name servers.
    private record Created(Path directory, List<String> servers) {
        Optional<String> serverAmong(List<String> gateways) {
            return servers.stream().filter(gateways::contains).findFirst();
        }
    }

    /// The lines that are put before and after the engine's.
    private record Addition(String before, String after) {
        static final Addition NONE = new Addition("", "");

        static Addition first(String gateway) {
            return new Addition(HEAD + gateway + "\n", "");
        }

        static Addition last(String gateway) {
            return new Addition("", HEAD + gateway + "\n");
        }

        String applyTo(String text) {
            String engines = text.replaceFirst(HEAD + ".*\n", "");
            return engines.contains("nameserver " + ResolverSettings.ENGINE)
                    ? before + engines + after : engines;
        }
    }

    ResolverFiles(DockerApi api, NetworkIds networkIds) {
        this.api = api;
        this.networkIds = networkIds;
    }

    /// Has a user's container ask a gateway of its overlay networks from now on. The container is
    /// as listed or inspected. Does nothing if this process cannot change the engine's files.
    void adjust(Json.Obj container) throws IOException {
        List<String> gateways = gateways(container);
        Optional<Created> found = created(container.str("Id"));
        if (found.isEmpty()) {
            return;
        }
        if (gateways.isEmpty() || found.get().serverAmong(gateways).isPresent()) {
            setLastServer(container, found.get());
        } else {
            Addition first = Addition.first(gateways.getFirst());
            change(found.get().directory(), first, first);
        }
    }

    /// Like [#adjust] for a task, which has a gateway among its servers if the node answers there.
    void adjustTask(Json.Obj container) throws IOException {
        boolean needed = List.of("created", "running").contains(status(container))
                && mayNotForward(container);
        Optional<Created> found = needed ? created(container.str("Id")) : Optional.empty();
        if (found.isPresent() && found.get().serverAmong(gateways(container)).isPresent()) {
            setLastServer(container, found.get());
        }
    }

    /// Returns advice for an inspected container that needs the last server. It does not help a
    /// program that has the engine's resolver in its own settings.
    Optional<Problem> advice(Json.Obj container) throws IOException {
        if (!mayNotForward(container)) {
            return Optional.empty();
        }
        Problem problem = Problem.Kind.ENGINE_WARNING.of("it is only on internal networks, where "
                + "this engine may resolve no service at " + ResolverSettings.ENGINE + ".");
        return gateways(container).stream()
                .filter(container.obj("HostConfig").texts("Dns")::contains).findFirst()
                .map(gateway -> problem.withRemedy("If its program asks only that address, as "
                        + "nginx may, let it ask " + gateway + ", or install Docker 26.1.3 or "
                        + "later."));
    }

    /// A running container is not watched for this, because each line of its log would be an event.
    private void setLastServer(Json.Obj container, Created found) throws IOException {
        Addition last = !mayNotForward(container) ? Addition.NONE
                : found.serverAmong(gateways(container)).map(Addition::last).orElse(Addition.NONE);
        change(found.directory(), last, status(container).equals("running") ? Addition.NONE : last);
    }

    /// Leaves a container's file to the engine again.
    void reset(String container) throws IOException {
        Optional<Created> found = created(container);
        if (found.isPresent()) {
            change(found.get().directory(), Addition.NONE, Addition.NONE);
        }
    }

    /// Sets the addition `now`, and the one for later starts. The engine's files may be on a share.
    private void change(Path directory, Addition now, Addition later) throws IOException {
        BlockingCalls.run("resolver-file", () -> {
            watch(directory, later);
            write(directory, now);
            return directory;
        });
    }

    /// A list has the status itself, where an inspection has an object.
    private static String status(Json.Obj container) {
        return container.str("State") + container.obj("State").str("Status");
    }

    private List<String> gateways(Json.Obj container) throws IOException {
        return networkIds.ofContainer(container).stream().map(NetworkIds.Known::gateway)
                .filter(gateway -> !gateway.isEmpty()).sorted().toList();
    }

    /// Whether the engine may keep a container's queries to itself. A container with a network of
    /// the engine's own does not count: musl asks all servers at once, and would believe the node
    /// that the names there do not exist.
    private boolean mayNotForward(Json.Obj container) throws IOException {
        if (api.since(ALWAYS_FORWARDS)) {
            return false;
        }
        List<NetworkIds.Known> networks = networkIds.ofContainer(container);
        boolean onlyInternalOverlays = !networks.isEmpty() && networks.stream()
                .allMatch(network -> network.internal() && !network.gateway().isEmpty());
        return onlyInternalOverlays && !api.lastInfo().str("ServerVersion").matches(MENDED);
    }

    private Optional<Created> created(String container) throws IOException {
        Optional<Created> known = created.find(container);
        if (known.isPresent() || !api.endpoint.unix()) {
            return known;
        }
        Json.Obj found = api.ask("/containers/" + container + "/json").found().asObj();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        // `ResolvConfPath` is empty before the first start, and may be a file of the user's.
        Path directory = Path.of(api.lastInfo().str("DockerRootDir"), "containers", container);
        return Optional.of(created.put(container, new Created(directory,
                found.obj("HostConfig").texts("Dns"))));
    }

    private synchronized void watch(Path directory, Addition addition) {
        if (addition.equals(Addition.NONE) && watcher.isEmpty()) {
            return;
        }
        try {
            if (watcher.isEmpty()) {
                WatchService made = directory.getFileSystem().newWatchService();
                watcher = Optional.of(made);
                Thread.ofPlatform().daemon().name("resolver-files").start(() -> follow(made));
            }
            WatchKey key = directory.register(watcher.get(), StandardWatchEventKinds.ENTRY_MODIFY);
            additions.put(key, addition);
            if (addition.equals(Addition.NONE)) {
                additions.remove(key);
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
            additions.remove(key);
        } else if (changed) {
            write((Path) key.watchable(), additions.getOrDefault(key, Addition.NONE));
        }
    }

    /// Changes the file in place, because the container has it mounted.
    private synchronized void write(Path directory, Addition addition) {
        try (FileChannel file = FileChannel.open(directory.resolve(FILE), StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
            file.read(bytes);
            String text =
                    new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
            String wanted = addition.applyTo(text);
            if (bytes.hasRemaining() && !wanted.equals(text)) {
                file.write(ByteBuffer.wrap(wanted.getBytes(StandardCharsets.ISO_8859_1)), 0);
                file.truncate(wanted.length());
            }
        } catch (IOException missingOrForbidden) {
            return;
        }
    }

    @Override public synchronized void close() {
        try {
            if (watcher.isPresent()) {
                watcher.get().close();
            }
        } catch (IOException e) {
            additions.clear();
        }
    }
}
