package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.Service;
import swarm.core.model.UpdateStatus;
import swarm.core.replies.Deployment;

/// Completes `stack deploy`. Docker's client drops the warnings about a service that it creates.
/// With `--detach=false` it takes a completed rollback for a success, and may return while an
/// update still monitors its tasks.
///
/// Only the services that were written since `before` count. The stack may have others, which are
/// not in the deployed files.
record StackDeploy(CommandContext context, String stack, List<Service> before) {
    private static final long POLL_MS = 200;

    /// Reads the stack, before the client deploys it.
    static StackDeploy begin(CommandContext context, String stack) throws CommandException {
        return new StackDeploy(context, stack,
                context.list(Service.class, NamedServices.stackPath(stack)));
    }

    /// Prints the warnings about the new services, each once.
    void warn() throws CommandException {
        TreeSet<String> warnings = new TreeSet<>();
        for (Service service : written()) {
            boolean isNew = before.stream().noneMatch(old -> old.id().equals(service.id()));
            if (isNew && !service.spec().taskTemplate().mounts().isEmpty()) {
                warnings.addAll(context.get("/services/" + service.key() + "?warnings=1")
                        .texts("Warnings"));
            }
        }
        warnings.forEach(text -> context.environment.printError(text + "\n"));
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
