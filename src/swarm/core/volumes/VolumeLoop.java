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
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Volume;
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
        if (reports.isEmpty()) {
            return List.of();
        }
        Map.Entry<NodeId, Report> next = reports.pollFirstEntry();
        List<Change> changes = compare(next.getKey(), next.getValue(), view);
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    @Override public long deadline() {
        return reports.isEmpty() ? NEVER : 0;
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
        Optional<Node> unlisted = view.node(id)
                .filter(node -> !node.listsVolumes() || RestoreMarks.owesVolumes(node));
        unlisted.ifPresent(node -> changes.addAll(new LaterMoves(node, view).fromFirstList(
                names.stream().filter(name -> mayHaveData(name, report)).toList())));
        if (names.size() == CHECKS_MAX) {
            reports.put(id, new Report(report.volumes, names.getLast()));
        } else {
            unlisted.map(RestoreMarks::onVolumesListed).map(Change.Update::new)
                    .ifPresent(changes::add);
        }
        return changes;
    }

    /// Returns whether a node has a local volume to which a task may have written.
    private static boolean mayHaveData(String name, Report report) {
        return Optional.ofNullable(report.volumes.get(name))
                .filter(driver -> driver.isPlain() && !driver.unused()).isPresent();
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
        Optional<Volume> stored = view.volume(node, name);
        if (stored.isEmpty()) {
            return reported.map(driver -> asReported(Volume.expected(node, name), driver, view))
                    .map(Change.Create::new);
        }
        Volume volume = stored.get();
        if (reported.isEmpty()) {
            return isAwaited(volume, view) ? Optional.empty() : stored.map(Change.Delete::of);
        }
        return Optional.of(asReported(volume, reported.get(), view))
                .filter(next -> !next.equals(volume)).map(Change.Update::new);
    }

    /// The copy of a move is stale unless its slot has arrived, because the move may be undone.
    private static Volume asReported(Volume volume, Volume.Driver driver, View view) {
        boolean lacksSlot = driver.unused()
                && view.slotRecordsWithVolume(volume.name(), volume.node()).isEmpty();
        return volume.withDriver(driver.withUnused(false)).withStale(volume.stale() || lacksSlot);
    }

    /// Returns whether the engine has yet to create the volume, for a task or for a moved slot.
    private static boolean isAwaited(Volume volume, View view) {
        if (volume.isReported() || view.node(volume.node()).isEmpty()) {
            return false;
        }
        return !view.tasksWithVolume(volume.name(), volume.node()).isEmpty()
                || !view.slotRecordsWithVolume(volume.name(), volume.node()).isEmpty();
    }
}
