package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.slots.SlotEvent;
import swarm.core.slots.SlotState;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.Since;

/// Serves the routes by which the operator decides about local data. Docker has neither.
final class SlotApi {
    private SlotApi() { }

    /// `GET /nodes/ID/slots`: the slots that have a task on the node, and their data there.
    static Route list(String id) {
        return Route.read((view, _) -> {
            Node node = Lookup.node(view, id);
            return ApiResponse.list(() -> view.tasksOn(node.id()).stream()
                    .filter(task -> task.wanted() && task.jobIteration().isEmpty())
                    .flatMap(task -> json(task, view).stream()).distinct());
        });
    }

    private static Optional<Json> json(Task task, View view) {
        return view.service(task.serviceId())
                .map(service -> SlotState.of(service, Slot.of(task), view))
                .filter(slot -> slot.home(task).equals(task.nodeId()))
                .map(slot -> Json.obj().with("Name", SlotRecord.name(task))
                        .with("Data", SlotRecord.describe(slot.record().hostname(),
                                slot.record().sources()))
                        .with("Pinned", Storage.isPinned(task, slot.service(), view.settings())));
    }

    /// `POST /services/ID/move?slot=N&node=NODE`: sets the home. The orchestrator does the rest.
    static Route move(String id, ApiRequest request) throws ApiException {
        refuseIf(!request.value("slot").matches("[0-9]{1,9}") || request.value("node").isEmpty(),
                400, "cannot move a slot: give its number as \"slot\", and a node as \"node\"");
        long number = Long.parseLong(request.value("slot"));
        return Route.write((latestView, _) -> {
            Service service = Lookup.service(latestView, id);
            Node node = Lookup.node(latestView, request.value("node"));
            // The slots of jobs count from 0 for clients.
            SlotState slot = SlotState.of(service, Slot.numbered(service.id(),
                    number + (service.jobStatus().isPresent() ? 1 : 0)), latestView);
            checkMove(slot, number, node);
            return new WriteResult.Propose(
                    slot.after(new SlotEvent.Moved(node)).save(Since.RELEASE).stream().toList(),
                    ApiResponse.empty(200));
        });
    }

    private static void checkMove(SlotState slot, long number, Node node) throws ApiException {
        ServiceSpec spec = slot.service().spec();
        String cannot = "cannot move " + spec.name() + "." + number + " to "
                + node.description().hostname() + ": ";
        refuseIf(slot.tasks().isEmpty() && (slot.record().home().isEmpty()
                || !slot.record().service().equals(slot.service().id())), 409,
                cannot + "the service has no such slot; see `swarm service ps`");
        refuseIf(Storage.of(spec.taskTemplate(), spec.labels()) != Storage.LOCAL, 409, cannot
                + "the service has no local data; use a constraint, or the label " + Storage.LABEL);
        refuseIf(!spec.taskTemplate().allows(node), 409,
                cannot + "the constraints of the service exclude the node; change them");
        boolean there = slot.wanted().stream()
                .anyMatch(task -> task.serves() && task.nodeId().equals(Optional.of(node.id())));
        refuseIf(!there && !(node.schedulableAsHome() && node.reports()), 409,
                cannot + "the node takes no tasks; it must be ready and active");
        refuseIf(!there && slot.service().updatePaused(), 409,
                cannot + "its update is paused; roll it back or mend it first");
    }
}
