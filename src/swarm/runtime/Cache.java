package swarm.runtime;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Values that never change and can be computed again, for any number of threads. A cache that is
/// full is emptied, so its size should exceed the number of keys in use.
public final class Cache<K, V> {
    private final Map<K, V> values = new ConcurrentHashMap<>();
    private final int sizeMax;

    public Cache(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    public Optional<V> find(K key) {
        return Optional.ofNullable(values.get(key));
    }

    /// Stores a value and returns it.
    public V put(K key, V value) {
        if (values.size() >= sizeMax) {
            values.clear();
        }
        values.put(key, value);
        return value;
    }
}
