package swarm.cli;

import java.util.List;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.json.Json;

/// The services of a command that takes either their names or `--stack`.
final class NamedServices {
    private static final String STACK_LABEL = "com.docker.stack.namespace";

    private NamedServices() {
    }

    /// Refuses a call that has both, or neither.
    static void check(Args args) throws CommandException {
        if (args.has("stack") != args.positional.isEmpty()) {
            throw args.command.usageError("name either services or, with --stack, a stack");
        }
        if (args.has("stack") && args.text("stack").isEmpty()) {
            throw args.command.usageError("the name of the stack is empty");
        }
    }

    /// Returns the request that lists the services of a stack.
    static String stackPath(String stack) throws CommandException {
        return "/services?" + CommandContext.filters(List.of("label=" + STACK_LABEL + "=" + stack));
    }

    /// Returns the services of the stack. `verb` says in an error what the command does with it.
    static List<Json.Obj> ofStack(CommandContext context, String verb) throws CommandException {
        String stack = context.args.text("stack");
        List<Json.Obj> services = context.list(stackPath(stack));
        if (services.isEmpty()) {
            throw CommandException.of("cannot " + verb + " stack " + stack + ": it has no "
                    + "services; `swarm stack ls` lists the stacks");
        }
        return services;
    }
}
