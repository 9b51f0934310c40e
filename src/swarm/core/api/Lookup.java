package swarm.core.api;

import java.util.List;
import java.util.function.Function;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.store.Table;
import swarm.core.store.View;

/// Finds the object that a client names. The text is the whole id, otherwise the name, otherwise a
/// prefix of the id. The request is refused unless exactly one object matches.
public final class Lookup {
    private Lookup() { }

    /// Finds a node. Its name is its host name, which several nodes may have.
    static Node node(View view, String text) throws ApiException {
        return among(view.nodeTable(), text, node -> node.description().hostname());
    }

    /// Finds a node that is to get a task. Of several with one name, the only live one is meant.
    static Node liveNode(View view, String text) throws ApiException {
        List<Node> live = view.nodeTable().named(text).stream()
                .filter(node -> !node.down() && node.description().hostname().equals(text))
                .toList();
        return live.size() == 1 ? among(view.nodeTable(), text, live) : node(view, text);
    }

    /// Finds a service. Two names cannot differ in case alone, but the lookup is case-sensitive.
    public static Service service(View view, String text) throws ApiException {
        return among(view.serviceTable(), text, service -> service.spec().name());
    }

    /// Finds a secret or a config.
    static Dependency dependency(View view, StoredObject.Kind kind, String text)
            throws ApiException {
        return among(view.dependencyTable(kind), text, some -> some.spec().name());
    }

    /// Finds a network of the swarm.
    static Network network(View view, String text) throws ApiException {
        return among(view.networkTable(), text, Network::name);
    }

    /// Finds a task. Its name is the name of its container.
    static Task task(View view, String text) throws ApiException {
        Table<Task> tasks = view.taskTable();
        return among(tasks, text, tasks.find(text.substring(text.lastIndexOf('.') + 1)).stream()
                .filter(task -> task.containerName().equals(text)).toList());
    }

    /// Finds the tasks whose output is requested.
    public static List<Task> logged(View view, Route.LogTarget target) throws ApiException {
        return target.task() ? List.of(task(view, target.id()))
                : view.tasksOf(service(view, target.id()).id());
    }

    /// Whether the requested output is that of a terminal, which is sent without frames. Clients
    /// tell that from the spec of the service or the task, so older tasks do not count.
    public static boolean hasTerminal(View view, Route.LogTarget target) {
        try {
            return target.task() ? task(view, target.id()).spec().container().tty()
                    : service(view, target.id()).spec().taskTemplate().container().tty();
        } catch (ApiException missed) {
            return false;
        }
    }

    private static <T extends StoredObject> T among(Table<T> table, String text,
            Function<T, String> name) throws ApiException {
        return among(table, text, table.named(text).stream()
                .filter(object -> name.apply(object).equals(text)).toList());
    }

    /// Finds an object of any kind, by the first of the three ways that has a match.
    private static <T extends StoredObject> T among(Table<T> table, String text,
            List<T> named) throws ApiException {
        String kind = Messages.lowerCase(table.kind());
        List<T> found = table.find(text).map(List::of)
                .orElseGet(() -> named.isEmpty() ? table.withIdPrefix(text) : named);
        return switch (found.size()) {
            case 0 -> throw new ApiException(Messages.notFound(kind, text));
            case 1 -> found.getFirst();
            default -> throw new ApiException(400, kind + " " + text + " is ambiguous ("
                    + found.size() + " matches found)");
        };
    }
}
