package swarm.json;

import java.util.Map;

/// All limits of templates, which are untrusted input that managers expand. Work is counted in
/// characters, and a result is paid for before it is built. So one limit bounds time and memory.
final class TemplateBudget {
    /// The cost of a token, of a step, and of a value besides its text.
    static final int STEP = 16;
    /// Enough to read the largest config, pass it through a function and print it.
    private static final long WORK_MAX = 3 << 20;
    /// More than the largest config.
    private static final long OUTPUT_MAX = 1 << 20;
    /// Maximum nesting of blocks and brackets. Each level needs some stack frames.
    private static final int DEPTH_MAX = 100;
    /// The time for reading a number grows with the square of its length.
    private static final int DIGITS_MAX = 100;
    /// The length of the longest escape in JSON or HTML.
    private static final int ESCAPE = 6;

    /// Characters so far, steps included. Never decreases.
    private long work;
    /// Characters printed so far. Never decreases.
    private long output;

    /// Pays for one step that reads or builds this number of characters.
    void spend(long characters) throws TemplateException {
        work += STEP + characters;
        check(work, WORK_MAX, "characters of work");
    }

    void print(String text) throws TemplateException {
        output += text.length();
        check(output, OUTPUT_MAX, "characters of output");
        spend(0);
    }

    static void checkDepth(int depth) throws TemplateException {
        check(depth, DEPTH_MAX, "blocks and brackets inside each other");
    }

    static void checkDigits(String number) throws TemplateException {
        check(number.length(), DIGITS_MAX, "digits in a number");
    }

    private static void check(long count, long most, String what) throws TemplateException {
        if (count > most) {
            throw new TemplateException("more than " + most + " " + what
                    + "; use fewer or simpler templates");
        }
    }

    /// Returns an upper bound for the length of a value as text, as JSON and as HTML.
    static long size(Json value) {
        long size = size(value instanceof Json.Num(String digits) ? digits : value.asStr());
        for (Json item : value.asArr()) {
            size += size(item);
        }
        for (Map.Entry<String, Json> member : value.asObj().members().entrySet()) {
            size += size(member.getKey()) + size(member.getValue());
        }
        return size;
    }

    private static long size(String text) {
        long size = STEP;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            boolean escaped = c < ' ' || Character.isSurrogate(c)
                    || "\"'\\<>&\u2028\u2029".indexOf(c) >= 0;
            size += escaped ? ESCAPE : 1;
        }
        return size;
    }
}
