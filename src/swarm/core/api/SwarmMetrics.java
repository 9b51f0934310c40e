package swarm.core.api;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import swarm.core.model.Node;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.replies.ServiceSummary;
import swarm.core.store.View;

/// The metrics of the swarm's nodes and services, counted as the API shows them. There is no sample
/// for a single task, and the only texts are names, ids and states.
///
/// Source: swarmkit manager/metrics/collector.go, for `swarm_manager_nodes`.
public final class SwarmMetrics {
    /// How long a failed task counts, as in `swarm status`.
    private static final Duration RECENT = Duration.ofMinutes(5);

    /// A service, its `ServiceStatus`, and the number of its recent failures.
    private record Counts(Service service, ServiceSummary.Counts status, long failed) { }

    private SwarmMetrics() { }

    public static void write(View view, Instant wallClock, MetricsText out) {
        List<Problem> problems = new ArrayList<>(NodeProblems.takenAddresses(view.nodes()));
        List<Counts> services = new ArrayList<>();
        Instant since = wallClock.minus(RECENT);
        view.nodes().forEach(node -> problems.addAll(NodeProblems.of(node)));
        for (Service service : view.services()) {
            long failed = 0;
            for (Task task : view.tasksOf(service.id())) {
                if (task.state().failure() && task.status().timestamp().isAfter(since)) {
                    failed++;
                }
                if (task.desiredState().before(TaskState.SHUTDOWN)) {
                    TaskApi.problem(view, task).ifPresent(problems::add);
                }
            }
            services.add(new Counts(service, ServiceApi.status(view, service), failed));
        }
        nodes(view.nodes(), out);
        out.gauge("manager_problems", "The number of problems of nodes and tasks by kind.")
                .addKinds(problems);
        tasks(services, out);
    }

    private static void nodes(List<Node> nodes, MetricsText out) {
        out.gauge("manager_nodes", "The number of nodes by state.");
        for (Node.State state : Node.State.values()) {
            out.add(nodes.stream().filter(node -> NodeApi.state(node) == state).count(),
                    "state", Messages.lowerCase(state));
        }
        out.gauge("manager_node_ready", "Whether a node is ready.");
        nodes.forEach(node -> out.add(NodeApi.state(node) == Node.State.READY,
                "node", node.description().hostname(), "node_id", node.key()));
    }

    private static void tasks(List<Counts> services, MetricsText out) {
        // The API's number for a job stays the same when the job is done, and would look missed.
        each(services.stream().filter(counts -> counts.service().jobStatus().isEmpty()).toList(),
                counts -> counts.status().desiredTasks(),
                out.gauge("service_tasks_desired", "The number of tasks that should run."));
        each(services, counts -> counts.status().runningTasks(),
                out.gauge("service_tasks_running", "The number of tasks that run."));
        each(services, Counts::failed, out.gauge("service_tasks_failed",
                "The number of tasks in the history that have failed in the last five minutes."));
        out.gauge("service_update_state", "The state of the last update, if there was one.");
        for (Counts counts : services) {
            counts.service().updateStatus().ifPresent(update -> out.add(1, "service",
                    counts.service().spec().name(), "state", Messages.lowerCase(update.state())));
        }
    }

    private static void each(List<Counts> services, ToLongFunction<Counts> value, MetricsText out) {
        services.forEach(counts ->
                out.add(value.applyAsLong(counts), "service", counts.service().spec().name()));
    }
}
