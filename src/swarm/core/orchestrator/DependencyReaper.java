package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Dependency;
import swarm.core.model.FileReference;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Deletes superseded secrets and configs once nothing refers to them.
///
/// A service's previous spec refers to the old content, so a rollback has it. Deploying the same
/// file again does not end that reference, nor does any deployment before an update has completed.
public final class DependencyReaper implements ControlLoop {
    /// The ids of those to check.
    private final TreeSet<String> dirty = new TreeSet<>();

    @Override public void onStart(View view, Moment moment) {
        List.of(StoredObject.Kind.SECRET, StoredObject.Kind.CONFIG).forEach(kind ->
                view.superseded(kind, "").forEach(some -> dirty.add(some.id())));
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Updated(Dependency _, Dependency some) -> dirty.add(some.id());
            case StoreEvent.Updated(Task _, Task task) when task.wanted() -> { }
            case StoreEvent.Updated(StoredObject before, StoredObject _) -> release(before);
            case StoreEvent.Deleted(StoredObject before) -> release(before);
            case StoreEvent.Created _ -> { }
        }
    }

    private void release(StoredObject user) {
        FileReference.in(user).forEach(file -> dirty.add(file.id()));
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        List<Transaction> gone = new ArrayList<>();
        for (int i = 0; i < CHECKS_MAX && !dirty.isEmpty(); i++) {
            view.dependency(dirty.removeFirst())
                    .filter(some -> some.superseded() && !view.isReferenced(some))
                    .ifPresent(some -> gone.add(Transaction.of(Change.Delete.of(some))));
        }
        return gone;
    }

    @Override public long deadline() {
        return dirty.isEmpty() ? NEVER : 0;
    }
}
