package swarm.runtime;

import java.util.Optional;
import java.util.function.UnaryOperator;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// An event for the daemon's log. It is a `warning` if it is an incident, which a healthy swarm
/// does not have. An event that can come in floods belongs to a `series`, see [LogLimiter].
public record LogLine(Record event, boolean warning, Optional<Series> series) {
    /// The lines with one `key` are counted after the first `linesMax`. The count names their
    /// `service`, unless that is empty.
    public record Series(String key, int linesMax, String service) { }

    public static LogLine info(Record event) {
        return warningIf(false, event);
    }

    public static LogLine warning(Record event) {
        return warningIf(true, event);
    }

    public static LogLine warningIf(boolean incident, Record event) {
        return new LogLine(event, incident, Optional.empty());
    }

    /// Returns a copy that belongs to a series.
    public LogLine limited(String key, int linesMax) {
        return limited(key, linesMax, "");
    }

    /// The same for a series that concerns several services.
    public LogLine limited(String key, int linesMax, String service) {
        return new LogLine(event, warning, Optional.of(new Series(key, linesMax, service)));
    }

    /// Returns `Event Key=value …`. The values are JSON, so none has a line break.
    public String text() {
        return text(UnaryOperator.identity());
    }

    /// The same with fields that are first made `readable`.
    String text(UnaryOperator<Json> readable) {
        StringBuilder text = new StringBuilder(event.getClass().getSimpleName());
        readable.apply(RecordCodec.toJson(event, JsonView.LOG)).asObj().members().forEach(
                (key, value) -> text.append(' ').append(key).append('=').append(value.text()));
        return text.toString();
    }
}
