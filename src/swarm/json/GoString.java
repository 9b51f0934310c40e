package swarm.json;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Go's strings, which are any bytes, as Java's. A byte that is not part of UTF-8 becomes half of a
/// surrogate pair, which no valid text has. So all bytes pass through a template unchanged.
///
/// Source: PEP 383; Go's packages strconv and net/url.
public final class GoString {
    /// Plus a byte from 0x80 on, this is the character that stands for the byte.
    private static final int BYTE_BASE = 0xdc00;
    /// The characters that Go quotes with a backslash, and the letter for each.
    private static final String ESCAPED = "\007\b\f\n\r\t\013\"\\";
    private static final String ESCAPES = "abfnrtv\"\\";

    private GoString() {
    }

    public static String of(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (BYTE_BASE + Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    public static byte[] bytes(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(c -> {
            if (c < 0x80 || isByte(c)) {
                out.write(c);
            } else {
                out.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
            }
        });
        return out.toByteArray();
    }

    private static boolean isByte(int c) {
        return c >= BYTE_BASE + 0x80 && c <= BYTE_BASE + 0xff;
    }

    /// Returns the text as `strconv.Quote` does.
    static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            if (ESCAPED.indexOf(c) >= 0) {
                out.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(c)));
            } else if (isPrintable(c)) {
                out.appendCodePoint(c);
            } else if (c < 0x80 || isByte(c)) {
                out.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else if (Character.isBmpCodePoint(c)) {
                out.append("\\u").append(HexFormat.of().toHexDigits((char) c));
            } else {
                out.append("\\U").append(HexFormat.of().toHexDigits(c));
            }
        });
        return out.append('"').toString();
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.PRIVATE_USE,
                    Character.UNASSIGNED, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR,
                    Character.SPACE_SEPARATOR -> c == ' ';
            default -> true;
        };
    }

    /// Returns the text as `url.QueryEscape` does.
    static String queryEscaped(String text) {
        StringBuilder out = new StringBuilder();
        for (byte b : bytes(text)) {
            boolean unreserved = b > 0 && Character.isLetterOrDigit(b) || "-_.~".indexOf(b) >= 0;
            if (unreserved || b == ' ') {
                out.append(unreserved ? (char) b : '+');
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return out.toString();
    }
}
