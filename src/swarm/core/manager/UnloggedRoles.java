package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.SlotRecord;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;

/// Keeps the roles of slots out of the log while a manager cannot read them. They are then only in
/// the leader's latest view, and the next leader derives them again.
final class UnloggedRoles {
    /// The first release that reads roles.
    static final int SINCE = 6;

    private UnloggedRoles() { }

    static Command without(Command command) {
        return new Command(command.at(),
                command.transactions().stream().map(UnloggedRoles::without).toList());
    }

    static Transaction without(Transaction transaction) {
        return new Transaction(transaction.requestId(),
                transaction.changes().stream().map(UnloggedRoles::without).toList(),
                transaction.answer());
    }

    /// Gives the roles of a transaction back to a copy that has lost its unreadable fields.
    static Transaction restored(Transaction readable, Transaction whole) {
        List<Change> changes = new ArrayList<>(readable.changes());
        for (int i = 0; i < changes.size(); i++) {
            Change original = whole.changes().get(i);
            if (!without(original).equals(original)) {
                changes.set(i, original);
            }
        }
        return new Transaction(readable.requestId(), changes, readable.answer());
    }

    private static Change without(Change change) {
        return switch (change) {
            case Change.Create(SlotRecord slot) ->
                new Change.Create(slot.withRoles(Optional.empty()));
            case Change.Update(SlotRecord slot) ->
                new Change.Update(slot.withRoles(Optional.empty()));
            case Change other -> other;
        };
    }
}
