package swarm.core.api;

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
        return new Route.Read((view, _) -> Lookup.node(view, id).fold(node ->
                ApiResponse.list(() -> view.tasksOn(node.id()).stream()
                        .filter(task -> task.wanted() && task.jobIteration().isEmpty())
                        .flatMap(task -> json(task, view).stream()).distinct()), missed -> missed));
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
    static Route move(String id, ApiRequest request) {
        if (!request.value("slot").matches("[0-9]{1,9}") || request.value("node").isEmpty()) {
            return new Route.Refused(400, "cannot move a slot: give its number as \"slot\", and "
                    + "a node as \"node\"");
        }
        long number = Long.parseLong(request.value("slot"));
        return new Route.Write((latestView, _) -> Lookup.service(latestView, id).fold(service ->
                Lookup.node(latestView, request.value("node")).fold(node ->
                        move(service, number, node, latestView), WriteResult.Refuse::new),
                WriteResult.Refuse::new));
    }

    /// The slots of jobs count from 0 for clients.
    private static WriteResult move(Service service, long number, Node node, View latestView) {
        SlotState slot = SlotState.of(service, Slot.numbered(service.id(),
                number + (service.jobStatus().isPresent() ? 1 : 0)), latestView);
        Optional<String> obstacle = obstacle(slot, node);
        if (obstacle.isPresent()) {
            return new WriteResult.Refuse(ApiResponse.error(409, "cannot move "
                    + service.spec().name() + "." + number + " to "
                    + node.description().hostname() + ": " + obstacle.get()));
        }
        return new WriteResult.Propose(
                slot.after(new SlotEvent.Moved(node)).save(Since.RELEASE).stream().toList(),
                ApiResponse.empty(200));
    }

    private static Optional<String> obstacle(SlotState slot, Node node) {
        ServiceSpec spec = slot.service().spec();
        if (slot.tasks().isEmpty() && (slot.record().home().isEmpty()
                || !slot.record().service().equals(slot.service().id()))) {
            return Optional.of("the service has no such slot; see `swarm service ps`");
        }
        if (Storage.of(spec.taskTemplate(), spec.labels()) != Storage.LOCAL) {
            return Optional.of("the service has no local data; use a constraint, or the label "
                    + Storage.LABEL);
        }
        if (!spec.taskTemplate().allows(node)) {
            return Optional.of("the constraints of the service exclude the node; change them");
        }
        boolean there = slot.wanted().stream()
                .anyMatch(task -> task.serves() && task.nodeId().equals(Optional.of(node.id())));
        if (!there && !(node.schedulableAsHome() && node.reports())) {
            return Optional.of("the node takes no tasks; it must be ready and active");
        }
        return !there && slot.service().updatePaused()
                ? Optional.of("its update is paused; roll it back or mend it first")
                : Optional.empty();
    }
}
