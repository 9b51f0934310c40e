package swarm.core.model;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the durations and sizes that users write in flags and labels. Each method returns empty
/// for a text of another form.
public final class Units {
    public static final long NANOS_PER_MS = 1_000_000;

    /// One number of a duration, with its unit. (Go's time.ParseDuration)
    private static final Pattern DURATION_PART =
            Pattern.compile("\\G(\\d{1,12}(?:\\.\\d{0,12})?|\\.\\d{1,12})(ns|us|µs|ms|s|m|h)");
    private static final Pattern SIZE = Pattern.compile("(.*?)(?:([kmgtp])i?)?b?");
    /// Each is 1024 times the one before.
    private static final String SIZE_UNITS = "kmgtp";
    /// Longer numbers, and larger exponents, take minutes to expand.
    private static final int NUMBER_LENGTH_MAX = 100;
    private static final String LARGE_EXPONENT = ".*[eE].{4,}";

    private Units() { }

    /// Parses a duration such as `1h30m`. One that is too long gives the largest number.
    public static Optional<Long> nanos(String text) {
        Matcher part = DURATION_PART.matcher(text);
        double sum = 0;
        int end = 0;
        while (part.find()) {
            sum += Double.parseDouble(part.group(1)) * nanosPer(part.group(2));
            end = part.end();
        }
        boolean wasReadWhole = end > 0 && end == text.length();
        return wasReadWhole || text.equals("0") ? Optional.of(Math.round(sum)) : Optional.empty();
    }

    /// Parses a size such as `10m`, `1.5GiB` or `4096`.
    public static Optional<Long> bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = Optional.ofNullable(size.group(2)).map(SIZE_UNITS::indexOf).orElse(-1) + 1;
        BigDecimal unit = BigDecimal.valueOf(1L << 10 * power);
        return decimal(size.group(1).strip()).map(number -> number.multiply(unit).toBigInteger())
                .filter(bytes -> bytes.bitLength() < Long.SIZE).map(Number::longValue);
    }

    /// Parses a number such as `0.5` or `1e3`.
    public static Optional<BigDecimal> decimal(String text) {
        if (text.length() > NUMBER_LENGTH_MAX || text.matches(LARGE_EXPONENT)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BigDecimal(text));
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
    }

    private static double nanosPer(String unit) {
        return switch (unit) {
            case "h" -> 3_600e9;
            case "m" -> 60e9;
            case "s" -> 1e9;
            case "ms" -> 1e6;
            case "ns" -> 1;
            case String _ -> 1e3;
        };
    }
}
