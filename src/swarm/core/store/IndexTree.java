package swarm.core.store;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// The content of one [Index]: for each key, the ids of the objects that have it. It is immutable.
/// It holds ids instead of objects, so it changes only when an object's keys change.
///
/// Invariant: each key has at least one id.
record IndexTree(SharedMap<Key, SharedMap<String, String>> byKey) {
    static final IndexTree EMPTY = new IndexTree(SharedMap.empty());
    private static final SharedMap<String, String> NO_IDS = SharedMap.empty();

    /// A text, a number, or a number among those of one text, such as a port of a protocol.
    record Key(String text, long number) implements Comparable<Key> {
        static Key of(String text) {
            return new Key(text, 0);
        }

        static Key of(long number) {
            return new Key("", number);
        }

        Key plus(long distance) {
            return new Key(text, number + distance);
        }

        /// Returns a key above all keys whose text begins with this text, and below all later ones.
        Key endOfPrefix() {
            return of(text + Character.MAX_VALUE);
        }

        @Override public int compareTo(Key other) {
            int order = text.compareTo(other.text);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    /// Returns the index after an object's keys have changed.
    IndexTree moved(String id, List<Key> before, List<Key> after) {
        SharedMap<Key, SharedMap<String, String>> changed = byKey;
        for (Key key : before) {
            SharedMap<String, String> left = changed.find(key).orElse(NO_IDS).without(id);
            changed = left.size() == 0 ? changed.without(key) : changed.with(key, left);
        }
        for (Key key : after) {
            changed = changed.with(key, changed.find(key).orElse(NO_IDS).with(id, id));
        }
        return new IndexTree(changed);
    }

    /// Returns the objects with a key, in the order of their ids.
    <T> List<T> find(Key key, Function<String, T> object) {
        SharedMap<String, String> ids = byKey.find(key).orElse(NO_IDS);
        return new Slice<>(ids, 0, ids.size(), object);
    }

    /// Returns the ids with keys that are at least `from` and below `to`, in the order of the keys.
    Stream<String> between(Key from, Key to) {
        return byKey.between(from, to).stream().flatMap(ids -> ids.values().stream());
    }

    /// Returns the number of different keys that are at least `from` and below `to`.
    int count(Key from, Key to) {
        return byKey.rank(to) - byKey.rank(from);
    }

    /// Returns the distance from a key to the first number that no object has; 0 if no object has
    /// the key itself. A range without a gap has as many keys as numbers, so the search doubles
    /// the range until it has a gap, and then halves it.
    long distanceToGap(Key from) {
        int first = byKey.rank(from);
        long taken = 0;
        long step = 1;
        while (byKey.rank(from.plus(step)) - first == step) {
            taken = step;
            step *= 2;
        }
        for (step /= 4; step > 0; step /= 2) {
            if (byKey.rank(from.plus(taken + step)) - first == taken + step) {
                taken += step;
            }
        }
        return taken;
    }
}
