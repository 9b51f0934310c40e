package swarm.core.volumes;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.StoredObject;
import swarm.core.model.Volume;
import swarm.core.slots.DataHomes;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Ends the records of homes and moves that nothing needs any more:
///
/// - A slot that gets a home takes over the homes that were given up there. If their slots were
///   wanted again, they would otherwise return to a volume that is in use, or has been moved.
/// - The home of a removed service ends when its volumes are removed. A later service with its name
///   may be waiting for that home by the time that the node reports this.
/// - A note without a volume ends with the last home of its subject.
public final class HomeLoop implements ControlLoop {
    /// For each event that this loop has yet to follow, the search for the records that it ends.
    private final Deque<Function<View, Stream<? extends StoredObject>>> searches =
            new ArrayDeque<>();

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Created(SlotRecord slot) -> searches.add(now -> takenOver(slot, now));
            case StoreEvent.Updated(SlotRecord before, SlotRecord slot)
                    when !before.node().equals(slot.node())
                            || !before.sources().equals(slot.sources()) -> {
                searches.add(now -> takenOver(slot, now));
                searches.add(now -> unneededNotes(before, now));
            }
            case StoreEvent.Deleted(SlotRecord slot) ->
                searches.add(now -> unneededNotes(slot, now));
            case StoreEvent.Updated(Volume _, Volume volume) when !volume.isReported() ->
                searches.add(now -> emptied(volume, now));
            case StoreEvent.Deleted(Volume volume) -> searches.add(now -> emptied(volume, now));
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    /// Returns the changes of one event, because two events may concern one object.
    @Override public List<Transaction> decide(View view, Moment moment) {
        for (int i = 0; i < CHECKS_MAX && !searches.isEmpty(); i++) {
            List<Change> changes = searches.removeFirst().apply(view).distinct()
                    .limit(BATCH_CHANGES).map(record -> end(record, view)).toList();
            if (!changes.isEmpty()) {
                return List.of(Transaction.of(changes));
            }
        }
        return List.of();
    }

    /// The roles of a service that exists stay in its record.
    private static Change end(StoredObject record, View view) {
        if (record instanceof SlotRecord home && home.roles().isPresent()) {
            SlotRoles roles = home.roles().get();
            if (view.service(roles.service()).isPresent()) {
                return new Change.Update(home.withoutHome(roles.service())
                        .withRoles(Optional.of(roles.withHome(SlotRoles.HomeState.NONE))));
            }
        }
        return Change.Delete.of(record);
    }

    @Override public long deadline() {
        return searches.isEmpty() ? NEVER : 0;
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

    private static Stream<SlotRecord> emptied(Volume volume, View view) {
        return view.slotRecordsWithVolume(volume.name(), volume.node()).stream()
                .filter(home -> view.service(home.service()).isEmpty() && hasNoData(home, view))
                .filter(home -> view.tasksWithData(home.key()).stream()
                        .noneMatch(task -> task.wanted() && task.occupiesNode()));
    }

    private static boolean hasNoData(SlotRecord home, View view) {
        return home.paths().isEmpty() && home.volumes().stream()
                .noneMatch(name -> new DataHomes(view).stored(home.node(), name).isReported());
    }

    private static Stream<Volume> unneededNotes(SlotRecord former, View view) {
        return Stream.concat(Stream.of(former.key()), former.sources().stream())
                .filter(subject -> !new DataHomes(view).isRecorded(subject))
                .flatMap(subject -> view.nodesWithVolume(subject).stream()
                        .flatMap(node -> view.volume(node.id(), subject).stream()))
                .filter(volume -> !volume.isReported());
    }
}
