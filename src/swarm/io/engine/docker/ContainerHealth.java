package swarm.io.engine.docker;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container.Health;
import swarm.json.Json;

/// Reads the health of an inspected container. The engine's word "unhealthy" is not sufficient: a
/// pause sets it too, until a probe passes, and thereby ends the start period. So the failed probes
/// are counted. (moby daemon/health.go, daemon/pause.go)
final class ContainerHealth {
    /// The engine's defaults.
    private static final long RETRIES = 3;
    private static final long INTERVAL_NS = 30_000_000_000L;
    /// The output goes into the managers' log with each failed task.
    private static final int OUTPUT_CHARS_MAX = 200;

    private ContainerHealth() { }

    /// Returns the health; empty without a health check.
    static Optional<Health> of(Json.Obj container) {
        Json.Obj state = container.obj("State");
        return switch (state.obj("Health").str("Status")) {
            case "starting" -> Optional.of(Health.STARTING);
            case "healthy" -> Optional.of(Health.HEALTHY);
            case "unhealthy" ->
                Optional.of(byProbes(state, container.obj("Config").obj("Healthcheck")));
            default -> Optional.empty();
        };
    }

    /// Returns the end of the last failed probe's output, without control characters. Programs such
    /// as curl print their progress first, and the error last.
    static String output(Json.Obj state) {
        return state.obj("Health").arr("Log").reversed().stream().map(Json::asObj)
                .filter(probe -> probe.num("ExitCode") != 0).findFirst()
                .map(probe -> end(probe.str("Output").replaceAll("[\\p{C}\\p{Z}]+", " ").strip()))
                .orElse("");
    }

    private static String end(String text) {
        int excess = text.codePointCount(0, text.length()) - OUTPUT_CHARS_MAX;
        return excess <= 0 ? text : "…" + text.substring(text.offsetByCodePoints(0, excess));
    }

    /// The engine's log has only the last five probes, so the times of earlier ones are estimated.
    private static Health byProbes(Json.Obj state, Json.Obj check) {
        long retries = check.num("Retries") > 0 ? check.num("Retries") : RETRIES;
        if (state.obj("Health").num("FailingStreak") < retries) {
            return Health.UNKNOWN;
        }
        List<Json> log = state.obj("Health").arr("Log");
        int logged = (int) Math.min(retries, log.size());
        long intervalNs = check.num("Interval") > 0 ? check.num("Interval") : INTERVAL_NS;
        Optional<Instant> first = log.stream().skip(log.size() - logged).findFirst()
                .flatMap(probe -> ContainerJson.time(probe.asObj().str("Start")))
                .map(start -> start.minusNanos((retries - logged) * intervalNs));
        boolean early = ContainerJson.time(state.str("StartedAt")).flatMap(started -> first
                .filter(started::isBefore)
                .filter(started.plusNanos(check.num("StartPeriod"))::isAfter)).isPresent();
        return early ? Health.UNHEALTHY_IN_START_PERIOD : Health.UNHEALTHY;
    }
}
