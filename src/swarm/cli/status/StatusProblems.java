package swarm.cli.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.Problem;
import swarm.core.model.Problem.Kind;
import swarm.json.Json;

/// Finds what is wrong in a swarm and what to do about it: first the managers, without which
/// nothing can be changed, then the other nodes, then the services. Mere advice comes last.
///
/// For people, nodes with the same problems are reported together. For programs, each problem of
/// each node is reported separately. A service is reported once, with the waits of its missing
/// replicas, or else with its latest failure.
final class StatusProblems {
    /// How long a failed task counts after it was replaced.
    private static final Duration RECENT = Duration.ofMinutes(5);
    /// The number of workers to promote, so that a swarm survives the loss of its only manager.
    private static final int PROMOTED = 2;
    /// The remedy for a node whose problems name none.
    private static final String CHECK = "Check its daemon, for example with `journalctl -u swarm`.";
    private static final Problem UNTYPED = Kind.OTHER.of("");
    private static final int NAMES_MAX = 5;
    private static final int REASON_MAX = 200;
    private static final Comparator<Json.Obj> BY_TIME =
            Comparator.comparing(StatusProblems::changedAt);

    private final SwarmState state;
    private final boolean separate;
    private final ArrayList<Problem> problems = new ArrayList<>();

    private StatusProblems(SwarmState state, boolean separate) {
        this.state = state;
        this.separate = separate;
    }

    /// Returns the problems for people.
    static List<Problem> of(SwarmState state) {
        return find(state, false);
    }

    /// Returns the problems for programs: each has one kind, and at most one node as its subject.
    static List<Problem> separately(SwarmState state) {
        return find(state, true);
    }

    private static List<Problem> find(SwarmState state, boolean separate) {
        StatusProblems found = new StatusProblems(state, separate);
        found.checkManagers();
        found.checkNodes();
        TreeMap<String, String> names = new TreeMap<>();
        state.nodes().forEach(node -> names.put(node.str("ID"), SwarmState.hostname(node)));
        state.services().forEach(service -> found.checkService(service, names));
        found.problems.sort(Comparator.comparing(Problem::advice));
        return found.problems;
    }

    /// Returns whether the node's daemon runs, and is refused for a certificate or its version.
    private boolean isRejected(Json.Obj node) {
        return state.problems().stream().anyMatch(problem ->
                (problem.is(Kind.CERTIFICATE) || problem.is(Kind.OUTDATED))
                && problem.subject().equals(SwarmState.hostname(node)));
    }

    /// Without a leader the daemon itself names the missing managers and the remedy.
    private void checkManagers() {
        List<Json.Obj> managers = state.nodes().stream()
                .filter(node -> !node.obj("ManagerStatus").isEmpty()).toList();
        List<Json.Obj> lost = managers.stream().filter(StatusProblems::isUnreachable).toList();
        List<Json.Obj> ready = state.nodes().stream().filter(node -> !managers.contains(node)
                && node.obj("Status").str("State").equals("ready")).limit(PROMOTED).toList();
        int spare = managers.size() - lost.size() - managers.size() / 2 - 1;
        boolean led = managers.stream().anyMatch(node -> node.obj("ManagerStatus").bool("Leader"));
        state.problems().stream().filter(problem -> !problem.is(Kind.EVEN_MANAGERS))
                .forEach(this::addOnce);
        if (!lost.isEmpty() && (led || !Kind.NO_LEADER.isIn(state.problems()))) {
            addUnreachable(lost, lost.size() + " of " + managers.size() + " managers "
                    + (lost.size() == 1 ? "is" : "are") + " unreachable: " + names(lost, ", ")
                    + ". " + (spare > 0 ? "The swarm survives the loss of " + spare + " more."
                    : "The swarm stops if another one fails."));
        } else if (managers.size() == 1 && ready.size() == PROMOTED) {
            problems.add(Kind.ONLY_MANAGER.of(names(managers, "") + " is the only manager. The "
                    + "swarm stops if it fails.")
                    .withRemedy("Run `swarm node promote " + String.join(" ",
                            ready.stream().map(this::argument).toList()) + "`."));
        }
        // The warning about an even number adds nothing once a manager is lost.
        state.problems().stream().filter(problem -> problem.is(Kind.EVEN_MANAGERS)
                && lost.isEmpty()).forEach(this::addOnce);
    }

    /// A manager that is rejected has another problem, with the remedy.
    private void addUnreachable(List<Json.Obj> lost, String cause) {
        List<Json.Obj> stoppedFirst =
                lost.stream().sorted(Comparator.comparing(this::isRejected)).toList();
        for (Json.Obj node : separate ? lost : stoppedFirst.subList(0, 1)) {
            Problem problem = Kind.MANAGER_UNREACHABLE.about(SwarmState.hostname(node), cause);
            problems.add(isRejected(node) ? problem.withRemedy("") : problem);
        }
    }

    /// Adds a problem of `/info`, unless its text will be shown for its node.
    private void addOnce(Problem problem) {
        if (state.nodes().stream()
                .noneMatch(node -> node.obj("Status").str("Message").contains(problem.cause()))) {
            problems.add(problem);
        }
    }

    private static boolean isUnreachable(Json.Obj node) {
        return node.obj("ManagerStatus").str("Reachability").equals("unreachable");
    }

    private static String names(List<Json.Obj> nodes, String between) {
        List<String> names = nodes.stream().limit(NAMES_MAX).map(SwarmState::hostname).toList();
        return String.join(between, names) + (nodes.size() <= NAMES_MAX ? ""
                : " and " + (nodes.size() - NAMES_MAX) + " more");
    }

    private void checkNodes() {
        TreeMap<String, List<Json.Obj>> alike = new TreeMap<>();
        for (Json.Obj node : state.nodes()) {
            String condition = condition(node, ReportedProblems.ofNode(node));
            if (!condition.equals("ready") && !isUnreachable(node) && !isRejected(node)) {
                alike.computeIfAbsent(condition, _ -> new ArrayList<>()).add(node);
            }
        }
        for (List<Json.Obj> nodes : alike.values()) {
            if (separate) {
                nodes.forEach(this::addSeparately);
            } else {
                problems.add(ofNodes(nodes, ReportedProblems.ofNode(nodes.getFirst())));
            }
        }
    }

    private void addSeparately(Json.Obj node) {
        List<Problem> reported = ReportedProblems.ofNode(node);
        if (reported.isEmpty()) {
            problems.add(ofNodes(List.of(node), reported));
        }
        reported.forEach(problem -> problems.add(ofNodes(List.of(node), List.of(problem))));
    }

    /// Returns the node's state, followed by the causes of these problems.
    private static String condition(Json.Obj node, List<Problem> reported) {
        String causes = Problem.causes(reported);
        return node.obj("Status").str("State") + (causes.isEmpty() ? "" : ": " + causes);
    }

    /// Joins the problems that all these nodes report. The result has the first kind and node.
    private Problem ofNodes(List<Json.Obj> nodes, List<Problem> reported) {
        Json.Obj first = nodes.getFirst();
        String condition = condition(first, reported);
        String verb = nodes.size() == 1 ? " is " : " are ";
        String cause = names(nodes, ", ") + (Kind.NODE_LEFT.isIn(reported)
                ? " left the swarm, but" + verb + "still listed." : verb + condition);
        List<String> remedies = reported.stream().map(Problem::remedy)
                .filter(remedy -> !remedy.isEmpty())
                .map(remedy -> unambiguous(remedy, first)).toList();
        boolean hasRemedy = !remedies.isEmpty() || condition.contains("; run `");
        String kind = (reported.isEmpty() ? Kind.NODE_DOWN.of("") : reported.getFirst()).kind();
        return new Problem(kind, SwarmState.hostname(first), cause,
                hasRemedy ? String.join(" ", remedies) : CHECK);
    }

    /// Returns a remedy whose command ends with a word that means only this node.
    private String unambiguous(String remedy, Json.Obj node) {
        return remedy.replace(" " + SwarmState.hostname(node) + "`", " " + argument(node) + "`");
    }

    /// Returns the node's name, or its id if another node has that name too, as after a restore.
    private String argument(Json.Obj node) {
        String name = SwarmState.hostname(node);
        long named = state.nodes().stream().map(SwarmState::hostname).filter(name::equals).count();
        return named > 1 ? node.str("ID") : name;
    }

    private void checkService(Json.Obj service, TreeMap<String, String> names) {
        String name = SwarmState.name(service);
        Json.Obj count = service.obj("ServiceStatus");
        Json.Obj update = service.obj("UpdateStatus");
        boolean isJob = !service.find("JobStatus").isEmpty();
        List<Json.Obj> waits = service.arr("Waits").stream().map(Json::asObj).toList();
        long desired = desiredTasks(service, waits);
        boolean lacks = !isJob && count.num("RunningTasks") + service.num("DoneSlots") < desired;
        List<Json.Obj> ofData = new ArrayList<>();
        List<Json.Obj> failed = new ArrayList<>();
        for (Json task : service.arr("Tasks")) {
            Problem problem = ReportedProblems.ofTask(name, task.asObj()).orElse(UNTYPED);
            // A task that a reboot has ended is no problem once it is replaced.
            boolean counts = lacks || isJob || !problem.is(Kind.INTERRUPTED);
            if (problem.concernsData()) {
                ofData.add(task.asObj());
            } else if (counts && hasFailed(task.asObj())) {
                failed.add(task.asObj());
            }
        }
        boolean paused = update.str("State").endsWith("paused");
        problems.addAll(ReportedProblems.typed(count));
        boolean waitsForData = !ofData.isEmpty() && checkData(name, ofData);
        Optional<Json.Obj> last = failed.stream().max(BY_TIME);
        String running = lacks ? count.num("RunningTasks") + " of " + desired + " tasks run. " : "";
        Optional<String> reason = last.map(task -> reason(task, name, names));
        List<String> causes = lacks ? causes(waits, name, names) : List.of();
        if (paused) {
            List<String> all = Stream.concat(reason.stream(), causes.stream()).distinct().toList();
            problems.add(Kind.UPDATE_PAUSED.about("", name + ": " + update.str("Message") + ". "
                    + running + String.join("; ", all), name));
        } else if (!causes.isEmpty()) {
            problems.add(Kind.TASKS_FAIL.of(name + ": " + running + String.join("; ", causes))
                    .withRemedy(remedy(name, waits)));
        } else if (last.isPresent() || lacks && !waitsForData) {
            problems.add(Kind.TASKS_FAIL.of(name + ": " + (waitsForData ? "" : running)
                    + reason.orElse("No error is reported.")).withRemedy(remedy(name, last)));
        }
    }

    /// As in Docker, the API's number for a global service lacks the slots whose task has ended.
    private static long desiredTasks(Json.Obj service, List<Json.Obj> waits) {
        long desired = service.obj("ServiceStatus").num("DesiredTasks");
        boolean isGlobal = service.obj("Spec").obj("Mode").find("Global").isPresent();
        for (Json.Obj wait : waits) {
            if (isGlobal && (lastsUntilUpdate(wait) || isRestartDelay(wait))) {
                desired += wait.num("Count");
            }
        }
        return desired;
    }

    private static boolean lastsUntilUpdate(Json.Obj wait) {
        return wait.str("Name").matches("no_attempt_left|not_repeated");
    }

    private static boolean isRestartDelay(Json.Obj wait) {
        return wait.str("Name").equals("for_restart_delay");
    }

    /// Returns why replicas are missing. The scheduler's error says more than the wait for a node.
    private static List<String> causes(List<Json.Obj> waits, String service,
            TreeMap<String, String> names) {
        List<String> causes = new ArrayList<>();
        for (Json.Obj wait : waits) {
            Json.Obj failure = wait.obj("Failure");
            if (!failure.isEmpty()) {
                causes.add(reason(failure, service, names));
            }
            if (failure.isEmpty() || !wait.str("Name").equals("for_node")) {
                String slot = wait.num("Slot") > 0 ? service + "." + wait.num("Slot")
                        : service + " on " + names.getOrDefault(wait.str("NodeID"), "a node");
                long more = wait.num("Count") - 1;
                causes.add(slot + (more > 0 ? " (and " + more + " more) " : " ")
                        + wait.str("Message"));
            }
        }
        return causes;
    }

    private static String remedy(String service, List<Json.Obj> waits) {
        String remedy = remedy(service, waits.stream().map(wait -> wait.obj("Failure"))
                .filter(task -> !task.isEmpty()).max(BY_TIME));
        if (waits.stream().noneMatch(StatusProblems::lastsUntilUpdate)) {
            return remedy;
        }
        return remedy + " To start all its tasks again, run `swarm service update --force "
                + service + "`.";
    }

    private static String remedy(String service, Optional<Json.Obj> failed) {
        if (failed.isEmpty()) {
            return "Run `swarm service ps " + service + "`.";
        }
        return ReportedProblems.ofTask(service, failed.get(), Kind.OUT_OF_MEMORY)
                .map(Problem::remedy)
                .orElse("Run `swarm service " + command(service, failed.get()) + service + "`.");
    }

    /// Reports the slots that have left their data or wait for it, by the node that has the data.
    /// Returns whether a slot waits.
    private boolean checkData(String service, List<Json.Obj> tasks) {
        addByNode(service, tasks, Kind.DATA_LEFT, " moved to another node; the ");
        boolean inUse = addByNode(service, tasks, Kind.DATA_IN_USE, ": ");
        return addByNode(service, tasks, Kind.DATA_AWAITED, ": ") || inUse;
    }

    /// Reports the wanted tasks with a problem of this kind, together if it concerns the same node.
    /// `link` stands between the slots and the cause. Returns whether there is such a task.
    private boolean addByNode(String service, List<Json.Obj> tasks, Kind kind, String link) {
        TreeMap<String, List<Json.Obj>> byNode = new TreeMap<>();
        for (Json.Obj task : tasks) {
            ReportedProblems.ofTask(service, task, kind)
                    .filter(_ -> !task.str("DesiredState").matches("shutdown|remove"))
                    .ifPresent(problem -> byNode.computeIfAbsent(problem.subject(),
                            _ -> new ArrayList<>()).add(task));
        }
        for (List<Json.Obj> alike : byNode.values()) {
            Problem first = ReportedProblems.ofTask(service, alike.getFirst(), kind).orElseThrow();
            problems.add(new Problem(first.kind(), first.subject(),
                    slots(service, alike) + link + first.cause() + ".", first.remedy()));
        }
        return !byNode.isEmpty();
    }

    private static String slots(String service, List<Json.Obj> tasks) {
        return service + "." + tasks.getFirst().num("Slot")
                + (tasks.size() > 1 ? " and " + (tasks.size() - 1) + " more" : "");
    }

    private static String error(Json.Obj task) {
        return task.obj("Status").str("Err");
    }

    /// Whether the task says why it does not run, and this still matters.
    private boolean hasFailed(Json.Obj task) {
        return !error(task).isEmpty()
                && (List.of("ready", "running").contains(task.str("DesiredState"))
                        || changedAt(task).isAfter(state.now().minus(RECENT)));
    }

    private static Instant changedAt(Json.Obj task) {
        return Instant.parse(task.obj("Status").str("Timestamp"));
    }

    private static String reason(Json.Obj task, String service, TreeMap<String, String> names) {
        String node = names.getOrDefault(task.str("NodeID"), task.str("NodeID"));
        String error = error(task);
        String state = task.obj("Status").str("State");
        String subject = (task.num("Slot") > 0 ? service + "." + task.num("Slot") : "A task")
                + (node.isEmpty() ? "" : " on " + node);
        if (wasInterrupted(service, task)) {
            return subject + " ended when its host or engine stopped";
        }
        return subject + (state.equals("failed") ? " " : " is ")
                + state + ": " + error.substring(0, Math.min(error.length(), REASON_MAX))
                + (error.length() > REASON_MAX ? "…" : "")
                + ReportedProblems.ofTask(service, task, Kind.OUT_OF_MEMORY)
                        .map(_ -> ", killed for lack of memory").orElse("");
    }

    /// Returns the command that shows more: the output if the program has failed, otherwise the
    /// errors in full. A task without a node does not fit on any.
    private static String command(String service, Json.Obj task) {
        if (task.str("NodeID").isEmpty()) {
            return "inspect --pretty ";
        }
        boolean exitedWithError = task.obj("Status").obj("ContainerStatus").num("ExitCode") != 0;
        return exitedWithError && !wasInterrupted(service, task) ? "logs --tail 20 "
                : "ps --no-trunc ";
    }

    /// Returns whether the host has ended the task, so that its exit code means nothing.
    private static boolean wasInterrupted(String service, Json.Obj task) {
        return task.obj("Status").str("State").equals("failed")
                && ReportedProblems.ofTask(service, task, Kind.INTERRUPTED).isPresent();
    }
}
