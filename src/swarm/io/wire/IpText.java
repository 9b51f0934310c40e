package swarm.io.wire;

import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Formats IP addresses as usual: in IPv6 the longest run of zeros is shortened, as in `::1`. The
/// JDK writes all of them. (RFC 5952 §4.2)
public final class IpText {
    private static final Pattern ZEROS = Pattern.compile("(^|:)0(:0)+(:|$|(?=%))");

    private IpText() { }

    public static String of(InetAddress address) {
        String text = address.getHostAddress();
        Matcher zeros = ZEROS.matcher(text);
        int from = 0;
        int to = 0;
        while (zeros.find()) {
            if (zeros.end() - zeros.start() > to - from) {
                from = zeros.start();
                to = zeros.end();
            }
        }
        return to == 0 ? text : text.substring(0, from) + "::" + text.substring(to);
    }
}
