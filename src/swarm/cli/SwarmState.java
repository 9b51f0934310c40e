package swarm.cli;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Problem;
import swarm.json.Json;

/// What `swarm status` shows: the daemon's replies to one poll. Nodes and services are sorted by
/// name, with the managers before the other nodes. `problems` are those of the node that answers
/// and of the managers. A worker has only those.
record SwarmState(Json.Obj info, List<Problem> problems, List<Json.Obj> nodes,
        List<Json.Obj> services, List<Json.Obj> tasks, Instant now) {
    private static final Comparator<Json.Obj> BY_ROLE =
            Comparator.comparing(node -> node.obj("ManagerStatus").isEmpty());

    SwarmState {
        nodes = nodes.stream().sorted(BY_ROLE.thenComparing(SwarmState::hostname,
                ListFormatter::compare)).toList();
        services = services.stream().sorted(Comparator.comparing(SwarmState::name,
                ListFormatter::compare)).toList();
    }

    boolean isManager() {
        return info.obj("Swarm").bool("ControlAvailable");
    }

    static String hostname(Json.Obj node) {
        return node.obj("Description").str("Hostname");
    }

    static String name(Json.Obj service) {
        return service.obj("Spec").str("Name");
    }

    static boolean isDown(Json.Obj node) {
        return node.obj("Status").str("State").equals("down");
    }

    /// Returns how many tasks run, by the field `by` and then by the field `each`, which are
    /// `ServiceID` and `NodeID`. Tasks on nodes that are down do not count.
    TreeMap<String, TreeMap<String, Integer>> running(String by, String each) {
        TreeSet<String> down = new TreeSet<>();
        nodes.stream().filter(SwarmState::isDown).forEach(node -> down.add(node.str("ID")));
        TreeMap<String, TreeMap<String, Integer>> running = new TreeMap<>();
        for (Json.Obj task : tasks) {
            if (task.obj("Status").str("State").equals("running")
                    && !down.contains(task.str("NodeID"))) {
                running.computeIfAbsent(task.str(by), _ -> new TreeMap<>())
                        .merge(task.str(each), 1, Integer::sum);
            }
        }
        return running;
    }
}
