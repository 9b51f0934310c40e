package swarm.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.io.disk.Backup;
import swarm.json.Json;

/// `swarm backup` and `swarm restore`. The file is sealed and opened here, so the daemon never sees
/// its passphrase. An export is sealed in the same way.
final class BackupCommands {
    private static final String PROMPT = "Passphrase or unlock key: ";
    /// A backup begins within this many bytes of the input. The rest of other input is not read.
    private static final int HEAD_BYTES = 1 << 16;

    private BackupCommands() {
    }

    /// Seals the file with the swarm's unlock key, if it has one.
    static void backup(CommandContext context, String file) throws CommandException {
        Environment environment = context.environment;
        boolean piped = isPiped(environment, file, "backup");
        String key = context.get("/swarm/unlockkey").str("UnlockKey");
        String passphrase = key.isEmpty() ? newPassphrase(environment, "backup") : key;
        environment.writeBackup(piped ? Environment.STANDARD : file, passphrase,
                context.ask("GET", "/swarm/backup", Json.NULL, Headers.NONE).body());
        environment.write(piped, ("The state of the swarm is " + (piped ? "on standard output"
                : "in " + file) + ", sealed with " + (key.isEmpty() ? "the passphrase"
                : "the unlock key") + ".\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Returns whether a file to write is standard output. `noun` is `backup` or `export`.
    static boolean isPiped(Environment environment, String file, String noun)
            throws CommandException {
        boolean piped = List.of(Environment.STANDARD, "/dev/stdout").contains(file);
        if (piped && environment.terminal()) {
            throw CommandException.of("cannot write the " + noun + ": standard output is a "
                    + "terminal; redirect it, or name a file");
        }
        return piped;
    }

    static String newPassphrase(Environment environment, String noun) throws CommandException {
        String passphrase =
                Passphrase.text(environment.readHidden("Passphrase for the " + noun + ": "));
        if (passphrase.isEmpty()) {
            throw CommandException.of("cannot write the " + noun + ": the passphrase is empty");
        }
        if (Passphrase.weakened(passphrase)) {
            throw CommandException.of("cannot write the " + noun + ": the passphrase has the "
                    + "character U+FFFD, which stands for text that was lost; give it in UTF-8");
        }
        if (environment.interactive()
                && !Passphrase.text(environment.readHidden("Again: ")).equals(passphrase)) {
            throw CommandException.of("the two passphrases differ");
        }
        return passphrase;
    }

    /// Returns the id of this node.
    static String restore(CommandContext context, String file) throws CommandException {
        byte[] state = open(context.environment, file, "restore the swarm", "a backup");
        if (Export.parse(state).isPresent()) {
            throw CommandException.of("cannot restore the swarm: " + file + " is an export; start "
                    + "a swarm, and use `swarm import`");
        }
        context.environment.startDaemon();
        return context.upload("/swarm/restore?advertiseAddr="
                + Request.escaped(context.args.text("advertise-addr")) + "&listenAddr="
                + Request.escaped(context.args.text("listen-addr", SwarmCommands.ANYWHERE)),
                state).asStr();
    }

    /// Returns the content of a sealed file. On standard input the passphrase may precede it.
    /// `purpose` and `expected` are for errors.
    static byte[] open(Environment environment, String file, String purpose, String expected)
            throws CommandException {
        boolean piped = List.of(Environment.STANDARD, "/dev/stdin").contains(file);
        String place = piped ? "standard input" : file;
        try (InputStream in = environment.open(piped ? Environment.STANDARD : file)) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            int start = Backup.start(head);
            if (start < 0 || start > 0 && !piped) {
                throw new IOException(place + " is not " + expected);
            }
            byte[] sealed = new SequenceInputStream(new ByteArrayInputStream(head, start,
                    head.length - start), in).readAllBytes();
            byte[] given = start > 0 ? Passphrase.line(new ByteArrayInputStream(head, 0, start))
                    : piped ? environment.readHiddenFromTerminal(PROMPT)
                    : environment.readHidden(PROMPT);
            Backup.Opened opened = Backup.read(place, sealed,
                    Passphrase.candidates(given, environment.localeEncoding()));
            if (Passphrase.weakened(opened.passphrase())) {
                environment.printError("Warning: an earlier version sealed " + place + " with a "
                        + "weakened passphrase, in which its characters outside ASCII count as "
                        + "equal. Make a new backup, and delete this one.\n");
            }
            return opened.content();
        } catch (IOException refused) {
            throw CommandException.of(purpose, refused);
        }
    }
}
