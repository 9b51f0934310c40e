package swarm.cli;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.Text;
import swarm.cli.status.ReportedProblems;
import swarm.cli.status.SwarmState;
import swarm.core.model.Problem;
import swarm.json.Json;

/// Waits until a service has converged and shows its progress. Polls the service and its newest
/// tasks five times a second, as Docker's client does. A service has converged when all its tasks
/// have run for the update's monitoring time, a job when all its tasks have completed. While the
/// swarm has no leader it continues to wait.
///
/// On a terminal the lines are redrawn at their positions and truncated at the right edge, because
/// wrapped lines would make the count of lines wrong. Elsewhere each line is printed once, so that
/// a service that fails repeatedly does not fill a log.
final class ServiceProgress {
    private static final long POLL_MS = 200;
    private static final long MONITOR_MS = 5_000;
    private static final int UNAVAILABLE = 503;
    /// Give up waiting after this long without a leader.
    private static final long LEADERLESS_MS = 60_000;
    /// Turn the terminal's line wrapping off and on (DECAWM).
    private static final String WRAP_OFF = "\u001b[?7l";
    private static final String WRAP_ON = "\u001b[?7h";

    private final CommandContext context;
    /// The current lines, by the name at their start.
    private final LinkedHashMap<String, String> lines = new LinkedHashMap<>();
    /// The lines printed so far if there is no terminal.
    private final TreeSet<String> printed = new TreeSet<>();
    /// Number of lines on the terminal.
    private int drawn;

    ServiceProgress(CommandContext context) {
        this.context = context;
    }

    /// Waits for the service. `name` is as given by the user.
    void watch(String name) throws CommandException {
        Environment environment = context.environment;
        long heardAt = environment.now().toEpochMilli();
        long stableAt = Long.MAX_VALUE;
        while (heardAt < stableAt) {
            try {
                Json.Obj service = context.get("/services/", name);
                boolean runs = allRun(service);
                heardAt = environment.now().toEpochMilli();
                stableAt = runs ? Math.min(stableAt, heardAt + monitor(service)) : Long.MAX_VALUE;
                if (runs || lines.containsKey("verify")) {
                    show("verify", !runs ? "Detected task failure" : heardAt >= stableAt
                            ? "Service " + name + " converged" : "Waiting "
                            + (stableAt - heardAt + 999) / 1000
                            + " seconds to verify that tasks are stable...");
                }
            } catch (CommandException refused) {
                if (refused.answered != UNAVAILABLE
                        || environment.now().toEpochMilli() - heardAt > LEADERLESS_MS) {
                    throw refused;
                }
                show("overall progress", "waiting for a leader");
                stableAt = Long.MAX_VALUE;
            }
            environment.pause(POLL_MS);
        }
    }

    static long monitor(Json.Obj service) {
        if (service.find("JobStatus").isPresent()) {
            return 0;
        }
        boolean rollsBack = service.obj("UpdateStatus").str("State").startsWith("rollback");
        long nanos = service.obj("Spec").obj(rollsBack ? "RollbackConfig" : "UpdateConfig")
                .num("Monitor");
        return nanos > 0 ? nanos / NANOS_PER_MS : MONITOR_MS;
    }

    /// Shows the progress of the tasks. Returns whether all have reached their desired state.
    private boolean allRun(Json.Obj service) throws CommandException {
        Json.Obj update = service.obj("UpdateStatus");
        boolean rollsBack = update.str("State").startsWith("rollback");
        List<Json.Obj> nodes = context.list("/nodes");
        List<Json.Obj> tasks = context.list("/tasks?" + CommandContext.filters(
                List.of("service=" + service.str("ID"), "_up-to-date=true")));
        if (update.str("State").endsWith("paused")) {
            showFailure(service, tasks, nodes);
            throw CommandException.of("service " + (rollsBack ? "rollback" : "update")
                    + " paused: " + update.str("Message"));
        }
        // If the old tasks have stayed, a failure and its rollback can both fall between two polls.
        List<Json.Obj> mayHaveFailed = new ArrayList<>(tasks);
        if (rollsBack) {
            show("rollback", update.str("Message"));
            newestOutdated(service, tasks).ifPresent(mayHaveFailed::add);
        }
        boolean runs = showCounts(service, tasks, nodes);
        showFailure(service, mayHaveFailed, nodes);
        return runs;
    }

    private Optional<Json.Obj> newestOutdated(Json.Obj service, List<Json.Obj> upToDate)
            throws CommandException {
        TreeSet<String> ids = new TreeSet<>(upToDate.stream().map(task -> task.str("ID")).toList());
        return allTasks(service).stream().filter(task -> !ids.contains(task.str("ID")))
                .max(Comparator.comparing(task -> Instant.parse(task.str("CreatedAt"))));
    }

    private List<Json.Obj> allTasks(Json.Obj service) throws CommandException {
        return context.list(
                "/tasks?" + CommandContext.filters(List.of("service=" + service.str("ID"))));
    }

    /// Shows how many of the up-to-date tasks are in which state. Returns whether none is missing.
    private boolean showCounts(Json.Obj service, List<Json.Obj> tasks, List<Json.Obj> nodes)
            throws CommandException {
        List<String> down = nodes.stream().filter(SwarmState::isDown)
                .map(node -> node.str("ID")).toList();
        TreeMap<String, Integer> states = new TreeMap<>();
        for (Json.Obj task : tasks) {
            Json.Obj status = task.obj("Status");
            String desired = task.str("DesiredState");
            if (desired.matches("ready|running|complete") && !down.contains(task.str("NodeID"))) {
                boolean there = status.str("State").equals(desired) && !desired.equals("ready");
                states.merge(there ? "" : status.str("State"), 1, Integer::sum);
            }
        }
        int all = states.values().stream().mapToInt(Integer::intValue).sum();
        int there = states.getOrDefault("", 0);
        Json.Obj mode = service.obj("Spec").obj("Mode");
        boolean global = mode.find("Global").or(() -> mode.find("GlobalJob")).isPresent();
        long wanted = global ? Math.max(all, globalSlots(service, nodes))
                : mode.obj("Replicated").num("Replicas")
                + mode.obj("ReplicatedJob").num("TotalCompletions");
        states.remove("");
        StringJoiner others = new StringJoiner(", ", " (", ")").setEmptyValue("");
        states.forEach((state, count) -> others.add(count + " " + state));
        show("overall progress", there + " out of " + wanted + " tasks" + others);
        return there == wanted && there == all && !(global && all == 0);
    }

    /// Returns the number of nodes on which a global service is to get an up-to-date task. Slots
    /// that have given up count only if there is no other, so that the command can end.
    private int globalSlots(Json.Obj service, List<Json.Obj> nodes) throws CommandException {
        TreeSet<String> open = new TreeSet<>();
        for (Json.Obj node : nodes) {
            if (node.obj("Status").str("State").equals("ready")
                    && node.obj("Spec").str("Availability").equals("active")) {
                open.add(node.str("ID"));
            }
        }
        TreeSet<String> live = new TreeSet<>();
        TreeSet<String> givenUp = new TreeSet<>();
        for (Json.Obj task : allTasks(service)) {
            if (task.str("DesiredState").matches("ready|running")) {
                live.add(task.str("NodeID"));
            } else if (!task.obj("Status").obj("Wait").isEmpty()) {
                givenUp.add(task.str("NodeID"));
            }
        }
        live.retainAll(open);
        givenUp.retainAll(open);
        return live.isEmpty() && service.find("JobStatus").isEmpty() ? givenUp.size() : live.size();
    }

    /// Shows the last task that failed: which one, where and why. If it had started, also the
    /// command that shows its output.
    private void showFailure(Json.Obj service, List<Json.Obj> tasks, List<Json.Obj> nodes) {
        Optional<Json.Obj> last = tasks.stream()
                .filter(task -> !task.obj("Status").str("Err").isEmpty())
                .max(Comparator.comparing(task -> task.obj("Status").str("Timestamp")));
        if (last.isEmpty()) {
            return;
        }
        Json.Obj task = last.get();
        Json.Obj status = task.obj("Status");
        String node = nodes.stream().filter(one -> one.str("ID").equals(task.str("NodeID")))
                .map(one -> " on " + one.obj("Description").str("Hostname")).findFirst().orElse("");
        show(headingOfError(task), "task" + (task.num("Slot") > 0 ? " " + task.num("Slot") : "")
                + node + ": " + status.str("Err"));
        if (status.str("State").equals("failed")) {
            show("its output", context.environment.program() + " service logs "
                    + service.obj("Spec").str("Name"));
        }
    }

    /// A task that waits for its image has the progress as its error.
    private static String headingOfError(Json.Obj task) {
        if (ReportedProblems.has(task, Problem.Kind.DATA_LEFT)) {
            return "moved";
        }
        return task.obj("Status").str("State").equals("preparing") ? "waiting" : "last failure";
    }

    private void show(String name, String text) {
        String line = name + ": " + Text.line(text) + "\n";
        if (context.args.isSet("quiet") || line.equals(lines.put(name, line))) {
            return;
        }
        if (!context.environment.terminal()) {
            context.print(printed.add(line) ? line : "");
            return;
        }
        StringBuilder out = new StringBuilder(WRAP_OFF);
        out.append(drawn > 0 ? "\u001b[" + drawn + "A" : "");
        lines.values().forEach(shown -> out.append("\r\u001b[2K").append(shown));
        drawn = lines.size();
        context.print(out.append(WRAP_ON).toString());
    }
}
