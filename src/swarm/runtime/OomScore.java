package swarm.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Makes the kernel kill containers before the daemon if the host runs out of memory, as the
/// systemd unit does. Children inherit the adjustment, so each shell that the daemon starts for
/// programs or tasks first runs [#RESET].
///
/// Source: proc_pid_oom_score_adj(5).
public final class OomScore {
    /// The adjustment of the process that opens it.
    public static final Path OWN = Path.of("/proc/self/oom_score_adj");
    /// A line of `sh` that gives up an inherited protection. That needs no privilege.
    public static final String RESET = "{ read -r score < " + OWN + " && [ \"$score\" -lt 0 ] "
            + "&& echo 0 > " + OWN + "; } 2> /dev/null\n";
    /// That of Docker's daemon, and of `swarm.service`.
    private static final int PROTECTED = -500;

    private OomScore() { }

    /// Lowers the adjustment in the file, unless it is already lower or this process may not.
    public static void protect(Path file) {
        try {
            if (Integer.parseInt(Files.readAllLines(file).getFirst()) > PROTECTED) {
                Files.writeString(file, Integer.toString(PROTECTED));
            }
        } catch (IOException unprivileged) {
            // Only root has CAP_SYS_RESOURCE, and not in every container.
        }
    }
}
