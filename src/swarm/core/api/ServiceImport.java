package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.GrpcCode.INVALID_ARGUMENT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.Slot;
import swarm.core.slots.SlotReconciler;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.json.JsonName;

/// Serves `POST /services/import`, which creates a service whose slots have data on nodes already.
/// The locations are in the transaction that creates the service, so no task is placed without
/// them. It is a route of its own, because an earlier leader would ignore a further field.
final class ServiceImport {
    private ServiceImport() { }

    /// The member that the body has beside those of a spec. The slots that are to run come first.
    record Wanted(List<DataSlot> dataSlots) { }

    /// A slot and the node with its data.
    record DataSlot(long slot, @JsonName("NodeID") String node) { }

    static Route route(ApiRequest request) throws ApiException {
        ServiceWrites.SpecRequest asked = ServiceWrites.SpecRequest.of(request);
        Wanted wanted = RequestBody.read(request, Wanted.class);
        return Route.write((latestView, moment) -> {
            Service service = ServiceWrites.newService(asked, latestView, moment);
            check(wanted, service, latestView);
            return new WriteResult.Propose(changes(wanted, service, latestView, moment),
                    ServiceWrites.created(service, latestView));
        });
    }

    private static void check(Wanted wanted, Service service, View latestView) throws ApiException {
        List<DataSlot> all = wanted.dataSlots();
        long slots = all.stream().map(DataSlot::slot).filter(slot -> slot > 0).distinct().count();
        refuseIf(slots < all.size(), INVALID_ARGUMENT,
                "invalid DataSlots: each needs a Slot of its own, above 0");
        for (DataSlot data : all) {
            refuseIf(node(data, latestView).isEmpty(), INVALID_ARGUMENT,
                    "node " + data.node() + " not found");
        }
        for (DataSlot data : running(wanted, service)) {
            Node node = node(data, latestView).orElseThrow();
            refuseIf(!service.spec().taskTemplate().allows(node), INVALID_ARGUMENT,
                    "its constraints exclude " + node.description().hostname()
                    + ", which has its data; give that node the role and the labels that it had");
        }
    }

    /// Slots have gaps after a service was scaled down, and a volume's name may have the number.
    /// The orchestrator would fill the lowest slots, so the first tasks are then created here.
    private static List<Change> changes(Wanted wanted, Service service, View latestView,
            Moment moment) {
        List<Change> changes = new ArrayList<>(List.of(new Change.Create(service)));
        List<DataSlot> running = running(wanted, service);
        boolean hasGaps = running.stream().anyMatch(data -> data.slot() > running.size());
        for (DataSlot data : wanted.dataSlots()) {
            SlotState slot =
                    SlotState.of(service, Slot.numbered(service.id(), data.slot()), latestView)
                            .withHome(node(data, latestView).orElseThrow());
            changes.addAll(new SlotReconciler(slot, new SlotTimers(), moment)
                    .decide(hasGaps && running.contains(data)));
        }
        return changes;
    }

    private static List<DataSlot> running(Wanted wanted, Service service) {
        return wanted.dataSlots().stream().limit(
                service.spec().modeOrReplicated() instanceof ServiceMode.Replicated mode
                        ? mode.replicas().orElse(1L) : 0).toList();
    }

    private static Optional<Node> node(DataSlot slot, View latestView) {
        return latestView.node(new NodeId(slot.node()));
    }
}
