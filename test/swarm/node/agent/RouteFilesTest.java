package swarm.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import sim.SiteRoutes;
import swarm.core.routes.KnownRoutes;
import swarm.core.routes.SavedRoutes;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.json.JsonException;

/// The files with a node's routes.
class RouteFilesTest {
    private final StateFiles files = new StateFiles(new SimDisk(1));
    private final RouteFiles writer = new RouteFiles(files);
    private final SiteRoutes site = new SiteRoutes(200);
    private KnownRoutes routes = KnownRoutes.NONE.with(site.all());
    private int replaced;

    private void replaceTask() throws IOException {
        for (SavedRoutes change : site.replacement(++replaced)) {
            routes = routes.with(change);
            writer.save(routes);
        }
    }

    private byte[] bytes(String file) throws IOException {
        return files.read(file).orElse(new byte[0]);
    }

    private Optional<SavedRoutes> read() throws IOException, JsonException {
        return new RouteFiles(files).read();
    }

    @Test void changesAreAppendedUntilTheyAreAsLargeAsTheWhole() throws IOException, JsonException {
        writer.save(routes);
        byte[] first = bytes(StateDir.ROUTES);
        assertEquals(routes.saved(), SavedRoutes.fromBytes(first), "as earlier releases read it");
        replaceTask();
        assertTrue(bytes(StateDir.ROUTE_CHANGES).length < first.length / 20);
        assertEquals(Optional.of(routes.saved()), read());
        while (Arrays.equals(first, bytes(StateDir.ROUTES))) {
            assertTrue(bytes(StateDir.ROUTE_CHANGES).length < 1.1 * first.length);
            replaceTask();
        }
        assertTrue(replaced > 20, "" + replaced);
        replaceTask();
        assertEquals(Optional.of(routes.saved()), read());
        writer.save(KnownRoutes.NONE);
        assertEquals(0, bytes(StateDir.ROUTES).length + bytes(StateDir.ROUTE_CHANGES).length);
    }

    @Test void networksThatAreJoinedOrLeftAreInTheLog() throws IOException, JsonException {
        writer.save(routes);
        for (int services : List.of(300, 100)) {
            KnownRoutes other = KnownRoutes.NONE.with(new SiteRoutes(services).all());
            writer.save(other);
            assertNotEquals(0, bytes(StateDir.ROUTE_CHANGES).length);
            assertEquals(Optional.of(other.saved()), read());
        }
    }

    @Test void smallSiteAppendsItsChangesToo() throws IOException, JsonException {
        writer.save(KnownRoutes.NONE.with(new SiteRoutes(10).all()));
        byte[] first = bytes(StateDir.ROUTES);
        KnownRoutes next = KnownRoutes.NONE.with(new SiteRoutes(20).all());
        writer.save(next);
        assertTrue(first.length < 64 << 10 && Arrays.equals(first, bytes(StateDir.ROUTES)));
        assertEquals(Optional.of(next.saved()), read());
    }

    @Test void tornLastLineIsIgnored() throws IOException, JsonException {
        writer.save(routes);
        replaceTask();
        SavedRoutes before = routes.saved();
        int length = bytes(StateDir.ROUTE_CHANGES).length;
        replaceTask();
        files.replace(StateDir.ROUTE_CHANGES,
                Arrays.copyOf(bytes(StateDir.ROUTE_CHANGES), length + 100));
        assertEquals(Optional.of(before), read());
    }

    @Test void logIsIgnoredAfterAnEarlierReleaseHasSaved() throws IOException, JsonException {
        writer.save(routes);
        replaceTask();
        SavedRoutes other = KnownRoutes.NONE.with(new SiteRoutes(10).all()).saved();
        files.replace(StateDir.ROUTES, other.toBytes());
        assertEquals(Optional.of(other), read());
    }
}
