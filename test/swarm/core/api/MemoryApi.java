package swarm.core.api;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// Answers a request on a view, as a leader does. The changes of a write go to `store`.
public record MemoryApi(View view, QuorumStatus quorum, Moment moment, Consumer<Change[]> store) {
    /// The status for a request that the node itself would answer. The body names the route.
    public static final int OF_NODE = 100;

    public static Route route(String method, String target, String auth, String body) {
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("content-type", "application/json");
        headers.put("x-registry-auth", auth);
        return ApiRouter.route(ApiRequest.of(method, target, headers)
                .with(body.getBytes(StandardCharsets.UTF_8)), ApiRouter.MAX_VERSION);
    }

    /// Returns the operation of a request that must be a write.
    public static WriteOperation operation(String method, String target, String body) {
        return ((Route.Write) route(method, target, "", body)).operation();
    }

    public ApiResponse ask(Route route) {
        return switch (route) {
            case Route.Refused(ApiResponse answer) -> answer;
            case Route.Read(Query query) -> query.answer(view, quorum);
            case Route.Stale(Query query) -> query.answer(view, quorum).marked(quorum.staleness());
            case Route.Write(WriteOperation operation) -> write(operation);
            case Route.Backup(Route.Read index) -> ask(index);
            case Route.Membership(var command) -> ApiResponse.text(OF_NODE, command.toString());
            case Route.Logs(var logs) -> ApiResponse.text(OF_NODE, logs.toString());
            case Route.Events _ -> ApiResponse.text(OF_NODE, "Events");
            case Route.Local(var endpoint) -> ApiResponse.text(OF_NODE, endpoint.toString());
            case Route.PassThrough _ -> ApiResponse.text(OF_NODE, "PassThrough");
        };
    }

    ApiResponse write(WriteOperation operation) {
        return switch (operation.decide(view, moment)) {
            case WriteResult.Refuse(ApiResponse answer) -> answer;
            case WriteResult.Propose(List<Change> changes, ApiResponse answer) -> {
                store.accept(changes.toArray(Change[]::new));
                yield answer;
            }
        };
    }
}
