package swarm.cli.command;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import swarm.json.Json;
import swarm.json.Template;
import swarm.json.TemplateException;

/// Formats values for people, and expands templates with them.
public final class HumanFormat {
    /// Fields of objects that may be absent.
    private static final List<String> OPTIONAL = List.of("Description", "Endpoint", "JobStatus",
            "ManagerStatus", "PreviousSpec", "ServiceStatus", "UpdateStatus");

    private HumanFormat() {
    }

    /// Expands a template for a row of a list. Every field must exist.
    static String row(String template, Json.Obj row) throws CommandException {
        try {
            return Template.expand(template, row);
        } catch (TemplateException templateException) {
            throw CommandException.of(templateException.getMessage());
        }
    }

    /// Expands a template for an object. The template may call `nano`
    /// (billionths), `size` and `ago`.
    public static String object(String template, Json.Obj object, Instant now)
            throws CommandException {
        TreeMap<String, UnaryOperator<Json>> functions = new TreeMap<>();
        functions.put("nano", value -> new Json.Str(plain(BigDecimal.valueOf(value.asNum(), 9))));
        functions.put("size", value -> new Json.Str(size(BigDecimal.valueOf(value.asNum()), 0)));
        functions.put("ago", value -> new Json.Str(ago(now, value.asStr())));
        try {
            return Template.expand(template, object, OPTIONAL, functions);
        } catch (TemplateException templateException) {
            throw CommandException.of(templateException.getMessage());
        }
    }

    public static String capital(String text) {
        return text.isEmpty() ? text
                : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    private static String plain(BigDecimal value) {
        return value.stripTrailingZeros().toPlainString();
    }

    /// Formats a size with four digits. `power` is the unit of `value` as a power of 1024; larger
    /// values get a larger unit.
    private static String size(BigDecimal value, int power) {
        return value.longValue() >= 1024 ? size(value.divide(BigDecimal.valueOf(1024)), power + 1)
                : plain(value.round(new MathContext(4)))
                        + List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB").get(power);
    }

    /// Returns the time between `then` and `now` in the largest suitable unit, in Docker's words.
    /// Empty if `then` is empty.
    public static String ago(Instant now, String then) {
        if (then.isEmpty()) {
            return "";
        }
        long seconds = Math.max(0, Instant.parse(then).until(now).toSeconds());
        long hours = (seconds + 1_800) / 3_600;
        return (seconds < 1 ? "less than a second"
                : seconds < 2 ? "1 second"
                : seconds < 60 ? seconds + " seconds"
                : seconds < 120 ? "about a minute"
                : seconds < 3_600 ? seconds / 60 + " minutes"
                : hours < 2 ? "about an hour"
                : hours < 48 ? hours + " hours"
                : hours < 24 * 14 ? hours / 24 + " days"
                : hours < 24 * 60 ? hours / 24 / 7 + " weeks"
                : hours < 24 * 365 * 2 ? hours / 24 / 30 + " months"
                : hours / 24 / 365 + " years") + " ago";
    }
}
