package swarm.node;

import java.util.Optional;

/// The manager that runs on this node now, if there is one. A promotion or a demotion replaces it
/// while the other parts of the node keep running.
///
/// Threads: the thread that changes the node's role sets it; any thread reads it.
final class CurrentManager {
    /// Present while this node's manager runs.
    private volatile Optional<LocalManager> manager = Optional.empty();

    Optional<LocalManager> get() {
        return manager;
    }

    void set(Optional<LocalManager> running) {
        manager = running;
    }

    Optional<Membership.ManagerStatus> status() {
        return manager.map(part -> new Membership.ManagerStatus(part.timeouts(),
                part.hasDiverged()));
    }
}
