package swarm.net.kernel;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import swarm.core.model.NetworkEndpoint;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// The input of one pass of [Kernel] over its parts.
///
/// @param devices true if devices may have to change. Otherwise only tasks have changed since a
///                pass that succeeded, and `interfaces` lacks the devices which that has created
/// @param listing what the kernel had at the start of a check; empty in other passes
record Pass(RouteTables tables, Interfaces interfaces, boolean devices, Optional<Listing> listing) {
    /// Whether the kernel is compared even where the tables have not changed.
    boolean check() {
        return listing.isPresent();
    }

    /// Returns the networks whose bridges the engine has created.
    List<NetworkTable> networks() {
        return tables.networks().stream()
                .filter(table -> interfaces.index(table.network().bridge()) > 0).toList();
    }

    /// Returns the test for containers on this machine. Behind a NAT, a host elsewhere may have the
    /// same address.
    Predicate<NetworkEndpoint> local() {
        boolean relayed = tables.isRelayed();
        return its -> its.node().equals(tables.node()) || !relayed && interfaces.isOwn(its.host());
    }
}
