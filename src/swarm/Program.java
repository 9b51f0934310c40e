package swarm;

/// The version of this program, as users see it. This is the only place that has it: the Makefile
/// reads it for the jar's manifest, and a test compares the manual with it.
///
/// Leaves to others: what nodes can read of each other's data (`json.Since`).
public final class Program {
    public static final String VERSION = "0.16.0";

    private Program() { }
}
