package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.routes.NetworkTable;

/// The commands and rules by which the kernel gets a network's tasks.
final class KernelTextTest {
    private static final String VIRTUAL = "10.0.1.2";
    private static final String BLOCK = "SWARM-4097-0a0001";

    private final Network network = TestObjects.network("front", 1, false);
    private final NetworkTable table = Tables.table(network,
            Tables.web(1, "10.0.1.11", 1, VIRTUAL), Tables.web(2, "10.0.1.12", 2, VIRTUAL),
            Tables.stopping(Tables.web(3, "10.0.1.13", 3, VIRTUAL)));

    @Test void tunnelHasTheHostOfEachRemoteTask() {
        Tunnel tunnel = Tunnel.of(table, Tables::way);
        assertEquals("""
                neigh replace 10.0.1.12 dev vx4097 lladdr 02:42:0a:00:01:0c nud permanent
                neigh replace 10.0.1.13 dev vx4097 lladdr 02:42:0a:00:01:0d nud permanent
                neigh replace 10.0.1.2 dev vx4097 lladdr 02:42:0a:00:01:01 nud permanent
                """, tunnel.neighbourChanges(Tunnel.empty(), "vx4097"));
        assertEquals("""
                fdb replace 02:42:0a:00:01:0c dev vx4097 self dst 10.77.0.2
                fdb replace 02:42:0a:00:01:0d dev vx4097 self dst 10.77.0.3
                fdb replace 02:42:0a:00:01:0c dev vx4097 master static
                fdb replace 02:42:0a:00:01:0d dev vx4097 master static
                """, tunnel.hostChanges(Tunnel.empty(), "vx4097"));
    }

    @Test void anotherSpellingOfAnIpv6HostIsNoDifference() {
        Tunnel there = new TunnelListing("""
                02:42:0a:00:01:0c dev vx4097 dst fd00::2 self permanent
                """).of("vx4097");
        assertEquals(there.hosts(), Tunnel.of(table, to -> Tables.way(to)
                .filter("10.77.0.2"::equals).map(_ -> "FD00:0:0:0:0:0:0:2")).hosts());
    }

    @Test void onlyDifferencesToWhatTheKernelHasAreWritten() {
        Tunnel there = new TunnelListing("""
                10.0.1.12 dev vx4097 lladdr 02:42:0a:00:01:0c PERMANENT
                10.0.1.13 dev vx4097 lladdr 02:42:0a:00:01:0d PERMANENT
                10.0.1.2 dev vx4097 lladdr 02:42:0a:00:01:01 PERMANENT
                10.0.2.2 dev vx4098 lladdr 02:42:0a:00:02:01 PERMANENT
                1e:3d:ff:e7:59:05 dev vx4097 master br-vx4097 permanent
                02:42:0a:00:01:0c dev vx4097 master br-vx4097 static
                02:42:0a:00:01:0d dev vx4097 master br-vx4097 static
                02:42:0a:00:01:0e dev vx4097 vlan 1 master br-vx4097 static
                02:42:0a:00:01:0c dev vx4097 dst 10.77.0.2 self permanent
                02:42:0a:00:01:0d dev vx4097 dst 10.77.0.3 self permanent
                """).of("vx4097");
        Tunnel same = Tunnel.of(table, Tables::way);
        assertEquals("", same.neighbourChanges(there, "vx4097"));
        assertEquals("", same.hostChanges(there, "vx4097"));
        Tunnel moved = Tunnel.of(table.with(List.of(Tables.web(2, "10.0.1.12", 3, VIRTUAL)),
                List.of(new TaskId("t3"))), Tables::way);
        assertEquals("neigh del 10.0.1.13 dev vx4097\n",
                moved.neighbourChanges(there, "vx4097"));
        assertEquals("""
                fdb del 02:42:0a:00:01:0d dev vx4097 self
                fdb replace 02:42:0a:00:01:0c dev vx4097 self dst 10.77.0.3
                fdb del 02:42:0a:00:01:0d dev vx4097 master
                fdb replace 02:42:0a:00:01:0c dev vx4097 master static
                """, moved.hostChanges(there, "vx4097"));
    }

    private final FirewallRules firewall = new FirewallRules(network, 4_789, false, List.of());

    private Ruleset rules(NetworkTable table, Ruleset before) {
        return firewall.of(table, Tables::local, before);
    }

    private Ruleset rules(NetworkTable table) {
        return rules(table, new Ruleset());
    }

    /// Returns the rules as they are read from the kernel.
    private static Ruleset saved(Ruleset rules) {
        return Ruleset.parse(rules.changes(new Ruleset(), 1).replace(" -\n", " - [0:0]\n")
                .replace("-I FORWARD 1", "-A FORWARD").replace("-I ", "-A ")
                .replaceAll("(-d [0-9.]+) ", "$1/32 ")).get("SWARM-4097");
    }

    /// Returns the rules with those of their blocks as plain chains.
    private static Ruleset written(Ruleset rules) {
        return Ruleset.parse(rules.changes(new Ruleset(), 1)
                .replaceAll("-m comment --comment \\w+ ", "")).get("SWARM-4097");
    }

    @Test void newConnectionsToAServiceGoToItsRunningTasks() {
        Ruleset rules = written(rules(table));
        assertTrue(rules.rules("nat", "SWARM-4097").contains("-d 10.0.1.0/24 -j " + BLOCK));
        assertEquals(List.of("-d 10.0.1.2 -j SWARM-4097-0a000102"), rules.rules("nat", BLOCK));
        assertEquals(List.of(
                "-m statistic --mode nth --packet 0 --every 2 -j DNAT --to-destination 10.0.1.12",
                "-j DNAT --to-destination 10.0.1.11"), rules.rules("nat", "SWARM-4097-0a000102"));
        assertEquals(List.of("-s 10.0.1.11 -d 10.0.1.11 -j SNAT --to-source 10.0.1.1",
                "-s 10.0.1.0/24 -m connmark ! --mark 0x53000100 -j ACCEPT",
                "-s 240.0.0.0/8 -j ACCEPT"),
                rules.rules("nat", "SWARM-4097-SELF"));
    }

    @Test void lostNodeGetsConnectionsOnlyForServicesWithoutOtherTasks() {
        NetworkTable two = table.with(List.of(Tables.web(4, "10.0.1.14", 2, "10.0.1.9")),
                List.of());
        Ruleset rules = written(new FirewallRules(network, 4_789, false, List.of(new NodeId("n2")))
                .of(two, Tables::local, rules(two)));
        assertEquals(List.of("-j DNAT --to-destination 10.0.1.11"),
                rules.rules("nat", "SWARM-4097-0a000102"));
        assertEquals(List.of("-j DNAT --to-destination 10.0.1.14"),
                rules.rules("nat", "SWARM-4097-0a000109"));
    }

    @Test void onlyTheChangedServiceIsWritten() {
        NetworkTable two = table.with(List.of(Tables.web(4, "10.0.1.14", 2, "10.0.1.9")),
                List.of());
        NetworkTable moved = two.with(List.of(Tables.web(5, "10.0.1.15", 2, "10.0.1.9")),
                List.of(new TaskId("t4")));
        for (Ruleset before : List.of(rules(two), saved(rules(two)))) {
            assertEquals("", rules(two, before).changes(before, 1));
            String change = rules(moved, before).changes(before, 1);
            assertTrue(change.contains(" -j DNAT --to-destination 10.0.1.15\n"), change);
            assertFalse(change.contains(":SWARM-4097-0a000102"), change);
        }
    }

    @Test void chainsOfServicesThatAreGoneAreRemovedAlsoAfterARestart() {
        NetworkTable two = table.with(List.of(Tables.web(4, "10.0.1.14", 2, "10.0.1.9")),
                List.of());
        for (Ruleset before : List.of(rules(two), saved(rules(two)))) {
            String change = rules(table, before).changes(before, 1);
            assertTrue(change.contains("-X SWARM-4097-0a000109\n"), change);
            assertFalse(change.contains("-X SWARM-4097-0a000102"), change);
            assertFalse(change.contains("PREROUTING"), "the jumps are there: " + change);
        }
        String all = new Ruleset().changes(saved(rules(table)), 1);
        assertTrue(all.contains("-X SWARM-4097-SELF\n"), all);
        assertFalse(all.contains("-A "), all);
        assertTrue(all.contains("-D PREROUTING -i br-vx4097 -j SWARM-4097\n"), all);
    }

    @Test void rulesOfOthersAreNotOurs() {
        assertEquals(List.of("SWARM-40", "SWARM-4097"), List.copyOf(Ruleset.parse("""
                *nat
                :PREROUTING ACCEPT [0:0]
                :SWARM-4097-0a000102 - [0:0]
                :SWARM-40 - [0:0]
                :SWARM-OF-A-USER - [0:0]
                -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
                COMMIT
                """).keySet()));
    }

    @Test void udpClientsAreLedAnewOnlyWhenATaskLeaves() {
        NetworkTable more = table.with(List.of(Tables.web(4, "10.0.1.14", 2, VIRTUAL)), List.of());
        Ruleset first = rules(table);
        Ruleset added = rules(more, saved(first));
        assertEquals(written(first).rules("raw", BLOCK), written(added).rules("raw", BLOCK));
        assertNotEquals(written(first).rules("raw", BLOCK),
                written(rules(table, added)).rules("raw", BLOCK));
    }

    @Test void udpClientsGetAnotherZoneIfTheRulesWereLost() {
        Ruleset flushed = new Ruleset();
        flushed.chain("raw", BLOCK).add("-d 10.0.1.2/32 -j CT --zone-orig 77");
        assertEquals(List.of("-d 10.0.1.2 -j CT --zone-orig 78"),
                written(rules(table, flushed)).rules("raw", BLOCK));
    }
}
