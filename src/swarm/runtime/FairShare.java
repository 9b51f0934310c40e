package swarm.runtime;

import java.util.TreeMap;

/// Shares a limited resource among clients. A client gets more only while it holds less than
/// remains free. One client thus gets half at most, and the next one half of the rest.
public final class FairShare {
    /// What each client holds; clients that hold nothing are absent.
    private final TreeMap<String, Integer> held = new TreeMap<>();
    /// The sum of `held`.
    private int total;

    /// Takes `count` for a client, out of a `capacity` for all clients, which may change between
    /// calls. Returns false if the client has used up its share.
    public boolean take(String client, int count, long capacity) {
        if (held.getOrDefault(client, 0) + count > capacity - total) {
            return false;
        }
        held.merge(client, count, Integer::sum);
        total += count;
        return true;
    }

    public void release(String client, int count) {
        held.merge(client, -count, Integer::sum);
        held.remove(client, 0);
        total -= count;
    }
}
