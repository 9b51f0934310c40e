package swarm.net.kernel;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import swarm.core.model.NetworkEndpoint;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// The input of one pass of [Kernel] over its parts.
///
/// @param listing what the kernel had at the start of a check; empty in other passes
record Pass(RouteTables tables, Mode mode, Interfaces interfaces, Optional<Listing> listing) {
    /// How much a pass reads from the kernel. For the rest it relies on what was written before.
    enum Mode {
        /// Nothing, because only tasks have changed since a pass that succeeded. `interfaces` are
        /// those of that pass, and lack the devices which it has created.
        TASKS,
        /// The interfaces, because devices may have to change.
        DEVICES,
        /// All of a [Listing], also where the tables have not changed.
        CHECK
    }

    boolean readsDevices() {
        return mode != Mode.TASKS;
    }

    boolean isCheck() {
        return mode == Mode.CHECK;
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
