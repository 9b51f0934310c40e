package swarm.core.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The host and port at which a node is reached: `10.0.0.1:2377`, or `[fd00::1]:2377`.
public record HostPort(String host, int port) {
    private static final Pattern FORM = Pattern.compile("(?:\\[(.*)]|([^:]*))(?::([^:]*))?");
    private static final int PORT_MAX = 65_535;

    /// Parses an address. An IPv6 address without a port needs no brackets. `usual` is the port if
    /// the text has none. Returns empty if the port is not valid.
    public static Optional<HostPort> of(String text, int usual) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.of(new HostPort(text, usual)).filter(HostPort::valid);
        }
        String host = form.group(1) == null ? form.group(2) : form.group(1);
        String port = form.group(3) == null ? Integer.toString(usual) : form.group(3);
        return port.matches("\\d{1,5}")
                ? Optional.of(new HostPort(host, Integer.parseInt(port))).filter(HostPort::valid)
                : Optional.empty();
    }

    private boolean valid() {
        return port > 0 && port <= PORT_MAX;
    }

    /// Returns the address as it is written in a join command.
    public String text() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
