package swarm.json;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/// Reads times. Nearly all have the form that the swarm itself writes, `2026-01-02T03:04:05.678Z`.
/// These are read by the positions of their digits, because the JDK's parser would take a quarter
/// of the time in which a log entry is read.
///
/// Source: RFC 3339 §5.6.
final class Rfc3339 {
    /// The longest text of the usual form without its `Z`. A zero stands for any digit.
    private static final String USUAL = "0000-00-00T00:00:00.000000000";
    private static final int POINT = USUAL.indexOf('.');

    private Rfc3339() { }

    /// Returns the time of a text.
    ///
    /// @throws java.time.DateTimeException if the text is not a time
    static Instant parse(String text) {
        if (!isUsual(text)) {
            return OffsetDateTime.parse(text).toInstant();
        }
        return LocalDateTime.of(number(text, 0, 4), number(text, 5, 7), number(text, 8, 10),
                number(text, 11, 13), number(text, 14, 16), number(text, 17, POINT),
                number(text, POINT + 1, USUAL.length())).toInstant(ZoneOffset.UTC);
    }

    private static boolean isUsual(String text) {
        int end = text.length() - 1;
        boolean usual = end >= POINT && end <= USUAL.length() && text.charAt(end) == 'Z';
        for (int at = 0; at < end && usual; at++) {
            char c = text.charAt(at);
            usual = USUAL.charAt(at) == (c >= '0' && c <= '9' ? '0' : c);
        }
        return usual;
    }

    /// Returns the number between two positions. Digits that the text lacks count as zeros.
    private static int number(String text, int from, int to) {
        int number = 0;
        for (int at = from; at < to; at++) {
            number = 10 * number + (at < text.length() - 1 ? text.charAt(at) - '0' : 0);
        }
        return number;
    }
}
