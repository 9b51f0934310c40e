package swarm.core.api;

import java.util.List;
import java.util.Optional;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.ServiceSpec;
import swarm.core.store.View;

/// The networks that a service names. One of the swarm's is stored by its id, as with Docker. All
/// other names mean networks that each node has by itself; only their names are the same
/// everywhere.
final class ServiceNetworks {
    private ServiceNetworks() { }

    /// The spec with the ids of the swarm's networks in place of their names.
    static ServiceSpec identified(View latestView, ServiceSpec spec) {
        List<NetworkAttachment> networks = spec.taskTemplate().networks().stream()
                .map(its -> its.to(ofTheSwarm(latestView, its))).toList();
        return spec.withNetworks(networks);
    }

    private static Optional<Network> ofTheSwarm(View latestView, NetworkAttachment its) {
        return latestView.network(its.target())
                .or(() -> latestView.networkTable().named(its.target()).stream()
                        .filter(network -> network.name().equals(its.target())).findFirst());
    }

    /// Returns the error for the first rule that the spec breaks; empty if it is valid.
    static Optional<ApiResponse> broken(View latestView, ServiceSpec spec) {
        List<NetworkAttachment> all = spec.taskTemplate().networks();
        List<NetworkAttachment> own = all.stream()
                .filter(its -> ofTheSwarm(latestView, its).isEmpty()).toList();
        String unsupported = own.size() > 1
                ? "attaching a service to more than one network of the nodes themselves"
                : own.size() < all.size() && own.stream()
                        .anyMatch(its -> its.target().equals(NetworkAttachment.HOST))
                        ? "attaching a service to the network \"host\" and to others"
                : own.stream().anyMatch(its -> !its.aliases().isEmpty())
                        ? "the field Aliases, for a network of the nodes themselves,"
                : own.stream().anyMatch(its -> !its.driverOpts().isEmpty())
                        ? "the field DriverOpts, for a network of the nodes themselves," : "";
        return Optional.of(unsupported).filter(text -> !text.isEmpty()).map(Messages::notCarried);
    }
}
