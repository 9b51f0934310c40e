package swarm.core.model;

import java.util.Arrays;
import java.util.Optional;

/// What the probes through the tunnel have shown about the host of a node that is down. A host's
/// kernel answers them without the daemon, but not after a boot, which has ended its containers.
///
/// The result also ends the node's status message. Version 0.14.0 has stored only these words, so
/// they must never change.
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
        return node.status().probe().or(() -> Arrays.stream(values())
                .filter(result -> node.status().message().endsWith(result.ending)).findFirst())
                .filter(_ -> node.down()).orElse(SILENT);
    }

    /// Returns a node that is down with this result.
    public Node storedIn(Node node) {
        String message = node.status().message();
        String cause = message.substring(0, message.length() - of(node).ending.length());
        return node.withStatus(new Node.Status(Node.State.DOWN, cause + ending,
                node.status().addr(), node.status().left(), Optional.of(this)));
    }
}
