package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskStatus;
import swarm.core.store.View;

/// Why a task cannot be placed: the message for its status, and the changes that could help.
record Refusal(String err, List<Need> needs, Optional<Pin> pin) {
    /// The only node that a task can have, and why it waits for that node.
    record Pin(NodeId node, Problem problem) { }

    private Refusal(String err, List<Need> needs) {
        this(err, needs, Optional.empty());
    }

    static Refusal awaits(Task task, NodeId node, Problem problem) {
        return new Refusal(problem.cause(), Need.volumes(task),
                Optional.of(new Pin(node, problem)));
    }

    /// Returns the task's status with this reason.
    TaskStatus statusOf(Task task) {
        TaskStatus status = task.status().withErr(err);
        return pin.map(Pin::problem).map(status::explainedBy).orElse(status);
    }

    static Refusal noAddress(Task task, View view) {
        List<Need> needs = new ArrayList<>(Need.addresses(task.spec(), view));
        needs.add(Need.NODES);
        return new Refusal("a network of the service has no free address", needs);
    }

    boolean lacksAddress() {
        return needs.stream().anyMatch(need -> need.kind() == Need.Kind.ADDRESS);
    }

    /// Returns the refusal of a task that all these nodes reject. The message is Docker's: the
    /// reasons with their number of nodes, most nodes first.
    static Refusal noNode(Task task, List<Filter> filters, Collection<NodeInfo> nodes) {
        int[] rejected = new int[filters.size() + 1];
        for (NodeInfo node : nodes) {
            rejected[Filter.firstRejecting(filters, node, task)]++;
        }
        List<Integer> causes = IntStream.range(0, filters.size()).filter(i -> rejected[i] > 0)
                .boxed().sorted(Comparator.comparing(i -> -rejected[i])).toList();
        List<String> reasons =
                causes.stream().map(i -> filters.get(i).explain(counted(rejected[i]))).toList();
        return new Refusal(reasons.isEmpty() ? "no suitable node"
                : "no suitable node (" + String.join("; ", reasons) + ")",
                needs(task, causes.stream().map(filters::get).toList()));
    }

    private static List<Need> needs(Task task, List<Filter> causes) {
        if (task.nodeId().isPresent()) {
            return List.of(Need.node(task.nodeId().get()));
        }
        List<Need> needs = new ArrayList<>(List.of(Need.NODES));
        if (causes.stream().anyMatch(Filter.ROOM::contains)) {
            needs.add(Need.room(task));
        }
        if (task.spec().placementOrAnywhere().maxReplicas() > 0) {
            needs.add(Need.service(task.serviceId()));
        }
        return needs;
    }

    private static String counted(int nodes) {
        return nodes == 1 ? "1 node" : nodes + " nodes";
    }
}
