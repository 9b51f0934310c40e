package swarm.json;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/// Reads and writes times. Nearly all have the form `2026-01-02T03:04:05.678Z`, and are converted
/// by the positions of their digits. The JDK's general code would take a quarter of the time in
/// which a log entry is read.
///
/// Source: RFC 3339 §5.6.
final class Rfc3339 {
    /// The longest text of the usual form without its `Z`. A zero stands for any digit.
    private static final String USUAL = "0000-00-00T00:00:00.000000000";
    private static final int POINT = USUAL.indexOf('.');
    private static final long YEAR_10000_S = 253_402_300_800L;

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

    /// Returns the text of a time, without trailing zeros in its fraction.
    static String format(Instant time) {
        if (time.getEpochSecond() < 0 || time.getEpochSecond() >= YEAR_10000_S) {
            return new DateTimeFormatterBuilder().appendInstant(-1).toFormatter(Locale.ROOT)
                    .format(time);
        }
        LocalDateTime utc = LocalDateTime.ofEpochSecond(time.getEpochSecond(), 0, ZoneOffset.UTC);
        char[] text = USUAL.toCharArray();
        put(utc.getYear(), text, 4);
        put(utc.getMonthValue(), text, 7);
        put(utc.getDayOfMonth(), text, 10);
        put(utc.getHour(), text, 13);
        put(utc.getMinute(), text, 16);
        put(utc.getSecond(), text, POINT);
        put(time.getNano(), text, text.length);
        int end = text.length;
        while (text[end - 1] == '0') {
            end--;
        }
        return new String(text, 0, time.getNano() == 0 ? POINT : end).concat("Z");
    }

    /// Writes the digits of a number so that they end before a position.
    private static void put(int number, char[] text, int end) {
        for (int rest = number, at = end - 1; rest > 0; rest /= 10, at--) {
            text[at] = (char) ('0' + rest % 10);
        }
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
