package bench;

import java.time.Duration;

/// The size of a benchmark run: full, for reliable figures, or minimal, to show
/// that the benchmark works.
public enum RunSize {
    FULL, SMOKE;

    /// Returns how long to wait for a condition. A minimal run that needs longer hangs.
    Duration patience(Duration full) {
        return this == FULL ? full : Duration.ofSeconds(60);
    }

    int of(int full, int smoke) {
        return this == FULL ? full : smoke;
    }
}
