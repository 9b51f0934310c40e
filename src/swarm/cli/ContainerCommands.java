package swarm.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.status.SwarmState;
import swarm.json.Json;

/// Prepares the words of `exec`, `top`, `cp` and `stats` for Docker's client: the name of a service
/// becomes the container of its task. The daemon finds `web.1` by itself, but must not take `web`
/// for a container, because `docker inspect web` means the service.
///
/// Any other name stays, and so does each name on a worker. Docker's client reports what is wrong.
final class ContainerCommands {
    /// The options of these commands whose value is the next word.
    private static final String WITH_VALUE = "--(env|env-file|user|workdir|detach-keys|format)"
            + "|-[dit]*[euw]";
    private static final String SERVICE = "[a-zA-Z0-9][\\w-]*";
    private static final String CONTAINER_ID = "[0-9a-f]{12,64}";
    /// Docker's table without the container's id, which says nothing on another node.
    private static final String STATS = "table {{.Name}}\\t{{.CPUPerc}}\\t{{.MemUsage}}"
            + "\\t{{.MemPerc}}\\t{{.NetIO}}\\t{{.BlockIO}}\\t{{.PIDs}}";
    private static final int NAMES_MAX = 5;

    private final CommandContext context;
    private final List<String> words;

    private ContainerCommands(CommandContext context) {
        this.context = context;
        this.words = new ArrayList<>(context.args.positional);
    }

    /// Returns the words for Docker's client. Those of other commands are unchanged.
    static List<String> words(CommandContext context) throws CommandException {
        ContainerCommands command = new ContainerCommands(context);
        switch (context.args.first()) {
            case "exec", "top" -> command.replaceFirst();
            case "cp" -> command.replaceInPaths();
            case "stats" -> command.replaceAll();
            case String _ -> { }
        }
        return command.words;
    }

    /// Returns the indexes of the words that are not options.
    private List<Integer> arguments() {
        List<Integer> indexes = new ArrayList<>();
        for (int index = 1; index < words.size(); index++) {
            if (words.get(index).matches(WITH_VALUE)) {
                index++;
            } else if (!words.get(index).startsWith("-")) {
                indexes.add(index);
            }
        }
        return indexes;
    }

    private void replaceFirst() throws CommandException {
        for (int index : arguments().stream().limit(1).toList()) {
            words.set(index, onlyContainer(words.get(index)));
        }
    }

    private void replaceInPaths() throws CommandException {
        for (int index : arguments()) {
            String[] parts = words.get(index).split(":", 2);
            if (parts.length == 2) {
                words.set(index, onlyContainer(parts[0]) + ":" + parts[1]);
            }
        }
    }

    /// Without a name `stats` shows the tasks of the whole swarm.
    private void replaceAll() throws CommandException {
        if (words.stream().noneMatch(word -> word.matches("--format(=.*)?"))) {
            words.add(1, "--format=" + STATS);
        }
        if (arguments().isEmpty()) {
            words.addAll(reachable(listOrNone(
                    "/tasks?" + CommandContext.filters(List.of("desired-state=running",
                            "desired-state=complete")))));
            return;
        }
        for (int index : arguments().reversed()) {
            String name = words.get(index);
            if (isService(name)) {
                List<String> containers = reachable(ServiceTasks.of(context, name).all());
                CommandException.unless(containers.isEmpty() ? noTask(name) : "");
                words.remove(index);
                words.addAll(index, containers);
            }
        }
    }

    /// Returns the containers that run on nodes which are up. One that fails would end `stats`.
    private List<String> reachable(List<Json.Obj> tasks) {
        TreeSet<String> down = new TreeSet<>();
        listOrNone("/nodes").stream().filter(SwarmState::isDown)
                .forEach(node -> down.add(node.str("ID")));
        return tasks.stream().filter(task -> ServiceTasks.state(task).equals("running"))
                .filter(task -> !down.contains(task.str("NodeID")))
                .sorted(Comparator.comparing((Json.Obj task) -> task.str("ServiceID"))
                        .thenComparing(task -> task.num("Slot")))
                .map(ServiceTasks::container).toList();
    }

    /// Returns the container of a service's only slot, or the name if it is not a service's.
    private String onlyContainer(String name) throws CommandException {
        if (!isService(name)) {
            return name;
        }
        ServiceTasks tasks = ServiceTasks.of(context, name);
        List<String> slots = (tasks.running().isEmpty() ? tasks.all() : tasks.running()).stream()
                .map(task -> name + "." + ServiceTasks.slot(task)).distinct().toList();
        if (slots.size() > 1) {
            String some = String.join(", ", slots.stream().limit(NAMES_MAX).toList());
            throw CommandException.of("service " + name + " has " + slots.size() + " tasks; name "
                    + "one, such as " + some);
        }
        return tasks.current().map(ServiceTasks::container)
                .orElseThrow(() -> CommandException.of(noTask(name)));
    }

    private static String noTask(String service) {
        return "service " + service + " has no running task; see `swarm service ps " + service
                + "`";
    }

    /// Only whole names count, because a short word can be the beginning of any id. A container on
    /// this node comes first, and needs no leader.
    private boolean isService(String name) {
        return name.matches(SERVICE) && !name.matches(CONTAINER_ID)
                && !find("/containers/" + name + "/json").str("Name").equals("/" + name)
                && SwarmState.name(find("/services/" + name)).equals(name);
    }

    private Json.Obj find(String path) {
        try {
            return context.get(path);
        } catch (CommandException absent) {
            return Json.obj();
        }
    }

    private List<Json.Obj> listOrNone(String path) {
        try {
            return context.list(path);
        } catch (CommandException noManager) {
            return List.of();
        }
    }
}
