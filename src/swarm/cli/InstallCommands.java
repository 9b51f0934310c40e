package swarm.cli;

import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.status.ReportedProblems;
import swarm.core.model.Problem;
import swarm.json.Json;

/// `swarm install` and `swarm uninstall`, and the warning that recommends the first.
///
/// Leaves to others: the work, to the script that `host.Installer` runs.
final class InstallCommands {
    static final Command INSTALL = new Command("install", "",
            "Install or upgrade swarm on this host, and start it at each boot",
            context -> run(context, "install"));
    static final Command UNINSTALL = new Command("uninstall", "",
            "Remove swarm from this host; its state and containers stay",
            context -> run(context, "uninstall"));

    private InstallCommands() {
    }

    private static void run(CommandContext context, String verb) throws CommandException {
        int status = context.environment.runInstaller(verb);
        if (status != 0) {
            throw CommandException.silent(status);
        }
    }

    /// Prints a warning if the daemon's `/info` says that no unit starts it, that it lacks a
    /// program, or that it advertises an address which the host does not have.
    static void warnOfHost(CommandContext context, Json.Obj info) {
        for (Problem problem : ReportedProblems.ofInfo(info)) {
            if (problem.is(Problem.Kind.NOT_AT_BOOT) || problem.is(Problem.Kind.MISSING_PROGRAM)
                    || problem.is(Problem.Kind.ADDRESS_FOREIGN)) {
                context.environment.printError("Warning: " + problem.text() + "\n");
            }
        }
    }
}
