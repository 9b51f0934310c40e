package swarm.core.volumes;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Volume;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps the homes of slots and the copies of volumes in agreement:
///
/// - The copy that a slot has left is stale, and the one in its new home is not. A move that takes
///   the data along has stored the latter, see [swarm.core.slots.SlotRelocation].
/// - A slot that gets a home takes over the homes that were given up there. If their slots were
///   wanted again, they would otherwise return to a volume that is in use, or has been moved.
/// - The home of a removed service ends when its volumes are removed.
public final class HomeLoop implements ControlLoop {
    /// A change that this loop has yet to follow.
    private sealed interface Event {
        record Moved(String volume, NodeId from, Optional<NodeId> to) implements Event { }

        record GotHome(SlotRecord slot) implements Event { }

        record Removed(Volume volume) implements Event { }
    }

    private final Deque<Event> events = new ArrayDeque<>();

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(SlotRecord slot) -> events.add(new Event.GotHome(slot));
            case StoreEvent.Updated(SlotRecord before, SlotRecord after) -> onSlot(before, after);
            case StoreEvent.Deleted(Volume volume) -> events.add(new Event.Removed(volume));
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private void onSlot(SlotRecord before, SlotRecord after) {
        boolean moved = !before.home().equals(after.home());
        if (moved) {
            Optional<NodeId> to = Optional.of(after.node()).filter(node -> !copiesTo(node, before));
            before.volumes().stream().filter(after.volumes()::contains).forEach(volume ->
                    events.add(new Event.Moved(volume, before.node(), to)));
        }
        if (moved || !before.sources().equals(after.sources())) {
            events.add(new Event.GotHome(after));
        }
    }

    private static boolean copiesTo(NodeId node, SlotRecord slot) {
        return slot.roles().flatMap(roles -> roles.home().relocation())
                .filter(move -> move.error().isEmpty() && move.target().equals(node)).isPresent();
    }

    /// Returns the changes of one event, because two events may concern one object.
    @Override public List<Transaction> decide(View view, Moment moment) {
        for (int i = 0; i < CHECKS_MAX && !events.isEmpty(); i++) {
            List<Change> changes = switch (events.removeFirst()) {
                case Event.Moved moved -> mark(moved, view);
                case Event.GotHome(SlotRecord slot) -> delete(takenOver(slot, view));
                case Event.Removed(Volume volume) -> delete(emptied(volume, view));
            };
            if (!changes.isEmpty()) {
                return List.of(Transaction.of(changes));
            }
        }
        return List.of();
    }

    @Override public long deadline() {
        return events.isEmpty() ? NEVER : 0;
    }

    private static List<Change> mark(Event.Moved move, View view) {
        List<Change> changes = new ArrayList<>();
        for (NodeId id : Stream.concat(Stream.of(move.from), move.to.stream()).toList()) {
            view.node(id).map(node -> new NodeVolume(move.volume, node, view))
                    .flatMap(copy -> copy.mark(id.equals(move.from))).ifPresent(changes::add);
        }
        return changes;
    }

    /// A job takes over nothing: it visits the volume of a service that is to come back.
    private static Stream<SlotRecord> takenOver(SlotRecord slot, View view) {
        Optional<Service> heir = view.service(slot.service());
        if (heir.isEmpty() || heir.get().jobStatus().isPresent()) {
            return Stream.empty();
        }
        return slot.volumes().stream()
                .flatMap(volume -> view.slotRecordsWithVolume(volume, slot.node()).stream())
                .filter(home -> !home.key().equals(slot.key()))
                .filter(home -> slot.sources().containsAll(home.sources()))
                .filter(home -> isGivenUp(home, heir.get(), view));
    }

    /// Returns whether the home's service was removed, or runs the heir's program and no longer
    /// wants the slot.
    private static boolean isGivenUp(SlotRecord home, Service heir, View view) {
        Optional<Service> owner = view.serviceNamed(home.serviceName());
        if (owner.isEmpty()) {
            return true;
        }
        ServiceSpec spec = owner.get().spec();
        boolean scaledDown = spec.modeOrReplicated() instanceof ServiceMode.Replicated mode
                && mode.replicas().orElse(1L) < home.slot();
        Slot slot = Slot.numbered(owner.get().id(), home.slot());
        return scaledDown && spec.taskTemplate().runsSameAs(heir.spec().taskTemplate())
                && SlotState.of(owner.get(), slot, view).tasks().isEmpty();
    }

    /// A removed node loses its volumes too, but their data may still exist.
    private static Stream<SlotRecord> emptied(Volume volume, View view) {
        if (view.node(volume.node()).isEmpty()) {
            return Stream.empty();
        }
        return view.slotRecordsWithVolume(volume.name(), volume.node()).stream()
                .filter(home -> view.serviceNamed(home.serviceName()).isEmpty())
                .filter(home -> hasNoData(home, view));
    }

    private static boolean hasNoData(SlotRecord home, View view) {
        boolean hasPath = !home.volumes().containsAll(home.sources());
        return !hasPath && home.volumes().stream()
                .allMatch(name -> view.volume(home.node(), name).isEmpty());
    }

    private static List<Change> delete(Stream<SlotRecord> homes) {
        return homes.distinct().limit(BATCH_CHANGES).<Change>map(Change.Delete::of).toList();
    }
}
