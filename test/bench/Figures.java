package bench;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// The durations that a long benchmark measures, in ms. In a full run each is printed at once, so
/// that a run which is interrupted has results too.
final class Figures {
    private final Map<String, Samples> found = new LinkedHashMap<>();

    /// Adds the time that has passed since `begunNs`.
    void took(String what, long begunNs) {
        add(what, (System.nanoTime() - begunNs) / 1e6);
    }

    void add(String what, double ms) {
        found.computeIfAbsent(what, _ -> new Samples()).add(ms);
        print(String.format(Locale.ROOT, "%-60s %8.1f ms", what, ms));
    }

    void print(String line) {
        System.out.println("  " + line);
    }

    /// Returns all figures with their spread.
    String table() {
        StringBuilder text = new StringBuilder(
                String.format(Locale.ROOT, "  %-60s %8s %8s %8s%n", "", "min", "median", "max"));
        found.forEach((name, samples) -> text.append(String.format(Locale.ROOT,
                "  %-60s %8.1f %8.1f %8.1f%n", name, samples.quantile(0), samples.median(),
                samples.quantile(1))));
        return text.toString();
    }
}
