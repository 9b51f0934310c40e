package swarm.core.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Dependency;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;

/// The objects of a view: a map by id for each kind, a tree for each [Index], and the [Totals].
/// It is immutable. Every change passes through one method, which keeps the three in agreement.
///
/// @param objects in the order of the kinds
/// @param trees in the order of the indexes
record Tables(List<SharedMap<String, StoredObject>> objects, List<IndexTree> trees, Totals totals) {
    private static final List<Index> INDEXES = List.of(Index.values());
    private static final SharedMap<String, StoredObject> NONE = SharedMap.empty();
    static final Tables EMPTY = new Tables(
            Collections.nCopies(StoredObject.Kind.values().length, NONE),
            Collections.nCopies(INDEXES.size(), IndexTree.EMPTY), Totals.ZERO);

    /// Returns the objects of a kind by id.
    SharedMap<String, StoredObject> of(StoredObject.Kind kind) {
        return objects.get(kind.ordinal());
    }

    IndexTree of(Index index) {
        return trees.get(index.ordinal());
    }

    /// Returns a copy in which the object replaces the one with its id, or the swarm's only record.
    Tables with(StoredObject object) {
        SharedMap<String, StoredObject> table =
                object.kind() == StoredObject.Kind.CLUSTER ? NONE : of(object.kind());
        return changed(object, table.with(object.key(), object), Optional.of(object));
    }

    Tables without(StoredObject object) {
        return changed(object, of(object.kind()).without(object.key()), Optional.empty());
    }

    private Tables changed(StoredObject object, SharedMap<String, StoredObject> table,
            Optional<StoredObject> after) {
        Optional<StoredObject> before = of(object.kind()).find(object.key());
        List<SharedMap<String, StoredObject>> newObjects = new ArrayList<>(objects);
        newObjects.set(object.kind().ordinal(), table);
        if (before.isPresent() && after.isPresent() && before.get() instanceof Task old
                && Index.keepsKeys(old, (Task) object)) {
            return new Tables(newObjects, trees, totals);
        }
        List<IndexTree> newTrees = new ArrayList<>(trees);
        for (Index index : INDEXES) {
            List<IndexTree.Key> from = before.isEmpty() ? List.of() : index.keys(before.get());
            List<IndexTree.Key> to = after.isEmpty() ? List.of() : index.keys(after.get());
            if (!(from.isEmpty() && to.isEmpty()) && !from.equals(to)) {
                newTrees.set(index.ordinal(), of(index).moved(object.key(), from, to));
            }
        }
        return new Tables(newObjects, newTrees, add(add(totals, before, -1), after, 1));
    }

    private static Totals add(Totals totals, Optional<StoredObject> object, int times) {
        return object.isEmpty() ? totals : switch (object.get()) {
            case Service service ->
                totals.plus(Totals.of(service.spec(), service.endpoint().ports().size()), times);
            case Dependency file -> totals.plus(Totals.of(file), times);
            case StoredObject _ -> totals;
        };
    }
}
