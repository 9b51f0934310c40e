package swarm.core.engine;

/// An image, the id of the manager on which it got its tag, and when, in ms since 1970 by that
/// manager's clock. `manager` is "" if it is unknown.
public record TaggedImage(String id, String manager, long namedAtMs) {
    /// Whether a node gives up its copy for this image. An older image of another manager is only
    /// the best that is left. The copy's own manager has moved the tag, whatever the times say:
    /// an engine may note none for `docker load`.
    public boolean replaces(TaggedImage copy) {
        return manager.equals(copy.manager) || namedAtMs >= copy.namedAtMs;
    }
}
