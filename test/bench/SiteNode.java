package bench;

import e2e.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import sim.SiteRoutes;
import swarm.core.model.DataPath;
import swarm.core.routes.KnownRoutes;
import swarm.core.routes.NodeRoutes;
import swarm.core.routes.RouteOutput;
import swarm.core.routes.SavedRoutes;
import swarm.io.disk.FileDisk;
import swarm.io.disk.StateFiles;
import swarm.net.kernel.Overlay;
import swarm.net.proxy.Mesh;
import swarm.node.RouteFiles;

/// The cost of a site's routes for the daemon of one node, from the messages to the kernel, the
/// proxy and the disk. The node has the bridges of its networks, but no containers.
final class SiteNode {
    /// Replacements before the measurement, so that the code is compiled.
    private static final int WARMING = 10;

    private final NodeRoutes routes = new NodeRoutes(SiteRoutes.NODE);
    private final Mesh mesh = new Mesh("10.77.0.1", System.err::println, _ -> { });
    private final Overlay overlay = new Overlay(Overlay.missing(), mesh::awaitBound,
            System.err::println, System.err::println, _ -> { });
    private final RouteFiles files;

    private SiteNode(Path dir) {
        files = new RouteFiles(new StateFiles(new FileDisk(dir)));
    }

    /// The arguments are the number of services and of replacements to measure.
    public static void main(String[] words) throws IOException {
        SiteRoutes site = new SiteRoutes(Integer.parseInt(words[0]));
        int changes = Integer.parseInt(words[1]);
        CommandResult.run(Map.of(), List.of("sh", "-ec", site.networks().stream().map(network ->
                "ip link add %s up type bridge; ip addr add %s/%d dev %1$s\n".formatted(
                        network.bridge(), network.gateway(), network.subnet().bits()))
                .collect(Collectors.joining()))).ok();
        Path dir = Files.createTempDirectory("site-node");
        SiteNode node = new SiteNode(dir);
        double heap = NetworkScale.heapMiB();
        NetworkScale.Usage start = NetworkScale.Usage.now();
        node.routes.tables().onDataPath(
                new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true));
        node.routes.tables().restore(site.all(), Set.of());
        node.apply();
        System.out.print(start.row("site of " + words[0] + " services", 1, heap));
        for (int nth = 1; nth <= WARMING + changes; nth++) {
            start = nth == WARMING + 1 ? NetworkScale.Usage.now() : start;
            for (SavedRoutes change : site.replacement(nth)) {
                node.routes.tables().onBackends(change.backends());
                node.routes.tables().onNetworks(change.networks());
                node.apply();
            }
        }
        System.out.print(start.row("  one replaced, 3 changes", changes, heap));
        node.overlay.close();
        node.files.save(KnownRoutes.NONE);
        Files.delete(dir);
        if (!node.overlay.problem().isEmpty()) {
            throw new IOException(node.overlay.problem());
        }
    }

    private void apply() {
        for (RouteOutput output : routes.tick(0)) {
            switch (output) {
                case RouteOutput.SetPorts set -> mesh.set(set.byTask(), set.kernelOnly());
                case RouteOutput.SetRoutes set -> overlay.set(set.tables(), () -> save(set));
                case RouteOutput _ -> { }
            }
        }
        overlay.awaitTables();
    }

    private void save(RouteOutput.SetRoutes set) {
        try {
            files.save(set.known());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
