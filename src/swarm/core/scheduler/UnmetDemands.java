package swarm.core.scheduler;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import swarm.core.model.Constraint;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.slots.Shares;
import swarm.core.store.View;

/// Says which constraint, reservation, share or drain keeps a task pending. Docker's error only
/// counts the nodes. The answer is not stored, because it changes with every other task.
public final class UnmetDemands {
    private final View view;
    /// What is not reserved on each node that was looked at.
    private final TreeMap<NodeId, Resources> free = new TreeMap<>();

    public UnmetDemands(View view) {
        this.view = view;
    }

    /// Returns the problem of a pending task; empty if it has another reason.
    public Optional<Problem> of(Task task) {
        List<Node> left = view.nodeOf(task).map(List::of)
                .orElseGet(() -> view.nodes().stream().filter(Node::schedulable).toList());
        if (left.isEmpty()) {
            return noActiveNode(task);
        }
        List<Node> allowed = left.stream().filter(node -> meets(node, task.spec())).toList();
        return allowed.isEmpty() ? Optional.of(unmet(task.serviceName(), task.spec()))
                : missingShare(task, allowed).or(() -> shortage(task, allowed));
    }

    /// Returns the problem of a global service whose constraints exclude all nodes. It is advice,
    /// because that is also the usual way to suspend such a service.
    public Optional<Problem> of(Service service) {
        TaskSpec spec = service.spec().taskTemplate();
        if (!service.isGlobal() || view.nodes().stream().anyMatch(node -> meets(node, spec))) {
            return Optional.empty();
        }
        Problem unmet = unmet(service.spec().name(), spec);
        return Optional.of(Problem.Kind.NO_NODE.of(service.spec().name() + " has " + unmet.cause())
                .withRemedy(unmet.remedy()));
    }

    /// Names a node that is up, but drained or paused; one that meets the constraints if any does.
    private Optional<Problem> noActiveNode(Task task) {
        return view.nodes().stream().filter(node -> node.status().state() == Node.State.READY)
                .max(Comparator.comparing(node -> meets(node, task.spec())))
                .map(node -> problem("none is active", "Run `swarm node update --availability "
                        + "active " + view.nameOrId(node) + "`."));
    }

    private static boolean meets(Node node, TaskSpec spec) {
        return Constraint.allMatch(spec.constraints(), node);
    }

    /// Offers to drop only a constraint that no node meets. Another may keep a task with its data.
    private Problem unmet(String service, TaskSpec spec) {
        for (String text : spec.constraints()) {
            if (view.nodes().stream().noneMatch(node -> Constraint.allMatch(List.of(text), node))) {
                return problem("none meets the constraint " + text, "Correct it, or the labels of "
                        + "a node. To drop the constraint, run "
                        + update(service, "--constraint-rm '" + text + "'"));
            }
        }
        String all = String.join(" and ", spec.constraints());
        return view.nodes().stream().filter(node -> meets(node, spec)).findFirst()
                .map(away -> problem("none that is available meets " + all,
                        "Make " + view.nameOrId(away) + " available."))
                .orElse(problem("none meets " + all + " at once",
                        "Change these constraints, or a node."));
    }

    /// The swarm remembers a share that a service needs, also if it was unmounted for good.
    private Optional<Problem> missingShare(Task task, List<Node> nodes) {
        List<String> sources = new Shares(task, view).missingOn(nodes.stream());
        if (sources.isEmpty()) {
            return Optional.empty();
        }
        String label = "--label-add " + Storage.LABEL + "=";
        return Optional.of(problem("none that is available has mounted the network file system of "
                + String.join(" and ", sources), "Mount it, or make a node that has it available. "
                + "If the files are local now, run "
                + update(task.serviceName(), label + Storage.PINNED)
                + " If the nodes reach one server at different addresses, run "
                + update(task.serviceName(), label + Storage.SHARED.word())));
    }

    private Optional<Problem> shortage(Task task, List<Node> nodes) {
        Resources wanted = task.spec().reservations();
        if (wanted.equals(Resources.NONE)) {
            return Optional.empty();
        }
        List<Measure> measures = new ArrayList<>(List.of(
                new Measure("GiB of memory", 1 << 30, Resources::memoryBytes, "--reserve-memory 0"),
                new Measure("CPUs", 1_000_000_000, Resources::nanoCpus, "--reserve-cpu 0")));
        wanted.genericResources().forEach(generic -> measures.add(new Measure(generic.kind(), 1,
                all -> GenericResource.number(all.genericResources(), generic),
                "--generic-resource-rm '" + generic.kind() + "'")));
        for (Measure measure : measures) {
            long needed = measure.amount.applyAsLong(wanted);
            long most =
                    nodes.stream().map(this::free).mapToLong(measure.amount).reduce(0, Math::max);
            if (needed > most) {
                return Optional.of(problem("it reserves " + measure.format(needed) + ", and the "
                        + "most that an eligible node has free is " + measure.format(most),
                        "Add a node, or reserve less. To drop the reservation, run "
                                + update(task.serviceName(), measure.dropFlag)));
            }
        }
        return Optional.empty();
    }

    /// One resource, of which `perUnit` make one `unit`.
    private record Measure(String unit, long perUnit, ToLongFunction<Resources> amount,
            String dropFlag) {
        String format(long value) {
            return BigDecimal.valueOf(value).divide(BigDecimal.valueOf(perUnit), 3,
                    RoundingMode.DOWN).stripTrailingZeros().toPlainString() + " " + unit;
        }
    }

    private Resources free(Node node) {
        return free.computeIfAbsent(node.id(), id -> {
            NodeInfo info = new NodeInfo(node);
            view.tasksOn(id).forEach(info::add);
            return info.free();
        });
    }

    private static Problem problem(String cause, String remedy) {
        return Problem.Kind.TASKS_FAIL.of("no suitable node; " + cause).withRemedy(remedy);
    }

    private static String update(String service, String flag) {
        return "`swarm service update " + flag + " " + service + "`.";
    }
}
