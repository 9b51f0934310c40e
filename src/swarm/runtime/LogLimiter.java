package swarm.runtime;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.json.Json;

/// Turns floods of log lines into counts. The first lines of a series are logged. The others are
/// counted, and the counts are logged at growing intervals. A pause ends the series.
///
/// Invariant: each line is either admitted or part of exactly one count.
public final class LogLimiter {
    /// A line names at most this many services: all those of a small site, in about a kilobyte.
    public static final int SERVICES_MAX = 50;
    /// The pause that ends a series. It is longer than the minute between two failed pulls.
    static final long PAUSE_MS = 120_000;
    /// A lost host is counted within seconds, and a night's crash loop takes a dozen lines.
    private static final long FIRST_INTERVAL_MS = 10_000;
    private static final long INTERVAL_MAX_MS = 3_600_000;
    private static final int INTERVAL_FACTOR = 6;

    private final TreeMap<String, OpenSeries> open = new TreeMap<>();

    /// The last of the omitted lines, with their number and times. It is a `warning` if any was.
    public record Count(String text, boolean warning) { }

    private record Omitted(LogLine last, long count, Instant since, Instant until,
            boolean warning) {
        Omitted plus(Omitted next) {
            return new Omitted(next.last, count + next.count, since, next.until,
                    warning || next.warning);
        }
    }

    private static final class OpenSeries {
        /// The services of the omitted lines.
        private final TreeSet<String> services = new TreeSet<>();
        /// The number of all its lines.
        private long lines;
        /// The time of its last line, in monotonic ms.
        private long lastAt;
        /// The lines since the last count; empty if there are none.
        private Optional<Omitted> omitted = Optional.empty();
        /// When the omitted lines are to be counted, in monotonic ms.
        private long countAt;
        /// The time from the next omitted line to its count.
        private long intervalMs = FIRST_INTERVAL_MS;

        void omit(LogLine line, String service, Instant at) {
            if (omitted.isEmpty()) {
                countAt = lastAt + intervalMs;
                intervalMs = Math.min(INTERVAL_FACTOR * intervalMs, INTERVAL_MAX_MS);
            }
            Omitted one = new Omitted(line, 1, at, at, line.warning());
            omitted = Optional.of(omitted.map(earlier -> earlier.plus(one)).orElse(one));
            if (!service.isEmpty() && services.size() < SERVICES_MAX) {
                services.add(service);
            }
        }

        boolean hasEnded(long now) {
            return now >= lastAt + PAUSE_MS;
        }

        Count takeCount() {
            Omitted all = omitted.orElseThrow();
            String text = all.last.text() + " Count=" + all.count + " Since=\"" + all.since
                    + "\" Until=\"" + all.until + "\"";
            if (services.size() > 1) {
                text += " Services=" + Json.arr(List.copyOf(services)).text();
            }
            omitted = Optional.empty();
            services.clear();
            return new Count(text, all.warning);
        }
    }

    /// Returns whether the line is to be logged now. Otherwise it is counted.
    public boolean admit(LogLine line, long now, Instant wallClock) {
        if (line.series().isEmpty()) {
            return true;
        }
        LogLine.Series limit = line.series().get();
        OpenSeries series = open.computeIfAbsent(limit.key(), _ -> new OpenSeries());
        series.lastAt = now;
        if (++series.lines <= limit.linesMax()) {
            return true;
        }
        series.omit(line, limit.service(), wallClock.truncatedTo(ChronoUnit.SECONDS));
        return false;
    }

    /// Returns the counts that are due, and ends the series that have paused.
    public List<Count> takeCounts(long now) {
        List<Count> due = new ArrayList<>();
        for (OpenSeries series : open.values()) {
            if (series.omitted.isPresent() && (now >= series.countAt || series.hasEnded(now))) {
                due.add(series.takeCount());
            }
        }
        open.values().removeIf(series -> series.hasEnded(now));
        return due;
    }
}
