package swarm.json;

/// Finds the end of a run of characters that a JSON string has as they are, as nearly all are.
///
/// The characters are copied into an array first: until the slow compiler has run, each `charAt`
/// costs several calls, and a large secret is scanned many times on its way into the log.
final class PlainRun {
    /// Longer than most strings, and short enough to be copied for each of them.
    private static final int PART_CHARS = 64;

    private final char[] part = new char[PART_CHARS];

    /// Returns the index of the first character from `from` on that may need an escape, or the
    /// length of the text.
    int end(String text, int from) {
        for (int start = from; start < text.length(); start += PART_CHARS) {
            int count = Math.min(PART_CHARS, text.length() - start);
            text.getChars(start, start + count, part, 0);
            for (int at = 0; at < count; at++) {
                char c = part[at];
                boolean isPrintable = c >= ' ' && c <= '~';
                if (!isPrintable || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&') {
                    return start + at;
                }
            }
        }
        return text.length();
    }
}
