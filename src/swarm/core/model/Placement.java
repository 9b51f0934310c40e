package swarm.core.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.json.JsonName;
import swarm.json.Unsigned;

/// The nodes on which a task may run, and those that are preferred. (Docker's `Placement`)
public record Placement(List<String> constraints, List<Preference> preferences,
        @Unsigned long maxReplicas, List<Platform> platforms) {

    /// No constraints and no preferences.
    public static final Placement ANYWHERE = new Placement(List.of(), List.of(), 0, List.of());

    /// One preference. Spreading is the only kind.
    public record Preference(Optional<Spread> spread) { }

    /// Spreads tasks evenly over the values of a label, such as `node.labels.zone`.
    public record Spread(String spreadDescriptor) { }

    /// A kind of machine.
    public record Platform(String architecture, @JsonName("OS") String os) { }

    /// Returns whether the image supports a platform. x86_64 is amd64, and aarch64 is arm64.
    boolean supports(Platform own) {
        return platforms.isEmpty() || platforms.stream().anyMatch(wanted -> fits(wanted, own));
    }

    private static boolean fits(Platform wanted, Platform own) {
        boolean os = wanted.os().isEmpty() || wanted.os().equals(own.os());
        return os && (wanted.architecture().isEmpty()
                || common(wanted.architecture()).equals(common(own.architecture())));
    }

    private static String common(String architecture) {
        return switch (architecture.toLowerCase(Locale.ROOT)) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            case String other -> other;
        };
    }
}
