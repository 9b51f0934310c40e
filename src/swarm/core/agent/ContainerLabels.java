package swarm.core.agent;

import java.util.Optional;
import java.util.regex.Pattern;
import swarm.core.engine.Container;
import swarm.core.model.NodeId;

/// The labels by which a node recognizes its own containers. Several daemons may share one engine,
/// so a container without the owner label, or with that of another node, is never touched. The
/// owner label is not sufficient, because it can be copied: see [Container#isTask].
public final class ContainerLabels {
    /// The node that owns a container.
    public static final String LABEL = "io.swarm.owner";

    /// The run of its task to which a container belongs. Earlier releases leave out run 0, which
    /// lets a container inherit the run of a committed image.
    static final String RUN = "io.swarm.run";

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    private ContainerLabels() { }

    /// Returns the value of the owner label.
    public static String of(String clusterId, NodeId node) {
        return clusterId + "/" + node.text();
    }

    /// Returns the node that owns a container; empty if it is not a node of this swarm.
    public static Optional<NodeId> ownerIn(String clusterId, Container container) {
        String owner = container.labels().getOrDefault(LABEL, "");
        return owner.startsWith(clusterId + "/")
                ? Optional.of(new NodeId(owner.substring(clusterId.length() + 1)))
                : Optional.empty();
    }

    /// Returns the run to which a container belongs.
    static long run(Container container) {
        String run = container.labels().getOrDefault(RUN, "");
        return NUMBER.matcher(run).matches() ? Long.parseLong(run) : 0;
    }
}
