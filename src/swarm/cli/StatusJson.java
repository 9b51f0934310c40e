package swarm.cli;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import swarm.json.Json;

/// `swarm status --format json`: what [StatusScreen] shows, with no list or name cut short.
final class StatusJson {
    private StatusJson() {
    }

    static Json.Obj of(SwarmState state) {
        var byNode = state.running("NodeID", "ServiceID");
        var byService = state.running("ServiceID", "NodeID");
        return Json.obj().with("NodeID", state.info().obj("Swarm").str("NodeID"))
                .with("Manager", state.isManager())
                .with("Problems", list(StatusProblems.of(state), problem -> Json.obj()
                        .with("Kind", problem.kind()).with("Cause", problem.cause().strip())
                        .with("Remedy", problem.remedy())))
                .with("Nodes", list(state.nodes(), node ->
                        node(node, byNode.getOrDefault(node.str("ID"), new TreeMap<>()))))
                .with("Services", list(state.services(), service -> service(service,
                        byService.getOrDefault(service.str("ID"), new TreeMap<>()))));
    }

    private static <T> Json list(List<T> items, Function<T, Json> json) {
        return new Json.Arr(items.stream().map(json).toList());
    }

    private static Json node(Json.Obj node, Map<String, Integer> tasks) {
        Json.Obj manager = node.obj("ManagerStatus");
        return Json.obj().with("ID", node.str("ID")).with("Hostname", SwarmState.hostname(node))
                .with("State", node.obj("Status").str("State"))
                .with("Availability", node.obj("Spec").str("Availability"))
                .with("Manager", manager.bool("Leader") ? "leader" : manager.str("Reachability"))
                .with("Version", node.obj("Description").str("SwarmVersion"))
                .with("RunningTasks", tasks.values().stream().mapToInt(Integer::intValue).sum());
    }

    private static Json service(Json.Obj service, Map<String, Integer> tasks) {
        Json.Obj byNode = Json.obj();
        for (Map.Entry<String, Integer> node : tasks.entrySet()) {
            byNode = byNode.with(node.getKey(), node.getValue());
        }
        Json.Obj count = service.obj("ServiceStatus");
        return Json.obj().with("ID", service.str("ID")).with("Name", SwarmState.name(service))
                .with("DesiredTasks", count.num("DesiredTasks"))
                .with("RunningTasks", count.num("RunningTasks"))
                .with("CompletedTasks", count.num("CompletedTasks"))
                .with("UpdateState", service.obj("UpdateStatus").str("State"))
                .with("TasksByNode", byNode);
    }
}
