package swarm.cli.status;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import swarm.core.model.Problem;
import swarm.json.Json;

/// `swarm status --format json`: what [StatusScreen] shows, with no list or name cut short.
final class StatusJson {
    private StatusJson() {
    }

    static Json.Obj of(SwarmState state) {
        Map<String, Long> running = state.runningByNode();
        return Json.obj().with("NodeID", state.info().obj("Swarm").str("NodeID"))
                .with("Manager", state.isManager())
                .with("Problems", list(StatusProblems.separately(state), StatusJson::problem))
                .with("Nodes", list(state.nodes(), node ->
                        node(node, running.getOrDefault(node.str("ID"), 0L))))
                .with("Services", list(state.services(), StatusJson::service));
    }

    private static <T> Json list(List<T> items, Function<T, Json> json) {
        return new Json.Arr(items.stream().map(json).toList());
    }

    private static Json problem(Problem problem) {
        Json.Obj json = Json.obj().with("Kind", problem.kind())
                .with("Cause", problem.cause().strip()).with("Remedy", problem.remedy());
        return problem.subject().isEmpty() ? json : json.with("Subject", problem.subject());
    }

    private static Json node(Json.Obj node, long tasks) {
        Json.Obj manager = node.obj("ManagerStatus");
        return Json.obj().with("ID", node.str("ID")).with("Hostname", SwarmState.hostname(node))
                .with("State", node.obj("Status").str("State"))
                .with("Availability", node.obj("Spec").str("Availability"))
                .with("Manager", manager.bool("Leader") ? "leader" : manager.str("Reachability"))
                .with("Version", node.obj("Description").str("SwarmVersion"))
                .with("RunningTasks", tasks);
    }

    private static Json service(Json.Obj service) {
        Json.Obj count = service.obj("ServiceStatus");
        return Json.obj().with("ID", service.str("ID")).with("Name", SwarmState.name(service))
                .with("DesiredTasks", count.num("DesiredTasks"))
                .with("RunningTasks", count.num("RunningTasks"))
                .with("CompletedTasks", count.num("CompletedTasks"))
                .with("UpdateState", service.obj("UpdateStatus").str("State"))
                .with("TasksByNode", service.obj("TasksByNode"));
    }
}
