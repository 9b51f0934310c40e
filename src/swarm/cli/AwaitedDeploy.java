package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.Service;
import swarm.core.model.UpdateStatus;
import swarm.core.replies.Deployment;

/// Checks the result of `stack deploy --detach=false`. Docker's client takes a completed rollback
/// for a success, and may return while an update still monitors its tasks.
///
/// Only the services that were written since `before` count. The stack may have others, which are
/// not in the deployed files.
record AwaitedDeploy(CommandContext context, String stack, List<Service> before) {
    private static final long POLL_MS = 200;

    /// Reads the stack, before the client deploys it.
    static AwaitedDeploy begin(CommandContext context, String stack) throws CommandException {
        return new AwaitedDeploy(context, stack,
                context.list(Service.class, NamedServices.stackPath(stack)));
    }

    /// Waits for the end of the updates. Throws if one has paused, or was rolled back.
    void check() throws CommandException {
        List<Service> written = written();
        while (written.stream().anyMatch(it -> it.updateIs(UpdateStatus.State.UPDATING))) {
            context.environment.pause(POLL_MS);
            written = written();
        }
        List<String> failures = new ArrayList<>();
        for (Service service : written) {
            if (service.isRolledBack() || service.updatePaused()) {
                ServiceReading reading = ServiceReading.of(context, service.key());
                if (reading.deployment().state() == Deployment.State.FAILED) {
                    failures.add(reading.failureText(context));
                }
            }
        }
        CommandException.unless(String.join("\n", failures));
    }

    private List<Service> written() throws CommandException {
        return context.list(Service.class, NamedServices.stackPath(stack)).stream()
                .filter(service -> !isUnchanged(service)).toList();
    }

    private boolean isUnchanged(Service service) {
        return before.stream().anyMatch(old -> old.key().equals(service.key())
                && old.version().equals(service.version()));
    }
}
