package swarm.net.kernel;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Problem;
import swarm.runtime.OomScore;
import swarm.runtime.Subprocess;

/// Keeps our [RoutingRules] in the kernel. A thread follows `ip monitor`, and repairs them as soon
/// as another program has changed any rule.
final class PolicyRouting implements AutoCloseable {
    /// The shell ends the monitor when its input closes, also if the daemon is killed.
    private static final String MONITOR =
            OomScore.RESET + "\"$0\" -4 monitor rule & exec >&-; read _; kill $!";
    /// Stands for any client in a look-up of a route. (RFC 5737)
    private static final String CLIENT = "203.0.113.1";

    private final Runnable onDamage;
    /// Empty if the kernel has not been compared yet. Guarded by this, as the monitor is.
    private Optional<List<RoutingRules.Rule>> wanted = Optional.empty();
    /// Runs while any rule is wanted.
    private Optional<Process> monitor = Optional.empty();
    /// As of the last comparison, a rule of others that comes before ours.
    private Optional<String> inFront = Optional.empty();

    /// `onDamage` is called when rules have to be written again.
    PolicyRouting(Runnable onDamage) {
        this.onDamage = onDamage;
    }

    /// Writes the rules if they have changed, or if a check has `listed` others.
    synchronized void apply(List<RoutingRules.Rule> rules, Optional<String> listed)
            throws IOException {
        if (rules.isEmpty()) {
            close();
        } else if (monitor.filter(Process::isAlive).isEmpty()) {
            Process started = new ProcessBuilder("/bin/sh", "-c", MONITOR,
                    Subprocess.find("ip").orElseThrow().toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            monitor = Optional.of(started);
            Thread.ofPlatform().daemon().name("routing").start(() -> follow(started));
        }
        boolean differ = listed.isPresent() && !agree(new RoutingRules(listed.get()), rules);
        if (differ || !wanted.equals(Optional.of(rules))) {
            write(rules);
        }
    }

    private boolean agree(RoutingRules there, List<RoutingRules.Rule> rules) {
        return there.changes(rules).isEmpty() && there.inFront().equals(inFront);
    }

    /// Reads the rules itself, because the monitor's thread may have changed them since a listing.
    private void write(List<RoutingRules.Rule> rules) throws IOException {
        boolean wereWritten = wanted.equals(Optional.of(rules));
        wanted = Optional.empty();
        RoutingRules there = new RoutingRules(Command.output("ip", "-d", "rule"));
        String changes = there.changes(rules);
        if (wereWritten && !changes.isEmpty()) {
            onDamage.run();
        }
        Command.batch("ip", changes).orFail("cannot write the routing rules");
        inFront = there.inFront();
        wanted = Optional.of(rules);
    }

    private void follow(Process process) {
        try (BufferedReader changes = process.inputReader()) {
            while (changes.readLine() != null) {
                if (!changes.ready()) {
                    repair();
                }
            }
        } catch (IOException failed) {
            // The next `apply` starts another monitor, and reports rules that cannot be written.
        }
        end(process);
    }

    private synchronized void repair() throws IOException {
        if (monitor.isPresent() && wanted.isPresent()) {
            write(wanted.get());
        }
    }

    /// Returns the problem if a rule of others takes the replies with a mark of the tunnel.
    synchronized Optional<Problem> checkReplies(long mark) throws IOException {
        if (inFront.isPresent() && !Command.run("", "ip", "route", "get", CLIENT, "mark", "" + mark)
                .output().contains(" dev " + PortTunnel.DEVICE + " ")) {
            return Optional.of(Problem.Kind.NETWORKS.of("cannot answer the clients of other "
                    + "nodes: the routing rule \"" + inFront.get() + "\" takes the replies")
                    .withRemedy("Give it a preference above 90."));
        }
        return Optional.empty();
    }

    private static void end(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException ended) {
            // The shell has ended already.
        }
    }

    /// Ends the monitor. The rules stay.
    @Override public synchronized void close() {
        monitor.ifPresent(PolicyRouting::end);
        monitor = Optional.empty();
    }
}
