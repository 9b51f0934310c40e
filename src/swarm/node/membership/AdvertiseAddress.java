package swarm.node.membership;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.HostPort;
import swarm.core.model.Phrases;
import swarm.http.HttpException;
import swarm.io.wire.IpText;
import swarm.runtime.HostInterface;
import swarm.runtime.HostNames;

/// Chooses the address by which the other nodes reach this one, as Docker does: the address or
/// interface that the user named, perhaps with a port, or otherwise the only address of this
/// machine. Parts missing in `--advertise-addr` are taken from `--listen-addr`: the port, as in
/// Docker, and the address, if it is a single one.
public final class AdvertiseAddress {
    private static final String WRONG = "advertise address must be a non-zero IP address or "
            + "network interface (with optional port number)";

    /// Docker's port for all connections between nodes.
    static final int PORT = 2377;
    private static final String ANY = "0.0.0.0";
    private static final String EVERYWHERE = ANY + ":" + PORT;
    private static final String WRONG_LISTEN = "listen address must be an IP address or network "
            + "interface (with optional port number)";

    private AdvertiseAddress() { }

    private record Candidate(String address, String network) { }

    /// Returns the address to advertise. `wanted` and `listen` are empty if the user gave none.
    ///
    /// @throws IOException with Docker's message if there is no such address or more than one
    public static HostPort choose(String wanted, String listen) throws IOException {
        HostPort listened = listened(listen);
        if (wanted.isEmpty()) {
            return anyLocal(listened.host()) ? new HostPort(singleAddress(), listened.port())
                    : listened;
        }
        HostPort named = parse(wanted, listened.port());
        return new HostPort(specific(named.host(), WRONG), named.port());
    }

    /// Returns the one address that an address or an interface stands for.
    ///
    /// @throws IOException with the message `otherwise` if there is none
    static String specific(String named, String otherwise) throws IOException {
        String host = resolve(named, otherwise);
        if (anyLocal(host)) {
            throw refused(otherwise);
        }
        return host;
    }

    /// Returns the listen address that the user gave, or an empty text for the default, which
    /// clients always send.
    public static String named(String listen) {
        return listen.equals(EVERYWHERE) ? "" : listen;
    }

    /// Returns the address to listen on: the one that the user named. Otherwise the node listens on
    /// the port that it advertises if the advertised address is its own, and on the loopback
    /// address alone if it advertises that one. An address of another machine belongs to an address
    /// translator, which forwards to the default port.
    ///
    /// @throws IOException with Docker's message if the address is not one of this machine
    public static String listen(String wanted, HostPort advertised) throws IOException {
        if (!wanted.isEmpty() && !wanted.equals(EVERYWHERE)) {
            return listened(wanted).text();
        }
        InetAddress address = InetAddress.ofLiteral(advertised.host());
        if (address.isLoopbackAddress()) {
            return advertised.text();
        }
        return HostInterface.anyHas(address) ? new HostPort(ANY, advertised.port()).text()
                : EVERYWHERE;
    }

    /// Returns `listen` if it means every address of this machine; otherwise an empty string.
    public static String everywhere(String listen) throws IOException {
        return anyLocal(parse(listen).host()) ? listen : "";
    }

    private static HostPort listened(String wanted) throws IOException {
        HostPort named = parse(wanted);
        return new HostPort(named.host().isEmpty() ? ANY : resolve(named.host(), WRONG_LISTEN),
                named.port());
    }

    private static boolean anyLocal(String host) {
        return InetAddress.ofLiteral(host).isAnyLocalAddress();
    }

    /// Returns the address at which to bind ports that other nodes reach at an advertised address:
    /// that address, or all interfaces if none has it (an elastic IP, 1:1 NAT).
    public static String bindable(String advertised) {
        InetAddress address = InetAddress.ofLiteral(advertised);
        try (ServerSocket _ = new ServerSocket(0, 1, address)) {
            return advertised;
        } catch (IOException notHere) {
            return address instanceof Inet6Address ? "::" : "0.0.0.0";
        }
    }

    /// Returns the address by which this machine reaches its own port that listens at `listen`.
    static String local(String listen) {
        return HostPort.of(listen, PORT).filter(there ->
                InetAddress.ofLiteral(there.host()).isAnyLocalAddress())
                .map(there -> new HostPort("127.0.0.1", there.port()).text()).orElse(listen);
    }

    /// Returns the socket address of a text with an address and a port.
    public static InetSocketAddress socket(String text) throws IOException {
        HostPort named = parse(text);
        return new InetSocketAddress(InetAddress.ofLiteral(named.host()), named.port());
    }

    /// Returns the address to advertise for a node that joins: the one that the user named, or
    /// otherwise the one from which this machine reaches the manager.
    public static HostPort chooseForJoin(String wanted, String listen, String manager)
            throws IOException {
        HostPort listened = listened(listen);
        if (!wanted.isEmpty() || !anyLocal(listened.host())) {
            return choose(wanted, listen);
        }
        HostPort there = parse(manager);
        try (DatagramSocket probe = new DatagramSocket()) {
            probe.connect(HostNames.resolve(there.host(), there.port()));
            return new HostPort(IpText.of(probe.getLocalAddress()), listened.port());
        } catch (SocketException | UncheckedIOException unreachable) {
            return new HostPort(singleAddress(), listened.port());
        }
    }

    /// Parses an address as a user may type it. Without a port, Docker's port is used.
    public static HostPort parse(String text) throws IOException {
        return parse(text, PORT);
    }

    private static HostPort parse(String text, int usual) throws IOException {
        return HostPort.of(text, usual).orElseThrow(() -> refused(
                "found \"" + text + "\": a port is a number from 1 to 65535"));
    }

    /// Returns the address of the interface `host`, or `host` itself if it is an address.
    private static String resolve(String host, String otherwise) throws IOException {
        Optional<HostInterface> network = HostInterface.read(host);
        if (network.isPresent()) {
            return singleAddress(addresses(network.get()), host);
        }
        try {
            return IpText.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException notAnAddress) {
            throw refused(otherwise);
        }
    }

    private static String singleAddress() throws IOException {
        return singleAddress(HostInterface.readAll());
    }

    /// Returns the only address by which other hosts may reach one with these interfaces. Bridges
    /// and the devices of containers do not count, but the user can name them.
    static String singleAddress(List<HostInterface> networks) throws IOException {
        List<Candidate> all = new ArrayList<>();
        for (HostInterface network : networks) {
            if (network.up() && network.kind() == HostInterface.Kind.OTHER
                    && !network.name().matches("veth.*|swarm[01]")) {
                all.addAll(addresses(network));
            }
        }
        if (all.isEmpty()) {
            throw refused(Phrases.NO_ADDRESS);
        }
        return singleAddress(all, "");
    }

    private static String singleAddress(List<Candidate> all, String network) throws IOException {
        if (all.isEmpty()) {
            throw refused("interface " + network + " has no usable IPv4 or IPv6 address");
        }
        Candidate first = all.getFirst();
        if (all.size() == 1) {
            return first.address();
        }
        Candidate second = all.get(1);
        boolean same = first.network().equals(second.network());
        throw refused(Phrases.MANY_ADDRESSES + " since this system has "
                + "multiple addresses on " + (same
                ? "interface " + first.network() + " (" + first.address() + " and "
                + second.address() + ")"
                : "different interfaces (" + first.address() + " on " + first.network() + " and "
                + second.address() + " on " + second.network() + ")"));
    }

    private static List<Candidate> addresses(HostInterface network) {
        return network.ips().stream().filter(ip -> !(ip instanceof Inet6Address))
                .map(ip -> new Candidate(IpText.of(ip), network.name())).toList();
    }

    private static HttpException refused(String why) {
        return new HttpException(400, why);
    }
}
