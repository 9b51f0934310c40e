package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.GrpcCode.FAILED_PRECONDITION;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Serves `/nodes`. The leader and the reachability of the managers are not stored; they come from
/// the [QuorumStatus] of the manager that answers. Every node's membership is `accepted`.
final class NodeApi {
    private static final List<String> FILTERS =
            List.of("id", "label", "membership", "name", "node.label", "role");

    private NodeApi() { }

    static Route list(ApiRequest request) throws ApiException {
        return Filters.list(request, FILTERS, filters -> (view, quorum) -> {
            filters.checkValues("role", List.of("worker", "manager"));
            filters.checkValues("membership", List.of("pending", "accepted"));
            return ApiResponse.list(() -> view.nodes().stream()
                    .filter(node -> matches(filters, node)).map(node -> json(node, quorum)));
        });
    }

    /// Whether a node matches the filters. `label` means the engine's labels, `node.label` the
    /// labels that operators set.
    private static boolean matches(Filters filters, Node node) {
        return filters.prefixed("id", node.key())
                && filters.prefixed("name", node.description().hostname())
                && filters.labelled("label", node.description().engine().labels())
                && filters.labelled("node.label", node.spec().labels())
                && filters.has("membership", "accepted")
                && filters.has("role", Messages.lowerCase(node.spec().role()));
    }

    static Route inspect(String id) {
        return new Route.Read((view, quorum) ->
                ApiResponse.json(200, json(Lookup.node(view, id), quorum)));
    }

    /// Returns the state that the API shows. If the node is reachable but its engine is not, that
    /// is `disconnected`, which Docker uses for no other case.
    static Node.State state(Node node) {
        return node.status().state() == Node.State.READY && !node.engineError().isEmpty()
                ? Node.State.DISCONNECTED : node.status().state();
    }

    /// Returns a node as the API shows it.
    private static Json json(Node node, QuorumStatus quorum) {
        Json.Obj json = RecordCodec.toJson(node, JsonView.API).asObj();
        json = json.with("Status", ProblemsJson.added(json.obj("Status"), problems(node, quorum)));
        if (state(node) == Node.State.DISCONNECTED) {
            json = json.with("Status", json.obj("Status").with("State", "disconnected"));
        }
        if (quorum.versions().containsKey(node.id())) {
            json = json.with("Description", json.obj("Description")
                    .with("SwarmVersion", quorum.versions().get(node.id())));
        }
        if (node.relayed()) {
            json = json.with("Status", json.obj("Status").with("Relayed", true));
        } else if (!node.dataAddress().equals(node.status().addr())) {
            json = json.with("Status", json.obj("Status").with("DataPathAddr", node.dataAddress()));
        }
        return node.manager().isEmpty() ? json
                : json.with("ManagerStatus", manager(node, node.manager().get(), quorum));
    }

    private static List<Problem> problems(Node node, QuorumStatus quorum) {
        List<Problem> all = new ArrayList<>(NodeProblems.of(node));
        long aheadS = quorum.wrongClocks().getOrDefault(node.id(), 0L);
        if (aheadS != 0) {
            all.add(Problem.Kind.CLOCK.about(node.description().hostname(), "its clock is "
                    + Math.abs(aheadS) + " seconds " + (aheadS > 0 ? "ahead" : "behind")));
        }
        Optional.ofNullable(quorum.unsteady().get(node.id())).ifPresent(all::add);
        return all;
    }

    private static Json manager(Node node, Node.Manager manager, QuorumStatus quorum) {
        Optional<Boolean> heard = Optional.ofNullable(quorum.reachable().get(node.id()));
        Json.Obj leader = quorum.leader().equals(Optional.of(node.id()))
                ? Json.obj().with("Leader", true) : Json.obj();
        String reachability = heard.map(reached -> reached ? "reachable" : "unreachable")
                .orElse("unknown");
        return leader.with("Reachability", reachability)
                .with("Addr", manager.addr());
    }

    static Route update(String id, ApiRequest request) throws ApiException {
        Node.Spec spec = RequestBody.read(request, Node.Spec.class);
        Version version = RequestBody.version(request, "node");
        return new Route.Write(new NodeUpdate(id, spec, version));
    }

    static Route remove(String id, boolean force) {
        return Route.write((latestView, _) -> {
            Node node = Lookup.node(latestView, id);
            refuseIf(node.spec().role() == Node.Role.MANAGER,
                    FAILED_PRECONDITION, "node " + node.key() + " is a cluster manager and is a "
                    + "member of the raft cluster. It must be demoted to worker before removal");
            refuseIf(!force && node.status().state() == Node.State.READY, FAILED_PRECONDITION,
                    "node " + node.key() + " is not down and can't be removed");
            refuseIf(node.manager().isPresent(), ApiResponse.NOT_YET, "node " + node.key()
                    + " is demoted, but still a member of the raft cluster; start the managers "
                    + "that are unreachable, then try again");
            return new WriteResult.Propose(Change.Delete.of(node), 200);
        });
    }
}
