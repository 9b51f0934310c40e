package swarm.core.scheduler;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import swarm.core.model.Constraint;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.Task;
import swarm.core.store.View;

/// Says which constraint or reservation keeps a task pending. Docker's error only counts the nodes.
/// The answer is not stored, because it changes with every other task.
public final class UnmetDemands {
    private final View view;
    /// What is not reserved on each node that was looked at.
    private final TreeMap<NodeId, Resources> free = new TreeMap<>();

    public UnmetDemands(View view) {
        this.view = view;
    }

    /// Returns the problem of a pending task; empty if neither of the two is the reason.
    public Optional<Problem> of(Task task) {
        List<Node> left = view.nodeOf(task).map(List::of)
                .orElseGet(() -> view.nodes().stream().filter(Node::schedulable).toList());
        if (left.isEmpty()) {
            return Optional.empty();
        }
        for (String text : task.spec().constraints()) {
            Predicate<Node> meets = node -> Constraint.allMatch(List.of(text), node);
            left = left.stream().filter(meets).toList();
            if (left.isEmpty()) {
                return Optional.of(unmet(task, text, meets));
            }
        }
        return shortage(task, left);
    }

    private Problem unmet(Task task, String constraint, Predicate<Node> meets) {
        String drop = " To drop the constraint, run "
                + update(task, "--constraint-rm '" + constraint + "'");
        Optional<String> away =
                view.nodes().stream().filter(task.spec()::allows).findFirst().map(view::nameOrId);
        if (away.isPresent()) {
            return problem("none that is available meets the constraint " + constraint,
                    "Make " + away.get() + " available." + drop);
        }
        String others = view.nodes().stream().anyMatch(meets) ? " and the others too" : "";
        return problem("none meets the constraint " + constraint + others,
                "Correct it, or the labels of a node." + drop);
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
                                + update(task, measure.dropFlag)));
            }
        }
        return Optional.empty();
    }

    /// One resource, of which `perUnit` make one `unit`.
    private record Measure(String unit, long perUnit, ToLongFunction<Resources> amount,
            String dropFlag) {
        String format(long value) {
            return BigDecimal.valueOf(value).divide(BigDecimal.valueOf(perUnit), 2,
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

    private static String update(Task task, String flag) {
        return "`swarm service update " + flag + " " + task.serviceName() + "`.";
    }
}
