package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Finds what the kernel's packet filter lacks: a module, or room for connections.
///
/// @param root the directory that has `proc` and `sys`
record Netfilter(Path root) {
    static final Netfilter OF_HOST = new Netfilter(Path.of("/"));
    private static final String PACKAGE = "RHEL has it in the package kernel-modules-extra";
    /// The words of iptables for a match or a target that the kernel does not have.
    private static final Pattern NO_MODULE =
            Pattern.compile("missing kernel module|Couldn't load match");
    /// The kernel evicts entries from a full table, so a sample seldom finds it quite full.
    private static final long FULL_PERCENT = 90;

    /// Whether packets in a bridge can pass iptables. Before Linux 5.3 only the first network
    /// namespace has the settings.
    boolean filtersBridges() {
        return Files.exists(root.resolve("proc/sys/net/bridge"))
                || Files.exists(root.resolve("sys/module/br_netfilter"));
    }

    /// Returns why connections fail, and the remedy; empty if nothing is lacking.
    String problem(boolean hasNetworks) {
        if (hasNetworks && !filtersBridges()) {
            return "virtual addresses need a kernel module; run `modprobe br_netfilter` there ("
                    + PACKAGE + ")";
        }
        long most = setting("nf_conntrack_max");
        if (most > 0 && 100 * setting("nf_conntrack_count") >= FULL_PERCENT * most) {
            return "the kernel's table of connections is nearly full, and drops new ones when it "
                    + "is; run `sysctl net.netfilter.nf_conntrack_max=" + 2 * most
                    + "` there, also at boot";
        }
        return "";
    }

    /// Returns a number of the connection tracker; 0 if that is not loaded.
    private long setting(String name) {
        try {
            // The kernel gives the number only to the first read, which must be buffered.
            return Long.parseLong(String.join("",
                    Files.readAllLines(root.resolve("proc/sys/net/netfilter", name))));
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }

    /// Returns a failure of iptables, with the remedy if the cause is a missing module.
    static String withRemedy(String failure) {
        return NO_MODULE.matcher(failure).find()
                ? failure + "; install the module (" + PACKAGE + ")" : failure;
    }
}
