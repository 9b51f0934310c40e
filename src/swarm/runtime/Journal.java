package swarm.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The priorities of lines that journald reads from the standard error stream.
///
/// Source: sd-daemon(3); systemd.exec(5), `JOURNAL_STREAM`.
public final class Journal {
    private Journal() { }

    public enum Priority {
        ERROR("<3>"), WARNING("<4>"), INFO("<6>");

        private final String prefix;

        Priority(String prefix) {
            this.prefix = prefix;
        }

        public static Priority warningIf(boolean incident) {
            return incident ? WARNING : INFO;
        }

        /// Returns the text with this priority before each line. Journald removes the prefix.
        String mark(String text) {
            return prefix + text.replace("\n", "\n" + prefix);
        }
    }

    /// Whether journald reads the standard error stream. The variable alone does not prove it: a
    /// daemon that some unit starts in the background inherits the variable, and logs to a file.
    public static boolean readsStandardError() {
        try {
            Path stream = Path.of("/proc/self/fd/2");
            String id = Files.getAttribute(stream, "unix:dev") + ":"
                    + Files.getAttribute(stream, "unix:ino");
            return id.equals(System.getenv("JOURNAL_STREAM"));
        } catch (IOException closed) {
            return false;
        }
    }

    /// Returns the last message of a process that fails, for the standard error stream.
    public static String asError(String message) {
        return readsStandardError() ? Priority.ERROR.mark(message) : message;
    }
}
