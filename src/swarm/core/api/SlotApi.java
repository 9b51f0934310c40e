package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.VolumeUse;
import swarm.core.planner.Action;
import swarm.core.scheduler.MoveCheck;
import swarm.core.slots.SlotFacts;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.core.volumes.Copy;
import swarm.core.volumes.VolumeChoice;
import swarm.json.Json;

/// Serves the routes by which the operator decides about local data. Docker has neither.
final class SlotApi {
    private SlotApi() { }

    /// `GET /nodes/ID/slots`: the slots that have a task on the node, and their `Data` there. With
    /// `all=1` also those whose data is elsewhere. `NotRepeated` and `IgnoresStartFirst` tell what
    /// the planner would do if the node were drained.
    static Route list(String id, boolean all) {
        return Route.read((view, _) -> {
            Node node = Lookup.node(view, id);
            View drained = afterDrain(node, view);
            return ApiResponse.list(() -> view.tasksOn(node.id()).stream()
                    .filter(task -> task.wanted() && task.jobIteration().isEmpty())
                    .flatMap(task -> json(task, view, drained, all).stream()).distinct());
        });
    }

    /// Returns a view that is not stored.
    private static View afterDrain(Node node, View view) {
        Node.Spec spec = node.spec();
        Transaction drain = Transaction.update(node.withSpec(
                new Node.Spec(spec.name(), spec.labels(), spec.role(), Node.Availability.DRAIN)));
        return Store.apply(view, view.index() + 1, new Command(node.updatedAt(), List.of(drain)))
                .view();
    }

    private static Optional<Json> json(Task task, View view, View drained, boolean all) {
        Optional<SlotState> found = ShownTask.slot(view, task);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        SlotState slot = found.get();
        Json.Obj json = withDataOnNode(Json.obj().with("Name", SlotRecord.name(task)), task, slot);
        boolean hasData = slot.storage(task).hasData();
        if (json.find("Data").isEmpty() && !(all && hasData)) {
            return Optional.empty();
        }
        Action action = SlotFacts.untimed(SlotState.of(slot.service(), slot.slot(), drained))
                .planner().decide();
        if (action == Action.Step.ABANDON) {
            return Optional.of(json.with("NotRepeated", true));
        }
        boolean stopsForData = action == Action.Step.STOP && hasData && slot.isServed();
        if (stopsForData && slot.service().startsFirst()) {
            return Optional.of(json.with("IgnoresStartFirst", true));
        }
        return Optional.of(json);
    }

    private static Json.Obj withDataOnNode(Json.Obj json, Task task, SlotState slot) {
        View view = slot.view();
        Node node = view.nodeOf(task).orElseThrow();
        String host = node.description().hostname();
        if (slot.home(task).equals(task.nodeId())) {
            return json.with("Data", SlotRecord.describe(host, slot.record().sources()))
                    .with("Pinned", Storage.isPinned(task, slot.service(), view.settings()));
        }
        VolumeChoice choice = VolumeChoice.of(task, slot.service(), task.spec()::allows, view);
        if (choice.pinned() && choice.best().equals(List.of(node))) {
            List<String> volumes = VolumeUse.of(task).stream().map(VolumeUse::name).toList();
            return json.with("Data", SlotRecord.describe(host, volumes)).with("Pinned", true);
        }
        return json;
    }

    /// `POST /services/ID/move?slot=N&node=NODE`: sets the home, and accepts the node's volumes as
    /// the slot's data. The orchestrator does the rest. The answer has the ids of the node, `To`,
    /// and of the former home, `From`. With `undo=1` the node need not be able to take a task.
    static Route move(String id, ApiRequest request) throws ApiException {
        refuseIf(!request.value("slot").matches("[0-9]{1,9}") || request.value("node").isEmpty(),
                400, "cannot move a slot: give its number as \"slot\", and a node as \"node\"");
        long number = Long.parseLong(request.value("slot"));
        boolean undo = request.value("undo").equals("1");
        return Route.write((latestView, _) -> {
            Service service = Lookup.service(latestView, id);
            Node node = Lookup.liveNode(latestView, request.value("node"));
            // The slots of jobs count from 0 for clients.
            SlotState slot = SlotState.of(service, Slot.numbered(service.id(),
                    number + (service.jobStatus().isPresent() ? 1 : 0)), latestView);
            Optional<String> refusal = whyNotMovable(slot, node);
            if (refusal.isEmpty() && !undo) {
                refusal = whyNotOn(node, slot);
            }
            refuseIf(refusal.isPresent(), 409, "cannot move " + service.spec().name() + "." + number
                    + " to " + node.description().hostname() + ": " + refusal.orElse(""));
            return moved(slot, node, !undo && wasLastOn(node, slot));
        });
    }

    private static WriteResult.Propose moved(SlotState slot, Node node, boolean stays) {
        Task next = slot.nextTask();
        List<Change> changes = new ArrayList<>();
        if (slot.storage(next) == Storage.LOCAL) {
            slot.withHome(node).save().ifPresent(changes::add);
        }
        for (VolumeUse use : VolumeUse.of(next)) {
            Copy copy = new Copy(use.name(), node, slot.view());
            if (stays) {
                copy.accept().ifPresent(changes::add);
            } else if (use.writes() && slot.storage(next) == Storage.LOCAL) {
                copy.mark(false).ifPresent(changes::add);
            }
        }
        return new WriteResult.Propose(changes, ApiResponse.json(200, Json.obj()
                .with("From", slot.home(next).map(NodeId::text).orElse(""))
                .with("To", node.key())));
    }

    /// A slot that only reads volumes has no home to set. It can only accept those of its node.
    private static Optional<String> whyNotMovable(SlotState slot, Node node) {
        Task next = slot.nextTask();
        if (slot.tasks().isEmpty() && slot.home(next).isEmpty()) {
            return Optional.of("the service has no such slot; see `swarm service ps`");
        }
        if (slot.storage(next) == Storage.LOCAL) {
            return Optional.empty();
        }
        if (Storage.followedVolumes(next, slot.service()).isEmpty()) {
            return Optional.of("the service has no local data; use a constraint, or the label "
                    + Storage.LABEL);
        }
        if (!wasLastOn(node, slot)) {
            return Optional.of("the service only follows its volumes; move the slot that writes "
                    + "them, or use a constraint");
        }
        return Optional.empty();
    }

    private static Optional<String> whyNotOn(Node node, SlotState slot) {
        if (!slot.service().spec().taskTemplate().allows(node)) {
            return Optional.of("the constraints of the service exclude the node; change them");
        }
        if (slot.tasks().stream().anyMatch(task -> task.serves() && isOn(node, task))) {
            return Optional.empty();
        }
        if (!node.schedulableAsHome() || !node.reports()) {
            return Optional.of("the node takes no tasks; it must be ready and active");
        }
        if (slot.service().updatePaused()) {
            return Optional.of("its update is paused; roll it back or mend it first");
        }
        return MoveCheck.obstacle(slot, node)
                .map(obstacle -> obstacle + "; change that, or choose another node");
    }

    private static boolean wasLastOn(Node node, SlotState slot) {
        return slot.lastPlaced().filter(task -> isOn(node, task)).isPresent();
    }

    private static boolean isOn(Node node, Task task) {
        return task.nodeId().equals(Optional.of(node.id()));
    }
}
