package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.DataLocation;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// The locations of the store, with the changes that are not saved yet. While a manager of version
/// 0.1 is in the swarm nothing can be saved, and the changes last as long as the leader.
final class LocationTable {
    /// Maximum number of locations kept for removed services: some megabytes.
    private static final int UNOWNED_MAX = 10_000;
    /// How long to wait before changes are proposed again that a manager could not read.
    private static final long SAVE_AGAIN_MS = 5_000;

    /// A location whose service was removed, at this log index or later.
    private record Unowned(long index, String key) { }

    /// The locations that differ from the store, by key; empty for one that is to be deleted.
    private final TreeMap<String, Optional<DataLocation>> unsaved = new TreeMap<>();
    /// When these may be proposed, in monotonic ms. 0 unless a proposal was left out.
    private long saveAtMs;
    /// The same entries by key and by age.
    private final TreeMap<String, Unowned> unowned = new TreeMap<>();
    private final TreeSet<Unowned> unownedByAge =
            new TreeSet<>(Comparator.comparing(Unowned::index).thenComparing(Unowned::key));

    /// Returns a location, without the version and the time that the store sets.
    Optional<DataLocation> find(String key, View view) {
        return unsaved.containsKey(key) ? unsaved.get(key) : stored(key, view);
    }

    /// Returns the next key that has a location.
    Optional<String> keyAfter(String key, View view) {
        return Stream.concat(Stream.ofNullable(unsaved.higherKey(key)),
                view.dataLocationTable().after(key).stream().limit(1).map(DataLocation::key))
                .min(Comparator.naturalOrder());
    }

    /// Sets or deletes a location.
    void put(String key, Optional<DataLocation> location, View view) {
        Optional.ofNullable(unowned.remove(key)).ifPresent(unownedByAge::remove);
        if (location.equals(stored(key, view))) {
            unsaved.remove(key);
        } else {
            unsaved.put(key, location);
        }
    }

    /// Keeps the location of a removed service for a successor, and drops the oldest such one.
    void disown(String key, long index, View view) {
        Unowned entry = new Unowned(index, key);
        if (unowned.putIfAbsent(key, entry) == null) {
            unownedByAge.add(entry);
        }
        if (unowned.size() > UNOWNED_MAX) {
            put(unownedByAge.first().key(), Optional.empty(), view);
        }
    }

    /// Notes that the store has taken a change, possibly without what some manager cannot read.
    void onSaved(String key) {
        unsaved.remove(key);
        saveAtMs = 0;
    }

    /// Returns the next changes to save. They are a transaction of their own, because the leader
    /// leaves out one that a manager cannot read.
    List<Transaction> save(View view, long now) {
        if (now < deadline()) {
            return List.of();
        }
        saveAtMs = now + SAVE_AGAIN_MS;
        return List.of(Transaction.of(unsaved.keySet().stream().limit(ControlLoop.BATCH_CHANGES)
                .map(key -> change(view.dataLocation(key), unsaved.get(key))).toList()));
    }

    /// Returns when [#save] is due, in monotonic ms.
    long deadline() {
        return unsaved.isEmpty() ? NEVER : saveAtMs;
    }

    private static Change change(Optional<DataLocation> stored, Optional<DataLocation> wanted) {
        if (wanted.isEmpty()) {
            return Change.Delete.of(stored.orElseThrow());
        }
        if (stored.isEmpty()) {
            return new Change.Create(wanted.get());
        }
        return new Change.Update(
                wanted.get().withMeta(stored.get().version(), Instant.EPOCH, Instant.EPOCH));
    }

    private static Optional<DataLocation> stored(String key, View view) {
        return view.dataLocation(key)
                .map(found -> found.withMeta(Version.NONE, Instant.EPOCH, Instant.EPOCH));
    }
}
