package swarm.cli;

import static swarm.cli.Flag.field;
import static swarm.cli.ValueType.LOWER;
import static swarm.cli.ValueType.UINT;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.json.Json;

/// Parses the value of `--publish`: `8080:80/udp`, the ranges `8080-8082:80-82`, or
/// `published=8080,target=80,protocol=udp,mode=host`.
final class Ports {
    private static final List<Flag> FIELDS = List.of(
            field("published", UINT).sets("PublishedPort"),
            field("target", UINT).sets("TargetPort"),
            field("protocol", LOWER).sets("Protocol"),
            field("mode", LOWER).sets("PublishMode"));
    private static final Pattern SHORT = Pattern.compile(
            "((?<published>\\d{0,5})(-(?<lastPublished>\\d{1,5}))?:)?"
            + "(?<target>\\d{1,5})(-(?<lastTarget>\\d{1,5}))?(/(?<protocol>tcp|udp|sctp))?");

    private Ports() {
    }

    /// Returns one port, or a list of them.
    static Json read(String text, Environment environment) throws CommandException {
        Json.Obj port = Json.obj().with("Protocol", "tcp").with("PublishMode", "ingress");
        if (text.contains("=")) {
            port = ValueParser.fields(port, FIELDS, text, environment);
            if (port.num("TargetPort") == 0) {
                throw CommandException.of("the port has no target (example: target=80)");
            }
            return port;
        }
        Matcher parts = SHORT.matcher(ValueParser.formed(text.toLowerCase(Locale.ROOT),
                SHORT.pattern(), "a port such as 8080:80/tcp"));
        parts.matches();
        long published = number(parts, "published", 0);
        long target = number(parts, "target", 0);
        long targets = number(parts, "lastTarget", target) - target;
        long count = parts.group("lastPublished") == null ? targets
                : number(parts, "lastPublished", 0) - published;
        if (count < 0 || targets != 0 && targets != count
                || published > 0 && targets > 0 && parts.group("lastPublished") == null) {
            throw CommandException.of("the two ranges of \"" + text + "\" differ in length");
        }
        port = parts.group("protocol") == null ? port : port.with("Protocol",
                parts.group("protocol"));
        ArrayList<Json> ports = new ArrayList<>();
        for (long i = 0; i <= count; i++) {
            Json.Obj one = port.with("TargetPort", target + Math.min(i, targets));
            ports.add(published == 0 ? one : one.with("PublishedPort", published + i));
        }
        return new Json.Arr(ports);
    }

    private static long number(Matcher parts, String name, long otherwise) {
        String digits = parts.group(name);
        return digits == null || digits.isEmpty() ? otherwise : Long.parseLong(digits);
    }
}
