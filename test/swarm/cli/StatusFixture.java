package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import swarm.core.model.Problem;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The nodes, services and tasks with which a scripted daemon answers `swarm status`.
abstract class StatusFixture {
    static final String EARLIER = "2026-11-22T20:44:10Z";

    final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    final ArrayList<Json> nodes = new ArrayList<>();
    final ArrayList<Json> services = new ArrayList<>();
    final ArrayList<Json> tasks = new ArrayList<>();

    /// Adds managers `node1`, `node2`, …, of which the first is the leader, and workers after them.
    void have(int managers, int workers) {
        for (int at = 1; at <= managers + workers; at++) {
            Json.Obj node = Json.obj().with("ID", "n" + at)
                    .with("Spec", Json.obj().with("Availability", "active"))
                    .with("Description", Json.obj().with("Hostname", "node" + at))
                    .with("Status", Json.obj().with("State", "ready"));
            nodes.add(at > managers ? node : node.with("ManagerStatus",
                    Json.obj().with("Leader", at == 1).with("Reachability", "reachable")));
        }
    }

    /// Adds a service with tasks on nodes, where `0` is none. Returns the index of its first task.
    int serve(String name, String mode, int desired, int... on) {
        int first = tasks.size();
        for (int at = 0; at < on.length; at++) {
            tasks.add(Json.obj().with("ServiceID", name).with("Slot", mode.equals("Global") ? 0
                    : at + 1).with("NodeID", on[at] == 0 ? "" : "n" + on[at])
                    .with("DesiredState", "running").with("Status", Json.obj()
                            .with("Timestamp", EARLIER).with("State", "running")));
        }
        services.add(Json.obj().with("ID", name).with("Spec", Json.obj().with("Name", name)
                .with("Mode", Json.obj().with(mode, Json.obj())))
                .with("ServiceStatus", Json.obj().with("RunningTasks", on.length)
                        .with("DesiredTasks", desired)));
        return first;
    }

    void lose(int node, String state, String message) {
        Json.Obj old = nodes.get(node - 1).asObj();
        Problem.Kind kind = state.equals("down") ? Problem.Kind.NODE_DOWN
                : state.equals("disconnected") ? Problem.Kind.ENGINE : Problem.Kind.OTHER;
        Json.Obj lost = old.with("Status", typed(Json.obj().with("State", state)
                .with("Message", message), kind.about("node" + node, message)));
        nodes.set(node - 1, old.obj("ManagerStatus").isEmpty() ? lost : lost.with("ManagerStatus",
                Json.obj().with("Reachability", "unreachable")));
    }

    /// Makes a task fail with an error; the service has one less that runs.
    void fail(int task, String state, String error, int exitCode) {
        Json.Obj old = tasks.get(task).asObj();
        tasks.set(task, old.with("Status", Json.obj().with("Timestamp", EARLIER)
                .with("State", state).with("Err", error)
                .with("ContainerStatus", Json.obj().with("ExitCode", exitCode))));
        services.replaceAll(service -> {
            Json.Obj status = service.asObj().obj("ServiceStatus");
            return !service.asObj().str("ID").equals(old.str("ServiceID")) ? service
                    : service.asObj().with("ServiceStatus", status.with("RunningTasks",
                            status.num("RunningTasks") - 1));
        });
    }

    void script(String error, String query) {
        Problem.Kind kind = query.isEmpty() ? Problem.Kind.PORTS : Problem.Kind.NO_LEADER;
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", typed(Json.obj()
                .with("NodeID", "n1")
                .with("LocalNodeState", "active").with("ControlAvailable", true)
                .with("Error", error), kind.ifAny(error).toArray(Problem[]::new))));
        world.respondWith("GET /nodes" + query, 200, new Json.Arr(nodes));
        world.respondWith("GET /tasks?summary=1" + query.replace('?', '&'), 200,
                new Json.Arr(services.stream().map(this::summary).toList()));
    }

    /// Returns a service with its tasks, and with the number that run on each node.
    private Json summary(Json service) {
        List<Json> own = tasks.stream()
                .filter(task -> task.asObj().str("ServiceID").equals(service.asObj().str("ID")))
                .toList();
        List<String> down = nodes.stream().map(Json::asObj)
                .filter(node -> node.obj("Status").str("State").equals("down"))
                .map(node -> node.str("ID")).toList();
        Json.Obj running = Json.obj();
        for (Json task : own) {
            String node = task.asObj().str("NodeID");
            if (task.asObj().obj("Status").str("State").equals("running") && !down.contains(node)) {
                running = running.with(node, running.num(node) + 1);
            }
        }
        return service.asObj().with("Tasks", new Json.Arr(own)).with("TasksByNode", running);
    }

    /// Returns the object with these typed problems.
    static Json.Obj typed(Json.Obj owner, Problem... problems) {
        return owner.with("Problems", new Json.Arr(Stream.of(problems)
                .map(problem -> RecordCodec.toJson(problem, JsonView.API)).toList()));
    }

    static void type(List<Json> list, int at, Problem... problems) {
        Json.Obj old = list.get(at).asObj();
        list.set(at, old.with("Status", typed(old.obj("Status"), problems)));
    }
}
