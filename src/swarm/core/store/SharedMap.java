package swarm.core.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// An immutable sorted map. It is an AVL tree: a change copies the path from the root and shares
/// the rest. In a view of 100,000 tasks a change thus costs some twenty small objects, and a
/// reader's copy costs nothing. Empty subtrees are one shared leaf, not null.
///
/// Two versions are compared at the cost of their differences. A thread can thus be handed a whole
/// state, skip versions, and still work only on what has changed.
///
/// Invariant: the heights of two siblings differ by at most one. (Knuth, TAOCP 3, §6.2.3)
public sealed interface SharedMap<K extends Comparable<K>, V> {
    /// A key whose value differs between two maps. At most one of the values is empty.
    record Difference<K, V>(K key, Optional<V> before, Optional<V> now) {
        /// Returns the values that there are, the earlier one first.
        public Stream<V> values() {
            return Stream.concat(before.stream(), now.stream());
        }
    }

    /// Returns a map without entries.
    static <K extends Comparable<K>, V> SharedMap<K, V> empty() {
        return new Leaf<>();
    }

    int height();

    /// The number of entries.
    int size();

    /// Returns the value of a key.
    Optional<V> find(K key);

    /// Returns a map in which the key has this value.
    SharedMap<K, V> with(K key, V value);

    /// Returns a map without the key; this map if it does not have the key.
    SharedMap<K, V> without(K key);

    /// Returns the value of the least key.
    ///
    /// @throws NoSuchElementException if the map is empty
    default V first() {
        if (this instanceof Branch<K, V> branch) {
            return branch.least().value;
        }
        throw new NoSuchElementException();
    }

    /// Returns the number of keys below a key.
    default int rank(K key) {
        int below = 0;
        SharedMap<K, V> tree = this;
        while (tree instanceof Branch<K, V> branch) {
            boolean right = key.compareTo(branch.key) > 0;
            below += right ? branch.left.size() + 1 : 0;
            tree = right ? branch.right : branch.left;
        }
        return below;
    }

    /// Returns the values in the order of their keys.
    default List<V> values() {
        return new Slice<>(this, 0, size(), Function.identity());
    }

    /// Returns the values whose keys are at least `from` and below `to`, in order.
    default List<V> between(K from, K to) {
        return new Slice<>(this, rank(from), rank(to), Function.identity());
    }

    /// Visits the keys that are at least `from` and below `to`, in order.
    default void forEachKey(K from, K to, Consumer<K> action) {
        if (!(this instanceof Branch<K, V> branch)) {
            return;
        }
        if (branch.key.compareTo(from) < 0) {
            branch.right.forEachKey(from, to, action);
        } else if (branch.key.compareTo(to) >= 0) {
            branch.left.forEachKey(from, to, action);
        } else {
            branch.left.forEachKey(from, to, action);
            action.accept(branch.key);
            branch.right.forEachKey(from, to, action);
        }
    }

    default boolean isEmpty() {
        return size() == 0;
    }

    /// Visits the entries in the order of their keys.
    default void forEach(BiConsumer<K, V> action) {
        if (this instanceof Branch<K, V> branch) {
            branch.left.forEach(action);
            action.accept(branch.key, branch.value);
            branch.right.forEach(action);
        }
    }

    /// Returns a map in which the key has the value, or is missing if the value is empty.
    default SharedMap<K, V> withOptional(K key, Optional<V> value) {
        return value.map(present -> with(key, present)).orElseGet(() -> without(key));
    }

    /// Returns the differences to another map, in the order of their keys. Both trees are walked in
    /// step, and a subtree that they share is skipped.
    default List<Difference<K, V>> since(SharedMap<K, V> earlier) {
        List<Difference<K, V>> found = new ArrayList<>();
        Walk<K, V> before = new Walk<>(earlier);
        Walk<K, V> now = new Walk<>(this);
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

    /// The map without entries.
    record Leaf<K extends Comparable<K>, V>() implements SharedMap<K, V> {
        @Override public int height() {
            return 0;
        }

        @Override public int size() {
            return 0;
        }

        @Override public Optional<V> find(K key) {
            return Optional.empty();
        }

        @Override public SharedMap<K, V> with(K key, V value) {
            return new Branch<>(this, key, value, this);
        }

        @Override public SharedMap<K, V> without(K key) {
            return this;
        }
    }

    /// One entry, with the maps of the lesser and the greater keys.
    record Branch<K extends Comparable<K>, V>(SharedMap<K, V> left, K key, V value,
            SharedMap<K, V> right, int height, int size) implements SharedMap<K, V> {

        Branch(SharedMap<K, V> left, K key, V value, SharedMap<K, V> right) {
            this(left, key, value, right, 1 + Math.max(left.height(), right.height()),
                    1 + left.size() + right.size());
        }

        @Override public Optional<V> find(K wanted) {
            int order = wanted.compareTo(key);
            if (order == 0) {
                return Optional.of(value);
            }
            return (order < 0 ? left : right).find(wanted);
        }

        @Override public SharedMap<K, V> with(K added, V addedValue) {
            int order = added.compareTo(key);
            if (order == 0) {
                return new Branch<>(left, added, addedValue, right, height, size);
            }
            return order < 0 ? balanced(left.with(added, addedValue), key, value, right)
                    : balanced(left, key, value, right.with(added, addedValue));
        }

        @Override public SharedMap<K, V> without(K gone) {
            int order = gone.compareTo(key);
            if (order < 0) {
                SharedMap<K, V> less = left.without(gone);
                return less == left ? this : balanced(less, key, value, right);
            }
            if (order > 0) {
                SharedMap<K, V> greater = right.without(gone);
                return greater == right ? this : balanced(left, key, value, greater);
            }
            if (!(right instanceof Branch<K, V> heir)) {
                return left;
            }
            Branch<K, V> next = heir.least();
            return balanced(left, next.key, next.value, right.without(next.key));
        }

        /// Maps with the same entries are equal, whatever the shapes of their trees.
        @Override public boolean equals(Object other) {
            return this == other || other instanceof Branch<?, ?> map && size() == map.size()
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

        private Branch<K, V> least() {
            return left instanceof Branch<K, V> less ? less.least() : this;
        }

        private static <K extends Comparable<K>, V> SharedMap<K, V> balanced(
                SharedMap<K, V> left, K key, V value, SharedMap<K, V> right) {
            int lean = left.height() - right.height();
            if (lean > 1 && left instanceof Branch<K, V> l) {
                return liftLeft(l, key, value, right);
            }
            if (lean < -1 && right instanceof Branch<K, V> r) {
                return liftRight(left, key, value, r);
            }
            return new Branch<>(left, key, value, right);
        }

        private static <K extends Comparable<K>, V> SharedMap<K, V> liftLeft(
                Branch<K, V> l, K key, V value, SharedMap<K, V> right) {
            if (l.right.height() > l.left.height() && l.right instanceof Branch<K, V> mid) {
                return new Branch<>(new Branch<>(l.left, l.key, l.value, mid.left), mid.key,
                        mid.value, new Branch<>(mid.right, key, value, right));
            }
            return new Branch<>(l.left, l.key, l.value, new Branch<>(l.right, key, value, right));
        }

        private static <K extends Comparable<K>, V> SharedMap<K, V> liftRight(
                SharedMap<K, V> left, K key, V value, Branch<K, V> r) {
            if (r.left.height() > r.right.height() && r.left instanceof Branch<K, V> mid) {
                return new Branch<>(new Branch<>(left, key, value, mid.left), mid.key, mid.value,
                        new Branch<>(mid.right, r.key, r.value, r.right));
            }
            return new Branch<>(new Branch<>(left, key, value, r.left), r.key, r.value, r.right);
        }
    }

    /// The part of a tree that is still to be compared.
    final class Walk<K extends Comparable<K>, V> {
        /// Subtrees in the order of their keys.
        private final ArrayDeque<Branch<K, V>> rest = new ArrayDeque<>();

        Walk(SharedMap<K, V> tree) {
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
            Branch<K, V> branch = rest.pop();
            push(branch.right());
            push(SharedMap.<K, V>empty().with(branch.key(), branch.value()));
            push(branch.left());
        }

        private void push(SharedMap<K, V> tree) {
            if (tree instanceof Branch<K, V> branch) {
                rest.push(branch);
            }
        }
    }
}
