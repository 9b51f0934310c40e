package swarm.cli;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.deployment.DeploymentCheck;
import swarm.core.deployment.ObservedTask;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.replies.TaskError;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Derives a service's deployment from a script's lists of tasks and nodes, as a leader would.
final class ScriptedDeployment {
    private ScriptedDeployment() { }

    /// Returns the service with its deployment. `upToDate` are the tasks of its present spec.
    static Json addedTo(Json.Obj service, Json all, Json upToDate, Json nodes, Instant now)
            throws CommandException {
        TreeMap<String, ObservedTask> tasks = new TreeMap<>();
        for (Json task : all.asArr()) {
            tasks.put(task.asObj().str("ID"), observed(task.asObj(), false));
        }
        for (Json task : upToDate.asArr()) {
            tasks.put(task.asObj().str("ID"), observed(task.asObj(), true));
        }
        TreeMap<String, Node> byId = new TreeMap<>();
        for (Json node : nodes.asArr()) {
            byId.put(node.asObj().str("ID"), CommandContext.read(Node.class, node));
        }
        return service.with("Deployment", RecordCodec.toJson(DeploymentCheck.of(
                CommandContext.read(Service.class, service), List.copyOf(tasks.values()), byId,
                now), JsonView.API));
    }

    private static ObservedTask observed(Json.Obj task, boolean upToDate) throws CommandException {
        Optional<ObservedTask.Wait> wait = task.obj("Status").find("Wait").map(Json::asObj)
                .map(found -> new ObservedTask.Wait(found.str("Name"), found.str("Message")));
        return new ObservedTask(CommandContext.read(TaskError.class, task),
                Instant.parse(task.str("CreatedAt")), Instant.parse(task.str("UpdatedAt")),
                List.of(), upToDate, wait, false, false);
    }
}
