package swarm.core.store;

import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;

/// Consecutive values of an [SharedMap], as an immutable list. A value is read and converted
/// only when it is asked for, so the size and the first few values of a long list are cheap. The
/// list keeps its whole map in memory.
final class Slice<K extends Comparable<K>, V, R> extends AbstractList<R> {
    private final SharedMap<K, V> map;
    /// The number of the map's entries before the list.
    private final int skipped;
    private final int size;
    private final Function<V, R> convert;

    /// The values at the positions from `from` up to but not including `to`.
    Slice(SharedMap<K, V> map, int from, int to, Function<V, R> convert) {
        this.map = map;
        this.skipped = from;
        this.size = Math.max(0, to - from);
        this.convert = convert;
    }

    @Override public int size() {
        return size;
    }

    @Override public R get(int position) {
        return new Cursor(Objects.checkIndex(position, size)).next();
    }

    @Override public Iterator<R> iterator() {
        return new Cursor(0);
    }

    /// A walk through the tree in the order of keys. (Knuth, TAOCP 1, §2.3.1, algorithm T)
    private final class Cursor implements Iterator<R> {
        /// The entries that are still to be returned with their right subtrees, the next on top.
        private final ArrayDeque<SharedMap.Branch<K, V>> path;
        /// The position in the list of the next value.
        private int position;

        Cursor(int position) {
            this.path = new ArrayDeque<>(map.height());
            this.position = position;
            descend(map, skipped + position);
        }

        @Override public boolean hasNext() {
            return position < size;
        }

        @Override public R next() {
            if (position >= size) {
                throw new NoSuchElementException();
            }
            position++;
            SharedMap.Branch<K, V> entry = path.pop();
            descend(entry.right(), 0);
            return convert.apply(entry.value());
        }

        private void descend(SharedMap<K, V> tree, int skip) {
            if (tree instanceof SharedMap.Branch<K, V> branch) {
                int before = branch.left().size();
                if (skip <= before) {
                    path.push(branch);
                    descend(branch.left(), skip);
                } else {
                    descend(branch.right(), skip - before - 1);
                }
            }
        }
    }
}
