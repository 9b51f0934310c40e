package swarm.core.slots;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.Task;
import swarm.core.model.Version;
import swarm.core.planner.Action.Step;
import swarm.core.planner.Home;
import swarm.core.planner.SlotPlan;

/// Converts between the planner's [Home] and a slot's record, which also names the volumes that the
/// home is for, and the data that the slot has left.
record SlotHome(SlotState slot) {
    /// Returns the home, unless the slot's tasks have other data.
    Optional<Home> read() {
        SlotRecord record = slot.record();
        if (record.home().isEmpty() || !record.belongsTo(slot.current().orElseGet(slot::ownTask))) {
            return Optional.empty();
        }
        SlotRoles.HomeState state = slot.roles().home();
        return Optional.of(new Home(record.node(), state.moved(), state.claimant(), record.away(),
                state.beforeUpdate()));
    }

    /// Returns the slot with the home that a step has left it.
    SlotState write(Optional<Home> before, Optional<Home> after, Step step) {
        if (after.equals(before)) {
            return slot;
        }
        if (after.isEmpty()) {
            return slot.withRecord(slot.record().withoutHome(slot.service().id()))
                    .withRoles(slot.roles().withHome(SlotRoles.HomeState.NONE));
        }
        Home home = after.get();
        if (before.map(Home::node).equals(Optional.of(home.node()))) {
            return with(slot.record(), home, home.visited(), slot.roles().home().waited());
        }
        if (slot.view().node(home.node()).isEmpty()) {
            return with(slot.record().withRemovedHome(slot.current().orElseThrow()), home,
                    home.visited(), SlotRoles.HomeWait.NOT_OVER);
        }
        Node node = slot.view().node(home.node()).get();
        Task task = step == Step.ADOPT_HOME ? slot.current().orElseThrow() : slot.nextTask();
        SlotRecord record = at(node, task);
        List<NodeId> visited = new ArrayList<>(home.visited());
        if (step == Step.ADOPT_HOME && before.isPresent()) {
            record = record.withMove(Optional.of(move(task, node, home)));
            if (!record.move().equals(slot.record().move())) {
                // The note about the move names this node already.
                visited.remove(before.get().node());
            }
        }
        return with(record, home, visited, SlotRoles.HomeWait.NOT_OVER);
    }

    /// Returns the slot with what follows from a task that has run at home: the home is this
    /// service's, is for this task's volumes, and is no longer deleted if a start fails.
    SlotState confirmed() {
        Optional<Task> current = slot.current()
                .filter(task -> task.hasRun() && task.nodeId().equals(slot.home(task)));
        Optional<Node> node = current.flatMap(slot.view()::nodeOf);
        if (node.isEmpty()) {
            return slot;
        }
        Home home = read().orElseThrow().withClaimant(Optional.empty());
        Optional<SlotRecord.Move> move =
                slot.record().move().map(left -> left.lowered(current.get()));
        return with(at(node.get(), current.get()).withMove(move), home, home.visited(),
                slot.roles().home().waited());
    }

    SlotState movedTo(Node node) {
        Home home = SlotPlan.empty(Version.NONE).onMove(node.id()).home().orElseThrow();
        long newest = slot.lastPlaced().map(task -> task.firstVersion().index()).orElse(0L);
        SlotRecord record = at(node, slot.nextTask())
                .withHolder(Optional.of(new SlotRecord.Holder(newest, List.of())));
        return with(record, home, List.of(), SlotRoles.HomeWait.NOT_OVER);
    }

    private SlotRecord at(Node node, Task task) {
        return slot.record().withHome(slot.service().id(), node, SlotRecord.sources(task, node))
                .withMove(Optional.empty());
    }

    /// Until a move is accepted, further ones still name the first node.
    private SlotRecord.Move move(Task task, Node node, Home home) {
        SlotRecord old = slot.record();
        boolean byUpdate = home.beforeUpdate().equals(old.home());
        if (old.move().isPresent() && !byUpdate) {
            SlotRecord.Move first = old.move().get();
            boolean returns = first.hostname().equals(node.description().hostname());
            if (first.concerns(task) && !returns) {
                return first;
            }
        }
        return new SlotRecord.Move(old.hostname(), old.sources(), task.specVersion(),
                home.beforeUpdate(), Optional.of(task.spec().forceUpdate()));
    }

    private SlotState with(SlotRecord record, Home home, List<NodeId> visited,
            SlotRoles.HomeWait waited) {
        SlotRecord.Holder holder = new SlotRecord.Holder(
                record.holder().map(SlotRecord.Holder::task).orElse(0L), List.copyOf(visited));
        SlotRoles.HomeState state =
                new SlotRoles.HomeState(home.moved(), home.claimant(), home.beforeUpdate(), waited);
        return slot.withRecord(record.withHolder(Optional.of(holder)))
                .withRoles(slot.roles().withHome(state));
    }
}
