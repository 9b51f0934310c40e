package swarm.core.store;

import swarm.core.model.StoredObject;

/// An applied change, for the control loops and other observers, in log order.
public sealed interface StoreEvent {
    /// An object was created.
    record Created(StoredObject object) implements StoreEvent { }

    /// An object was updated: the object before and after.
    record Updated(StoredObject before, StoredObject object) implements StoreEvent { }

    /// An object was deleted: its last state.
    record Deleted(StoredObject object) implements StoreEvent { }

    /// The object's current state, or its last state if it was deleted.
    StoredObject object();
}
