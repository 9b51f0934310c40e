package swarm.core.model;

/// Selects a part of a container's output. `since` and `until` have the format of Docker's API;
/// empty means no limit. `tail` is "all" or a number of lines.
public record LogOptions(boolean stdout, boolean stderr, boolean follow, boolean timestamps,
        String since, String until, String tail, boolean details) {
    /// Returns the options for a container that starts after the request: all its lines are new.
    public LogOptions withoutTail() {
        return new LogOptions(stdout, stderr, follow, timestamps, since, until, "all", details);
    }

    public LogOptions withoutFollow() {
        return new LogOptions(stdout, stderr, false, timestamps, since, until, tail, details);
    }
}
