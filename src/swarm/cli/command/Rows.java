package swarm.cli.command;

import swarm.json.Json;

/// The rows and cells that several commands show.
public final class Rows {
    private Rows() {
    }

    public static Json.Obj node(Json.Obj node, Json.Obj swarm, String format) {
        Json.Obj description = node.obj("Description");
        Json.Obj manager = node.obj("ManagerStatus");
        String reachability = manager.bool("Leader") ? "leader" : manager.str("Reachability");
        boolean self = node.str("ID").equals(swarm.str("NodeID"));
        boolean marked = !swarm.isEmpty() && (format.isEmpty() || format.equals("table"));
        return Json.obj()
                .with("Availability", HumanFormat.capital(node.obj("Spec").str("Availability")))
                .with("EngineVersion", description.obj("Engine").str("EngineVersion"))
                .with("Hostname", description.str("Hostname"))
                .with("ID", node.str("ID") + (marked ? self ? " *" : "  " : ""))
                .with("ManagerStatus", HumanFormat.capital(reachability))
                .with("Self", self)
                .with("Status", HumanFormat.capital(node.obj("Status").str("State")))
                .with("TLSStatus",
                        tlsStatus(description.obj("TLSInfo"), swarm.obj("Cluster").obj("TLSInfo")));
    }

    /// Compares field by field, because the first `equals` or `text` of an object generates code.
    private static String tlsStatus(Json.Obj node, Json.Obj swarm) {
        for (String field : node.members().keySet()) {
            if (!node.str(field).equals(swarm.str(field))) {
                return "Needs Rotation";
            }
        }
        return node.isEmpty() ? "Unknown" : "Ready";
    }

    public static String replicas(Json.Obj status, Json.Obj spec) {
        Json.Obj job = spec.obj("Mode").obj("ReplicatedJob");
        long desired = job.isEmpty() ? status.num("DesiredTasks") : job.num("MaxConcurrent");
        long completed = status.num("CompletedTasks");
        long total = job.isEmpty() ? desired + completed : job.num("TotalCompletions");
        long most = spec.obj("TaskTemplate").obj("Placement").num("MaxReplicas");
        return status.num("RunningTasks") + "/" + desired
                + (spec.obj("Mode").members().keySet().toString().contains("Job")
                ? " (" + completed + "/" + total + " completed)"
                : most > 0 ? " (max " + most + " per node)" : "");
    }
}
