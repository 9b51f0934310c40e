package swarm.core.volumes;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Volume;
import swarm.core.slots.DataHomes;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Keeps the stored volumes equal to the nodes' reports.
///
/// A report lists all volumes of a node, and only the differences are written. A silent node keeps
/// its volumes, and a removed one loses them.
public final class VolumeLoop implements ControlLoop {
    /// A report, which has been compared with the store up to the name `done`.
    private record Report(TreeMap<String, Volume.Driver> volumes, String done) { }

    /// The newest report of each node that is not stored yet. The nodes take turns.
    private final SequencedMap<NodeId, Report> reports = new LinkedHashMap<>();
    /// The nodes whose stored report may have [NodeNotes] that the store lacks.
    private final TreeSet<NodeId> listed = new TreeSet<>();

    /// Finds the volumes of nodes that were removed under an earlier leader.
    @Override public void onStart(View view, Moment moment) {
        List<Volume> rest = view.volumeTable().all();
        while (!rest.isEmpty()) {
            NodeId node = rest.getFirst().node();
            if (view.node(node).isEmpty()) {
                onReport(node, new TreeMap<>());
            }
            rest = view.volumeTable().after(Volume.key(node, String.valueOf(Character.MAX_VALUE)));
        }
    }

    public void onReport(NodeId node, SortedMap<String, Volume.Driver> volumes) {
        reports.put(node, new Report(new TreeMap<>(volumes), ""));
    }

    @Override public void onEvent(StoreEvent event, View view) {
        if (event instanceof StoreEvent.Deleted(Node node)) {
            onReport(node.id(), new TreeMap<>());
        }
    }

    @Override public List<Transaction> decide(View view, Moment moment) {
        List<Change> changes = List.of();
        if (!listed.isEmpty()) {
            changes = new NodeNotes(listed.first(), view).recovery();
            if (changes.isEmpty()) {
                listed.removeFirst();
            }
        }
        if (changes.isEmpty() && !reports.isEmpty()) {
            Map.Entry<NodeId, Report> next = reports.pollFirstEntry();
            changes = compare(next.getKey(), next.getValue(), view);
        }
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    @Override public long deadline() {
        return reports.isEmpty() && listed.isEmpty() ? NEVER : 0;
    }

    /// Compares the next names, and keeps the rest of the report for a later decision.
    private List<Change> compare(NodeId id, Report report, View view) {
        List<Change> changes = new ArrayList<>();
        List<String> names = nextNames(id, report, view);
        for (String name : names) {
            Optional<Volume.Driver> reported = Optional.ofNullable(report.volumes.get(name))
                    .filter(_ -> view.node(id).isPresent());
            change(id, name, reported, view).ifPresent(changes::add);
        }
        if (names.size() == CHECKS_MAX) {
            reports.put(id, new Report(report.volumes, names.getLast()));
        } else {
            view.node(id).filter(node -> !node.listsVolumes())
                    .ifPresent(node -> changes.add(new Change.Update(node.withVolumesListed())));
            listed.add(id);
        }
        return changes;
    }

    /// Returns the next names that are reported or stored, in order.
    private static List<String> nextNames(NodeId node, Report report, View view) {
        Stream<String> reported = report.volumes.tailMap(report.done + Character.MIN_VALUE).keySet()
                .stream().limit(CHECKS_MAX);
        Stream<String> stored = view.volumeTable().after(Volume.key(node, report.done)).stream()
                .limit(CHECKS_MAX).takeWhile(volume -> volume.node().equals(node))
                .map(Volume::name);
        return Stream.concat(reported, stored).sorted().distinct().limit(CHECKS_MAX).toList();
    }

    private static Optional<Change> change(NodeId node, String name,
            Optional<Volume.Driver> reported, View view) {
        DataHomes homes = new DataHomes(view);
        Volume stored = homes.stored(node, name);
        boolean keepsNote = stored.note().isPresent() && view.node(node).isPresent()
                && homes.isRecorded(name);
        if (reported.isEmpty() && !keepsNote) {
            return view.volume(node, name).map(Change.Delete::of);
        }
        Volume next = stored.withDriver(reported.map(driver ->
                driver.withUnused(driver.unused() || isLeftUnused(stored, view))));
        return Optional.of(next).filter(_ -> !next.equals(stored)).map(Change::put);
    }

    /// Returns whether a copy has never had a slot's data. That includes one that an engine has
    /// just created for a reader or a global service, while the volume was on another node.
    private static boolean isLeftUnused(Volume copy, View view) {
        if (copy.isReported()) {
            return copy.driver().orElseThrow().unused()
                    && view.slotRecordsWithVolume(copy.name(), copy.node()).isEmpty();
        }
        Optional<NodeVolume> own = view.node(copy.node()).filter(Node::listsVolumes)
                .map(node -> new NodeVolume(copy.name(), node, view));
        return own.filter(NodeVolume::isMadeBesideTheData).isPresent();
    }
}
