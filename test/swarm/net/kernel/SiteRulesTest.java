package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sim.Allocation;
import sim.SiteRoutes;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.DataPath;
import swarm.core.model.Peer;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.NodeRoutes;
import swarm.core.routes.PortNumbers;
import swarm.core.routes.RouteOutput;
import swarm.core.routes.RouteTables;
import swarm.core.routes.SavedRoutes;
import swarm.net.dns.Names;

/// The way from a node's messages to its rules and names, when one task of a site is replaced.
class SiteRulesTest {
    private static final PortRules.Host HOST =
            new PortRules.Host(List.of("10.77.0.1"), List.of(), List.of(), _ -> true, Set::of);

    /// A node without a kernel. It keeps the rules of its ports and of the shared network.
    private static final class Node {
        final SiteRoutes site;
        final NodeRoutes routes = new NodeRoutes(SiteRoutes.NODE, PortNumbers.Saved.NONE);
        final Set<String> bound = new HashSet<>();
        Ruleset ports = new Ruleset();
        Ruleset shared = new Ruleset();
        Names names = new Names(List.of());
        Optional<RouteOutput.SetRoutes> last = Optional.empty();
        List<Backend> proxied = List.of();
        String written = "";
        int replaced;

        Node(SiteRoutes site, SavedRoutes saved) {
            this.site = site;
            IntStream.range(20_000, 21_000).forEach(port -> bound.add(port + "/tcp"));
            routes.tables().onDataPath(
                    new DataPath("10.77.0.1", false, List.of("10.77.0.1"), 1_500, true));
            routes.tables().restore(saved, Set.of());
            apply();
        }

        void replaceTask() {
            written = "";
            for (SavedRoutes change : site.replacement(++replaced)) {
                routes.tables().onBackends(change.backends());
                routes.tables().onNetworks(change.networks());
                apply();
            }
        }

        void apply() {
            for (RouteOutput output : routes.tick(0)) {
                last = output instanceof RouteOutput.SetRoutes set ? Optional.of(set) : last;
                proxied = output instanceof RouteOutput.SetPorts set ? set.byTask().values()
                        : proxied;
            }
            RouteTables tables = last.orElseThrow().tables();
            NetworkTable table = tables.networks().getFirst();
            Ruleset ofPorts = PortRules.of(tables, HOST, bound, ports);
            Ruleset ofShared = new FirewallRules(table.network(), 4_789, false, List.of())
                    .of(table, Tables::local, shared);
            written += ofPorts.changes(ports, 1) + ofShared.changes(shared, 1);
            ports = ofPorts;
            shared = ofShared;
            names = names.with(tables.networks(), List.of());
        }
    }

    private static Node node(int services) {
        SiteRoutes site = new SiteRoutes(services);
        return new Node(site, site.all());
    }

    @Test void replacedTaskCostsTheSameOnALargeSite() {
        Node small = node(100);
        Node large = node(10_000);
        long few = Allocation.leastOf(small::replaceTask);
        long many = Allocation.leastOf(large::replaceTask);
        assertTrue(many < 2 * few, many + " bytes, and " + few + " on a small site");
        assertTrue(large.written.contains("240.0.112.1"), large.written);
        assertTrue(large.written.lines().count() < 150, large.written);
    }

    @Test void changesLeadToTheSameRulesAsTheCompleteState() {
        Node changed = node(1_000);
        changed.replaceTask();
        changed.replaceTask();
        Node fresh = new Node(changed.site, changed.last.orElseThrow().known().saved());
        assertEquals(fresh.last, changed.last);
        assertEquals(fresh.proxied, changed.proxied);
        assertEquals("", changed.ports.changes(fresh.ports, 1));
        assertEquals("", changed.shared.changes(fresh.shared, 1)
                .replaceFirst("(?s)\\*raw.*", ""), "only the zones depend on the history");
    }

    @Test void savedTasksAreAnsweredForAfterARestartButNotAfterABoot() {
        Ruleset answering = rules(RouteTables.Probes.ANSWER, new Ruleset());
        Ruleset silent = rules(RouteTables.Probes.IGNORE, answering);
        assertTrue(silent.changes(answering, 1).contains("! --dport 1 "));
        assertEquals("", rules(RouteTables.Probes.AS_BEFORE, answering).changes(answering, 1));
        assertEquals("", rules(RouteTables.Probes.AS_BEFORE, silent).changes(silent, 1));
        assertEquals("", rules(RouteTables.Probes.AS_BEFORE, new Ruleset()).changes(silent, 1));
    }

    private static Ruleset rules(RouteTables.Probes probes, Ruleset before) {
        Peer self = TestObjects.peer(1, false);
        return PortRules.of(new RouteTables(self.node(), 4_789, true,
                new TreeMap<>(Map.of(self.node(), self)), Optional.of(new RouteTables.Forwarding(
                        List.of(), List.of(), List.of(), List.of(), probes, List.of(), List.of(),
                        List.of())),
                List.of(),
                RouteTables.Unforwarded.NONE), HOST, Set.of(), before);
    }
}
