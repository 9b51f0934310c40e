package swarm.core.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// An immutable sorted map whose versions share the entries that they have in common. A change
/// costs the logarithm of the size, and so does finding it again by comparing two versions. A
/// thread can thus be handed a whole state, skip versions, and still work only on the differences.
public final class SharedMap<K extends Comparable<K>, V> {
    private final ImmutableTreeMap<K, V> tree;

    /// A key whose value differs between two maps. At most one of the values is empty.
    public record Difference<K, V>(K key, Optional<V> before, Optional<V> now) {
        /// Returns the values that there are, the earlier one first.
        public Stream<V> values() {
            return Stream.concat(before.stream(), now.stream());
        }
    }

    private SharedMap(ImmutableTreeMap<K, V> tree) {
        this.tree = tree;
    }

    public static <K extends Comparable<K>, V> SharedMap<K, V> empty() {
        return new SharedMap<>(ImmutableTreeMap.<K, V>empty());
    }

    public int size() {
        return tree.size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    public Optional<V> find(K key) {
        return tree.find(key);
    }

    /// Returns the value of the least key, which must exist.
    public V first() {
        return tree.first();
    }

    /// Returns the values in the order of their keys.
    public List<V> values() {
        return tree.values();
    }

    /// Visits the entries in the order of their keys.
    public void forEach(BiConsumer<K, V> action) {
        forEach(tree, action);
    }

    private void forEach(ImmutableTreeMap<K, V> part, BiConsumer<K, V> action) {
        if (part instanceof ImmutableTreeMap.Branch<K, V> branch) {
            forEach(branch.left(), action);
            action.accept(branch.key(), branch.value());
            forEach(branch.right(), action);
        }
    }

    public SharedMap<K, V> with(K key, V value) {
        return new SharedMap<>(tree.with(key, value));
    }

    public SharedMap<K, V> without(K key) {
        return new SharedMap<>(tree.without(key));
    }

    /// Returns a map in which the key has the value, or is missing if the value is empty.
    public SharedMap<K, V> withOptional(K key, Optional<V> value) {
        return value.map(present -> with(key, present)).orElseGet(() -> without(key));
    }

    /// Returns the differences to another map, in the order of their keys. Both trees are walked in
    /// step, and a subtree that they share is skipped.
    public List<Difference<K, V>> since(SharedMap<K, V> earlier) {
        List<Difference<K, V>> found = new ArrayList<>();
        Walk<K, V> before = new Walk<>(earlier.tree);
        Walk<K, V> now = new Walk<>(tree);
        while (before.height() > 0 || now.height() > 0) {
            if (before.rest.peek() == now.rest.peek()) {
                before.rest.pop();
                now.rest.pop();
            } else if (before.height() > 1 || now.height() > 1) {
                (before.height() > now.height() ? before : now).split();
            } else {
                int order = before.compareKey(now);
                Difference<K, V> next = new Difference<>((order < 0 ? before : now).key(),
                        before.takeIf(order <= 0), now.takeIf(order >= 0));
                if (!next.before().equals(next.now())) {
                    found.add(next);
                }
            }
        }
        return found;
    }

    @Override public boolean equals(Object other) {
        return this == other || other instanceof SharedMap<?, ?> map && size() == map.size()
                && entries().equals(map.entries());
    }

    @Override public int hashCode() {
        return size();
    }

    @Override public String toString() {
        return entries().toString();
    }

    private List<List<Object>> entries() {
        List<List<Object>> entries = new ArrayList<>();
        forEach((key, value) -> entries.add(List.of(key, value)));
        return entries;
    }

    /// The part of a tree that is still to be compared.
    private static final class Walk<K extends Comparable<K>, V> {
        /// Subtrees in the order of their keys.
        private final ArrayDeque<ImmutableTreeMap.Branch<K, V>> rest = new ArrayDeque<>();

        Walk(ImmutableTreeMap<K, V> tree) {
            push(tree);
        }

        /// Returns the height of the next subtree: 1 for a single entry, 0 at the end.
        int height() {
            return rest.isEmpty() ? 0 : rest.getFirst().height();
        }

        K key() {
            return rest.getFirst().key();
        }

        /// Compares the next keys. A walk at its end counts as the greater.
        int compareKey(Walk<K, V> other) {
            if (height() == 0) {
                return 1;
            }
            return other.height() == 0 ? -1 : key().compareTo(other.key());
        }

        Optional<V> takeIf(boolean next) {
            return next ? Optional.of(rest.pop().value()) : Optional.empty();
        }

        /// Replaces the next subtree by its left part, its root and its right part.
        void split() {
            ImmutableTreeMap.Branch<K, V> branch = rest.pop();
            push(branch.right());
            push(ImmutableTreeMap.<K, V>empty().with(branch.key(), branch.value()));
            push(branch.left());
        }

        private void push(ImmutableTreeMap<K, V> tree) {
            if (tree instanceof ImmutableTreeMap.Branch<K, V> branch) {
                rest.push(branch);
            }
        }
    }
}
