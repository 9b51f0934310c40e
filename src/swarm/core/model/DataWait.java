package swarm.core.model;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How long a slot waits for a lost node, as the service label [#LABEL] sets it.
/// `text` is the form in which the user wrote it.
public record DataWait(String text, long ms) {
    /// The name of the label.
    public static final String LABEL = "swarm.data-wait";

    /// Long enough for a host to reboot.
    private static final DataWait LOCAL = new DataWait("2m", 120_000);
    /// Long enough for a switch or a daemon to restart, while the old task goes on writing.
    private static final DataWait SHARED = new DataWait("30s", 30_000);
    public static final DataWait FOREVER = new DataWait("forever", Long.MAX_VALUE);
    /// One number with its unit. (Go's time.ParseDuration)
    private static final String PART =
            "(\\d{1,12}(?:\\.\\d{0,12})?|\\.\\d{1,12})(ns|us|µs|ms|s|m|h)";

    /// Returns the wait of a service. Earlier releases stored any value; an invalid one is ignored.
    public static DataWait of(ServiceSpec spec, Storage storage) {
        return Optional.ofNullable(spec.labels().get(LABEL)).flatMap(DataWait::parse)
                .orElse(storage == Storage.SHARED ? SHARED : LOCAL);
    }

    /// Parses a duration such as `1m30s`, or `forever`. Empty if the text is neither.
    public static Optional<DataWait> parse(String text) {
        if (!text.matches("0|(" + PART + "){1,7}")) {
            return Optional.of(FOREVER).filter(forever -> forever.text.equals(text));
        }
        BigDecimal ms = BigDecimal.ZERO;
        for (Matcher part = Pattern.compile(PART).matcher(text); part.find(); ) {
            ms = ms.add(new BigDecimal(part.group(1)).multiply(unitMs(part.group(2))));
        }
        return Optional.of(
                new DataWait(text, ms.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue()));
    }

    /// Returns whether the wait has no end.
    public boolean forever() {
        return ms == Long.MAX_VALUE;
    }

    /// Returns when the wait ends, for messages.
    public String until() {
        return (forever() ? "only" : "after " + text + ", or")
                + " if the node is drained or removed (label " + LABEL + ")";
    }

    private static BigDecimal unitMs(String unit) {
        return new BigDecimal(switch (unit) {
            case "h" -> "3600000";
            case "m" -> "60000";
            case "s" -> "1000";
            case "ms" -> "1";
            case "ns" -> "0.000001";
            case String _ -> "0.001";
        });
    }
}
