package swarm.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// The passphrase of a backup: from the bytes that the user gave to the text that seals the file.
/// The text does not depend on the locale, or on how a keyboard composes accented letters.
///
/// Source: RFC 8265 §4.2 (passwords are UTF-8 in normalization form C).
public final class Passphrase {
    /// Far more than any secret. It ends the reading of a device that has no lines.
    private static final int LINE_BYTES_MAX = 1 << 20;
    /// More blank lines than anybody saves before a token.
    private static final int BLANK_BYTES_MAX = 1 << 10;

    private Passphrase() {
    }

    /// Returns the bytes of the first line, with its line break, and reads no further.
    public static byte[] line(InputStream in) throws IOException {
        return read(in, _ -> true);
    }

    /// Like `line`, but up to the end of the first line that is not blank.
    public static byte[] throughFirstText(InputStream in) throws IOException {
        return read(in, bytes -> bytes.length > BLANK_BYTES_MAX || !token(bytes).isEmpty());
    }

    private static byte[] read(InputStream in, Predicate<byte[]> isComplete) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        Charset encoding = StandardCharsets.UTF_8;
        for (byte[] unit = in.readNBytes(1); unit.length > 0;
                unit = in.readNBytes(encoding.equals(StandardCharsets.UTF_8) ? 1 : 2)) {
            if (read.size() >= LINE_BYTES_MAX) {
                throw new IOException("the line is longer than " + LINE_BYTES_MAX + " bytes");
            }
            read.writeBytes(unit);
            boolean endsLine = List.of("\n", "\r").contains(new String(unit, encoding));
            if (endsLine && isComplete.test(read.toByteArray())) {
                break;
            }
            if (read.size() == 2) {
                encoding = Text.encoding(read.toByteArray());
            }
        }
        return read.toByteArray();
    }

    /// Returns the token or key in these bytes.
    static String token(byte[] given) {
        return Text.pasted(String.join("", Text.decoded(given)));
    }

    /// Returns the text that seals a file: the first line, decoded as a text file is. Other bytes
    /// are read as Latin-1, which has a character for each byte.
    public static String text(byte[] given) {
        String line = Text.decoded(given).stream().findFirst().orElse("");
        return weakened(line) ? unmarkedText(given) : normalized(line);
    }

    /// Returns the text that versions before 0.14.0 sealed with. They knew no byte order mark.
    private static String unmarkedText(byte[] given) {
        byte[] line = beforeLineBreak(given);
        String utf8 = new String(line, StandardCharsets.UTF_8);
        boolean valid = Arrays.equals(utf8.getBytes(StandardCharsets.UTF_8), line);
        return normalized(valid ? utf8 : new String(line, StandardCharsets.ISO_8859_1));
    }

    private static byte[] beforeLineBreak(byte[] given) {
        return new String(given, StandardCharsets.ISO_8859_1).lines().findFirst().orElse("")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String normalized(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFC).strip();
    }

    /// Returns the texts that a file with this passphrase may be sealed with, `text` first. Then
    /// come those of version 0.1, which decoded the bytes by the locale and did not normalize them.
    /// The last are for a pasted unlock key, and for a passphrase that was saved on Windows.
    /// `locale` is the encoding of the present locale.
    public static List<String> candidates(byte[] given, Charset locale) {
        String text = text(given);
        List<String> candidates = new ArrayList<>(List.of(text, unmarkedText(given)));
        for (byte[] bytes : List.of(beforeLineBreak(given), text.getBytes(StandardCharsets.UTF_8),
                Normalizer.normalize(text, Normalizer.Form.NFD).getBytes(StandardCharsets.UTF_8))) {
            for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.US_ASCII,
                    StandardCharsets.ISO_8859_1, locale)) {
                candidates.add(new String(bytes, charset).strip());
            }
        }
        if (Text.pasted(text).startsWith("SWMKEY-")) {
            candidates.add(Text.pasted(text));
        }
        candidates.addAll(savedOnWindows(text));
        return candidates.stream().distinct().toList();
    }

    /// Returns what a file with this text has given as the passphrase: with a byte order mark
    /// before 0.14.0, and in the code page of Western Europe in any version.
    private static List<String> savedOnWindows(String text) {
        List<String> texts = new ArrayList<>();
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE,
                StandardCharsets.UTF_16BE)) {
            for (String end : List.of("\n", "")) {
                texts.add(unmarkedText((Text.BYTE_ORDER_MARK + text + end).getBytes(charset)));
            }
        }
        Charset western = Charset.forName("windows-1252");
        if (western.newEncoder().canEncode(text)) {
            texts.add(unmarkedText(text.getBytes(western)));
        }
        return texts;
    }

    /// Whether a text was decoded from UTF-16 without a byte order mark, or from UTF-32. A single
    /// NUL may be part of random bytes.
    static boolean isWide(String text) {
        return text.matches("(?s).*\0.?\0.*");
    }

    /// Whether characters were lost from a text, so that other passphrases lead to it too.
    public static boolean weakened(String text) {
        return text.indexOf(Text.LOST) >= 0;
    }
}
