package swarm.net.kernel;

import java.io.IOException;
import swarm.runtime.Subprocess;
import swarm.runtime.Subprocess.Result;

/// Runs the system's programs that configure the kernel.
final class Command {
    /// Longer than `iptables` waits for its lock. Containers wait for the networks meanwhile.
    private static final long TIMEOUT_S = 60;

    private Command() { }

    /// Returns what a program prints.
    ///
    /// @throws IOException if it fails
    static String output(String program, String... arguments) throws IOException {
        return run("", program, arguments).orFail("cannot read the networks of this machine");
    }

    /// Runs commands of `ip` or `bridge` in turn, also after one that fails: what it deletes may be
    /// gone already.
    static Result batch(String program, String commands) throws IOException {
        return commands.isEmpty() ? Result.NOTHING
                : run(commands, program, "-force", "-batch", "-");
    }

    /// Has the kernel load a module, if it can. Asked for a link that does not exist, the kernel
    /// loads the module of that name, which has at most 15 characters. It uses the host's files,
    /// so unlike `modprobe` this works in a privileged container too.
    ///
    /// Most modules need no request: the first use loads those of tunnels, of the extensions of
    /// iptables, and of netlink.
    ///
    /// Source: `dev_load` in Linux's net/core/dev_ioctl.c; moby's internal/modprobe does the same.
    static void requestModule(String name) throws IOException {
        run("", "ip", "link", "show", "dev", name);
    }

    /// Runs a program with this text as its input, and waits for its end.
    ///
    /// @throws IOException if it cannot be started, or has to be killed because it hangs
    static Result run(String input, String program, String... arguments) throws IOException {
        try {
            return Subprocess.run(input, TIMEOUT_S, program, arguments);
        } catch (IOException e) {
            throw new IOException("cannot configure the networks: " + e.getMessage(), e);
        }
    }
}
