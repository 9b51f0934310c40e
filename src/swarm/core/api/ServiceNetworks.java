package swarm.core.api;

import static swarm.core.api.ApiException.unsupportedIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.store.View;
import swarm.json.Json;

/// The networks that a service names. One of the swarm's is stored by its id, as with Docker. All
/// other names mean networks that each node has by itself; only their names are the same
/// everywhere.
final class ServiceNetworks {
    private ServiceNetworks() { }

    /// The networks at the top of an update's spec. A service that was created with this field
    /// shows its networks twice, and a client may change either list.
    record OldField(List<NetworkAttachment> networks) {
        /// Returns the spec on these networks if the client has changed only this list.
        ServiceSpec apply(ServiceSpec spec, Service old, View latestView) throws ApiException {
            List<NetworkAttachment> shown = old.spec().networks();
            boolean templateIsUnchanged = spec.taskTemplate().networks().equals(shown);
            boolean listIsChanged = !networks.isEmpty() && !networks.equals(shown);
            if (!listIsChanged || !templateIsUnchanged) {
                return spec;
            }
            ServiceSpec changed = new ServiceSpec(spec.name(), spec.labels(),
                    spec.taskTemplate().withNetworks(List.of()), spec.mode(), spec.updateConfig(),
                    spec.rollbackConfig(), spec.endpointSpec(), networks);
            ServiceValidation.check(changed);
            return identified(latestView, changed);
        }
    }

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

    /// Refuses what is not supported on a network of the nodes themselves.
    static void check(View latestView, ServiceSpec spec) throws ApiException {
        List<NetworkAttachment> all = spec.taskTemplate().networks();
        List<NetworkAttachment> own = all.stream()
                .filter(attachment -> ofTheSwarm(latestView, attachment).isEmpty()).toList();
        unsupportedIf(own.size() > 1,
                "attaching a service to more than one network of the nodes themselves");
        for (NetworkAttachment attachment : own) {
            unsupportedIf(all.size() > 1 && attachment.target().equals(NetworkAttachment.HOST),
                    "attaching a service to the network \"host\" and to others");
            unsupportedIf(!attachment.aliases().isEmpty(),
                    "the field Aliases, for a network of the nodes themselves,");
            unsupportedIf(!attachment.driverOpts().isEmpty(),
                    "the field DriverOpts, for a network of the nodes themselves,");
        }
    }

    /// Returns an answer with warnings about what the networks mean for the published ports.
    static Json.Obj warned(Json.Obj answer, View latestView, ServiceSpec spec) {
        List<PortConfig> ports = spec.endpoint().ports();
        List<Network> networks = spec.taskTemplate().networks().stream()
                .flatMap(attachment -> ofTheSwarm(latestView, attachment).stream()).toList();
        List<String> warnings = new ArrayList<>();
        if (!ports.stream().allMatch(PortConfig::onHost)
                && networks.stream().anyMatch(Network::encrypted)) {
            warnings.add("published ports do not use the encrypted network, and pass between the "
                    + "nodes in clear; use TLS, or mode=host");
        }
        if (!ports.isEmpty()) {
            defaultRouteWithoutPorts(networks).ifPresent(network -> warnings.add("published ports "
                    + "will not work: network " + network.name() + " is the first by name, and "
                    + "gets the default route; add an overlay network with an earlier name"));
        }
        return warnings.isEmpty() ? answer : answer.with("Warnings", Json.arr(warnings));
    }

    /// A task without a network that publishes is also on the engine's `bridge`.
    private static Optional<Network> defaultRouteWithoutPorts(List<Network> networks) {
        String publishing = networks.stream().filter(Network::publishes).map(Network::name)
                .min(String::compareTo).orElse("bridge");
        return networks.stream().filter(network -> !network.spec().internal()
                && network.name().compareTo(publishing) < 0).findFirst();
    }
}
