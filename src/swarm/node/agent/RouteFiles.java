package swarm.node.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;
import swarm.core.routes.KnownRoutes;
import swarm.core.routes.SavedRoutes;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.json.JsonException;

/// Saves a node's routes. `routes.json` has all of them. Each node saves each change of each task,
/// so changes are appended to `routes.log`, with one sync, until that is as large:
///
/// ```
/// 5f3a09c1                                       the CRC-32 of routes.json
/// {"Peers":{"All":false,...},"Backends":...}     a line for each save
/// ```
///
/// A crash may leave a torn last line, or the log of an earlier `routes.json`. Both are ignored,
/// and the save that was interrupted has not counted as applied.
///
/// Used by one thread at a time.
public final class RouteFiles {
    /// The log of smaller routes may grow to this size, which is quickly read at a start.
    private static final int LOG_BYTES_MIN = 64 << 10;

    private final StateFiles files;

    /// What the files have; empty before the first save and after a failure.
    private Optional<KnownRoutes> saved = Optional.empty();

    /// The first line of the log; empty once it is written.
    private String head = "";

    /// How many more bytes the log takes; not positive if the next save is whole.
    private long room;

    public RouteFiles(StateFiles files) {
        this.files = files;
    }

    /// Returns the routes that were saved last; empty if there are none.
    ///
    /// @throws JsonException if `routes.json` is damaged
    Optional<SavedRoutes> read() throws IOException, JsonException {
        Optional<byte[]> whole = files.read(StateDir.ROUTES);
        if (whole.isEmpty()) {
            return Optional.empty();
        }
        KnownRoutes routes = KnownRoutes.NONE.with(SavedRoutes.fromBytes(whole.get()));
        String log = new String(files.read(StateDir.ROUTE_CHANGES).orElse(new byte[0]),
                StandardCharsets.UTF_8);
        if (log.startsWith(head(whole.get()))) {
            routes = replay(routes, log.lines().skip(1).toList());
        }
        return Optional.of(routes.saved());
    }

    private static KnownRoutes replay(KnownRoutes first, List<String> lines) {
        KnownRoutes routes = first;
        for (String line : lines) {
            try {
                routes = routes.with(SavedRoutes.fromBytes(line.getBytes(StandardCharsets.UTF_8)));
            } catch (JsonException torn) {
                return routes;
            }
        }
        return routes;
    }

    /// Saves the routes durably.
    public void save(KnownRoutes routes) throws IOException {
        Optional<KnownRoutes> before = saved;
        if (before.filter(routes::isSameAs).isPresent()) {
            return;
        }
        saved = Optional.empty();
        if (routes.isEmpty()) {
            files.remove(StateDir.ROUTES);
            files.remove(StateDir.ROUTE_CHANGES);
            room = 0;
        } else if (before.isPresent() && room > 0) {
            append(routes.since(before.get()));
        } else {
            byte[] whole = routes.saved().toBytes();
            files.replace(StateDir.ROUTES, whole);
            files.remove(StateDir.ROUTE_CHANGES);
            head = head(whole);
            room = Math.max(whole.length, LOG_BYTES_MIN);
        }
        saved = Optional.of(routes);
    }

    private void append(SavedRoutes changes) throws IOException {
        byte[] lines = (head + new String(changes.toBytes(), StandardCharsets.UTF_8) + "\n")
                .getBytes(StandardCharsets.UTF_8);
        if (head.isEmpty()) {
            files.append(StateDir.ROUTE_CHANGES, lines);
        } else {
            files.replace(StateDir.ROUTE_CHANGES, lines);
        }
        head = "";
        room -= lines.length;
    }

    private static String head(byte[] whole) {
        CRC32 sum = new CRC32();
        sum.update(whole);
        return Long.toHexString(sum.getValue()) + "\n";
    }
}
