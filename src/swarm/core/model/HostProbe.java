package swarm.core.model;

import java.util.Arrays;

/// What the probes through the tunnel have shown about the host of a node that is down. A host's
/// kernel answers them without the daemon, but not after a boot, which has ended its containers.
///
/// The result is stored as the end of the node's status message, so managers of all releases can
/// keep it, and it ends when the node is back. These words must never change.
public enum HostProbe {
    /// The node has just gone down, and the first result is due.
    PENDING("; its host is being probed"),
    ANSWERS("; its host answers"),
    /// The host does not answer, cannot be probed, or has no container with data left.
    SILENT("");

    private final String ending;

    HostProbe(String ending) {
        this.ending = ending;
    }

    public static HostProbe of(Node node) {
        return Arrays.stream(values())
                .filter(result -> node.down() && node.status().message().endsWith(result.ending))
                .findFirst().orElse(SILENT);
    }

    /// Returns a node that is down with this result.
    public Node storedIn(Node node) {
        String message = node.status().message();
        String cause = message.substring(0, message.length() - of(node).ending.length());
        return node.withStatus(
                new Node.Status(Node.State.DOWN, cause + ending, node.status().addr()));
    }
}
