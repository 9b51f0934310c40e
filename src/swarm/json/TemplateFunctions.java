package swarm.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The functions of templates: Go's own, those of Docker's client, and
/// swarmkit's `join` of strings.
///
/// Departs: values that Go would print as `%!d(string=x)` are rejected.
final class TemplateFunctions {
    private static final List<String> UNARY =
            List.of("json", "len", "lower", "not", "title", "upper");
    private static final List<String> BINARY = List.of("ge", "gt", "le", "lt", "split");
    private static final List<String> UP_TO_THREE =
            List.of("and", "html", "index", "or", "print", "printf", "println", "slice",
                    "urlquery");
    private static final List<String> VARIADIC = List.of("eq", "join", "ne");
    /// Flags, width and precision, verb.
    private static final Pattern VERB =
            Pattern.compile("%([-+# 0]{0,5})(\\d{0,3}(?:\\.\\d{0,3})?)([a-zA-Z%])");
    private static final Pattern FIRST_LETTER = Pattern.compile("(?<!\\S)\\S");
    /// The length of the largest number that `%f` prints.
    private static final int DOUBLE_DIGITS = 317;

    /// A key or index, and its value.
    record Pair(Json key, Json value) { }

    private TemplateFunctions() {
    }

    static boolean known(String name) {
        return takes(name, 1) || takes(name, 2);
    }

    private static boolean takes(String name, int count) {
        return count == 1 && UNARY.contains(name) || count == 2 && BINARY.contains(name)
                || count >= 1 && UP_TO_THREE.contains(name)
                || count >= 2 && VARIADIC.contains(name);
    }

    /// Pays for a call before it is made: for the operands that it reads, and for the most by which
    /// its result can be larger than they are.
    private static void pay(String name, List<Json> of, TemplateBudget budget)
            throws TemplateException {
        List<Json> read = switch (name) {
            case "and", "len", "not", "or" -> List.of();
            case "index" -> of.subList(1, of.size());
            default -> of;
        };
        for (Json operand : read) {
            budget.spend(TemplateBudget.size(operand));
        }
        Json first = of.getFirst();
        switch (name) {
            case "join" -> budget.spend(first instanceof Json.Arr arr
                    ? (long) arr.items().size() * shown(of.getLast()).length()
                    : (long) of.size() * shown(first).length());
            case "eq", "ne" -> budget.spend((of.size() - 2) * TemplateBudget.size(first));
            case "len" -> budget.spend(first.asStr().length());
            case "printf" -> payForVerbs(of, budget);
            case "urlquery" -> budget.spend(2L * GoString.bytes(printed(of)).length);
            case "split" -> {
                String text = shown(first);
                String separator = shown(of.getLast());
                // A search may compare the whole separator at each place of the text, and of the
                // separator itself. A comparison costs about a quarter of a character.
                budget.spend((long) (text.length() + separator.length()) * separator.length() / 4);
                for (int at = 0; at >= 0 && at < text.length(); ) {
                    budget.spend(TemplateBudget.STEP);
                    at = text.indexOf(separator, at + 1);
                }
            }
            default -> budget.spend(0);
        }
    }

    private static void payForVerbs(List<Json> of, TemplateBudget budget) throws TemplateException {
        Iterator<Json> values = of.listIterator(1);
        for (Matcher verb = VERB.matcher(shown(of.getFirst())); verb.find(); ) {
            boolean takesValue = !verb.group(3).equals("%") && values.hasNext();
            Json value = takesValue ? values.next() : Json.NULL;
            budget.spend(switch (verb.group(3)) {
                case "f" -> DOUBLE_DIGITS;
                case "q", "x", "X" -> 2L * length(value);
                default -> 0;
            });
            for (String width : verb.group(2).split("\\.")) {
                budget.spend(Integer.parseInt("0" + width));
            }
        }
    }

    static Json call(String name, List<Json> of, TemplateBudget budget) throws TemplateException {
        if (!takes(name, of.size())) {
            throw new TemplateException(name + " does not take " + of.size() + " values");
        }
        pay(name, of, budget);
        Json first = of.getFirst();
        Json last = of.getLast();
        List<Json> rest = of.subList(1, of.size());
        return switch (name) {
            case "and", "or" -> last;
            case "eq" -> new Json.Bool(equalsAny(first, rest));
            case "ge" -> new Json.Bool(compared(first, last) >= 0);
            case "gt" -> new Json.Bool(compared(first, last) > 0);
            case "html" -> new Json.Str(html(printed(of)));
            case "index" -> index(first, rest);
            case "join" -> new Json.Str(first instanceof Json.Arr arr
                    ? joined(arr.items(), shown(last)) : joined(rest, shown(first)));
            case "json" -> new Json.Str(first.text());
            case "le" -> new Json.Bool(compared(first, last) <= 0);
            case "len" -> Json.Num.of(length(first));
            case "lower" -> inCase(shown(first), false);
            case "lt" -> new Json.Bool(compared(first, last) < 0);
            case "ne" -> new Json.Bool(!equalsAny(first, rest));
            case "not" -> new Json.Bool(first.isEmpty());
            case "print" -> new Json.Str(printed(of));
            case "printf" -> new Json.Str(printf(shown(first), rest));
            case "println" -> new Json.Str(joined(of, " ") + "\n");
            case "slice" -> slice(first, rest);
            case "split" -> Json.arr(
                    List.of(shown(first).split(Pattern.quote(shown(last)), -1)));
            case "title" -> new Json.Str(FIRST_LETTER.matcher(shown(first)).replaceAll(
                    letter -> Matcher.quoteReplacement(inCase(letter.group(), true).value())));
            case "urlquery" -> new Json.Str(GoString.queryEscaped(printed(of)));
            default -> inCase(shown(first), true);
        };
    }

    /// Changes the case letter by letter, as Go does. `String.toUpperCase` makes two letters of
    /// `ß`, and copies the whole text each time.
    private static Json.Str inCase(String text, boolean upper) {
        StringBuilder out = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            int c = text.codePointAt(at);
            out.appendCodePoint(upper ? Character.toUpperCase(c) : Character.toLowerCase(c));
        }
        return new Json.Str(out.toString());
    }

    /// Returns a value as printed by Go: text unquoted, `map[a:1]`, `[a b]`.
    static String shown(Json value) {
        return switch (value) {
            case Json.Obj obj -> {
                ArrayList<String> shown = new ArrayList<>();
                pairs(obj).forEach(of -> shown.add(of.key().asStr() + ":" + shown(of.value())));
                yield "map[" + String.join(" ", shown) + "]";
            }
            case Json.Arr arr -> "[" + joined(arr.items(), " ") + "]";
            case Json.Null _ -> "";
            case Json.Str str -> str.value();
            case Json.Num _, Json.Bool _ -> value.text();
        };
    }

    /// Returns the members of an object, sorted by key, or the items of a list.
    static List<Pair> pairs(Json value) {
        ArrayList<Pair> pairs = new ArrayList<>();
        new TreeMap<>(value.asObj().members()).forEach(
                (key, of) -> pairs.add(new Pair(new Json.Str(key), of)));
        value.asArr().forEach(item -> pairs.add(new Pair(Json.Num.of(pairs.size()), item)));
        return pairs;
    }

    private static String joined(List<Json> items, String between) {
        return String.join(between, items.stream().map(TemplateFunctions::shown).toList());
    }

    /// Joins values as Go's `print` does: with a blank between two values if neither is text.
    private static String printed(List<Json> of) {
        StringBuilder out = new StringBuilder(shown(of.getFirst()));
        for (int at = 1; at < of.size(); at++) {
            boolean text = of.get(at) instanceof Json.Str || of.get(at - 1) instanceof Json.Str;
            out.append(text ? "" : " ").append(shown(of.get(at)));
        }
        return out.toString();
    }

    private static String html(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
                .replace("\"", "&#34;").replace("'", "&#39;").replace('\0', '\ufffd');
    }

    private static int length(Json value) {
        return GoString.bytes(value.asStr()).length + value.asArr().size()
                + value.asObj().members().size();
    }

    private static Json slice(Json of, List<Json> bounds) throws TemplateException {
        int to = bounds.size() < 2 ? length(of) : whole(bounds.getLast(), length(of));
        int from = bounds.isEmpty() ? 0 : whole(bounds.getFirst(), to);
        return of instanceof Json.Arr arr ? new Json.Arr(arr.items().subList(from, to))
                : new Json.Str(
                        GoString.of(Arrays.copyOfRange(GoString.bytes(of.asStr()), from, to)));
    }

    /// Returns the value at an index or key. A missing key of a map is empty, a missing
    /// index of a list is rejected.
    private static Json index(Json of, List<Json> keys) throws TemplateException {
        Json value = of;
        for (Json key : keys) {
            value = value instanceof Json.Arr arr
                    ? arr.items().get(whole(key, arr.items().size() - 1))
                    : value.asObj().find(shown(key)).orElse(Json.NULL);
        }
        return value;
    }

    private static int whole(Json value, int most) throws TemplateException {
        if (!(value instanceof Json.Num) || value.asNum() < 0 || value.asNum() > most) {
            throw new TemplateException("index " + value.text() + " out of range 0.." + most);
        }
        return (int) value.asNum();
    }

    private static boolean equalsAny(Json first, List<Json> others) throws TemplateException {
        boolean equal = false;
        for (Json other : others) {
            equal |= compared(first, other) == 0;
        }
        return equal;
    }

    /// Compares two values of the same type. An absent value counts as an empty text.
    private static int compared(Json a, Json b) throws TemplateException {
        if (a.getClass() != b.getClass() && a != Json.NULL && b != Json.NULL) {
            throw new TemplateException("cannot compare " + a.text() + " with " + b.text());
        }
        try {
            return a instanceof Json.Num && b instanceof Json.Num
                    ? new BigDecimal(a.text()).compareTo(new BigDecimal(b.text()))
                    : shown(a).compareTo(shown(b));
        } catch (NumberFormatException huge) {
            throw new TemplateException("cannot compare " + a.text() + " with " + b.text());
        }
    }

    private static String printf(String format, List<Json> values) throws TemplateException {
        Matcher verb = VERB.matcher(format);
        long wanted = verb.results().filter(found -> !found.group(3).equals("%")).count();
        if (wanted != values.size()) {
            throw new TemplateException("printf \"" + format + "\" wants " + wanted
                    + " values, not " + values.size());
        }
        StringBuilder out = new StringBuilder();
        Iterator<Json> rest = values.iterator();
        verb.reset();
        while (verb.find()) {
            verb.appendReplacement(out, Matcher.quoteReplacement(verb.group(3).equals("%") ? "%"
                    : formatted(verb.group(1), verb.group(2), verb.group(3), rest.next())));
        }
        return verb.appendTail(out).toString();
    }

    /// Formats one value. Java's formats differ from Go's in that they do not pad text with zeros.
    private static String formatted(String flags, String width, String verb, Json value)
            throws TemplateException {
        boolean isPlainHex = verb.equalsIgnoreCase("x") && flags.isEmpty() && width.isEmpty();
        if (isPlainHex && value instanceof Json.Str(String string)) {
            HexFormat hex = verb.equals("x") ? HexFormat.of() : HexFormat.of().withUpperCase();
            return hex.formatHex(GoString.bytes(string));
        }
        boolean text = "svqt".contains(verb);
        String how = "%" + (text ? flags.replace("0", "") : flags) + width + (text ? "s" : verb);
        try {
            String shown = String.format(Locale.ROOT, how, switch (verb) {
                case "q" -> GoString.quoted(shown(value));
                case "d", "x", "X" -> new BigInteger(value.text());
                case "f" -> Double.valueOf(value.text());
                default -> shown(value);
            });
            String bare = shown.stripLeading();
            return text && flags.contains("0") ? "0".repeat(shown.length() - bare.length()) + bare
                    : shown;
        } catch (IllegalArgumentException wrong) {
            throw new TemplateException("printf has no %" + flags + width + verb + " for "
                    + value.text());
        }
    }
}
