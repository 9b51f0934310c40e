package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import swarm.runtime.Deadline;

/// Requests that wait for the same thing, in the order of their numbers. A function `due` gives the
/// time at which a request expires, in monotonic ms.
final class RequestQueue<R> {
    private final TreeMap<Long, R> requests = new TreeMap<>();

    void put(long number, R request) {
        requests.put(number, request);
    }

    int size() {
        return requests.size();
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    Optional<R> first() {
        return Optional.ofNullable(requests.firstEntry()).map(Map.Entry::getValue);
    }

    /// Removes and returns the first request. There must be one.
    R takeFirst() {
        return requests.pollFirstEntry().getValue();
    }

    Optional<R> take(long number) {
        return Optional.ofNullable(requests.remove(number));
    }

    List<R> takeAll() {
        List<R> all = List.copyOf(requests.values());
        requests.clear();
        return all;
    }

    List<R> takeExpired(ToLongFunction<R> due, long now) {
        List<R> late = new ArrayList<>();
        requests.values().removeIf(request -> due.applyAsLong(request) <= now && late.add(request));
        return late;
    }

    /// Returns when the next request expires.
    long deadline(ToLongFunction<R> due) {
        long earliest = Deadline.NEVER;
        for (R request : requests.values()) {
            earliest = Math.min(earliest, due.applyAsLong(request));
        }
        return earliest;
    }
}
