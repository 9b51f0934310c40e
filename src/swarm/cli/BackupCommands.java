package swarm.cli;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.SealedFiles;
import swarm.cli.export.Export;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.json.Json;

/// `swarm backup` and `swarm restore`. The file is sealed and opened here, so the daemon never sees
/// its passphrase. An export is sealed in the same way.
final class BackupCommands {
    private BackupCommands() {
    }

    /// Seals the file with the swarm's unlock key, if it has one.
    static void backup(CommandContext context, String file) throws CommandException {
        Environment environment = context.environment;
        boolean piped = SealedFiles.isPiped(environment, file, "backup");
        String key = context.get("/swarm/unlockkey").str("UnlockKey");
        String passphrase = key.isEmpty() ? SealedFiles.newPassphrase(environment, "backup") : key;
        environment.writeBackup(piped ? Environment.STANDARD : file, passphrase,
                context.ask("GET", "/swarm/backup", Json.NULL, Headers.NONE).body());
        environment.write(piped, ("The state of the swarm is " + (piped ? "on standard output"
                : "in " + file) + ", sealed with " + (key.isEmpty() ? "the passphrase"
                : "the unlock key") + ".\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the id of this node.
    static String restore(CommandContext context, String file) throws CommandException {
        return SealedFiles.read(context.environment, file, "restore the swarm", "a backup",
                content -> restore(context, file, new BufferedInputStream(content)));
    }

    /// The upload ends only when the seal has verified that the file is complete.
    private static String restore(CommandContext context, String file, BufferedInputStream state)
            throws IOException, CommandException {
        if (Export.isNext(state)) {
            throw CommandException.of("cannot restore the swarm: " + file + " is an export; start "
                    + "a swarm, and use `swarm import`");
        }
        context.environment.startDaemon();
        try (var _ = context.waitFor("this node to look for the old managers, and to start")) {
            return context.upload("/swarm/restore?verified=1&advertiseAddr="
                    + Request.escaped(context.args.text("advertise-addr")) + "&dataPathAddr="
                    + Request.escaped(context.args.text("data-path-addr")) + "&listenAddr="
                    + Request.escaped(
                            context.args.text("listen-addr", MembershipCommands.ANYWHERE)),
                    state).asStr();
        }
    }
}
