package swarm.core.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.runtime.NodeTimeouts;

/// Derives the problems of a node from its record, which has facts and what the node has reported.
public final class NodeProblems {
    private static final String UNSTABLE = "heartbeat failed repeatedly in the last minutes; the "
            + "node gets no new tasks until it has been heard for up to 30 seconds";
    private static final String STOPPED = "its daemon was stopped; the node keeps its tasks for "
            + "30 seconds";

    private static final int NAMES_MAX = 5;

    private NodeProblems() { }

    /// Returns all problems of a node. The last report of a node that is down, or has not been
    /// heard since it joined, is out of date and left out.
    public static List<Problem> of(Node node) {
        String hostname = node.description().hostname();
        String message = node.status().message();
        if (node.down()) {
            return List.of((node.left() ? Problem.Kind.NODE_LEFT : Problem.Kind.NODE_DOWN)
                    .about(node.id().inCommand(hostname), message).withSubject(hostname));
        }
        return of(node.description(), node.status().state() == Node.State.UNKNOWN).stream()
                .filter(found -> !message.isEmpty() || found.is(Problem.Kind.CLOSED_PORTS))
                .map(found -> found.subject().isEmpty() ? found.withSubject(hostname) : found)
                .toList();
    }

    /// Returns a problem for each node whose containers are sought on another node's host. Daemons
    /// on one machine all have their address. Hosts behind one NAT connect from its address, or no
    /// node has it.
    public static List<Problem> takenAddresses(Collection<Node> nodes) {
        TreeMap<String, String> owners = new TreeMap<>();
        List<Node> claimants = new ArrayList<>();
        for (Node node : nodes) {
            node.description().dataPath().filter(_ -> !node.down() && !node.relayed())
                    .ifPresent(path -> {
                        if (path.addresses().contains(node.dataAddress())) {
                            owners.put(node.dataAddress(), node.description().hostname());
                        } else if (path.fixed() && !path.address().equals(node.status().addr())) {
                            claimants.add(node);
                        }
                    });
        }
        return claimants.stream().filter(node -> owners.containsKey(node.dataAddress()))
                .map(node -> addressTaken(node, owners.get(node.dataAddress()))).toList();
    }

    private static Problem addressTaken(Node node, String owner) {
        String name = node.description().hostname();
        return Problem.Kind.ADDRESS_TAKEN.about(name, name + " advertises " + node.dataAddress()
                + ", which is the address of " + owner + ", so other nodes cannot reach its tasks");
    }

    /// Returns the problem of a manager that is up, but that the `dialers` cannot connect to.
    public static Problem closedPort(Node manager, List<String> dialers, boolean closedToRaft) {
        String names = dialers.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
                + (dialers.size() > NAMES_MAX ? " and others" : "");
        String effect = closedToRaft ? "so it is unreachable, and the quorum lacks its vote"
                : "and would be down while it leads";
        return Problem.Kind.MANAGER_PORT.about(manager.description().hostname(), names
                + " cannot connect to this manager at " + manager.manager().orElseThrow().addr()
                + "/tcp, " + effect);
    }

    /// Returns the problem of a node that keeps coming back.
    public static Problem flapping(Node node, NodeTimeouts timeouts) {
        String remedy = longerHeartbeat(timeouts, 0).map(run -> " If it is only slow, " + run + ".")
                .orElse("");
        return Problem.Kind.FLAPPING.about(node.description().hostname(),
                "it was down repeatedly in the last minutes")
                .withRemedy("Check its network and its load." + remedy);
    }

    /// Returns the problem of a slow disk, without a cause for others. `syncMs` is the usual
    /// length of a sync, and `waitingMs` that of one in progress. The text has neither, because
    /// each change of it is a write for the managers.
    public static Problem slowDisk(long syncMs, long waitingMs, NodeTimeouts timeouts) {
        if (waitingMs >= NodeTimeouts.LONGEST.unitMs()) {
            return Problem.Kind.SLOW_DISK.of("the disk of the state directory hangs")
                    .withRemedy("Run `dmesg` there.");
        }
        if (syncMs < timeouts.slowSyncMs()) {
            return Problem.Kind.SLOW_DISK.of("");
        }
        String remedy = longerHeartbeat(timeouts, syncMs).orElse("run `iostat -x 5` there");
        return Problem.Kind.SLOW_DISK.of("the disk of the state directory is slow, with syncs of "
                + timeouts.slowSyncMs() + " ms or more")
                .withRemedy("Use a faster disk, or " + remedy + ".");
    }

    /// Returns the command that sets longer timeouts, which suit such syncs; empty if none does.
    private static Optional<String> longerHeartbeat(NodeTimeouts present, long syncMs) {
        return Stream.of(NodeTimeouts.STANDARD, NodeTimeouts.LONGEST)
                .filter(other -> other.unitMs() > present.unitMs() && other.slowSyncMs() > syncMs)
                .findFirst().map(other -> "run `swarm update --dispatcher-heartbeat "
                        + other.unitMs() / 1_000 + "s`");
    }

    /// Returns the status message of a node that has a session. Docker's clients show nothing
    /// else, so the reports of the node's parts come with their remedies. Closed ports are no
    /// fault, and are left out.
    public static String message(Node.Description description, boolean unstable) {
        return of(description, unstable).stream()
                .filter(found -> !found.is(Problem.Kind.CLOSED_PORTS))
                .map(found -> description.problems().contains(found) ? found.text() : found.cause())
                .collect(Collectors.joining("; "));
    }

    /// Returns the problems of a node that has a session. It is `unstable` if its heartbeats fail.
    public static List<Problem> of(Node.Description description, boolean unstable) {
        List<Problem> all = new ArrayList<>();
        if (description.stopping()) {
            all.add(Problem.Kind.DAEMON_STOPPED.of(STOPPED));
        } else if (unstable) {
            all.add(Problem.Kind.UNSTABLE.of(UNSTABLE));
        }
        all.addAll(Problem.Kind.ENGINE.ifAny(description.engine().error()));
        all.addAll(description.problems());
        return all;
    }
}
