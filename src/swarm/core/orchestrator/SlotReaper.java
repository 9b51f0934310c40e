package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.StoredObject;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Deletes the slot records of removed services. A record with a home is kept for a later service
/// of the same name, unless its node was removed too, or there are too many of them.
public final class SlotReaper implements ControlLoop {
    /// Maximum number of homes kept for removed services: some megabytes.
    private static final int UNOWNED_MAX = 10_000;

    /// A home whose service was removed, at this log index or later.
    private record Unowned(long index, String key) { }

    /// The ranges of records to check: for the prefix of each, the last key that was checked.
    private final TreeMap<String, String> scans = new TreeMap<>();
    /// The same entries by key and by age.
    private final TreeMap<String, Unowned> unowned = new TreeMap<>();
    private final TreeSet<Unowned> byAge =
            new TreeSet<>(Comparator.comparing(Unowned::index).thenComparing(Unowned::key));

    @Override public void onStart(View view, Moment moment) {
        scans.put("", "");
    }

    @Override public void onEvent(StoreEvent event, View view) {
        switch (event) {
            case StoreEvent.Deleted(Service service) -> {
                String prefix = SlotRecord.keyPrefix(service.spec().name());
                scans.put(prefix, prefix);
            }
            case StoreEvent.Deleted(Node _) -> scans.put("", "");
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
        if (event.object().kind() == StoredObject.Kind.SLOT) {
            forget(event.object().key());
        }
    }

    /// For a new leader, the last change of a record stands for the removal of its service.
    @Override public List<Transaction> decide(View view, Moment moment) {
        TreeSet<String> gone = new TreeSet<>();
        for (int i = 0; i < CHECKS_MAX && !scans.isEmpty(); i++) {
            String prefix = scans.lastKey();
            Optional<SlotRecord> next = view.slotRecordTable().after(scans.remove(prefix)).stream()
                    .findFirst().filter(record -> record.key().startsWith(prefix));
            next.ifPresent(record -> scans.put(prefix, record.key()));
            next.filter(record -> hasNoService(record, view))
                    .flatMap(record -> disown(record, view,
                            prefix.isEmpty() ? record.version().index() : view.index()))
                    .ifPresent(gone::add);
        }
        return gone.stream().flatMap(key -> view.slotRecord(key).stream())
                .map(record -> Transaction.of(Change.Delete.of(record))).toList();
    }

    private static boolean hasNoService(SlotRecord record, View view) {
        return view.service(record.service()).isEmpty()
                && record.roles().map(SlotRoles::service).flatMap(view::service).isEmpty();
    }

    /// Takes a record whose service was removed, and returns the key of a record to delete.
    private Optional<String> disown(SlotRecord record, View view, long index) {
        if (record.home().flatMap(view::node).isEmpty()) {
            return Optional.of(record.key());
        }
        byAge.add(unowned.computeIfAbsent(record.key(), key -> new Unowned(index, key)));
        Optional<String> oldest =
                Optional.of(byAge.first().key()).filter(_ -> byAge.size() > UNOWNED_MAX);
        oldest.ifPresent(this::forget);
        return oldest;
    }

    private void forget(String key) {
        Optional.ofNullable(unowned.remove(key)).ifPresent(byAge::remove);
    }

    @Override public long deadline() {
        return scans.isEmpty() ? NEVER : 0;
    }
}
