package swarm.core.store;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;

/// An immutable sorted map. It is an AVL tree: a change copies the path from the root and shares
/// the rest. In a view of 100,000 tasks a change thus costs some twenty small objects, and a
/// reader's copy costs nothing. Empty subtrees are one shared leaf, not null.
///
/// Invariant: the heights of two siblings differ by at most one. (Knuth, TAOCP 3, §6.2.3)
sealed interface ImmutableTreeMap<K extends Comparable<K>, V> {
    /// Returns a map without entries.
    static <K extends Comparable<K>, V> ImmutableTreeMap<K, V> empty() {
        return new Leaf<>();
    }

    int height();

    /// The number of entries.
    int size();

    /// Returns the value of a key.
    Optional<V> find(K key);

    /// Returns a map in which the key has this value.
    ImmutableTreeMap<K, V> with(K key, V value);

    /// Returns a map without the key; this map if it does not have the key.
    ImmutableTreeMap<K, V> without(K key);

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
        ImmutableTreeMap<K, V> tree = this;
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

    /// The map without entries.
    record Leaf<K extends Comparable<K>, V>() implements ImmutableTreeMap<K, V> {
        @Override public int height() {
            return 0;
        }

        @Override public int size() {
            return 0;
        }

        @Override public Optional<V> find(K key) {
            return Optional.empty();
        }

        @Override public ImmutableTreeMap<K, V> with(K key, V value) {
            return new Branch<>(this, key, value, this);
        }

        @Override public ImmutableTreeMap<K, V> without(K key) {
            return this;
        }
    }

    /// One entry, with the maps of the lesser and the greater keys.
    record Branch<K extends Comparable<K>, V>(ImmutableTreeMap<K, V> left, K key, V value,
            ImmutableTreeMap<K, V> right, int height, int size) implements ImmutableTreeMap<K, V> {

        Branch(ImmutableTreeMap<K, V> left, K key, V value, ImmutableTreeMap<K, V> right) {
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

        @Override public ImmutableTreeMap<K, V> with(K added, V addedValue) {
            int order = added.compareTo(key);
            if (order == 0) {
                return new Branch<>(left, added, addedValue, right, height, size);
            }
            return order < 0 ? balanced(left.with(added, addedValue), key, value, right)
                    : balanced(left, key, value, right.with(added, addedValue));
        }

        @Override public ImmutableTreeMap<K, V> without(K gone) {
            int order = gone.compareTo(key);
            if (order < 0) {
                ImmutableTreeMap<K, V> less = left.without(gone);
                return less == left ? this : balanced(less, key, value, right);
            }
            if (order > 0) {
                ImmutableTreeMap<K, V> greater = right.without(gone);
                return greater == right ? this : balanced(left, key, value, greater);
            }
            if (!(right instanceof Branch<K, V> heir)) {
                return left;
            }
            Branch<K, V> next = heir.least();
            return balanced(left, next.key, next.value, right.without(next.key));
        }

        private Branch<K, V> least() {
            return left instanceof Branch<K, V> less ? less.least() : this;
        }

        private static <K extends Comparable<K>, V> ImmutableTreeMap<K, V> balanced(
                ImmutableTreeMap<K, V> left, K key, V value, ImmutableTreeMap<K, V> right) {
            int lean = left.height() - right.height();
            if (lean > 1 && left instanceof Branch<K, V> l) {
                return liftLeft(l, key, value, right);
            }
            if (lean < -1 && right instanceof Branch<K, V> r) {
                return liftRight(left, key, value, r);
            }
            return new Branch<>(left, key, value, right);
        }

        private static <K extends Comparable<K>, V> ImmutableTreeMap<K, V> liftLeft(
                Branch<K, V> l, K key, V value, ImmutableTreeMap<K, V> right) {
            if (l.right.height() > l.left.height() && l.right instanceof Branch<K, V> mid) {
                return new Branch<>(new Branch<>(l.left, l.key, l.value, mid.left), mid.key,
                        mid.value, new Branch<>(mid.right, key, value, right));
            }
            return new Branch<>(l.left, l.key, l.value, new Branch<>(l.right, key, value, right));
        }

        private static <K extends Comparable<K>, V> ImmutableTreeMap<K, V> liftRight(
                ImmutableTreeMap<K, V> left, K key, V value, Branch<K, V> r) {
            if (r.left.height() > r.right.height() && r.left instanceof Branch<K, V> mid) {
                return new Branch<>(new Branch<>(left, key, value, mid.left), mid.key, mid.value,
                        new Branch<>(mid.right, r.key, r.value, r.right));
            }
            return new Branch<>(new Branch<>(left, key, value, r.left), r.key, r.value, r.right);
        }
    }
}
