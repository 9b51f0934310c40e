package swarm.core.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import swarm.json.Since;

/// The node that has the local data of one numbered slot. Volumes outlive tasks and services, and
/// so does this record: its key is the service's name and the slot.
///
/// `sources` are the volumes and paths, with templates expanded. `hostname` names the node in
/// messages, also after its removal. `move` is set if the slot has left data on another node.
@Since(3)
public record DataLocation(String key, Version version, Instant createdAt, ServiceId service,
        NodeId node, String hostname, List<String> sources, Optional<Move> move)
        implements StoredObject {

    /// The node that a slot has left, its data there, and the spec version of the task that moved.
    /// `node` is where a rollback leads back to, from the update that caused a move to the next.
    public record Move(String hostname, List<String> sources, Version specVersion,
            @Since(4) Optional<NodeId> node) { }

    @Override public Kind kind() {
        return Kind.DATA_LOCATION;
    }

    @Override public DataLocation withMeta(Version version, Instant createdAt, Instant updatedAt) {
        return new DataLocation(key, version, createdAt, service, node, hostname, sources, move);
    }

    /// Returns the key of the location of a task's slot.
    public static String key(Task task) {
        return keyPrefix(task.serviceName()) + task.slot();
    }

    /// Returns the beginning of the keys of all slots of a service.
    public static String keyPrefix(String serviceName) {
        return serviceName + "/";
    }

    /// Returns the number of the slot.
    public long slot() {
        return Long.parseLong(key.substring(key.lastIndexOf('/') + 1));
    }

    /// Returns the location of the data of a task that has run on this node.
    public static DataLocation of(Task task, Node node, Optional<Move> move) {
        String hostname = node.description().hostname();
        return new DataLocation(key(task), Version.NONE, Instant.EPOCH, task.serviceId(), node.id(),
                hostname, sources(task, node.id(), hostname), move);
    }

    /// Returns whether this is the data of a task in the slot. A later service with the same name
    /// inherits it if it mounts one of the sources.
    public boolean belongsTo(Task task) {
        return service.equals(task.serviceId()) || isMountedBy(task);
    }

    /// Returns whether one of the sources is among those that decide the task's [Storage].
    public boolean isMountedBy(Task task) {
        return sources(task, node, hostname).stream().anyMatch(sources::contains);
    }

    /// Returns this location as of the service's present spec. A rollback undoes the move that the
    /// update caused, if the former node may have the task. Any other change makes that move final.
    public DataLocation under(Service owner, Function<NodeId, Optional<Node>> nodes) {
        if (!service.equals(owner.id()) || move.flatMap(Move::node).isEmpty()
                || move.get().specVersion().equals(owner.specVersion())) {
            return this;
        }
        Move left = move.get();
        return left.node().flatMap(nodes).filter(former -> owner.isRolledBack()
                        && !former.drained() && owner.spec().taskTemplate().allows(former))
                .map(former -> new DataLocation(key, version, createdAt, service, former.id(),
                        former.description().hostname(), left.sources(), Optional.empty()))
                .orElseGet(() -> new DataLocation(key, version, createdAt, service, node, hostname,
                        sources, Optional.of(new Move(left.hostname(), left.sources(),
                                left.specVersion(), Optional.empty()))));
    }

    /// Returns whether a task's placement excludes the node with its data, which the service allows
    /// again and which can take a task.
    public static boolean recalls(Node home, Task task, Service service) {
        return home.schedulable() && !task.spec().allows(home)
                && service.spec().taskTemplate().allows(home);
    }

    /// Returns the node and its data for messages: `node2 (volume rows, path /srv)`.
    public String describe() {
        return describe(hostname, sources);
    }

    /// Returns the note for a task that was placed away from its slot's data. Once the slot has
    /// settled on the new node, its tasks have the note until the next update replaces them.
    public Optional<Problem> noteFor(Task task) {
        if (task.nodeId().isEmpty() || !belongsTo(task)) {
            return Optional.empty();
        }
        if (!task.nodeId().get().equals(node)) {
            return Optional.of(note(task, hostname, sources));
        }
        return move.filter(left -> left.specVersion().equals(task.specVersion()))
                .map(left -> note(task, left.hostname(), left.sources()));
    }

    private static Problem note(Task task, String hostname, List<String> sources) {
        return Problem.Kind.DATA_LEFT.about(hostname,
                "old data is on " + describe(hostname, sources), task.serviceName());
    }

    private static String describe(String hostname, List<String> sources) {
        if (sources.isEmpty()) {
            return hostname + " (label " + Storage.LABEL + ")";
        }
        return sources.stream()
                .map(source -> (source.startsWith("/") ? "path " : "volume ") + source)
                .collect(Collectors.joining(", ", hostname + " (", ")"));
    }

    private static List<String> sources(Task task, NodeId node, String hostname) {
        return switch (TemplateExpansion.of(task, node, hostname, new Placement.Platform("", ""))) {
            case TemplateExpansion.Expanded(ContainerSpec expanded) ->
                    task.spec().withContainer(expanded).dataSources();
            case TemplateExpansion.Invalid _ -> task.spec().dataSources();
        };
    }
}
