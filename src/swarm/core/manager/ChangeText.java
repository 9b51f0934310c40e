package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Cluster;
import swarm.core.model.Dependency;
import swarm.core.model.Ids;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.SlotRecord;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Volume;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Puts the changes of a log into words: `update task web.1.x7k2 (running, on node2)`.
///
/// The words are kinds, names, states and counts. No other field is ever copied, because an entry
/// also has secrets, keys and tokens, and an error or an environment variable may quote them.
///
/// Many changes have only an id, so the changes must be passed in the order of the log. An object
/// that is older than the log is named by the view, and by its id if it is no longer there.
final class ChangeText {
    /// So much of a task's id tells it from the others of its slot.
    private static final int TASK_ID_LENGTH = 4;

    private final View view;
    /// By id, the names of the objects that the changes so far have written and not deleted.
    private final TreeMap<String, String> names = new TreeMap<>();
    /// The swarm's record as of the changes so far; empty before the first one that has it.
    private Optional<Cluster> cluster = Optional.empty();

    ChangeText(View view) {
        this.view = view;
    }

    String of(Change change) {
        return switch (change) {
            case Change.Create(StoredObject object) -> "create " + describe(object);
            case Change.CreateTask(Task task) -> "create " + describe(task);
            case Change.Update(StoredObject object) -> "update " + describe(object);
            case Change.TaskUpdate task -> "update "
                    + title(StoredObject.Kind.TASK, task.task().text())
                    + listed(facts(task.status().state(), task.desired(), task.node()));
            case Change.Delete delete -> {
                String title = title(delete.objectKind(), delete.key());
                names.remove(delete.key());
                yield "remove " + title;
            }
        };
    }

    private String describe(StoredObject object) {
        if (!name(object).isEmpty()) {
            names.put(object.key(), name(object));
        }
        return title(object.kind(), object.key()) + listed(switch (object) {
            case Cluster swarm -> changed(swarm);
            case Node node -> List.of(word(node.spec().role()), word(node.status().state()),
                    word(node.spec().availability()));
            case Service service -> facts(service);
            case Task task -> facts(task.state(), task.desiredState(), task.nodeId());
            case SlotRecord slot -> slot.home().map(_ -> "on " + slot.hostname()).stream().toList();
            case Volume volume -> volume.note()
                    .map(note -> note.left() ? "left for " + note.hostname() : "at home").stream()
                    .toList();
            case Dependency _, Network _ -> List.<String>of();
        });
    }

    private String title(StoredObject.Kind kind, String id) {
        return switch (kind) {
            case CLUSTER -> "swarm";
            case SLOT, VOLUME -> word(kind) + " " + id;
            case NODE, SERVICE, TASK, SECRET, CONFIG, NETWORK -> word(kind) + " " + name(kind, id);
        };
    }

    private String name(StoredObject.Kind kind, String id) {
        return Optional.ofNullable(names.get(id))
                .or(() -> view.find(kind, id).map(ChangeText::name).filter(name -> !name.isEmpty()))
                .orElse(Ids.shortId(id));
    }

    /// Returns an object's name; empty if it has none, like a node that has not reported yet.
    private static String name(StoredObject object) {
        return switch (object) {
            case Node node -> node.description().hostname();
            case Service service -> service.spec().name();
            case Task task -> task.serviceName() + (task.slot() > 0 ? "." + task.slot() : "") + "."
                    + task.key().substring(0, TASK_ID_LENGTH);
            case Dependency file -> file.spec().name();
            case Network network -> network.name();
            case Cluster _, SlotRecord _, Volume _ -> "";
        };
    }

    private List<String> facts(TaskState state, TaskState desired, Optional<NodeId> node) {
        List<String> facts = new ArrayList<>(List.of(word(state)));
        node.ifPresent(id -> facts.add("on " + name(StoredObject.Kind.NODE, id.text())));
        addIf(desired == TaskState.READY || desired != TaskState.RUNNING && desired != state, facts,
                "desired " + word(desired));
        return facts;
    }

    private static List<String> facts(Service service) {
        List<String> facts = new ArrayList<>();
        if (service.spec().modeOrReplicated() instanceof ServiceMode.Replicated mode) {
            facts.add("replicas " + Long.toUnsignedString(mode.replicas().orElse(1L)));
        }
        service.updateStatus().ifPresent(update -> facts.add(word(update.state())));
        return facts;
    }

    /// Returns which parts of the swarm's record differ from the previous one.
    private List<String> changed(Cluster now) {
        Cluster old = cluster.orElse(now);
        cluster = Optional.of(now);
        List<String> parts = new ArrayList<>();
        addIf(!now.spec().equals(old.spec()), parts, "settings");
        addIf(!now.joinTokens().equals(old.joinTokens()), parts, "join tokens");
        addIf(!now.unlockKey().equals(old.unlockKey()), parts, "unlock key");
        addIf(!now.signer().equals(old.signer()), parts, "root certificate");
        addIf(!now.epoch().equals(old.epoch()), parts, "epoch " + now.epoch().number());
        return parts;
    }

    private static void addIf(boolean holds, List<String> facts, String fact) {
        if (holds) {
            facts.add(fact);
        }
    }

    private static String listed(List<String> facts) {
        return facts.isEmpty() ? "" : " (" + String.join(", ", facts) + ")";
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
