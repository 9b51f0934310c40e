package swarm.node.exec;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;
import swarm.http.Request;

/// A request that may be about the container of a task on another node: the API version as a path
/// prefix, the container as the client names it, the engine's id of an exec instance or "", the
/// last part of the path, and the query with its question mark.
///
/// The later calls of `docker exec` name only the exec instance. For a task on another node the
/// client therefore gets the instance's id followed by the container's. Any manager routes it.
public record ContainerCall(String version, String container, String exec, String operation,
        String query) {
    private static final String VERSION = "(/v1\\.[0-9]{1,4}|)";
    private static final Pattern OF_CONTAINER = Pattern.compile(
            VERSION + "/containers/([\\w.-]+)/(json|logs|top|stats|archive|exec|run)(\\?.*|)");
    private static final Pattern OF_EXEC = Pattern.compile(
            VERSION + "/exec/([0-9a-f]{64})([0-9a-f]{64})/(start|resize|json)(\\?.*|)");
    private static final Pattern FROM = Pattern.compile("\\?from=([0-9]{1,18})");
    /// An id as `docker ps` shows it, or longer. A shorter prefix could be the name of a service,
    /// which `docker inspect` finds only if there is no such container.
    private static final Pattern ID = Pattern.compile("[0-9a-f]{12,64}");

    /// Returns the call that a request makes; empty for all other requests.
    public static Optional<ContainerCall> of(Request request) {
        Matcher plain = OF_CONTAINER.matcher(request.target());
        if (plain.matches()) {
            return Optional.of(new ContainerCall(plain.group(1), plain.group(2), "", plain.group(3),
                    plain.group(4)));
        }
        return Optional.of(OF_EXEC.matcher(request.target())).filter(Matcher::matches)
                .map(exec -> new ContainerCall(exec.group(1), exec.group(3), exec.group(2),
                        exec.group(4), exec.group(5)));
    }

    /// Returns the task that the call names: by its container's id, or as `service ps` and `service
    /// logs` show it. Of a slot's tasks, one that runs comes first, then the newest.
    public Optional<Task> task(View view) {
        int dot = container.indexOf('.');
        List<Task> candidates = dot < 0
                ? ID.matcher(container).matches() ? view.tasksWithContainer(container).toList()
                        : List.of()
                : view.serviceNamed(container.substring(0, dot))
                        .map(service -> view.tasksOf(service.id())).orElse(List.of());
        return candidates.stream().filter(task -> !task.containerId().isEmpty() && names(task))
                .max(Comparator.comparing((Task task) -> task.state() == TaskState.RUNNING)
                        .thenComparing(task -> task.firstVersion().index()));
    }

    /// Returns whether this is the call of `service run`, which a node serves and no engine knows.
    public boolean isRun() {
        return operation.equals("run");
    }

    /// Returns the position at which such a call continues the output; empty for any other call.
    Optional<Long> resumesAt() {
        return Optional.of(FROM.matcher(query)).filter(from -> isRun() && from.matches())
                .map(from -> Long.parseLong(from.group(1)));
    }

    private boolean names(Task task) {
        long dots = container.chars().filter(letter -> letter == '.').count();
        return dots == 0 ? task.containerId().startsWith(container)
                : task.containerName().startsWith(dots == 1 ? container + "." : container);
    }

    /// Returns the target of this call for the container with this id.
    public String target(String id) {
        return version + (exec.isEmpty() ? "/containers/" : "/exec/" + exec) + id + "/" + operation
                + query;
    }

    /// Returns the target for the engine that has the container, without an API version.
    String engineTarget(String id) {
        return (exec.isEmpty() ? "/containers/" + id : "/exec/" + exec) + "/" + operation + query;
    }
}
