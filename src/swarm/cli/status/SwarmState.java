package swarm.cli.status;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import swarm.cli.command.Hints;
import swarm.cli.command.ListFormatter;
import swarm.core.model.Problem;
import swarm.core.replies.ServiceSummary;
import swarm.json.Json;

/// What `swarm status` shows: the daemon's replies to one poll. Nodes and services are sorted by
/// name, with the managers before the other nodes. `problems` are those of the node that answers
/// and of the managers. A worker has only those.
public record SwarmState(Json.Obj info, List<Problem> problems, List<Json.Obj> nodes,
        List<ServiceSummary> services, Instant now, Hints hints) {
    private static final Comparator<Json.Obj> BY_ROLE =
            Comparator.comparing(node -> node.obj("ManagerStatus").isEmpty());

    public SwarmState {
        nodes = nodes.stream().sorted(BY_ROLE.thenComparing(SwarmState::hostname,
                ListFormatter::compare)).toList();
        services = services.stream().sorted(Comparator.comparing(ServiceSummary::name,
                ListFormatter::compare)).toList();
    }

    boolean isManager() {
        return info.obj("Swarm").bool("ControlAvailable");
    }

    /// Whether a manager needs the unlock key after each start.
    boolean locksManagers() {
        return info.obj("Swarm").obj("Cluster").obj("Spec").obj("EncryptionConfig")
                .bool("AutoLockManagers");
    }

    /// Whether nodes and services are the answering manager's last copy, for lack of a leader.
    boolean isStale() {
        return Problem.Kind.NO_LEADER.isIn(problems);
    }

    public static String hostname(Json.Obj node) {
        return node.obj("Description").str("Hostname");
    }

    public static String name(Json.Obj service) {
        return service.obj("Spec").str("Name");
    }

    public static boolean isDown(Json.Obj node) {
        return node.obj("Status").str("State").equals("down");
    }

    /// Returns how many tasks run, by node id. Tasks on nodes that are down do not count.
    Map<String, Long> runningByNode() {
        Map<String, Long> running = new LinkedHashMap<>();
        for (ServiceSummary service : services) {
            service.tasksByNode().forEach((node, count) -> running.merge(node, count, Long::sum));
        }
        return running;
    }
}
