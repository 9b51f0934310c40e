package swarm.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;

/// Parses text to `Json` by recursive descent, with one function for each rule of the grammar.
///
/// It accepts exactly the JSON of RFC 8259. Errors say what was found and expected, and where. The
/// depth of nesting is limited here, the length of the text by the caller. A value needs at most
/// about fifty times the memory of its text.
///
/// Half of a surrogate pair, escaped, is read as U+FFFD, as in Go.
///
/// Departs: Go replaces bytes that are not UTF-8 by U+FFFD, this parser
/// rejects them (RFC 8259 §8.1).
final class JsonReader {
    /// Deeper than any of Docker's documents, and shallow enough for every thread's stack.
    static final int DEPTH_MAX = 100;
    private static final char REPLACEMENT = '\ufffd';

    private final String text;
    private final PlainRun plain = new PlainRun();
    /// Index of the next character to read. Never decreases.
    private int at;
    /// Number of open objects and arrays at `at`.
    private int depth;

    JsonReader(String text) {
        this.text = text;
    }

    /// Decodes UTF-8. Invalid bytes are found by encoding the result again.
    static String decoded(byte[] utf8) throws JsonException {
        String text = new String(utf8, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0) {
            int wrong = Arrays.mismatch(utf8, text.getBytes(StandardCharsets.UTF_8));
            if (wrong >= 0) {
                throw JsonException.syntax("bytes that are not text", "UTF-8", wrong);
            }
        }
        return text;
    }

    Json document() throws JsonException {
        Json value = value();
        skipSpace();
        if (at < text.length()) {
            throw unexpected("its end");
        }
        return value;
    }

    private Json value() throws JsonException {
        skipSpace();
        return switch (peek()) {
            case '{' -> object();
            case '[' -> array();
            case '"' -> new Json.Str(string("a string"));
            case 't' -> literal("true", new Json.Bool(true));
            case 'f' -> literal("false", new Json.Bool(false));
            case 'n' -> literal("null", Json.NULL);
            default -> number();
        };
    }

    private Json object() throws JsonException {
        LinkedHashMap<String, Json> members = new NewMembers();
        boolean more = enter('}');
        while (more) {
            skipSpace();
            String name = string("a name in quotes");
            skipSpace();
            pass(':', "a colon");
            members.put(name, value());
            more = isMore('}');
        }
        return members.isEmpty() ? Json.obj() : new Json.Obj(members);
    }

    private Json array() throws JsonException {
        ArrayList<Json> items = new ArrayList<>(0);
        boolean more = enter(']');
        while (more) {
            items.add(value());
            more = isMore(']');
        }
        return new Json.Arr(items);
    }

    /// Skips the opening bracket, and the closing one if it follows immediately. Returns
    /// whether there is an item.
    private boolean enter(char close) throws JsonException {
        if (depth == DEPTH_MAX) {
            throw unexpected("at most " + DEPTH_MAX + " levels");
        }
        depth++;
        at++;
        skipSpace();
        return peek() != close || isMore(close);
    }

    /// Skips a comma or the closing bracket. Returns whether it was a comma.
    private boolean isMore(char close) throws JsonException {
        skipSpace();
        char c = peek();
        if (c != ',' && c != close) {
            throw unexpected("a comma or '" + close + "'");
        }
        at++;
        depth -= c == close ? 1 : 0;
        return c == ',';
    }

    private Json literal(String word, Json value) throws JsonException {
        for (int letter = 0; letter < word.length(); letter++) {
            pass(word.charAt(letter), word);
        }
        return value;
    }

    /// Reads all characters that could belong to a number. `Json.Num` checks the grammar.
    private Json number() throws JsonException {
        int start = at;
        while (at < text.length() && "+-.0123456789Ee".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        if (start == at) {
            throw unexpected("a value");
        }
        String spelling = text.substring(start, at);
        try {
            return new Json.Num(spelling);
        } catch (IllegalArgumentException none) {
            throw JsonException.syntax(spelling, "a number", start);
        }
    }

    private String string(String expected) throws JsonException {
        pass('"', expected);
        int start = at;
        at = plain.end(text, at);
        return peek() == '"' ? text.substring(start, at++) : escapedString(start);
    }

    /// Reads the rest of a string that begins at `begin` and is not plain text.
    private String escapedString(int begin) throws JsonException {
        StringBuilder unescaped = new StringBuilder();
        boolean pairs = false;
        int start = begin;
        while (peek() != '"') {
            if (peek() < ' ') {
                throw unexpected("no control character in a string");
            }
            at++;
            if (text.charAt(at - 1) == '\\') {
                unescaped.append(text, start, at - 1);
                char character = escape();
                unescaped.append(character);
                pairs |= Character.isSurrogate(character);
                start = at;
            }
        }
        unescaped.append(text, start, at++);
        String whole = unescaped.toString();
        // A regular expression sees a complete pair as one character, of another
        // category than half of one.
        return pairs ? whole.replaceAll("\\p{Cs}", "" + REPLACEMENT) : whole;
    }

    private char escape() throws JsonException {
        int named = "\"\\/bfnrt".indexOf(peek());
        if (named >= 0) {
            at++;
            return "\"\\/\b\f\n\r\t".charAt(named);
        }
        pass('u', "one of \"\\/bfnrtu");
        int code = 0;
        for (int digit = 0; digit < 4; digit++) {
            if (!HexFormat.isHexDigit(peek())) {
                throw unexpected("four hexadecimal digits");
            }
            code = code << 4 | HexFormat.fromHexDigit(text.charAt(at++));
        }
        return (char) code;
    }

    private void skipSpace() {
        while (at < text.length() && text.charAt(at) <= ' '
                && " \n\r\t".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private void pass(char wanted, String expected) throws JsonException {
        if (peek() != wanted) {
            throw unexpected(expected);
        }
        at++;
    }

    /// Returns the next character. Fails at the end of the text.
    private char peek() throws JsonException {
        if (at >= text.length()) {
            throw JsonException.syntax("the end", "more", at);
        }
        return text.charAt(at);
    }

    private JsonException unexpected(String expected) {
        char c = text.charAt(at);
        return JsonException.syntax(c < ' ' ? "control character " + (int) c : "'" + c + "'",
                expected, at);
    }
}
