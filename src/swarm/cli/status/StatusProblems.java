package swarm.cli.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.Problem;
import swarm.core.model.Problem.Kind;
import swarm.core.replies.ServiceSummary;
import swarm.json.Json;

/// Finds what is wrong in a swarm and what to do about it: first the managers, without which
/// nothing can be changed, then the other nodes, then the services. Mere advice comes last.
///
/// For people, nodes with the same problems are reported together. For programs, each problem of
/// each node is reported separately.
final class StatusProblems {
    /// The number of workers to promote, so that a swarm survives the loss of its only manager.
    private static final int PROMOTED = 2;
    /// The remedy for a node whose problems have none of their own.
    private static final String CHECK = "Check its daemon, for example with `journalctl -u swarm`.";
    private static final int NAMES_MAX = 5;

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
        for (ServiceSummary service : state.services()) {
            found.problems.addAll(new ServiceReport(service, names, state.now()).problems());
        }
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
            problems.add(problem.withRemedy(isRejected(node) ? "" : remedy(problem, node)));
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

    private String names(List<Json.Obj> nodes, String between) {
        List<String> names = nodes.stream().limit(NAMES_MAX).map(this::name).toList();
        return String.join(between, names) + (nodes.size() <= NAMES_MAX ? ""
                : " and " + (nodes.size() - NAMES_MAX) + " more");
    }

    private void checkNodes() {
        TreeMap<String, List<Json.Obj>> alike = new TreeMap<>();
        for (Json.Obj node : state.nodes()) {
            String condition = condition(node, ReportedProblems.ofNode(node));
            if (!condition.equals("ready") && !isUnreachable(node) && !isRejected(node)) {
                String group = condition + (mayBeReplaced(node) ? ", replaced" : "");
                alike.computeIfAbsent(group, _ -> new ArrayList<>()).add(node);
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
        List<String> remedies = reported.stream().map(problem -> remedy(problem, first))
                .filter(remedy -> !remedy.isEmpty()).toList();
        String kind = (reported.isEmpty() ? Kind.NODE_DOWN.of("") : reported.getFirst()).kind();
        return new Problem(kind, SwarmState.hostname(first), cause,
                remedies.isEmpty() ? CHECK : String.join(" ", remedies));
    }

    /// Returns the remedy for a node's problem, with commands that mean only this node.
    private String remedy(Problem problem, Json.Obj node) {
        String word = argument(node);
        boolean isSilent = problem.is(Kind.NODE_DOWN) || problem.is(Kind.MANAGER_UNREACHABLE);
        if (!isSilent || !mayBeReplaced(node)) {
            return problem.remedy()
                    .replace(" " + SwarmState.hostname(node) + "`", " " + word + "`");
        }
        String demotion = node.obj("ManagerStatus").isEmpty() ? ""
                : "`swarm node demote " + word + "`, then ";
        return "Another node of that name is up. If it has replaced this one, run " + demotion
                + "`swarm node rm " + word + "`. If they are two hosts, start this one.";
    }

    /// Returns whether the node is down, and another one with its name is not.
    private boolean mayBeReplaced(Json.Obj node) {
        return SwarmState.isDown(node) && !withNameOf(node).stream().allMatch(SwarmState::isDown);
    }

    /// Returns the node's name, with its id if another node has that name too.
    private String name(Json.Obj node) {
        String id = withNameOf(node).size() > 1 ? " (" + node.str("ID") + ")" : "";
        return SwarmState.hostname(node) + id;
    }

    /// Returns the node's name, or its id if another node has that name too.
    private String argument(Json.Obj node) {
        return withNameOf(node).size() > 1 ? node.str("ID") : SwarmState.hostname(node);
    }

    private List<Json.Obj> withNameOf(Json.Obj node) {
        String name = SwarmState.hostname(node);
        return state.nodes().stream().filter(any -> SwarmState.hostname(any).equals(name)).toList();
    }
}
