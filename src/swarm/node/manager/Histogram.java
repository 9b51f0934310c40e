package swarm.node.manager;

import java.util.List;
import swarm.core.api.MetricsText;

/// Counts durations by their length, as a histogram of Prometheus does. Threads: any.
final class Histogram {
    /// The upper bounds of the buckets in seconds: Prometheus' usual ones, which Docker has.
    private static final List<String> BOUNDS = List.of("0.005", "0.01", "0.025", "0.05", "0.1",
            "0.25", "0.5", "1", "2.5", "5", "10");
    private static final double[] SECONDS =
            BOUNDS.stream().mapToDouble(Double::parseDouble).toArray();
    private static final double NS_PER_SECOND = 1e9;

    /// The number of durations up to each bound. Guarded by this.
    private final long[] atMost = new long[SECONDS.length];
    /// The number of all durations, and their sum. Guarded by this.
    private long count;
    private long sumNs;

    synchronized void add(long ns) {
        for (int at = 0; at < SECONDS.length; at++) {
            atMost[at] += ns / NS_PER_SECOND <= SECONDS[at] ? 1 : 0;
        }
        count++;
        sumNs += ns;
    }

    synchronized void write(MetricsText out) {
        for (int at = 0; at < atMost.length; at++) {
            out.addPart("_bucket", Long.toString(atMost[at]), "le", BOUNDS.get(at));
        }
        out.addPart("_bucket", Long.toString(count), "le", "+Inf");
        out.addPart("_sum", Double.toString(sumNs / NS_PER_SECOND));
        out.addPart("_count", Long.toString(count));
    }
}
