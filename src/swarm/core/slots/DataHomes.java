package swarm.core.slots;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import swarm.core.model.Generation;
import swarm.core.model.Mount;
import swarm.core.model.MoveNote;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.store.View;

/// Answers where local data is and which copies are old.
///
/// Data is a volume or a path. Its *homes* are the nodes on which slots have written it; replicas
/// have one each. A move gives the data a new [Generation], and leaves a [MoveNote] with the node
/// that it has left and with the one that it has reached. A copy is *old* if its newest note names
/// another home. No task that follows the data starts on an old copy.
///
/// Leaves to others: writing the notes ([NewHome]), and their copies in the engines, which a
/// restore cannot set back (`core.volumes.NodeNotes`).
public record DataHomes(View view) {
    /// Returns the records of the slots that are at home with a volume or a path.
    public List<SlotRecord> of(String source) {
        return view.slotRecordsWith(source).stream().filter(home -> !isOld(home.node(), source))
                .toList();
    }

    /// Returns whether a node's copy lacks what was written at the data's home.
    /// Without a note, that is an unused copy at which no slot is at home.
    public boolean isOld(NodeId node, String subject) {
        Volume copy = stored(node, subject);
        boolean isUnused = copy.driver().filter(Volume.Driver::unused).isPresent();
        return copy.note().map(MoveNote::left).orElseGet(() ->
                isUnused && !isShared(copy) && view.slotRecordsWithVolume(subject, node).isEmpty());
    }

    public Optional<MoveNote> note(NodeId node, String subject) {
        return stored(node, subject).note();
    }

    /// Returns the generation for a task that gets this node; empty if it follows no local data.
    public Optional<Generation> generationFor(Task task, Node node) {
        return view.service(task.serviceId())
                .filter(service -> Storage.of(task, service) == Storage.LOCAL
                        || !Storage.followedVolumes(task, service).isEmpty())
                .map(_ -> newest(node.id(), subjects(task, node))).map(this::withEarlierMoves);
    }

    /// Only a restored log can have forgotten a move of 0.14.0. Else the note of such a move must
    /// hold no task, because the slot may have returned since without a generation.
    private Generation withEarlierMoves(Generation known) {
        Generation earlier = MoveNote.EARLIER.generation();
        boolean isRestored = view.cluster().orElseThrow().epoch().isForced();
        return isRestored || known.isAfter(earlier) ? known : earlier;
    }

    /// Returns whether a task's data has left its node since it was placed there.
    boolean outdates(Task task) {
        boolean readsOldPath = task.nodeId().stream().anyMatch(node -> followedPaths(task).stream()
                .anyMatch(path -> isOld(node, path)));
        return readsOldPath || task.generation().isPresent() && view.nodeOf(task).stream()
                .flatMap(node -> notes(node.id(), subjects(task, node)))
                .anyMatch(note -> note.outdates(task));
    }

    /// Returns the paths that a task only reads, and that have moved with their readers to a node
    /// which it may have. It goes there too, unless it has a home of its own.
    public List<String> followedPaths(Task task) {
        List<String> paths = new ArrayList<>();
        for (Mount mount : task.slot() > 0 ? task.spec().mounts() : List.<Mount>of()) {
            String path = mount.readOnly() ? mount.hostPath().orElse("") : "";
            for (; path.startsWith("/"); path = path.substring(0, path.lastIndexOf('/'))) {
                paths.add(path);
            }
        }
        return paths.stream().filter(path -> !readersNodes(task, path).isEmpty())
                .filter(_ -> view.slotRecord(SlotRecord.key(task)).flatMap(SlotRecord::home)
                        .isEmpty())
                .filter(_ -> view.service(task.serviceId()).map(Service::spec)
                        .filter(Storage::followsVolumes).isPresent()).toList();
    }

    /// Returns the homes that a path has reached by a move, and that a task may have.
    public List<Node> readersNodes(Task task, String path) {
        return view.slotRecordsWith(path).stream().map(SlotRecord::node).distinct()
                .filter(node -> hasArrived(node, path)).flatMap(node -> view.node(node).stream())
                .filter(task.spec()::allows).toList();
    }

    /// Returns whether the last move of some data has brought it to a node.
    public boolean hasArrived(NodeId node, String subject) {
        return note(node, subject).filter(note -> !note.left()).isPresent();
    }

    /// Returns why a task would lack data at its slot's home; empty if all of it is there.
    public Optional<String> lackAtHome(SlotState slot, Task task) {
        return slot.home(task).flatMap(view::node).stream().flatMap(home -> subjects(task, home)
                .stream().flatMap(subject -> lackAtHome(slot, task, subject).stream())).findFirst();
    }

    /// The same for one subject. A volume that the slot has had, finds at its return, or that the
    /// operator has chosen, is not looked for elsewhere.
    public Optional<String> lackAtHome(SlotState slot, Task task, String subject) {
        NodeId home = slot.record().node();
        if (hasLeft(home, subject, slot.record().sources())) {
            return note(home, subject).map(MoveNote::cause);
        }
        boolean wasMounted = slot.last().stream().flatMap(last -> VolumeUse.of(last).stream())
                .anyMatch(use -> use.name().equals(subject));
        boolean isFound = slot.last().isEmpty() && hasCurrent(home, subject);
        boolean isSettled = wasMounted || isFound || slot.roles().home().moved();
        return VolumeUse.of(task).stream().filter(use -> use.name().equals(subject) && !isSettled)
                .flatMap(use -> missed(task, use, node -> node.id().equals(home)).stream())
                .map(other -> "it lacks volume " + subject + ", which is on " + other.hostname())
                .findFirst();
    }

    /// A copy that is only read may be unused, and still be all that its task has ever had.
    boolean hasLeft(NodeId node, String subject, List<String> written) {
        return isOld(node, subject)
                && (written.contains(subject) || stored(node, subject).note().isPresent());
    }

    /// Returns the home of another service whose volume a task would miss on the `offered` nodes.
    /// If all homes are old, as after a restore, it misses one until the operator has chosen.
    public Optional<SlotRecord> missed(Task task, VolumeUse use, Predicate<Node> offered) {
        List<SlotRecord> homes =
                of(use.name()).stream().filter(home -> !isDeleted(home, use.name())).toList();
        if (homes.stream().anyMatch(home -> view.node(home.node()).filter(offered).isPresent())) {
            return Optional.empty();
        }
        Stream<SlotRecord> awaited = !homes.isEmpty() ? homes.stream()
                : view.slotRecordsWith(use.name()).stream()
                        .filter(home -> view.service(home.service()).isPresent());
        return awaited.filter(home -> !home.serviceName().equals(task.serviceName()))
                .filter(home -> isLocal(task, home.node(), use.name()))
                .filter(home -> !isKeptApart(task, use, home)).findFirst();
    }

    /// A removed service keeps its home for its other volumes and paths.
    private boolean isDeleted(SlotRecord home, String volume) {
        return view.service(home.service()).isEmpty()
                && view.node(home.node()).filter(Node::listsVolumes).isPresent()
                && !stored(home.node(), volume).isReported();
    }

    /// Returns whether a constraint gives a task other files on purpose: as a member of a cluster,
    /// or on a node that has the volume.
    private boolean isKeptApart(Task task, VolumeUse use, SlotRecord home) {
        if (view.node(home.node()).filter(node -> !task.spec().allows(node)).isEmpty()) {
            return false;
        }
        boolean isMember = !use.follows(task) && hasService(home);
        return isMember || view.nodesWithVolume(use.name()).stream().filter(task.spec()::allows)
                .anyMatch(node -> hasCurrent(node.id(), use.name()));
    }

    /// Returns whether a node reports a volume that is not old.
    public boolean hasCurrent(NodeId node, String volume) {
        return stored(node, volume).isReported() && !isOld(node, volume);
    }

    /// The same for a volume that someone may have restored after its old copy was deleted.
    public boolean mayBeRestored(NodeId node, String volume) {
        Volume copy = stored(node, volume);
        boolean isMadeAnew = !copy.stale() && copy.driver().filter(it -> !it.unused()).isPresent();
        return hasCurrent(node, volume) || isMadeAnew;
    }

    /// Returns the home at which the same slot of a removed service has written most of a task's
    /// paths; of several, the last. Running services do not count, because many only read their
    /// settings there.
    public Optional<SlotRecord> ofRemovedService(Task task, Predicate<Node> offered) {
        List<String> paths =
                task.spec().dataSources().stream().filter(name -> name.startsWith("/")).toList();
        boolean hasTemplate = paths.stream().anyMatch(path -> path.contains("{{"));
        Stream<SlotRecord> records = hasTemplate ? view.slotRecords().stream()
                : paths.stream().flatMap(path -> view.slotRecordsWith(path).stream());
        return records.filter(home -> view.node(home.node()).filter(offered).isPresent())
                .filter(home -> !hasService(home) && commonPaths(task, home) > 0)
                .max(Comparator.<SlotRecord>comparingLong(home -> commonPaths(task, home))
                        .thenComparingLong(home -> home.version().index()));
    }

    private long commonPaths(Task task, SlotRecord home) {
        List<String> written = SlotRecord.sources(task, view.node(home.node()).orElseThrow());
        return home.slot() == task.slot() ? home.paths().stream().filter(written::contains).count()
                : 0;
    }

    /// Returns whether a node that is up has yet to keep the note that a slot has left it.
    boolean awaitsNote(SlotRecord slot) {
        return view.nodesWithVolume(slot.key()).stream()
                .filter(node -> node.reports() && node.listsVolumes())
                .filter(node -> isOld(node.id(), slot.key()))
                .anyMatch(node -> noteName(stored(node.id(), slot.key()))
                        .flatMap(name -> view.volume(node.id(), name)).isEmpty());
    }

    /// Returns the name under which an engine keeps the note of a record.
    public Optional<String> noteName(Volume subject) {
        return subject.note().map(note ->
                MoveNote.Kept.of(subject.name(), note, view.cluster().orElseThrow().id()).name());
    }

    /// Returns whether a slot's record needs the notes about a subject, also without its volume.
    public boolean isRecorded(String subject) {
        return !view.slotRecordsWith(subject).isEmpty()
                || view.slotRecord(subject).flatMap(SlotRecord::home).isPresent();
    }

    /// Returns whether a task's volume or path on a node has files that other nodes cannot reach.
    /// After the node's removal, the report of any other counts.
    public boolean isLocal(Task task, NodeId node, String source) {
        Stream<NodeId> reporters = view.node(node).isPresent() ? Stream.of(node)
                : view.nodesWithVolume(source).stream().map(Node::id);
        return reporters.noneMatch(id -> isShared(stored(id, source)))
                && !new Shares(task, view).sources(node).contains(source);
    }

    /// Returns the record of a subject on a node, or a new one.
    public Volume stored(NodeId node, String subject) {
        return view.volume(node, subject).orElseGet(() -> Volume.expected(node, subject));
    }

    public Generation newest(NodeId node, List<String> subjects) {
        return notes(node, subjects).map(MoveNote::generation).max(Comparator.naturalOrder())
                .orElse(Generation.FIRST);
    }

    private Stream<MoveNote> notes(NodeId node, List<String> subjects) {
        return subjects.stream().flatMap(subject -> note(node, subject).stream());
    }

    public static List<String> subjects(Task task, Node node) {
        return MoveNote.subjects(task, node.id(), node.description().hostname());
    }

    boolean hasService(SlotRecord home) {
        return view.serviceNamed(home.serviceName()).isPresent();
    }

    private static boolean isShared(Volume copy) {
        return copy.driver().filter(Volume.Driver::shared).isPresent();
    }
}
