package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.replies.Rebalance;
import swarm.core.replies.Rebalance.Move;
import swarm.core.scheduler.RebalancePlan;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.View;

/// Serves `/swarm/rebalance`. A client reads a plan, sends its moves back, and watches them become
/// fewer. So the long search is a read, which does not delay the manager.
final class RebalanceApi {
    private RebalanceApi() { }

    static Route progress() {
        return new Route.Read((view, _) ->
                ApiResponse.ok(new Rebalance.Progress(view.transfers().count())));
    }

    static Route plan(ApiRequest request) {
        return new Route.Read((view, _) -> {
            List<Service> named = new ArrayList<>();
            for (String name : request.query().getOrDefault("service", List.of())) {
                named.add(Lookup.service(view, name));
            }
            return ApiResponse.ok(plan(named, view));
        });
    }

    private static Rebalance plan(List<Service> named, View view) {
        List<Move> moves = new ArrayList<>();
        for (RebalancePlan.Move move : RebalancePlan.of(named, view)) {
            moves.add(new Move(moves.size(), move.task().id(), move.node(),
                    SlotRecord.name(move.task()),
                    view.nodeOf(move.task()).orElseThrow().description().hostname(),
                    view.node(move.node()).orElseThrow().description().hostname()));
        }
        List<String> warnings = new ArrayList<>();
        for (Service service : named) {
            RebalancePlan.obstacle(service).ifPresent(
                    cause -> warnings.add(service.spec().name() + " is not moved: " + cause));
        }
        return new Rebalance(moves, warnings);
    }

    static Route start(ApiRequest request) throws ApiException {
        Rebalance plan = RequestBody.read(request, Rebalance.class);
        refuseIf(plan.moves().size() > ControlLoop.BATCH_CHANGES, 400, "cannot rebalance: send "
                + "at most " + ControlLoop.BATCH_CHANGES + " moves in one request");
        return Route.write((latestView, _) -> start(plan, latestView));
    }

    private static WriteResult.Propose start(Rebalance plan, View latestView) throws ApiException {
        TreeMap<TaskId, Change> changes = new TreeMap<>();
        for (Move move : plan.moves()) {
            Optional<Task> task = latestView.task(move.task())
                    .filter(found -> RebalancePlan.isMovable(found, latestView));
            refuseIf(task.isEmpty() || latestView.node(move.node()).isEmpty(), 409,
                    "cannot rebalance: task " + move.task() + " or its new node has changed; "
                    + "try again");
            Service service = latestView.service(task.get().serviceId()).orElseThrow();
            SlotState.of(service, Slot.of(task.get()), latestView)
                    .withTransfer(Optional.of(new SlotRecord.Transfer(move.order(),
                            latestView.index(), move.node(), service.specVersion())))
                    .save().ifPresent(change -> changes.put(move.task(), change));
        }
        return new WriteResult.Propose(List.copyOf(changes.values()), ApiResponse.empty(200));
    }
}
