package swarm.cli.status;

import java.util.stream.Stream;
import swarm.core.model.Problem;

/// A problem with the id of the `node` that needs attention, and that of the node whose record has
/// it. They differ for a tunnel. `reporter` is empty if the problem is in no node's record; its
/// cause then stands by itself, without the name of a node in front.
record Finding(Problem problem, String node, String reporter) {
    boolean isBetweenNodes() {
        return !reporter.isEmpty() && !reporter.equals(node);
    }

    /// Returns the one or two nodes at which the cause may be.
    Stream<String> ends() {
        return isBetweenNodes() ? Stream.of(node, reporter) : Stream.of(node);
    }
}
