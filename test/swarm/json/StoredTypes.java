package swarm.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// All types that a release stores or sends, as text: one line for each component, variant and
/// constant, with its path of JSON names. A type that occurred before refers to its first line.
/// Class names are left out, because they may change. Shares no code with the codec.
///
/// `main` prints the lines of this release, for `test/golden/shapes/RELEASE.txt`.
final class StoredTypes {
    /// The types that are read with `RecordCodec.fromBytes`, by their names in the text.
    static final Map<String, String> ROOTS = new TreeMap<>(Map.ofEntries(
            Map.entry("log-entry", "swarm.core.store.Command"),
            Map.entry("snapshot-line", "swarm.core.store.Snapshot$Line"),
            Map.entry("agent-to-manager", "swarm.core.protocol.AgentMessage$ToManager"),
            Map.entry("manager-to-agent", "swarm.core.protocol.AgentMessage$ToAgent"),
            Map.entry("request", "swarm.core.protocol.RpcRequest"),
            Map.entry("reply", "swarm.core.protocol.RpcReply"),
            Map.entry("attached", "swarm.core.model.TaskNetwork"),
            Map.entry("raft-hello", "swarm.io.transport.RaftLinks$RaftHello"),
            Map.entry("greeting", "swarm.core.protocol.Greeting"),
            Map.entry("survey", "swarm.io.engine.docker.FileSurvey"),
            Map.entry("file-node", "swarm.node.membership.NodeState"),
            Map.entry("file-origin", "swarm.node.membership.Origin"),
            Map.entry("file-epoch", "swarm.core.roles.SavedEpoch"),
            Map.entry("file-managers", "swarm.node.membership.RemoteManagers$FileContent"),
            Map.entry("file-leftovers", "swarm.node.agent.Leftovers$FileContent"),
            Map.entry("file-routes", "swarm.core.routes.SavedRoutes"),
            Map.entry("file-ports", "swarm.core.routes.PortNumbers$Saved"),
            Map.entry("file-task", "swarm.core.agent.SavedTasks$Line"),
            Map.entry("file-container", "swarm.io.engine.process.ProcessContainer$Spec")));

    private final int release;
    private final List<String> lines = new ArrayList<>();
    /// The first path of each type.
    private final Map<String, String> met = new TreeMap<>();

    private StoredTypes(int release) {
        this.release = release;
    }

    public static void main(String[] none) throws ClassNotFoundException {
        of(Since.RELEASE).forEach(System.out::println);
    }

    /// Returns the lines of a release, without anything that is `@Since` a later one.
    static List<String> of(int release) throws ClassNotFoundException {
        StoredTypes storedTypes = new StoredTypes(release);
        for (Map.Entry<String, String> root : ROOTS.entrySet()) {
            Class<?> type = Class.forName(root.getValue());
            if (since(type) <= release) {
                storedTypes.add(root.getKey(), type);
            }
        }
        return storedTypes.lines;
    }

    private void add(String path, Type type) {
        Class<?> item = item(type);
        Map<String, Type> members = members(item);
        Optional<String> before = members.isEmpty() ? Optional.empty()
                : Optional.ofNullable(met.putIfAbsent(text(item), path));
        lines.add(path + ": " + groups(type)
                + before.map(first -> "like " + first).orElse(kind(item)));
        if (before.isEmpty()) {
            members.forEach((name, member) -> add(path + "." + name, member));
        }
    }

    /// Returns a type as one line.
    private String text(Type type) {
        List<String> members = new ArrayList<>();
        members(item(type)).forEach((name, member) -> members.add(name + ": " + text(member)));
        return groups(type) + kind(item(type)) + members;
    }

    private static String kind(Class<?> item) {
        return item.isRecord() ? "object" : item.isEnum() || item.isSealed() ? "one of"
                : item == void.class ? "constant" : item.getSimpleName().toLowerCase(Locale.ROOT);
    }

    /// Returns the groups around a type: `optional list of`, and so on.
    private static String groups(Type type) {
        return type instanceof ParameterizedType group
                ? ((Class<?>) group.getRawType()).getSimpleName().toLowerCase(Locale.ROOT) + " "
                + groups(last(group)) : "";
    }

    /// Returns the innermost item type of a group. A record that is written as its only component
    /// counts as this component.
    private static Class<?> item(Type type) {
        if (type instanceof ParameterizedType group) {
            return item(last(group));
        }
        Class<?> item = type == Content.class ? byte[].class : (Class<?>) type;
        return item.isAnnotationPresent(JsonValue.class)
                ? item(item.getRecordComponents()[0].getGenericType()) : item;
    }

    private static Type last(ParameterizedType group) {
        return group.getActualTypeArguments()[group.getActualTypeArguments().length - 1];
    }

    /// Returns the components, variants or constants by their JSON names.
    private Map<String, Type> members(Class<?> item) {
        TreeMap<String, Type> members = new TreeMap<>();
        if (item.isRecord()) {
            for (RecordComponent component : item.getRecordComponents()) {
                String name = component.getName();
                put(members, component, name.substring(0, 1).toUpperCase(Locale.ROOT)
                        + name.substring(1), component.getGenericType());
            }
        } else if (item.isEnum()) {
            for (Field constant : item.getFields()) {
                put(members, constant, constant.getName().toLowerCase(Locale.ROOT), void.class);
            }
        } else if (item.isSealed()) {
            for (Class<?> variant : item.getPermittedSubclasses()) {
                put(members, variant, variant.getSimpleName(), variant);
            }
        }
        return members;
    }

    private void put(Map<String, Type> members, AnnotatedElement element, String derived,
            Type type) {
        if (since(element) <= release) {
            members.put(Optional.ofNullable(element.getAnnotation(JsonName.class))
                    .map(JsonName::value).orElse(derived), type);
        }
    }

    private static int since(AnnotatedElement element) {
        return Optional.ofNullable(element.getAnnotation(Since.class)).map(Since::value).orElse(1);
    }
}
