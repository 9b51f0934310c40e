package swarm.node.manager;

import java.util.Optional;
import swarm.node.membership.LocalNode;

/// The manager that runs on this node now, if there is one. A promotion or a demotion replaces it
/// while the other parts of the node keep running.
///
/// Threads: the thread that changes the node's role sets it; any thread reads it.
public final class CurrentManager {
    /// Present while this node's manager runs.
    private volatile Optional<LocalManager> manager = Optional.empty();

    public Optional<LocalManager> get() {
        return manager;
    }

    public void set(Optional<LocalManager> running) {
        manager = running;
    }

    public Optional<LocalNode.ManagerStatus> status() {
        return manager.map(part -> new LocalNode.ManagerStatus(part.timeouts(),
                part.hasDiverged()));
    }
}
