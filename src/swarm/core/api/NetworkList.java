package swarm.core.api;

import java.util.List;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.store.View;
import swarm.json.Json;

/// `GET /networks`, as far as they are the swarm's. On a node that cannot read the swarm's state
/// the same filters choose among the networks that the node takes part in.
public record NetworkList(Filters filters) implements Query {
    private static final List<String> FILTERS =
            List.of("dangling", "driver", "id", "label", "name", "scope", "type");
    private static final List<String> BOOLEANS = List.of("true", "1", "false", "0");

    @Override public ApiResponse read(View view, QuorumStatus quorum) throws ApiException {
        filters.checkNames(FILTERS);
        filters.checkValues("dangling", BOOLEANS);
        return ApiResponse.list(() -> selected(all(view)));
    }

    private Stream<Json.Obj> all(View view) {
        // The index of ids finds only their beginnings.
        Stream<Network> candidates = filters.of("id").isEmpty()
                ? filters.candidates(view.networkTable())
                : view.networks().stream().filter(network -> filters.part("id", network.id()));
        return Stream.concat(
                candidates.filter(network -> filters.part("name", network.name()))
                        .filter(network -> filters.of("dangling").isEmpty()
                                || dangling(NetworkApi.user(network, view).isEmpty()))
                        .map(NetworkApi::json),
                ingress());
    }

    /// Returns the network `ingress`, unless unused networks are asked for. Departs: Docker lists
    /// it among those. Here it cannot be removed.
    Stream<Json.Obj> ingress() {
        return dangling(false) ? Stream.of(IngressNetwork.json()) : Stream.empty();
    }

    /// Whether the filter `dangling` selects a network that is unused, or one that is not.
    private boolean dangling(boolean unused) {
        return filters.has("dangling", Boolean.toString(unused))
                || filters.has("dangling", unused ? "1" : "0");
    }

    /// Returns the networks, as clients see them, that the filters select. They do not show whether
    /// they are in use.
    Stream<Json.Obj> selected(Stream<Json.Obj> networks) {
        return networks.filter(network -> filters.part("id", network.str("Id"))
                && filters.part("name", network.str("Name"))
                && (filters.of("label").isEmpty()
                        || filters.labelled("label", network.textsByKey("Labels")))
                && filters.has("driver", network.str("Driver"))
                && filters.has("scope", network.str("Scope")) && filters.has("type", "custom"));
    }

    /// Returns the filters of the request to the engine for the bridges of the swarm's networks.
    public Json.Obj ofBridges() {
        Json.Obj bridges = Json.obj().with("label", Json.arr(List.of(Network.LABEL)));
        return filters.of("dangling").isEmpty() ? bridges
                : bridges.with("dangling", Json.arr(filters.of("dangling")));
    }
}
