package swarm.core.model;

/// When the names of a service resolve. As in Docker, that is while a task serves, because scripts
/// wait for a service by a look-up. With the label [#LABEL] they also resolve otherwise, to the
/// virtual address, because a proxy such as nginx exits if its backend's name is unknown.
public final class NameResolution {
    /// The name of the label.
    public static final String LABEL = "swarm.resolve";

    /// The only value of the label.
    public static final String ALWAYS = "always";

    private NameResolution() { }

    /// Returns whether a service has the label. Earlier releases stored any value; an invalid one
    /// is ignored.
    public static boolean isAlways(ServiceSpec spec) {
        return ALWAYS.equals(spec.labels().get(LABEL));
    }
}
