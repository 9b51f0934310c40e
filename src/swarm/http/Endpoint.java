package swarm.http;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import swarm.runtime.HostNames;

/// The address of a server, in the form of DOCKER_HOST: `unix:///path` or `tcp://host:port`. A unix
/// endpoint has a path and no port; a tcp endpoint has a host and a port. An endpoint with a
/// factory uses TLS, and the server must present a certificate for the host.
public record Endpoint(String text, String path, String host, int port,
        Optional<SSLSocketFactory> tls) {
    private static final String UNIX = "unix://";
    private static final String TCP = "tcp://";

    public static Endpoint parse(String text) throws IOException {
        return parse(text, 0);
    }

    /// A tcp endpoint without a port has the usual one; 0 for none.
    public static Endpoint parse(String text, int usualPort) throws IOException {
        if (text.startsWith(UNIX) && text.length() > UNIX.length()) {
            return unix(text.substring(UNIX.length()));
        }
        if (text.startsWith(TCP)) {
            String rest = text.substring(TCP.length());
            String place = rest.endsWith("/") ? rest.substring(0, rest.length() - 1) : rest;
            int colon = place.lastIndexOf(':');
            boolean named = colon > place.lastIndexOf(']');
            String host = named ? place.substring(0, colon) : place;
            int port = named ? (int) HttpReader.number(place.substring(colon + 1), 10) : usualPort;
            if (!host.isEmpty() && port > 0 && port <= 65_535) {
                return new Endpoint(TCP + host + ":" + port, "", host, port, Optional.empty());
            }
        }
        throw new IOException("unable to parse docker host `" + text
                + "`: expected unix:///path or tcp://host:port");
    }

    public static Endpoint unix(String path) {
        return new Endpoint(UNIX + path, path, "localhost", 0, Optional.empty());
    }

    public Endpoint withTls(SSLSocketFactory factory) {
        return new Endpoint(text, path, host, port, Optional.of(factory));
    }

    public boolean unix() {
        return port == 0;
    }

    SocketAddress address() throws IOException {
        return unix() ? UnixDomainSocketAddress.of(path) : HostNames.resolve(unbracketed(), port);
    }

    private String unbracketed() {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1)
                : host;
    }
}
