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

/// Applies the [DeploymentCheck] in the client, to the lists of tasks and nodes. That is for
/// Docker's daemon, whose answer has no deployment. The client's clock stands for the leader's.
///
/// The lists are not of one moment. The service is read last, so that tasks which a rollback has
/// made up to date are never taken for the result of the update.
final class ListedDeployment {
    private ListedDeployment() {
    }

    /// `name` is the service as the caller has named it.
    static ServiceReading read(CommandContext context, String id, String name)
            throws CommandException {
        TreeMap<String, ObservedTask> tasks = new TreeMap<>();
        for (Json.Obj task : list(context, "service=" + id)) {
            tasks.put(task.str("ID"), observed(task, false));
        }
        for (Json.Obj task : list(context, "service=" + id, "_up-to-date=true")) {
            tasks.put(task.str("ID"), observed(task, true));
        }
        TreeMap<String, Node> nodes = new TreeMap<>();
        context.list(Node.class, "/nodes").forEach(node -> nodes.put(node.key(), node));
        Service service = CommandContext.read(Service.class, context.get("/services/", name));
        return new ServiceReading(service, DeploymentCheck.of(service,
                List.copyOf(tasks.values()), nodes, context.environment.now()));
    }

    private static List<Json.Obj> list(CommandContext context, String... filters)
            throws CommandException {
        return context.list("/tasks?" + CommandContext.filters(List.of(filters)));
    }

    private static ObservedTask observed(Json.Obj task, boolean upToDate) throws CommandException {
        Optional<ObservedTask.Wait> wait = task.obj("Status").find("Wait").map(Json::asObj)
                .map(found -> new ObservedTask.Wait(found.str("Name"), found.str("Message")));
        return new ObservedTask(CommandContext.read(TaskError.class, task),
                Instant.parse(task.str("CreatedAt")), Instant.parse(task.str("UpdatedAt")),
                List.of(), upToDate, wait, false, false);
    }
}
