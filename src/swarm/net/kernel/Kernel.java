package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.routes.RouteTables;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// Configures this machine's kernel according to the tables. It compares with what the kernel has,
/// so it does not matter what was there before: after a restart of the daemon, traffic goes on
/// while it looks. Every ten seconds it compares again, and repairs what others have changed.
///
/// Owned by one thread, but for [#checkNext].
final class Kernel implements AutoCloseable {
    /// How soon this daemon takes over the names from another one on this machine that has ended.
    private static final long TAKE_OVER_MS = 1_000;

    private final Firewall firewall = new Firewall();
    private final KernelNode node = new KernelNode(firewall);
    private final HostRouting routing = new HostRouting(firewall);
    private final NameService names;
    private final KernelNetworks networks;
    private final Supplier<Set<String>> bound;
    /// When to compare with the kernel next, in monotonic ms.
    private volatile long checkAt;
    /// Whether the kernel may have something of ours.
    private boolean used;

    /// The last tables, with the interfaces that were read for them; empty if they have failed.
    private Optional<Applied> last = Optional.empty();

    private record Applied(RouteTables tables, Interfaces interfaces) { }

    /// `bound` gives the published ports that the daemon has bound.
    Kernel(Supplier<Set<String>> bound, Consumer<String> log) {
        this.names = new NameService(log);
        this.networks = new KernelNetworks(firewall, names);
        this.bound = bound;
    }

    /// Applies the tables, as far as the kernel takes them. Returns the first failure in one
    /// sentence; empty if there was none. Without `look`, no interface has changed since the last
    /// call. A node has hundreds, and most tasks that change are on other nodes.
    String apply(RouteTables tables, boolean look) {
        boolean wanted = isWanted(tables);
        if (!wanted && !used && !hasDevice()) {
            return "";
        }
        boolean onlyTasks = !look && Time.now() < checkAt && !names.waits()
                && last.filter(applied -> applied.tables().differsOnlyInTasks(tables)).isPresent();
        List<String> failures = new ArrayList<>();
        if (!onlyTasks || !applyTasks(tables, last.get().interfaces())) {
            attempt(failures, () -> applyAll(tables, failures));
        }
        if (!failures.isEmpty()) {
            last = Optional.empty();
        }
        used = wanted || !failures.isEmpty() || hasDevice();
        failures.add(firewall.problem());
        tables.forwarding().ifPresent(
                forwarding -> failures.add(firewall.user().problem(forwarding.ports())));
        return failures.stream().filter(failure -> !failure.isEmpty()).findFirst().orElse("");
    }

    /// Has the next `apply` compare with the kernel. May be called by any thread.
    void checkNext() {
        checkAt = 0;
    }

    /// Applies the changed tasks, with all their rules in one transaction. Returns false if that
    /// has failed; then `applyAll` compares with the kernel, and finds the part that fails.
    private boolean applyTasks(RouteTables tables, Interfaces interfaces) {
        try {
            TreeMap<String, Ruleset> rules = networks.writeTunnels(tables, interfaces);
            if (tables.owner()) {
                rules.put(SharedSubnets.OWNER, routing.rules(tables, interfaces));
                rules.put(PortRules.OWNER, node.rules(tables, bound.get()));
            }
            if (firewall.writeTogether(rules)) {
                networks.publishNames(tables, interfaces);
                last = Optional.of(new Applied(tables, interfaces));
                return true;
            }
        } catch (IOException foundAgain) {
            // The comparison reports it, if it lasts.
        }
        checkNext();
        return false;
    }

    private void applyAll(RouteTables tables, List<String> failures) throws IOException {
        boolean check = Time.now() >= checkAt;
        Interfaces interfaces = Interfaces.read();
        if (check) {
            checkAt = Time.now() + Firewall.CHECK_MS;
            firewall.forget();
        }
        last = Optional.of(new Applied(tables, interfaces));
        if (tables.owner()) {
            attempt(failures, () -> routing.apply(tables, interfaces, check));
            attempt(failures, () -> node.applyRelay(tables, interfaces, check));
            attempt(failures, () -> node.applyPorts(tables, interfaces, bound.get(), check));
            attempt(failures, () -> routing.checkReplies(tables));
        }
        networks.apply(tables, interfaces, check);
        if (tables.owner() && !isWanted(tables)) {
            node.removeRelay(interfaces);
        }
    }

    private static boolean isWanted(RouteTables tables) {
        return !tables.networks().isEmpty() || tables.forwarding().isPresent();
    }

    private static void attempt(List<String> failures, IoAction part) {
        try {
            part.run();
        } catch (IOException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
    }

    /// Whether this machine has a tunnel, perhaps from before the daemon was started.
    private static boolean hasDevice() {
        return Interfaces.any(name -> Tunnel.isDevice(name) || name.matches("swarm[01]"));
    }

    /// Returns the time until the tables have to be applied again, in ms; 0 if they need not be.
    long pauseMs() {
        if (names.waits()) {
            return TAKE_OVER_MS;
        }
        return used ? Math.max(TAKE_OVER_MS, checkAt - Time.now()) : 0;
    }

    /// Closes the DNS servers. The kernel keeps its configuration, because containers keep running.
    @Override public void close() {
        names.close();
        routing.close();
    }
}
