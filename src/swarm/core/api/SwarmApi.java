package swarm.core.api;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import swarm.ca.MalformedException;
import swarm.ca.UnlockKey;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Ids;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonException;

/// Serves `/swarm`: the swarm's settings, its join tokens, and the requests that change the node's
/// own membership. Those are decoded and checked here, and executed by the node.
final class SwarmApi {
    /// The parameter of an update that chooses `kernel` or `proxy`. It is not part of the spec,
    /// because Docker's clients would drop it with each of their updates.
    private static final String PORT_FORWARDING = "portForwarding";

    private SwarmApi() { }

    static Route route(ApiRequest request, String shape) {
        return switch (shape) {
            case "GET swarm" -> new Route.Read((view, _) -> inspect(view));
            case "GET swarm/unlockkey" -> new Route.Read((view, _) ->
                    ApiResponse.json(200, Json.obj().with("UnlockKey",
                            view.cluster().map(Cluster::unlockKey).orElse(""))));
            case "GET swarm/backup" -> new Route.Backup(new Route.Read((view, _) ->
                    ApiResponse.json(200, Json.Num.of(view.index()))));
            case "GET swarm/raft" -> new Route.Local(Route.LocalEndpoint.RAFT_STATUS);
            case "GET swarm/raft/log" -> new Route.Local(Route.LocalEndpoint.RAFT_LOG);
            case "GET swarm/rebalance" -> RebalanceApi.progress();
            case "GET swarm/rebalance/plan" -> RebalanceApi.plan(request);
            case "POST swarm/rebalance" -> RebalanceApi.start(request);
            case "POST swarm/restore" -> restore(request);
            case "POST swarm/init" -> init(request);
            case "POST swarm/join" -> RequestBody.read(request, Route.Join.class, join ->
                    SwarmValidation.validate(join).<Route>map(Route.Refused::new)
                    .orElseGet(() -> new Route.Lifecycle(join)));
            case "POST swarm/leave" ->
                    new Route.Lifecycle(new Route.Leave(request.flag("force")));
            case "POST swarm/unlock" ->
                    RequestBody.read(request, Route.Unlock.class, Route.Lifecycle::new);
            case "POST swarm/update" -> update(request);
            default -> new Route.Refused(404, "page not found");
        };
    }

    private static ApiResponse inspect(View view) {
        return view.cluster().map(cluster -> ApiResponse.json(200, SystemInfo.cluster(cluster)))
                .orElseGet(() -> ApiResponse.error(503, Messages.NOT_A_MANAGER));
    }

    private static Route init(ApiRequest request) {
        return RequestBody.read(request, Route.Init.class, init ->
                SwarmValidation.validate(init).<Route>map(Route.Refused::new)
                .orElseGet(() -> new Route.Lifecycle(init.forceNewCluster() ? init
                        : SpecDefaults.founding(init, ClusterSpec.initial()))));
    }

    /// The body is the content of a backup, and the addresses are in the query. All settings are
    /// those of the backup.
    private static Route restore(ApiRequest request) {
        Route.Init init = new Route.Init(request.value("listenAddr"),
                request.value("advertiseAddr"), "", 0, true, Optional.empty(), false,
                Optional.empty(), List.of(), 0);
        try {
            View backup = Snapshot.read(List.of(request.body()));
            return SwarmValidation.validate(init).<Route>map(Route.Refused::new)
                    .orElseGet(() -> backup.cluster().isEmpty()
                            ? new Route.Refused(400, "the backup has no swarm")
                            : new Route.Lifecycle(new Route.Restore(init, backup)));
        } catch (JsonException unreadable) {
            return new Route.Refused(400, "cannot read the backup: " + unreadable.getMessage());
        }
    }

    private static Route update(ApiRequest request) {
        return RequestBody.update("swarm", request, ClusterSpec.class, (spec, version) -> {
            Optional<ApiResponse> broken = SwarmValidation.validate(spec)
                    .or(() -> SwarmValidation.portForwarding(request.value(PORT_FORWARDING)));
            return new Route.Write(new WriteOperation.OfSettings((latestView, moment) ->
                    broken.<WriteResult>map(WriteResult.Refuse::new)
                    .orElseGet(() ->
                            update(latestView, moment, SpecDefaults.stored(spec), version,
                                    request))));
        });
    }

    private static WriteResult update(View latestView, Moment moment, ClusterSpec spec,
            Version version, ApiRequest request) {
        if (latestView.cluster().isEmpty() || !latestView.cluster().get().version()
                .equals(version)) {
            return new WriteResult.Refuse(GrpcCode.outOfSequence());
        }
        String forwarding = request.value(PORT_FORWARDING);
        Cluster cluster = forwarding.isEmpty() ? latestView.cluster().get()
                : latestView.cluster().get().withKernelForwarding(forwarding.equals("kernel"));
        Cluster.JoinTokens old = cluster.joinTokens();
        Cluster.JoinTokens tokens = new Cluster.JoinTokens(
                token(request.flag("rotateWorkerToken"), old.worker(), moment.random()),
                token(request.flag("rotateManagerToken"), old.manager(), moment.random()));
        String unlockKey = request.flag("rotateManagerUnlockKey") ? "" : cluster.unlockKey();
        Cluster wanted = cluster.withJoinTokens(tokens)
                .withUnlockKey(UnlockKey.next(spec.encryptionConfig().autoLockManagers(), unlockKey,
                        moment.random()));
        try {
            return new WriteResult.Propose(List.of(new Change.Update(ClusterCa.updated(wanted,
                    spec.after(cluster.spec()), moment))), ApiResponse.empty(200));
        } catch (MalformedException e) {
            return new WriteResult.Refuse(
                    GrpcCode.INVALID_ARGUMENT.error(ClusterCa.UNUSABLE + e.getMessage()));
        }
    }

    /// Returns a token, with a new secret if `rotates`. Its digest of the root certificate stays.
    private static String token(boolean rotates, String token, RandomGenerator random) {
        return !rotates ? token : token.substring(0, token.lastIndexOf('-') + 1)
                + Ids.random(random);
    }
}
