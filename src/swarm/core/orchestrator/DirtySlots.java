package swarm.core.orchestrator;

import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.store.View;

/// The slots of one service that have to be checked. They make the cost of one changed task
/// independent of the size of the service.
class DirtySlots {
    final ServiceId service;
    private final TreeSet<Slot> dirty = new TreeSet<>();
    /// After [#touchAll], this slot and all later ones with a task have to be checked too.
    private Optional<Slot> sweep = Optional.empty();

    DirtySlots(ServiceId service) {
        this.service = service;
    }

    void touch(Slot slot) {
        dirty.add(slot);
    }

    void touchAll(View view) {
        sweep = view.slotAfter(Slot.numbered(service, -1));
    }

    boolean hasDirty() {
        return !dirty.isEmpty() || sweep.isPresent();
    }

    /// Removes and returns the lowest slot that has to be checked.
    Slot takeDirty(View view) {
        sweep.filter(next -> dirty.isEmpty() || next.compareTo(dirty.first()) <= 0)
                .ifPresent(next -> {
                    dirty.add(next);
                    sweep = view.slotAfter(next);
                });
        return dirty.removeFirst();
    }
}
