package swarm.cli.command;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.List;
import swarm.io.disk.Backup;

/// What backups and exports share: the place of the file, its passphrase, and how it is opened.
public final class SealedFiles {
    private static final String PROMPT = "Passphrase or unlock key: ";
    /// A backup begins within this many bytes of the input. The rest of other input is not read.
    private static final int HEAD_BYTES = 1 << 16;

    private SealedFiles() {
    }

    /// Returns whether a file to write is standard output. `noun` is `backup` or `export`.
    public static boolean isPiped(Environment environment, String file, String noun)
            throws CommandException {
        boolean piped = List.of(Environment.STANDARD, "/dev/stdout").contains(file);
        if (piped && environment.terminal()) {
            throw CommandException.of("cannot write the " + noun + ": standard output is a "
                    + "terminal; redirect it, or name a file");
        }
        return piped;
    }

    public static String newPassphrase(Environment environment, String noun)
            throws CommandException {
        String passphrase =
                Passphrase.text(environment.readHidden("Passphrase for the " + noun + ": "));
        if (passphrase.isEmpty()) {
            throw CommandException.of("cannot write the " + noun + ": the passphrase is empty");
        }
        if (Passphrase.isWide(passphrase)) {
            throw CommandException.of("cannot write the " + noun + ": the passphrase has NUL "
                    + "characters, as in UTF-16 without a byte order mark; give it in UTF-8");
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

    /// Uses the content of a sealed file. The stream fails where the file is damaged.
    public interface Reader<T> {
        T read(InputStream content) throws IOException, CommandException;
    }

    /// Returns the content of a sealed file. On standard input the passphrase may precede it.
    /// `purpose` and `expected` are for errors.
    public static byte[] open(Environment environment, String file, String purpose, String expected)
            throws CommandException {
        return read(environment, file, purpose, expected, InputStream::readAllBytes);
    }

    /// The same for content that need not be in memory as a whole.
    public static <T> T read(Environment environment, String file, String purpose, String expected,
            Reader<T> reader) throws CommandException {
        boolean piped = List.of(Environment.STANDARD, "/dev/stdin").contains(file);
        String place = piped ? "standard input" : file;
        try (InputStream in = environment.open(piped ? Environment.STANDARD : file)) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            int start = Backup.start(head);
            if (start < 0 && Backup.isReencoded(head)) {
                throw new IOException(place + " was converted as text, as by `>` in PowerShell, "
                        + "and is damaged; make it again, with the file as an argument");
            }
            if (start < 0 || start > 0 && !piped) {
                throw new IOException(place + " is not " + expected);
            }
            byte[] sealed = Arrays.copyOfRange(head, start, head.length);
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
            return reader.read(
                    opened.content(new SequenceInputStream(new ByteArrayInputStream(sealed), in)));
        } catch (IOException refused) {
            throw CommandException.of(purpose, refused);
        }
    }
}
