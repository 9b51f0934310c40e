package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.slots.SlotState;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// One step in removing the slots that a replicated service does not need. A large service takes
/// many: first to put its slots into a [ScaleDownOrder], then to remove them.
record ScaleDown(ServiceLoop loop, Service service, ReplicaSlots slots, View view, Moment moment) {
    /// Returns at most `room` changes that remove some of the `excess` slots. Their history follows
    /// with [#removeDead].
    List<Transaction> removeLive(long excess, int room) {
        loop.checkAgain(service.id());
        if (!completeOrder()) {
            return List.of();
        }
        ScaleDownOrder order = slots.leaving.orElseThrow();
        List<Transaction> wanted = new ArrayList<>();
        int changes = 0;
        for (long left = Math.min(excess, room); left > 0 && changes < room / 2 && !order.isEmpty();
                left--) {
            Slot slot = order.take();
            if (slots.isLive(slot)) {
                SlotState state = SlotState.of(service, slot, view);
                wanted.add(Transaction.of(loop.plan(state, false, moment)));
                changes += wanted.getLast().changes().size();
            }
        }
        return wanted;
    }

    /// Returns at most `room` changes that remove the tasks of slots that do not count.
    List<Transaction> removeDead(int room) {
        slots.leaving = Optional.empty();
        return slots.dead(room).stream().flatMap(slot ->
                ServiceLoop.remove(view.tasksIn(slot)).stream()).limit(room).map(Transaction::of)
                .toList();
    }

    /// Adds further live slots to the order. Returns whether it has them all.
    private boolean completeOrder() {
        ScaleDownOrder order = slots.leaving.filter(begun -> !begun.isEmpty())
                .orElseGet(ScaleDownOrder::new);
        slots.leaving = Optional.of(order);
        for (int i = 0; i < ControlLoop.CHECKS_MAX && !order.begun(); i++, loop.checks++) {
            Optional<Slot> next = slots.liveAfter(
                    order.isEmpty() ? Slot.numbered(service.id(), -1) : order.highest());
            if (next.isEmpty()) {
                return true;
            }
            order.add(SlotState.of(service, next.get(), view));
        }
        return order.begun();
    }
}
