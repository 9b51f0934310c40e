package swarm.core.model;

import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses an IP address as Docker does. The JDK also accepts IPv4 addresses with fewer than four
/// parts or with leading zeros, and IPv6 addresses in brackets.
public final class IpAddress {
    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    /// The regular expression of an IPv4 address.
    public static final String V4 = "(?:" + OCTET + "\\.){3}" + OCTET;
    private static final Pattern V4_FORM = Pattern.compile(V4);
    private static final Pattern FORM =
            Pattern.compile("(" + V4 + "|[0-9a-fA-F.]*:[0-9a-fA-F:.]*)(?:%.+)?");

    private IpAddress() { }

    /// The 4 or 16 bytes of the address, without its zone. Empty if the text is not an address.
    public static Optional<byte[]> parse(String text) {
        Matcher form = FORM.matcher(text);
        try {
            return form.matches() ? Optional.of(InetAddress.ofLiteral(form.group(1)).getAddress())
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    public static boolean isV4(String text) {
        return V4_FORM.matcher(text).matches();
    }

    public static boolean isV6(String text) {
        return text.contains(":") && parse(text).filter(bytes -> bytes.length > Integer.BYTES)
                .isPresent();
    }

    /// Whether a text is a loopback address as the JDK and Docker print one.
    public static boolean isLoopback(String text) {
        return text.startsWith("127.") || text.equals("::1");
    }
}
