package swarm.core.decisions;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.store.View;
import swarm.runtime.LogLimiter;
import swarm.runtime.LogLine;

/// The lines for the changes of nodes. `view` has the changes.
record NodeLines(View view, Consumer<LogLine> log) {
    private record NodeJoined(String node, Node.Role role, String addr, NodeId id) { }

    /// `tasks` and `services` are those that the node was to run.
    private record NodeDown(String node, String cause, long tasks, List<String> services) { }

    /// The daemon stops in order, and its tasks continue.
    private record NodeStopping(String node) { }

    private record NodeBack(String node) { }

    private record NodeLeft(String node) { }

    private record NodeAvailabilityChanged(String node, Node.Availability from,
            Node.Availability to) { }

    private record NodeRoleChanged(String node, Node.Role from, Node.Role to) { }

    private record NodeRemoved(String node, NodeId id) { }

    void onUpdated(Node old, Node node) {
        String name = Decisions.name(node);
        Node.Spec before = old.spec();
        Node.Spec spec = node.spec();
        stateChange(old, node).ifPresent(log);
        if (before.role() != spec.role()) {
            log.accept(LogLine.info(new NodeRoleChanged(name, before.role(), spec.role())));
        }
        if (before.availability() != spec.availability()) {
            log.accept(LogLine.info(
                    new NodeAvailabilityChanged(name, before.availability(), spec.availability())));
        }
    }

    void onDeleted(Node node) {
        log.accept(LogLine.info(new NodeRemoved(Decisions.name(node), node.id())));
    }

    private Optional<LogLine> stateChange(Node old, Node node) {
        String name = Decisions.name(node);
        if (node.left() && !old.left()) {
            return Optional.of(LogLine.info(new NodeLeft(name)));
        }
        if (node.down()) {
            return old.down() ? Optional.empty() : Optional.of(down(node));
        }
        if (hasJoined(node) && !hasJoined(old)) {
            return Optional.of(LogLine.info(
                    new NodeJoined(name, node.spec().role(), node.status().addr(), node.id())));
        }
        if (isAway(old) == isAway(node)) {
            return Optional.empty();
        }
        return Optional.of(
                LogLine.info(isAway(node) ? new NodeStopping(name) : new NodeBack(name)));
    }

    /// A join is logged with the node's first report, because the record has no name before.
    private static boolean hasJoined(Node node) {
        return !node.description().hostname().isEmpty() && !node.left();
    }

    private static boolean isAway(Node node) {
        return node.down() || node.description().stopping();
    }

    /// A node that is slow to send its first report has lost nothing.
    private LogLine down(Node node) {
        List<Task> tasks = view.tasksOn(node.id()).stream()
                .filter(task -> task.wanted() && task.occupiesNode()).toList();
        List<String> services = tasks.stream().map(Task::serviceName).distinct()
                .limit(LogLimiter.SERVICES_MAX).sorted().toList();
        return LogLine.warningIf(hasJoined(node), new NodeDown(Decisions.name(node),
                node.status().message(), tasks.size(), services));
    }
}
