package swarm.cli.status;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import swarm.core.model.Problem;
import swarm.core.replies.ServiceSummary;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// `swarm status --format json`: what [StatusScreen] shows, with no list or name cut short.
final class StatusJson {
    private StatusJson() {
    }

    static Json.Obj of(SwarmState state) {
        Map<String, Long> running = state.runningByNode();
        return Json.obj().with("NodeID", state.info().obj("Swarm").str("NodeID"))
                .with("Manager", state.isManager())
                .with("Problems", list(new StatusProblems(state).find(false), StatusJson::problem))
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

    private static Json service(ServiceSummary service) {
        ServiceSummary.Counts count = service.serviceStatus();
        Json.Obj json = RecordCodec.toJson(service, JsonView.API).asObj();
        return Json.obj().with("ID", service.id()).with("Name", service.name())
                .with("DesiredTasks", count.desiredTasks())
                .with("RunningTasks", count.runningTasks())
                .with("CompletedTasks", count.completedTasks())
                .with("UpdateState", json.obj("UpdateStatus").str("State"))
                .with("TasksByNode", json.obj("TasksByNode"))
                .with("TiedTo", Json.arr(service.tiedTo()))
                .with("SharesWith", Json.arr(service.sharesWith()))
                .with("SeparateFiles", service.separateFiles());
    }
}
