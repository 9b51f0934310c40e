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

/// The result of looking up the object that a client names. The text is the whole id, otherwise the
/// name, otherwise a prefix of the id that only one object has.
public sealed interface Lookup<T> {
    /// Exactly one object matches.
    record Found<T>(T object) implements Lookup<T> { }

    /// No object matches, or several do; `answer` is the error.
    record Failed<T>(ApiResponse answer) implements Lookup<T> { }

    /// Returns the result of `found` for the object, or of `missed` for the error.
    default <R> R fold(Function<T, R> found, Function<ApiResponse, R> missed) {
        return switch (this) {
            case Found<T>(T object) -> found.apply(object);
            case Failed<T>(ApiResponse answer) -> missed.apply(answer);
        };
    }

    /// Finds a node. Its name is its host name, which several nodes may have.
    static Lookup<Node> node(View view, String text) {
        return among(view.nodeTable(), text, node -> node.description().hostname());
    }

    /// Finds a service. Two names cannot differ in case alone, but the lookup is case-sensitive.
    static Lookup<Service> service(View view, String text) {
        return among(view.serviceTable(), text, service -> service.spec().name());
    }

    /// Finds a secret or a config.
    static Lookup<Dependency> dependency(View view, StoredObject.Kind kind, String text) {
        return among(view.dependencyTable(kind), text, some -> some.spec().name());
    }

    /// Finds a network of the swarm.
    static Lookup<Network> network(View view, String text) {
        return among(view.networkTable(), text, Network::name);
    }

    /// Finds a task. Its name is the name of its container.
    static Lookup<Task> task(View view, String text) {
        Table<Task> tasks = view.taskTable();
        return among(tasks, text, tasks.find(text.substring(text.lastIndexOf('.') + 1)).stream()
                .filter(task -> task.containerName().equals(text)).toList());
    }

    /// Finds the tasks whose output is requested.
    static Lookup<List<Task>> logged(View view, Route.LogTarget target) {
        return target.task()
                ? task(view, target.id()).fold(task -> new Found<>(List.of(task)), Failed::new)
                : service(view, target.id()).fold(
                        service -> new Found<>(view.tasksOf(service.id())), Failed::new);
    }

    /// Whether the requested output is that of a terminal, which is sent without frames. Clients
    /// tell that from the spec of the service or the task, so older tasks do not count.
    static boolean hasTerminal(View view, Route.LogTarget target) {
        return target.task()
                ? task(view, target.id()).fold(task -> task.spec().container().tty(), _ -> false)
                : service(view, target.id()).fold(
                        service -> service.spec().taskTemplate().container().tty(), _ -> false);
    }

    private static <T extends StoredObject> Lookup<T> among(Table<T> table, String text,
            Function<T, String> name) {
        return among(table, text, table.named(text).stream()
                .filter(object -> name.apply(object).equals(text)).toList());
    }

    /// Finds an object of any kind, by the first of the three ways that has a match.
    private static <T extends StoredObject> Lookup<T> among(Table<T> table, String text,
            List<T> named) {
        String kind = Messages.lowerCase(table.kind());
        List<T> found = table.find(text).map(List::of)
                .orElseGet(() -> named.isEmpty() ? table.withIdPrefix(text) : named);
        return switch (found.size()) {
            case 0 -> new Failed<>(Messages.notFound(kind, text));
            case 1 -> new Found<>(found.getFirst());
            default -> new Failed<>(ApiResponse.error(400, kind + " " + text + " is ambiguous ("
                    + found.size() + " matches found)"));
        };
    }
}
