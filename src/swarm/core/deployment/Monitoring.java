package swarm.core.deployment;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// How long the tasks of a version must run before it counts as running. That is the monitoring
/// period, or longer if the version has just failed: a program that crashes some time after each
/// start runs most of the time.
///
/// - `serving`: the tasks that run the version.
/// - `failed`: the tasks of the version whose program has run and failed.
record Monitoring(long periodNs, List<ObservedTask> serving, List<ObservedTask> failed,
        Instant now) {
    /// The longest run that a failure demands. An earlier failure than this before a task's
    /// creation does not concern that task.
    private static final Duration RUN_MAX = Duration.ofMinutes(1);
    /// Runs differ in length, and the report of a failure takes time.
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /// Returns what the tasks are yet to do; empty if all have run long enough.
    Optional<String> pending() {
        if (!allHaveRun(periodNs)) {
            return Optional.of("its tasks are yet to pass the monitoring period");
        }
        return failedRun().filter(run -> !allHaveRun(run.toNanos()))
                .map(run -> "this version has just failed, so its tasks must run for "
                        + run.toSeconds() + " seconds");
    }

    private boolean allHaveRun(long durationNs) {
        return serving.stream().allMatch(task -> task.hasHadStatusFor(durationNs, now));
    }

    /// Returns the time that outlives each recent failed run; empty if there is no such run.
    private Optional<Duration> failedRun() {
        Instant since = serving.stream()
                .filter(task -> !task.hasHadStatusFor(RUN_MAX.toNanos(), now))
                .map(ObservedTask::createdAt).min(Comparator.naturalOrder()).orElse(now)
                .minus(RUN_MAX);
        return failed.stream().filter(task -> task.reportedAt().isAfter(since))
                .map(Monitoring::timeToOutlive).max(Comparator.naturalOrder());
    }

    /// A task's start is not stored. Its creation is earlier, so the result is never too short.
    private static Duration timeToOutlive(ObservedTask failed) {
        Duration time = Duration.between(failed.createdAt(), failed.reportedAt()).plus(MARGIN);
        return time.compareTo(RUN_MAX) < 0 ? time : RUN_MAX;
    }
}
