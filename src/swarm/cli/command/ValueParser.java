package swarm.cli.command;

import static swarm.cli.command.Flag.field;
import static swarm.cli.command.ValueType.BYTES;
import static swarm.cli.command.ValueType.LOWER;
import static swarm.cli.command.ValueType.OCTAL;
import static swarm.cli.command.ValueType.PATH;
import static swarm.cli.command.ValueType.PEM;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import swarm.core.model.ImageReference;
import swarm.core.model.IpAddress;
import swarm.core.model.Units;
import swarm.json.Json;

/// Converts the values of flags to the JSON of the request. Rejects only what cannot be encoded;
/// the daemon validates the rest.
///
/// Some values have fields of their own, `type=bind,source=/here,target=/there`. Their names are
/// defined like flags, with types and rules.
public final class ValueParser {
    private static final List<Flag> MOUNT_FIELDS = List.of(
            field("type", LOWER).sets("Type"),
            field("source", PATH).sets("Source"),
            field("src", PATH).sets("Source"),
            field("target", STRING).sets("Target"),
            field("dst", STRING).sets("Target"),
            field("destination", STRING).sets("Target"),
            field("readonly", SWITCH).sets("ReadOnly"),
            field("ro", SWITCH).sets("ReadOnly"),
            field("consistency", LOWER).sets("Consistency"),
            field("bind-create-src", SWITCH).sets("BindOptions.CreateMountpoint"),
            field("bind-recursive", STRING).sets("Recursive"),
            field("bind-propagation", LOWER).sets("BindOptions.Propagation"),
            field("bind-nonrecursive", SWITCH).sets("BindOptions.NonRecursive"),
            field("volume-nocopy", SWITCH).sets("VolumeOptions.NoCopy"),
            field("volume-subpath", STRING).sets("VolumeOptions.Subpath"),
            field("volume-label", STRING).putsKey("VolumeOptions.Labels"),
            field("volume-driver", STRING).sets("VolumeOptions.DriverConfig.Name"),
            field("volume-opt", STRING).putsKey("VolumeOptions.DriverConfig.Options"),
            field("tmpfs-size", BYTES).sets("TmpfsOptions.SizeBytes"),
            field("tmpfs-mode", OCTAL).sets("TmpfsOptions.Mode"));
    private static final List<Flag> EXTERNAL_CA_FIELDS = List.of(
            field("protocol", STRING).sets("Protocol"),
            field("url", STRING).sets("URL"),
            field("cacert", PEM).sets("CACert"));
    private static final List<Flag> PREF_FIELDS = List.of(
            field("spread", STRING).sets("Spread.SpreadDescriptor"));
    private static final List<Flag> FILE_FIELDS = List.of(
            field("target", STRING).sets("File.Name"),
            field("uid", STRING).sets("File.UID"),
            field("gid", STRING).sets("File.GID"),
            field("mode", OCTAL).sets("File.Mode"));
    private static final long FILE_MODE = 0444;
    private static final String UNQUOTED_COMMA = ",(?=([^\"]*\"[^\"]*\")*[^\"]*$)";
    private static final String LIMITS = "(core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile"
            + "|nproc|rss|rtprio|rttime|sigpending|stack)=(-1|\\d{1,18})(:(-1|\\d{1,18}))?";

    private ValueParser() {
    }

    public static Json read(ValueType type, String text, Environment environment)
            throws CommandException {
        return switch (type) {
            case STRING, LIST -> new Json.Str(text);
            case SWITCH -> new Json.Bool(bool(text));
            case UINT -> number(formed(text, "\\d{1,18}", "a whole number, 0 or more"));
            case INT -> number(formed(text, "-?\\d{1,18}", "a number such as 3"));
            case FLOAT -> number(formed(text, "\\d{0,9}\\.?\\d{1,9}", "a number such as 0.5"));
            case OCTAL -> Json.Num.of(
                    Long.parseLong(formed(text, "[0-7]{1,5}", "a mode such as 0755"), 8));
            case DURATION -> Json.Num.of(nanos(text));
            case BYTES -> Json.Num.of(bytes(text));
            case DECIMAL -> cpus(text);
            case COMMAND -> Json.arr(words(text));
            case SHELL -> Json.arr(text.isEmpty() ? List.of() : List.of("CMD-SHELL", text));
            case LOWER -> new Json.Str(text.toLowerCase(Locale.ROOT));
            case CAP -> capability(text.strip().toUpperCase(Locale.ROOT));
            case IP -> address(text.strip());
            case DOMAIN ->
                new Json.Str(formed(text, "\\.|[\\w.-]+", "a domain such as example.org")
                        .replaceFirst("(?<=.)\\.$", ""));
            case ULIMIT -> ulimit(text);
            case RESOURCE -> resource(formed(text, "[^=]+=\\d{1,18}", "a resource like gpu=2"));
            case DRIVER -> Json.obj().with("Name", text);
            case HOST -> new Json.Str(formed(text, "[^:=]+[:=].+", "a host such as name:10.0.0.1")
                    .replaceFirst("^([^:=]+)[:=]\\[?(.*?)]?$", "$2 $1"));
            case ENV -> new Json.Str(env(text, environment));
            case PEM -> new Json.Str(Text.file(text, environment));
            case EXTERNAL_CA -> fields(Json.obj(), EXTERNAL_CA_FIELDS, text, environment);
            case ENV_FILE -> envFile(text, environment);
            case NETWORK -> NetworkFlags.read(text, environment);
            case FILTER -> new Json.Str(pair(text)[0].strip().toLowerCase(Locale.ROOT) + "="
                    + pair(text)[1].strip());
            case KEY -> new Json.Str(text.split("=", 2)[0]);
            case PATH -> new Json.Str(source(text, environment));
            case IMAGE -> new Json.Str(image(text));
            case MOUNT -> mount(text, environment);
            case PORT -> Ports.read(text, environment);
            case PREF -> fields(Json.obj(), PREF_FIELDS, text, environment);
            case SECRET -> reference("SecretName", text, environment);
            case CONFIG -> reference("ConfigName", text, environment);
        };
    }

    /// Parses `NAME` or `source=NAME,target=FILE,uid=1,gid=1,mode=0400`. The name is stored in
    /// `member`. The result has no id yet.
    private static Json reference(String member, String text, Environment environment)
            throws CommandException {
        List<Flag> table = Flag.concat(FILE_FIELDS, field("source", STRING).sets(member),
                field("src", STRING).sets(member));
        Json.Obj file = Json.obj().with("UID", "0").with("GID", "0").with("Mode", FILE_MODE);
        Json.Obj reference = fields(Json.obj().with("File", file), table,
                text.contains("=") ? text : "source=" + text, environment);
        return reference.obj("File").find("Name").isPresent() ? reference
                : SpecPatch.put(reference, "File.Name", new Json.Str(reference.str(member)));
    }

    /// The value of `bind-recursive` chooses one of three fields.
    private static Json mount(String text, Environment environment) throws CommandException {
        Json.Obj given = fields(Json.obj().with("Type", "volume"), MOUNT_FIELDS, text, environment);
        Json.Obj mount = given.without("Recursive");
        Json set = new Json.Bool(true);
        return switch (given.str("Recursive")) {
            case "", "enabled" -> mount;
            case "disabled" -> SpecPatch.put(mount, "BindOptions.NonRecursive", set);
            case "writable" -> SpecPatch.put(mount, "BindOptions.ReadOnlyNonRecursive", set);
            case "readonly" -> SpecPatch.put(mount, "BindOptions.ReadOnlyForceRecursive", set);
            default -> throw CommandException.of("invalid value of bind-recursive; use enabled, "
                    + "disabled, writable or readonly");
        };
    }

    /// Returns a mount's source. One that begins with a dot is relative to the working directory.
    private static String source(String text, Environment environment) throws CommandException {
        if (!text.startsWith(".")) {
            return text;
        }
        String directory = Text.intact(environment.env("PWD"));
        if (directory.isEmpty()) {
            throw CommandException.of("the variable PWD is not set; give an absolute path");
        }
        ArrayList<String> names = new ArrayList<>();
        for (String name : (directory + "/" + text).split("/")) {
            if (name.equals("..") && !names.isEmpty()) {
                names.removeLast();
            } else if (!name.matches("\\.{0,2}")) {
                names.add(name);
            }
        }
        return "/" + String.join("/", names);
    }

    /// Parses `name=value,…` into an object. A switch needs no value.
    static Json.Obj fields(Json.Obj object, List<Flag> table, String text, Environment environment)
            throws CommandException {
        Json.Obj filled = object;
        for (String field : text.split(UNQUOTED_COMMA)) {
            String[] parts = field.replaceAll("^\"|\"$", "").replace("\"\"", "\"").split("=", 2);
            Flag flag = Flag.find(table, parts[0].toLowerCase(Locale.ROOT), false);
            boolean alone = parts.length < 2 && flag != Flag.NONE && flag.isSwitch();
            if (parts.length < 2 && !alone) {
                throw CommandException.of("invalid field '" + field
                        + "' must be a key=value pair");
            }
            if (flag == Flag.NONE) {
                throw CommandException.of("unexpected key '" + parts[0] + "' in '" + field + "'");
            }
            filled = SpecPatch.apply(filled, flag.rule(),
                    List.of(read(flag.type(), alone ? "true" : parts[1], environment)));
        }
        return filled;
    }

    static boolean bool(String text) throws CommandException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default -> throw CommandException.of("\"" + text + "\" is neither true nor false");
        };
    }

    private static Json number(String text) {
        return new Json.Num(new BigDecimal(text).toPlainString());
    }

    /// Returns the text if it has this form. Throws an exception otherwise.
    static String formed(String text, String form, String example) throws CommandException {
        if (!text.matches(form)) {
            throw CommandException.of("\"" + text + "\" is not " + example);
        }
        return text;
    }

    /// Parses a duration in Go's format, such as `1h30m`.
    public static long nanos(String text) throws CommandException {
        return Units.nanos(text).orElseThrow(
                () -> CommandException.of("invalid duration \"" + text + "\" (example: 1m30s)"));
    }

    /// Parses a number of CPUs. Returns billionths.
    private static Json cpus(String text) throws CommandException {
        try {
            return Json.Num.of(
                    Units.decimal(text).orElseThrow().movePointRight(9).longValueExact());
        } catch (ArithmeticException | NoSuchElementException wrong) {
            throw CommandException.of("invalid number of CPUs \"" + text + "\" (example: 0.5)");
        }
    }

    private static long bytes(String text) throws CommandException {
        return Units.bytes(text).orElseThrow(
                () -> CommandException.of("invalid size \"" + text + "\" (example: 64m)"));
    }

    /// Splits `name=value` at the first `=`.
    public static String[] pair(String text) throws CommandException {
        return formed(text, "(?s).*=.*", "of the form NAME=VALUE").split("=", 2);
    }

    /// Returns `NAME=value`. A name without a value gets the value of this process's
    /// variable, if there is one.
    static String env(String text, Environment environment) throws CommandException {
        formed(text, "(?s)[^=].*", "a variable such as NAME=value");
        String here = text.contains("=") ? "" : Text.intact(environment.env(text));
        return here.isEmpty() ? text : text + "=" + here;
    }

    private static Json capability(String name) {
        return new Json.Str(name.matches("ALL|RESET|CAP_.*") ? name : "CAP_" + name);
    }

    /// Checks an IP address, which may not name an interface after `%`, and returns it unchanged.
    private static Json address(String text) throws CommandException {
        if (IpAddress.parse(text).isEmpty() || text.contains("%")) {
            throw CommandException.of("\"" + text + "\" is not an address such as 10.0.0.1");
        }
        return new Json.Str(text);
    }

    /// Parses `name=soft[:hard]`. -1 means unlimited.
    private static Json ulimit(String text) throws CommandException {
        String[] limits = pair(formed(text, LIMITS, "a limit such as nofile=1024:2048"))[1]
                .split(":");
        long soft = Long.parseLong(limits[0]);
        long hard = Long.parseLong(limits[limits.length - 1]);
        if (hard != -1 && (soft == -1 || soft > hard)) {
            throw CommandException.of("the soft limit exceeds the hard limit");
        }
        return Json.obj().with("Name", pair(text)[0]).with("Hard", hard).with("Soft", soft);
    }

    private static Json resource(String text) throws CommandException {
        String[] resource = pair(text);
        return Json.obj().with("DiscreteResourceSpec", Json.obj().with("Kind", resource[0])
                .with("Value", Long.parseLong(resource[1])));
    }

    /// Adds the tag `latest` if there is no tag or digest. An image's id needs none.
    private static String image(String text) throws CommandException {
        if (!Text.pasted(text).equals(text)) {
            throw CommandException.of("\"" + text + "\" is not a valid repository/tag: it has "
                    + "whitespace or an invisible character; a command follows the image as "
                    + "separate arguments");
        }
        return text.matches("|[0-9a-f]{64}") ? text : ImageReference.withDefaultTag(text);
    }

    /// Splits words like a shell, with quotes and backslashes.
    public static List<String> words(String text) throws CommandException {
        ArrayList<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean begun = false;
        char quote = 0;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (quote == 0 && Character.isWhitespace(c)) {
                if (begun) {
                    words.add(word.toString());
                }
                word.setLength(0);
                begun = false;
                continue;
            }
            begun = true;
            if (c == '\\' && quote != '\'' && at + 1 < text.length()) {
                word.append(text.charAt(++at));
            } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
                quote = quote == 0 ? c : 0;
            } else {
                word.append(c);
            }
        }
        if (quote != 0) {
            throw CommandException.of("unterminated quote");
        }
        if (begun) {
            words.add(word.toString());
        }
        return words;
    }

    /// Reads the file of `--env-file`: one `NAME=value` per line. `#` starts a comment. The value
    /// is the rest of the line, with its quotes and spaces. A name without a value is left out
    /// unless this process has the variable. (Docker CLI, pkg/kvfile)
    private static Json envFile(String path, Environment environment) throws CommandException {
        ArrayList<Json> variables = new ArrayList<>();
        List<String> lines = Text.lines(path, environment);
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at).replaceFirst("^[\\s\\p{Z}\\p{Cf}]+", "");
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String name = line.split("=", 2)[0];
            if (name.isEmpty() || !Text.pasted(name).equals(name)) {
                throw CommandException.of("cannot read " + path + ": line " + (at + 1) + " has "
                        + (name.isEmpty() ? "no name" : "whitespace or an invisible character in "
                        + "the name \"" + name + "\"") + "; write NAME=value");
            }
            String variable = env(line, environment);
            if (variable.contains("=")) {
                variables.add(new Json.Str(variable));
            }
        }
        return new Json.Arr(variables);
    }
}
