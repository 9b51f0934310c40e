package swarm.core.scheduler;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// What the scheduler could not place, indexed by the [Need]s that it waits for. A change wakes a
/// need in constant time, however many keys wait for it. The scheduler then takes these keys one
/// at a time, those first that have waited longest.
final class Retries<K extends Comparable<K>> {
    private final TreeMap<K, List<Need>> needsOf = new TreeMap<>();
    /// The keys that wait for each need, in the order in which they began to wait.
    private final TreeMap<Need, LinkedHashSet<K>> queues = new TreeMap<>();
    /// For each woken need, how many keys at the head of its queue are due, at most.
    private final TreeMap<Need, Integer> due = new TreeMap<>();
    /// The need of the last key taken. Woken needs take turns.
    private Need last = Need.NODES;

    /// Lets a key wait until one of the needs is woken.
    void await(K key, List<Need> needs) {
        cancel(key);
        needsOf.put(key, needs.stream().distinct().toList());
        needs.forEach(need -> queues.computeIfAbsent(need, _ -> new LinkedHashSet<>()).add(key));
    }

    void cancel(K key) {
        for (Need need : Optional.ofNullable(needsOf.remove(key)).orElse(List.of())) {
            queues.get(need).remove(key);
            if (queues.get(need).isEmpty()) {
                queues.remove(need);
                due.remove(need);
            }
        }
    }

    void wake(Need need) {
        Optional.ofNullable(queues.get(need)).ifPresent(keys -> due.put(need, keys.size()));
    }

    /// Wakes all needs of a kind.
    void wake(Need.Kind kind) {
        queues.tailMap(new Need(kind, "")).keySet().stream()
                .takeWhile(need -> need.kind() == kind).forEach(this::wake);
    }

    boolean anyDue() {
        return !due.isEmpty();
    }

    /// Removes and returns a key that is due; there must be one. If its need is not `met`, the
    /// result is empty, and all keys of that need wait until it is woken again.
    Optional<K> take(BiPredicate<Need, K> met) {
        last = Optional.ofNullable(due.higherKey(last)).orElseGet(due::firstKey);
        int left = due.remove(last) - 1;
        K key = queues.get(last).getFirst();
        if (!met.test(last, key)) {
            return Optional.empty();
        }
        if (left > 0) {
            due.put(last, left);
        }
        cancel(key);
        return Optional.of(key);
    }
}
