package swarm.core.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.Version;
import swarm.json.JsonException;
import swarm.json.RecordCodec;
import swarm.json.Since;
import swarm.runtime.Invariant;

/// Applies commands. The same command on the same view gives the same view, events and outcomes on
/// every manager. A transaction whose checks fail is refused and changes nothing; the other
/// transactions of the command are still applied.
///
/// The leader has already passed these checks. They are repeated so that every manager applies an
/// entry in the same way, whoever wrote it.
public final class Store {
    private Store() { }

    /// The view after a command, the command's time, its events, and the outcome of
    /// each transaction, in order.
    public record Applied(View view, Instant at, List<StoreEvent> events,
            List<Outcome> outcomes) { }

    /// Applies the command of the entry at `index`.
    public static Applied apply(View view, long index, Command command) {
        List<StoreEvent> events = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        View at = view;
        for (Transaction transaction : command.transactions()) {
            Attempt attempt = new Attempt(at, index, command.at());
            Outcome outcome = at.answer(transaction.requestId())
                    .orElseGet(() -> attempt.run(transaction));
            at = attempt.finish(transaction, outcome);
            outcomes.add(outcome);
            events.addAll(attempt.events);
        }
        int release = at.release() == Since.RELEASE ? Since.RELEASE : RecordCodec.release(command);
        return new Applied(at.after(index, release), command.at(), events, outcomes);
    }

    /// Returns the view that a change would give. Nothing is stored.
    public static View preview(View view, Instant now, Change change) {
        Command command = new Command(now, List.of(Transaction.of(List.of(change))));
        return apply(view, view.index() + 1, command).view();
    }

    /// The same for a command in the bytes of the log.
    public static Applied replay(View view, long index, byte[] command) {
        try {
            return apply(view, index, Command.fromBytes(command));
        } catch (JsonException e) {
            throw new Invariant.Violation("log entry " + index + ": " + e.getMessage());
        }
    }

    /// Returns the view after an entry without a command.
    public static View skip(View view, long index) {
        return view.after(index, view.release());
    }

    /// The execution of one transaction. A repeated request is not run, so it changes
    /// nothing and has no events.
    private static final class Attempt {
        private final View base;
        private final long index;
        private final Instant at;
        /// The view with the changes so far; reset to `base` if a change is refused.
        private View now;
        /// The events of the changes so far; emptied if a change is refused.
        private List<StoreEvent> events = new ArrayList<>();

        Attempt(View base, long index, Instant at) {
            this.base = base;
            this.index = index;
            this.at = at;
            this.now = base;
        }

        Outcome run(Transaction transaction) {
            for (Change change : transaction.changes()) {
                Optional<Outcome> refusal = make(change);
                if (refusal.isPresent()) {
                    now = base;
                    events = new ArrayList<>();
                    return refusal.get();
                }
            }
            return new Outcome.Done(transaction.answer());
        }

        View finish(Transaction transaction, Outcome outcome) {
            boolean repeated = base.answer(transaction.requestId()).isPresent();
            return transaction.requestId().isEmpty() || repeated ? now
                    : now.withAnswers(base.answers().with(transaction.requestId(), outcome));
        }

        private Optional<Outcome> make(Change change) {
            return switch (change) {
                case Change.Create create -> create(create.object());
                case Change.CreateTask(Task brief) -> SharedParts.whole(brief, now)
                        .map(this::create).orElseGet(() ->
                                refused(Outcome.Reason.NOT_FOUND, brief.serviceId().text()));
                case Change.Update update -> update(update.object());
                case Change.TaskUpdate update -> now.task(update.task())
                        .map(task -> update(update.of(task)))
                        .orElseGet(() -> refused(Outcome.Reason.NOT_FOUND, update.task().text()));
                case Change.Delete delete -> delete(delete);
            };
        }

        private Optional<Outcome> create(StoredObject object) {
            if (now.find(object.kind(), object.key()).isPresent()) {
                return refused(Outcome.Reason.EXISTS, object.key());
            }
            if (now.nameTaken(object)) {
                return refused(Outcome.Reason.NAME_TAKEN, object.key());
            }
            StoredObject stored = SharedParts.of(object, now).withMeta(new Version(index), at, at);
            now = now.with(stored);
            events.add(new StoreEvent.Created(stored));
            return Optional.empty();
        }

        private Optional<Outcome> update(StoredObject object) {
            Optional<? extends StoredObject> found = now.find(object.kind(), object.key());
            if (found.isEmpty()) {
                return refused(Outcome.Reason.NOT_FOUND, object.key());
            }
            StoredObject before = found.get();
            if (!before.version().equals(object.version())) {
                return refused(Outcome.Reason.OUT_OF_SEQUENCE, object.key());
            }
            if (now.nameTaken(object)) {
                return refused(Outcome.Reason.NAME_TAKEN, object.key());
            }
            StoredObject stored = SharedParts.of(object, before, now)
                    .withMeta(new Version(index), before.createdAt(), at);
            now = now.with(stored);
            events.add(new StoreEvent.Updated(before, stored));
            return Optional.empty();
        }

        private Optional<Outcome> delete(Change.Delete delete) {
            Optional<? extends StoredObject> found = now.find(delete.objectKind(), delete.key());
            if (found.isEmpty()) {
                return refused(Outcome.Reason.NOT_FOUND, delete.key());
            }
            if (!found.get().version().equals(delete.expected())) {
                return refused(Outcome.Reason.OUT_OF_SEQUENCE, delete.key());
            }
            now = now.without(found.get());
            events.add(new StoreEvent.Deleted(found.get()));
            return Optional.empty();
        }

        private static Optional<Outcome> refused(Outcome.Reason reason, String what) {
            return Optional.of(new Outcome.Refused(reason, what));
        }
    }
}
