package swarm.core.agent;

import java.util.regex.Pattern;
import swarm.core.engine.Container;
import swarm.core.model.NodeId;

/// The labels by which a daemon recognizes its own containers. Several daemons may share one
/// engine, so it touches only those that its node owns, and those that it has created as an earlier
/// node. Labels are not sufficient, because they can be copied: see [Container#isTask].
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

    /// Returns the owner label of a container; empty text if it has none.
    public static String owner(Container container) {
        return container.labels().getOrDefault(LABEL, "");
    }

    /// Returns the run to which a container belongs.
    static long run(Container container) {
        String run = container.labels().getOrDefault(RUN, "");
        return NUMBER.matcher(run).matches() ? Long.parseLong(run) : 0;
    }
}
