package swarm.cli;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.json.Json;

/// The tasks of the service that a name such as `web`, `web.1` or `web.1.ID` begins with. The slot
/// is written as in `service ps`: its number, or else its node's id. A service's name has no dot.
record ServiceTasks(String name, List<Json.Obj> all) {
    private static final Comparator<Json.Obj> BY_AGE =
            Comparator.comparing(task -> Instant.parse(task.str("CreatedAt")));

    /// Lists the tasks. Throws if there is no such service.
    static ServiceTasks of(CommandContext context, String name) throws CommandException {
        return new ServiceTasks(name, context.list(
                "/tasks?" + CommandContext.filters(List.of("service=" + part(name, 0)))));
    }

    /// Returns the service (0), the slot (1) or the task's id (2) in a name; "" if it has none.
    static String part(String name, int index) {
        String[] parts = name.split("\\.", 3);
        return index < parts.length ? parts[index] : "";
    }

    static String slot(Json.Obj task) {
        return task.num("Slot") > 0 ? Long.toString(task.num("Slot")) : task.str("NodeID");
    }

    static String state(Json.Obj task) {
        return task.obj("Status").str("State");
    }

    static String container(Json.Obj task) {
        return task.obj("Status").obj("ContainerStatus").str("ContainerID");
    }

    /// Returns the tasks in the named slot; all if the name has none. A job's first slot is 0.
    List<Json.Obj> inSlot() {
        String slot = part(name, 1);
        return all.stream().filter(task -> slot.isEmpty() || slot(task).equals(slot)
                || Long.toString(task.num("Slot")).equals(slot)).toList();
    }

    /// Returns those of them that run, in the order of their slots, and the newer one first.
    List<Json.Obj> running() {
        return inSlot().stream().filter(task -> state(task).equals("running"))
                .sorted(Comparator.comparing((Json.Obj task) -> task.num("Slot"))
                        .thenComparing(BY_AGE.reversed())).toList();
    }

    /// Returns the task with the id in the name, or with an id that begins with it.
    Optional<Json.Obj> withId() {
        return all.stream().filter(task -> task.str("ID").startsWith(part(name, 2))).findFirst();
    }

    /// Returns the slot's task that runs, or else the last one that was started.
    Optional<Json.Obj> current() {
        return running().stream().findFirst().or(() -> last("starting|complete|shutdown|failed"));
    }

    /// Returns the slot's last task with a container and one of these states.
    Optional<Json.Obj> last(String states) {
        return inSlot().stream().filter(task -> state(task).matches(states))
                .filter(task -> !container(task).isEmpty()).max(BY_AGE);
    }
}
