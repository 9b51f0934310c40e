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

/// The passphrase of a backup: from the bytes that the user gave to the text that seals the file.
/// The text does not depend on the locale, or on how a keyboard composes accented letters.
///
/// Source: RFC 8265 §4.2 (passwords are UTF-8 in normalization form C).
public final class Passphrase {
    /// Far more than any secret. It ends the reading of a device that has no lines.
    private static final int LINE_BYTES_MAX = 1 << 20;

    private Passphrase() {
    }

    /// Returns the bytes before the first line break.
    public static byte[] line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b >= 0 && b != '\n' && b != '\r'; b = in.read()) {
            if (line.size() == LINE_BYTES_MAX) {
                throw new IOException("the line is longer than " + LINE_BYTES_MAX + " bytes");
            }
            line.write(b);
        }
        return line.toByteArray();
    }

    /// Returns the text that seals a file. Bytes that are not UTF-8 are read as Latin-1, which has
    /// a character for each byte.
    public static String text(byte[] given) {
        String utf8 = new String(given, StandardCharsets.UTF_8);
        boolean valid = Arrays.equals(utf8.getBytes(StandardCharsets.UTF_8), given);
        return Normalizer.normalize(valid ? utf8 : new String(given, StandardCharsets.ISO_8859_1),
                Normalizer.Form.NFC).strip();
    }

    /// Returns the texts that a file with this passphrase may be sealed with, `text` first. Then
    /// come those of version 0.1, which decoded the bytes by the locale and did not normalize them.
    /// The last are for a pasted unlock key, and for a line that was saved with a byte order mark.
    /// `locale` is the encoding of the present locale.
    public static List<String> candidates(byte[] given, Charset locale) {
        String text = text(given);
        List<String> candidates = new ArrayList<>(List.of(text));
        for (byte[] bytes : List.of(given, text.getBytes(StandardCharsets.UTF_8),
                Normalizer.normalize(text, Normalizer.Form.NFD).getBytes(StandardCharsets.UTF_8))) {
            for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.US_ASCII,
                    StandardCharsets.ISO_8859_1, locale)) {
                candidates.add(new String(bytes, charset).strip());
            }
        }
        if (Text.pasted(text).startsWith("SWMKEY-")) {
            candidates.add(Text.pasted(text));
        }
        candidates.add(text.replace("\ufeff", ""));
        return candidates.stream().distinct().toList();
    }

    /// Whether characters were lost from a text, so that other passphrases lead to it too.
    public static boolean weakened(String text) {
        return text.indexOf(Text.LOST) >= 0;
    }
}
