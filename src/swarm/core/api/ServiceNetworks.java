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
                .map(attachment -> attachment.to(ofTheSwarm(latestView, attachment))).toList();
        return spec.withNetworks(networks);
    }

    private static Optional<Network> ofTheSwarm(View latestView, NetworkAttachment attachment) {
        return latestView.network(attachment.target())
                .or(() -> latestView.networkTable().named(attachment.target()).stream()
                        .filter(network -> network.name().equals(attachment.target())).findFirst());
    }

    /// Returns the error for the first rule that the spec breaks; empty if it is valid.
    static Optional<ApiResponse> broken(View latestView, ServiceSpec spec) {
        List<NetworkAttachment> all = spec.taskTemplate().networks();
        List<NetworkAttachment> own = all.stream()
                .filter(attachment -> ofTheSwarm(latestView, attachment).isEmpty()).toList();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        if (own.size() > 1) {
            return unsupported("attaching a service to more than one network of the nodes "
                    + "themselves");
        }
        NetworkAttachment attachment = own.getFirst();
        if (all.size() > 1 && attachment.target().equals(NetworkAttachment.HOST)) {
            return unsupported("attaching a service to the network \"host\" and to others");
        }
        if (!attachment.aliases().isEmpty()) {
            return unsupported("the field Aliases, for a network of the nodes themselves,");
        }
        if (!attachment.driverOpts().isEmpty()) {
            return unsupported("the field DriverOpts, for a network of the nodes themselves,");
        }
        return Optional.empty();
    }

    private static Optional<ApiResponse> unsupported(String feature) {
        return Optional.of(Messages.notCarried(feature));
    }
}
