package swarm.core.store;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.StoredObject;
import swarm.core.store.IndexTree.Key;

/// The objects of one kind in a view, and the searches that all kinds have. Lists are immutable and
/// in the order of ids. They read an object only when it is asked for ([Slice]), so a caller pays
/// for what it uses.
public final class Table<T extends StoredObject> {
    /// The label by which `docker stack` finds the objects of a stack.
    public static final String STACK_LABEL = "com.docker.stack.namespace";

    private final Tables tables;
    private final StoredObject.Kind kind;
    private final Class<T> type;

    Table(Tables tables, StoredObject.Kind kind, Class<T> type) {
        this.tables = tables;
        this.kind = kind;
        this.type = type;
    }

    public StoredObject.Kind kind() {
        return kind;
    }

    /// Returns an object by id.
    public Optional<T> find(String id) {
        return tables.of(kind).find(id).map(type::cast);
    }

    public List<T> all() {
        return after("");
    }

    /// Returns the objects with greater ids; all for "". A walk in steps continues with this on a
    /// later view.
    public List<T> after(String id) {
        return slice(tables.of(kind).rank(id + Character.MIN_VALUE), tables.of(kind).size());
    }

    /// Returns the objects whose ids begin with a text.
    public List<T> withIdPrefix(String prefix) {
        return slice(tables.of(kind).rank(prefix),
                tables.of(kind).rank(prefix + Character.MAX_VALUE));
    }

    /// Returns the objects with a name, whatever the case of its letters. A node has its host's
    /// name here, and a task its service's.
    public List<T> named(String name) {
        return find(Index.NAME, Index.name(kind, name));
    }

    /// Returns the objects with such a name that begins with a text, in the order of names.
    public Stream<T> withNamePrefix(String prefix) {
        return withPrefix(Index.NAME, Index.name(kind, prefix));
    }

    /// Returns the objects of a stack. A task has the labels of its service.
    public List<T> inStack(String stack) {
        return find(Index.STACK, Index.stack(kind, stack));
    }

    List<T> find(Index index, Key key) {
        return tables.of(index).find(key, this::indexed);
    }

    Stream<T> withPrefix(Index index, Key prefix) {
        return between(index, prefix, prefix.endOfPrefix());
    }

    Stream<T> between(Index index, Key from, Key to) {
        return tables.of(index).between(from, to).map(this::indexed);
    }

    private T indexed(String id) {
        return find(id).orElseThrow();
    }

    private List<T> slice(int from, int to) {
        return new Slice<>(tables.of(kind), from, to, type::cast);
    }
}
