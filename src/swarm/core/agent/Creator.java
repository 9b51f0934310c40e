package swarm.core.agent;

import java.util.Map;
import swarm.core.engine.Container;

/// A daemon as the creator of containers. This outlasts its membership and the loss of its state.
///
/// @param home     a path in its state directory. It is empty if the engine is not on this machine,
///                 because daemons on other machines may then have the same path.
/// @param hostname tells daemons apart that have the same path in different containers
public record Creator(String home, String hostname) {
    private static final String HOME = "io.swarm.home";
    private static final String HOST = "io.swarm.host";

    void addLabels(Map<String, String> labels) {
        labels.put(HOME, home);
        labels.put(HOST, hostname);
    }

    /// Returns whether this daemon has created the container. One of version 0.8.0 names no host.
    public boolean hasCreated(Container container) {
        return hasHome(container)
                && hostname.equals(container.labels().getOrDefault(HOST, hostname));
    }

    boolean differsOnlyInName(Container container) {
        return hasHome(container) && !hasCreated(container);
    }

    private boolean hasHome(Container container) {
        return !home.isEmpty() && home.equals(container.labels().get(HOME));
    }
}
