package swarm.core.model;

import java.util.ArrayList;
import java.util.List;

/// Derives the problems of a node from its record, which has facts and what the node has reported.
public final class NodeProblems {
    private static final String UNSTABLE = "heartbeat failed repeatedly in the last minutes; the "
            + "node gets no new tasks until it has been heard for up to 30 seconds";
    private static final String STOPPED = "its daemon was stopped; the node keeps its tasks for "
            + "30 seconds";

    private NodeProblems() { }

    /// Returns all problems of a node. The last report of a node that is down, or has not been
    /// heard since it joined, is out of date and left out.
    public static List<Problem> of(Node node) {
        String hostname = node.description().hostname();
        String message = node.status().message();
        if (node.down()) {
            return List.of((node.left() ? Problem.Kind.NODE_LEFT : Problem.Kind.NODE_DOWN)
                    .about(hostname, message));
        }
        if (message.isEmpty()) {
            return List.of();
        }
        return of(node.description(), node.status().state() == Node.State.UNKNOWN).stream()
                .map(found -> found.subject().isEmpty() ? found.withSubject(hostname) : found)
                .toList();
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
        all.addAll(description.problems().isEmpty()
                ? Problem.Kind.OTHER.ifAny(description.causes()) : description.problems());
        return all;
    }
}
