package swarm.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import swarm.core.model.NodeId;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Answers requests on a copy of a swarm's state, as its leader would. A client finds out with it
/// which of many writes would be refused, before it sends the first, and without rules of its own.
public final class DryRun {
    private static final QuorumStatus NO_MANAGERS = new QuorumStatus(new NodeId(""),
            Optional.empty(), new TreeMap<>(), Optional.empty(), Instant.EPOCH);

    private final Moment moment;
    /// The state after the writes so far.
    private View view;

    public DryRun(View view, RandomGenerator random) {
        this.moment = new Moment(0, Instant.EPOCH, random);
        this.view = view;
    }

    /// Returns the answer. Whatever needs a node or an engine is not found.
    public ApiResponse answer(String method, String target, byte[] body) {
        Route route = ApiRouter.route(ApiRequest.of(method, target, new TreeMap<>()).with(body));
        return switch (route) {
            case Route.Refused(ApiResponse answer) -> answer;
            case Route.Read(Query query) -> query.answer(view, NO_MANAGERS);
            case Route.Write(WriteOperation operation) -> write(operation);
            case Route _ -> ApiResponse.error(404, "page not found");
        };
    }

    private ApiResponse write(WriteOperation operation) {
        return switch (operation.decide(view, moment)) {
            case WriteResult.Refuse(ApiResponse answer) -> answer;
            case WriteResult.Propose(List<Change> changes, ApiResponse answer) -> {
                view = Store.apply(view, view.index() + 1,
                        new Command(Instant.EPOCH, List.of(Transaction.of(changes)))).view();
                yield answer;
            }
        };
    }
}
