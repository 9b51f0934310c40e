package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// Configures this machine's kernel according to the tables. It compares with what the kernel has,
/// so it does not matter what was there before: after a restart of the daemon, traffic goes on
/// while it looks. Every ten seconds it compares again, and repairs what others have changed.
///
/// Every change takes the same three steps, so that no packet is sent where nothing awaits it:
///
/// 1. the ways: routes, and the tunnels of networks;
/// 2. the firewall's rules, which choose among these ways, in one transaction;
/// 3. what attracts traffic: the tunnel for published ports, and the names.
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
    private final Consumer<String> onCheck;
    /// When to compare with the kernel next, in monotonic ms.
    private volatile long checkAt;
    /// Whether the kernel may have something of ours.
    private boolean used;

    /// The last tables, with the interfaces that were read for them; empty if they have failed.
    private Optional<Applied> last = Optional.empty();
    /// The failures of the last `write`.
    private final List<Problem> failures = new ArrayList<>();
    /// The last result of [Netfilter#problem]; its cause is empty if the kernel lacks nothing.
    private Problem lacking = Netfilter.NONE;

    private record Applied(RouteTables tables, Interfaces interfaces) { }

    /// `bound` gives the published ports that the daemon has bound. `onCheck` receives the output
    /// of `iptables-save` at each check.
    Kernel(Supplier<Set<String>> bound, Consumer<String> log, Consumer<String> onCheck) {
        this.names = new NameService(log);
        this.networks = new KernelNetworks(firewall, names);
        this.bound = bound;
        this.onCheck = onCheck;
    }

    /// Applies the tables, as far as the kernel takes them. Returns the first problem, whose
    /// cause is empty if there is none. Without `look`, no interface has changed since the last
    /// call. A node has hundreds, and most tasks that change are on other nodes.
    Problem apply(RouteTables tables, boolean look) {
        boolean wanted = isWanted(tables);
        if (!wanted && !used && !hasDevice()) {
            return Netfilter.NONE;
        }
        boolean trusted = last.isPresent();
        if (!write(tables, look) && trusted) {
            // Another program may have changed the kernel since it was read.
            checkNext();
            write(tables, true);
        }
        used = wanted || !failures.isEmpty() || hasDevice();
        firewall.problem().ifPresent(failures::add);
        if (wanted && !lacking.equals(Netfilter.NONE)) {
            failures.add(lacking);
        }
        if (last.isPresent() && tables.forwarding().isPresent()
                && firewall.user().mayClosePorts()) {
            List<PortPath.Link> links = last.get().interfaces().outward();
            List<PortPath> paths = new ArrayList<>(PortPath.all(tables, links));
            paths.addAll(firewall.user().enginePaths(links));
            failures.add(firewall.user().problem(paths));
        }
        return failures.isEmpty() ? Netfilter.NONE : failures.getFirst();
    }

    /// Has the next `apply` compare with the kernel. May be called by any thread.
    void checkNext() {
        checkAt = 0;
    }

    /// Takes the three steps. Returns whether the kernel has accepted all at the first attempt.
    private boolean write(RouteTables tables, boolean look) {
        failures.clear();
        try {
            Pass pass = begin(tables, look);
            if (pass.devices() && !pass.networks().isEmpty()) {
                names.refreshUpstream();
            }
            writeWays(pass);
            boolean accepted = firewall.commit(failures);
            attract(pass);
            if (pass.devices()) {
                lacking = findLacking(pass);
            }
            last = failures.isEmpty() ? Optional.of(new Applied(tables, pass.interfaces()))
                    : Optional.empty();
            return accepted && failures.isEmpty();
        } catch (IOException e) {
            failures.add(Problem.Kind.NETWORKS.of(String.valueOf(e.getMessage())));
            last = Optional.empty();
            return false;
        }
    }

    private static Problem findLacking(Pass pass) {
        List<String> own = new ArrayList<>();
        pass.networks().forEach(table -> own.add(table.network().bridge()));
        List<String> outward = List.of();
        if (pass.tables().forwarding().filter(its -> !its.ports().isEmpty()).isPresent()) {
            own.add(PortTunnel.DEVICE);
            outward = pass.interfaces().outward().stream().map(PortPath.Link::name).distinct()
                    .toList();
        }
        return Netfilter.OF_HOST.problem(!pass.networks().isEmpty(), own, outward);
    }

    private Pass begin(RouteTables tables, boolean look) throws IOException {
        if (Time.now() >= checkAt) {
            checkAt = Time.now() + Firewall.CHECK_MS;
            firewall.forget();
            Listing listing = Listing.read();
            attempt(() -> firewall.onSaved(listing.firewall()));
            onCheck.accept(listing.firewall().output());
            return new Pass(tables, listing.interfaces(), true, Optional.of(listing));
        }
        boolean devices = look || names.waits()
                || last.filter(applied -> applied.tables().differsOnlyInTasks(tables)).isEmpty();
        Interfaces interfaces = devices ? Interfaces.read() : last.orElseThrow().interfaces();
        return new Pass(tables, interfaces, devices, Optional.empty());
    }

    /// Each part writes its ways and stages its rules. One that fails does not stop the others.
    private void writeWays(Pass pass) {
        if (pass.tables().owner()) {
            attempt(() -> routing.write(pass));
            attempt(() -> node.writeRelay(pass));
            node.stageRules(pass, bound.get());
            if (pass.devices() && !hasDevice()) {
                // The first tunnel opens a port, which these rules close to strangers.
                firewall.commit(failures);
            }
        }
        attempt(() -> networks.removeGone(pass));
        attempt(() -> networks.write(pass));
        pass.networks().forEach(table -> attempt(() -> networks.repair(table, pass)));
        if (pass.devices()) {
            attempt(() -> networks.updateInterfaces(pass.interfaces()));
        }
    }

    private void attract(Pass pass) throws IOException {
        RouteTables tables = pass.tables();
        if (pass.devices()) {
            if (tables.owner()) {
                attempt(() -> node.writeTunnel(pass));
                attempt(() -> routing.checkReplies(tables).ifPresent(failures::add));
            }
            pass.networks().forEach(table -> attempt(() -> networks.serve(table.network(), pass)));
        }
        names.publish(pass.networks(), tables.unreachable());
        names.writeRules(firewall, pass.local(), pass.check());
        names.problem().ifPresent(failures::add);
        if (tables.owner() && !isWanted(tables)) {
            node.removeRelay(pass.interfaces());
        }
    }

    private static boolean isWanted(RouteTables tables) {
        return !tables.networks().isEmpty() || tables.forwarding().isPresent();
    }

    private void attempt(IoAction part) {
        try {
            part.run();
        } catch (IOException e) {
            failures.add(Problem.Kind.NETWORKS.of(String.valueOf(e.getMessage())));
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
