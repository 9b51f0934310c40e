package swarm.net.kernel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import swarm.core.model.Network;
import swarm.core.model.Problem;
import swarm.core.model.Subnet;
import swarm.core.model.TaskNetwork;
import swarm.net.dns.DnsServer;
import swarm.runtime.Time;

/// Checks that the queries of a network's containers arrive at a daemon. Our rules cannot open a
/// firewall that is written with nftables, and another program may have the port.
///
/// If this daemon has the socket, a query is handed to the network's tunnel, from which it enters
/// the bridge and passes the firewall as that of a container does. Otherwise the owner of the
/// socket is asked directly: another daemon of a test lab returns the query.
///
/// The [DnsServer] `receives` if it has the UDP socket, and `isOpen` if it has the TCP socket too.
/// It sets `probed` when the query arrives through the bridge, and sends no answer then.
///
/// Owned by one thread, which calls `check` from time to time. It never waits for an answer.
final class DnsProbe {
    /// The time for an answer, and the number of probes in a row that must have none. On a busy
    /// machine the server may not run for several seconds.
    private static final long ANSWER_MS = 900;
    private static final int LOST_MAX = 10;
    private static final long INTERVAL_MS = 9_000;
    private static final int IP_HEADER_BYTES = 20;
    private static final int UDP_HEADER_BYTES = 8;
    private static final int PACKET_BYTES_MAX = 128;
    /// The flag "has a network id" in the first word of VXLAN's header. The id is in the upper
    /// three bytes of the second. (RFC 7348 §5)
    private static final int VXLAN_HAS_ID = 0x0800_0000;
    private static final char ETHERTYPE_IPV4 = 0x0800;
    /// Version 4, and a header of five words. (RFC 791 §3.1)
    private static final byte IP_VERSION_AND_LENGTH = 0x45;
    private static final byte IP_TIME_TO_LIVE = 64;
    private static final byte IP_PROTOCOL_UDP = 17;
    private static final int IP_CHECKSUM_OFFSET = 10;
    /// The checksum is the complement of the words' sum in one's complement. (RFC 1071)
    private static final int CHECKSUM_MODULUS = 0xffff;
    /// An IP checksum that is not computed yet, or a UDP checksum that is left out. (RFC 768)
    private static final char NO_CHECKSUM = 0;
    private static final char DNS_PORT = 53;
    /// The source ports: above the privileged ones, and below those that Linux assigns.
    private static final int SOURCE_PORT_MIN = 1_024;
    private static final int SOURCE_PORT_END = 32_768;

    private final Network network;
    private final DnsServer server;
    /// The socket of the last probe, until that is answered or lost.
    private Optional<DatagramChannel> pending = Optional.empty();
    /// When the last probe was sent, in monotonic ms.
    private long sentAt = Time.now() - INTERVAL_MS;
    /// The number of probes that were lost since the last answer.
    private int lost;
    /// The bytes that the tunnel had received when the last probe was lost; empty before that.
    private Optional<String> received = Optional.empty();

    DnsProbe(Network network, DnsServer server) {
        this.network = network;
        this.server = server;
    }

    /// Evaluates the last probe, and sends the next one if that is due. This machine receives the
    /// packets of the network's tunnel at `tunnel`.
    void check(InetSocketAddress tunnel) throws IOException {
        long age = Time.now() - sentAt;
        if (pending.isPresent() && age > ANSWER_MS) {
            lost = answered(pending.get()) || stoppedBeforeTunnel() ? 0 : lost + 1;
            close();
        }
        if (pending.isEmpty() && (lost > 0 || age > INTERVAL_MS)) {
            sentAt = Time.now();
            pending = Optional.of(DatagramChannel.open());
            send(pending.get(), tunnel);
        }
    }

    /// Returns whether `check` should be called again within a second.
    boolean waits() {
        return lost > 0 || pending.isPresent() && !server.probed;
    }

    /// Returns why the containers have no names; empty if they have.
    Optional<Problem> problem() {
        if (lost < LOST_MAX) {
            return Optional.empty();
        }
        if (!server.isOpen()) {
            return Optional.of(Problem.Kind.NETWORKS.of("cannot start the name server for "
                    + "containers: another program uses port " + DnsServer.PORT)
                    .withRemedy("Stop it, or bind it to an address of its own."));
        }
        return Optional.of(Problem.Kind.NETWORKS.of("test queries from the containers' network do "
                + "not reach the name server").withRemedy("Check the host's load, and that UDP and "
                + "TCP port " + DnsServer.PORT + " is open for the interfaces br-vx*."));
    }

    void close() throws IOException {
        if (pending.isPresent()) {
            pending.get().close();
            pending = Optional.empty();
        }
    }

    private boolean answered(DatagramChannel channel) throws IOException {
        ByteBuffer echo = ByteBuffer.allocate(PACKET_BYTES_MAX);
        channel.receive(echo);
        return server.probed && server.isOpen()
                || echo.flip().equals(ByteBuffer.wrap(DnsServer.PROBE));
    }

    /// Whether the tunnel has received nothing since the last loss, as when its own port is closed.
    /// That says nothing about the queries of containers.
    private boolean stoppedBeforeTunnel() throws IOException {
        Optional<String> before = received;
        received = Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
                .map(line -> line.strip().split("[: ]+"))
                .filter(row -> row[0].equals(Tunnel.device(network))).map(row -> row[1]).findAny();
        return server.receives() && received.equals(before);
    }

    private void send(DatagramChannel channel, InetSocketAddress tunnel) throws IOException {
        server.probed = false;
        channel.configureBlocking(false);
        try {
            if (server.receives()) {
                channel.send(packet(), tunnel);
            } else {
                channel.send(ByteBuffer.wrap(DnsServer.PROBE), new InetSocketAddress(
                        InetAddress.ofLiteral(network.gateway()), DnsServer.PORT));
            }
        } catch (SocketException refused) {
            // The probe counts as lost.
            return;
        }
    }

    /// Returns the query as a packet of the tunnel: the headers of VXLAN, Ethernet, IP and UDP.
    /// The source port is random, so that each probe is a new connection.
    private ByteBuffer packet() {
        Subnet subnet = network.subnet();
        String client = subnet.address(subnet.offset(network.gateway()) == 1 ? 2 : 1);
        int udpBytes = UDP_HEADER_BYTES + DnsServer.PROBE.length;
        int sourcePort = ThreadLocalRandom.current().nextInt(SOURCE_PORT_MIN, SOURCE_PORT_END);
        HexFormat mac = HexFormat.ofDelimiter(":");
        return ByteBuffer.allocate(PACKET_BYTES_MAX)
                .putInt(VXLAN_HAS_ID).putInt((int) network.vxlanId() << Byte.SIZE)
                .put(mac.parseHex(TaskNetwork.macAddress(network.gateway())))
                .put(mac.parseHex(TaskNetwork.macAddress(client))).putChar(ETHERTYPE_IPV4)
                .put(ipHeader(client, udpBytes))
                .putChar((char) sourcePort).putChar(DNS_PORT).putChar((char) udpBytes)
                .putChar(NO_CHECKSUM).put(DnsServer.PROBE).flip();
    }

    private ByteBuffer ipHeader(String client, int udpBytes) {
        byte typeOfService = 0;
        int idAndFragment = 0;
        ByteBuffer ip = ByteBuffer.allocate(IP_HEADER_BYTES)
                .put(IP_VERSION_AND_LENGTH).put(typeOfService)
                .putChar((char) (IP_HEADER_BYTES + udpBytes)).putInt(idAndFragment)
                .put(IP_TIME_TO_LIVE).put(IP_PROTOCOL_UDP).putChar(NO_CHECKSUM)
                .put(InetAddress.ofLiteral(client).getAddress())
                .put(InetAddress.ofLiteral(network.gateway()).getAddress()).flip();
        int sum = ip.asCharBuffer().chars().sum();
        return ip.putChar(IP_CHECKSUM_OFFSET, (char) ~(sum % CHECKSUM_MODULUS));
    }
}
