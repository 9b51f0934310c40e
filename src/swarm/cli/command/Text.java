package swarm.cli.command;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import swarm.json.Json;

/// Text that comes from outside: saved by an editor, pasted from a mail, or written by others and
/// shown on the user's terminal. It gives the result of clean text, or is refused with the cause.
public final class Text {
    /// The character that a decoder puts in place of bytes that it cannot read.
    static final char LOST = '\ufffd';
    static final String BYTE_ORDER_MARK = "\ufeff";

    private Text() {
    }

    /// Returns the lines of a text file: UTF-8, or UTF-16 with a byte order mark. Other encodings
    /// are refused, because they cannot be told apart.
    static List<String> lines(String path, Environment environment) throws CommandException {
        List<String> lines = decoded(environment.file(path));
        for (int at = 0; at < lines.size(); at++) {
            if (lines.get(at).indexOf(LOST) >= 0 || lines.get(at).indexOf(0) >= 0) {
                throw CommandException.of("cannot read " + path + ": line " + (at + 1)
                        + " is not UTF-8; save the file as UTF-8");
            }
        }
        return lines;
    }

    /// Returns the lines of typed or saved bytes, without byte order marks. Bytes that do not fit
    /// the encoding become [#LOST].
    static List<String> decoded(byte[] bytes) {
        return new String(bytes, encoding(bytes)).lines()
                .map(line -> line.replaceFirst("^" + BYTE_ORDER_MARK + "+", "")).toList();
    }

    /// Returns the encoding of a text that begins with these bytes.
    static Charset encoding(byte[] bytes) {
        for (Charset wide : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            if (Arrays.equals(Arrays.copyOf(bytes, 2), BYTE_ORDER_MARK.getBytes(wide))) {
                return wide;
            }
        }
        return StandardCharsets.UTF_8;
    }

    /// Returns the content of a text file, with Unix line ends.
    public static String file(String path, Environment environment) throws CommandException {
        return String.join("\n", lines(path, environment)) + "\n";
    }

    /// Returns an argument or the value of a variable, unless the JVM could not decode it.
    public static String intact(String text) throws CommandException {
        if (text.indexOf(LOST) >= 0) {
            throw CommandException.of("cannot read \"" + text + "\": it is not UTF-8; convert it, "
                    + "or set LC_ALL to an installed locale with its encoding");
        }
        return text;
    }

    /// Returns a token, key or address without spaces, line breaks and invisible characters.
    public static String pasted(String text) {
        return text.replaceAll("[\\p{Z}\\p{Cc}\\p{Cf}]", "");
    }

    /// Returns the text on one line, with a space for each character that could move the cursor,
    /// change the terminal or reverse the direction of writing.
    public static String line(String text) {
        return printable(text).replace('\n', ' ').replace('\t', ' ');
    }

    /// Like `line`, but keeps line breaks and tabs.
    public static String printable(String text) {
        char[] chars = text.toCharArray();
        for (int at = 0; at < chars.length; at++) {
            char c = chars[at];
            boolean directs = c >= '\u202a' && c <= '\u202e' || c >= '\u2066' && c <= '\u2069';
            if (directs || Character.isISOControl(c) && c != '\n' && c != '\t') {
                chars[at] = ' ';
            }
        }
        return new String(chars);
    }

    /// Returns an object in which every name and text is `printable`.
    public static Json printable(Json value) {
        if (value instanceof Json.Arr list) {
            return new Json.Arr(list.items().stream().map(Text::printable).toList());
        }
        Json.Obj object = Json.obj();
        for (var member : value.asObj().members().entrySet()) {
            object = object.with(printable(member.getKey()), printable(member.getValue()));
        }
        return value instanceof Json.Obj ? object
                : value instanceof Json.Str ? new Json.Str(printable(value.asStr())) : value;
    }
}
