package swarm.core.model;

import java.math.BigInteger;
import java.util.random.RandomGenerator;

/// Creates ids in Docker's form: 128 random bits as 25 digits of base 36, with leading zeros. The
/// source of randomness is an argument because only the leader may create ids. Replicas read them
/// from the log.
public final class Ids {
    private static final int DIGITS = 25;
    private static final int BYTES = 16;
    private static final int RADIX = 36;
    private static final int SHORT_DIGITS = 12;

    private Ids() { }

    /// Whether a text has the form of an id.
    public static boolean isId(String text) {
        return text.matches("[0-9a-z]{" + DIGITS + "}");
    }

    /// Returns the beginning of an id, as Docker shows it for all kinds of object. That of a
    /// container is its default host name.
    public static String shortId(String id) {
        return id.substring(0, Math.min(SHORT_DIGITS, id.length()));
    }

    /// Returns a new id.
    public static String random(RandomGenerator random) {
        byte[] bits = new byte[BYTES];
        random.nextBytes(bits);
        String digits = new BigInteger(1, bits).toString(RADIX);
        return "0".repeat(DIGITS - digits.length()) + digits;
    }
}
