package e2e.hangs;

import java.io.IOException;

/// One row of [Hangs]: something that stops responding, and later responds again.
///
/// - `begin` makes it hang, and creates the service `waits` if a service can depend on it.
/// - `named` is a regular expression for what the status must then say; empty if nothing waits.
/// - `host` is where the services run that do not need it, and `flags` are their further flags.
/// - `end` lets it respond.
record Hang(String name, Step begin, String named, int host, String flags, Step end) {
    /// Something that happens to the site.
    interface Step {
        void run(HangSite site) throws IOException;
    }

    /// Returns a row whose other services have a network, and run beside the waiting tasks.
    static Hang of(String name, Step begin, String named, Step end) {
        return new Hang(name, begin, named, 0, "--network back", end);
    }
}
