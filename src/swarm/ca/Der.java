package swarm.ca;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Encodes ASN.1 in DER, because the JDK reads certificates but cannot write them. An element is a
/// tag octet, the length of its content, and the content, which may be other elements.
///
/// The notation has octets in hex, braces instead of lengths, a question mark for octets that are
/// passed as arguments, and comments after two dashes. Thus the structure of everything that is
/// signed is readable as a whole, and each value has only one encoding.
///
///     30{               -- SEQUENCE            30 06
///         01{ff}        -- BOOLEAN true           01 01 FF
///         02{?}         -- INTEGER, given 5       02 01 05
///     }
///
/// Other tags used here: 03 BIT STRING (its first octet is the number of unused bits at the end),
/// 04 OCTET STRING, 06 OBJECT IDENTIFIER, 17 and 18 times, a0 to a3 numbered wrappers, 80 to 82
/// numbers that replace the tag of a value. (ITU-T X.690 §8 and §10)
public final class Der {
    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern INNERMOST = Pattern.compile("\\{([0-9a-f]*)}");

    private Der() { }

    /// Encodes a text in this notation. Elements must be shorter than 64 KiB.
    public static byte[] of(String text, byte[]... given) {
        String hex = text.replaceAll("--.*|\\s", "");
        for (byte[] octets : given) {
            hex = hex.replaceFirst("\\?", HEX.formatHex(octets));
        }
        for (Matcher content = INNERMOST.matcher(hex); content.find(); content.reset(hex)) {
            hex = content.replaceAll(found -> measured(found.group(1)));
        }
        return HEX.parseHex(hex);
    }

    private static String measured(String content) {
        int octets = content.length() / 2;
        String length = octets > 0xFF ? "82" + HEX.toHexDigits((short) octets)
                : (octets > 0x7F ? "81" : "") + HEX.toHexDigits((byte) octets);
        return length + content;
    }

    /// Returns one of the elements inside another, with its tag and length. The first has number 0.
    public static byte[] part(byte[] element, int number) throws MalformedException {
        ByteBuffer in = ByteBuffer.wrap(element);
        try {
            length(in);
            for (int i = 0; i < number; i++) {
                in.position(length(in) + in.position());
            }
            int start = in.position();
            in.position(length(in) + in.position());
            return Arrays.copyOfRange(element, start, in.position());
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedException("malformed DER: an element ends too early");
        }
    }

    /// Returns an element without its tag and length; empty if it ends before them.
    static Optional<byte[]> content(byte[] element) {
        ByteBuffer in = ByteBuffer.wrap(element);
        try {
            length(in);
            return Optional.of(Arrays.copyOfRange(element, in.position(), element.length));
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    /// Moves from the tag to the content and returns the length of the content.
    private static int length(ByteBuffer in) {
        in.get();
        int first = in.get();
        byte[] more = new byte[first < 0 ? first & 0x7F : 0];
        in.get(more);
        return first < 0 ? new BigInteger(1, more).intValue() : first;
    }
}
