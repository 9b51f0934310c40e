package swarm.json;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Writes a value as text, compact or indented.
///
/// Strings are escaped as by Go's encoder: quotes, backslashes and control characters, and also
/// U+2028 and U+2029, which end a line in JavaScript. Half of a surrogate pair cannot be encoded in
/// UTF-8 and is written as U+FFFD.
///
/// Departs: Go's encoder escapes `<`, `>` and `&` by default. Docker's daemon turns this off,
/// `docker inspect` does not. So they are escaped in indented text only.
final class JsonWriter {
    /// Most objects fit, so the buffer need not grow in five steps.
    private static final int USUAL_LENGTH = 512;
    private static final String INDENT = "    ";
    /// Characters that are escaped by a letter, and their letters.
    private static final String NAMED = "\"\\\b\f\n\r\t";
    private static final String NAMES = "\"\\bfnrt";

    private final StringBuilder out = new StringBuilder(USUAL_LENGTH);
    private final PlainRun plain = new PlainRun();
    private final boolean indented;

    JsonWriter(boolean indented) {
        this.indented = indented;
    }

    String write(Json json) {
        value(json, indented ? "\n" : "");
        return out.toString();
    }

    /// Writes a value. `line` is a line end followed by the indentation of this value.
    private void value(Json json, String line) {
        switch (json) {
            case Json.Obj(SequencedMap<String, Json> members) -> {
                char before = '{';
                for (Map.Entry<String, Json> member : members.entrySet()) {
                    next(before, line);
                    string(member.getKey());
                    out.append(indented ? ": " : ":");
                    value(member.getValue(), inside(line));
                    before = ',';
                }
                out.append(members.isEmpty() ? "{" : line).append('}');
            }
            case Json.Arr(List<Json> items) -> {
                char before = '[';
                for (Json item : items) {
                    next(before, line);
                    value(item, inside(line));
                    before = ',';
                }
                out.append(items.isEmpty() ? "[" : line).append(']');
            }
            case Json.Str(String value) -> string(value);
            case Json.Num(String spelling) -> out.append(spelling);
            case Json.Bool(boolean value) -> out.append(value);
            case Json.Null _ -> out.append("null");
        }
    }

    /// Writes the bracket or comma before a member or an item.
    private void next(char before, String line) {
        out.append(before);
        if (indented) {
            out.append(line).append(INDENT);
        }
    }

    private String inside(String line) {
        return indented ? line + INDENT : line;
    }

    private void string(String text) {
        out.append('"');
        int at = 0;
        while (at < text.length()) {
            int begin = at;
            at = plain.end(text, at);
            out.append(text.substring(begin, at));
            if (at < text.length()) {
                int c = text.codePointAt(at);
                escaped(c);
                at += Character.charCount(c);
            }
        }
        out.append('"');
    }

    private void escaped(int c) {
        boolean half = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
        if (NAMED.indexOf(c) >= 0) {
            out.append('\\').append(NAMES.charAt(NAMED.indexOf(c)));
        } else if (c < ' ' || half || c == '\u2028' || c == '\u2029'
                || indented && (c == '<' || c == '>' || c == '&')) {
            out.append("\\u").append(HexFormat.of().toHexDigits(half ? '\ufffd' : (char) c));
        } else {
            out.appendCodePoint(c);
        }
    }
}
