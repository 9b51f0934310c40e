package bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A process in a network namespace that serves [Traffic] to other peers, and measures the way to
/// them.
final class TrafficPeer implements AutoCloseable {
    private static final int PORT = 7_700;

    private final Process process;
    private final BufferedReader output;

    /// `under` is the command that enters the namespace.
    TrafficPeer(List<String> under) throws IOException {
        process = ChildJvm.start(under, TrafficPeer.class);
        output = process.inputReader(StandardCharsets.US_ASCII);
        output.readLine();
    }

    /// Returns the throughput from the peer at an address, in MB/s.
    double bulk(String address) throws IOException {
        return ask("bulk " + address);
    }

    /// Returns the time of a byte to the peer at an address and back, in microseconds.
    double pingUs(String address) throws IOException {
        return ask("ping " + address);
    }

    private double ask(String line) throws IOException {
        ChildJvm.send(process, line);
        return Double.parseDouble(ChildJvm.readLine(output));
    }

    public static void main(String[] none) throws IOException {
        try (ServerSocketChannel listener = ServerSocketChannel.open()) {
            Traffic.serve(listener.bind(new InetSocketAddress(PORT)), Thread.ofPlatform().daemon(),
                    Traffic::answer);
            System.out.println("ready");
            BufferedReader in = new BufferedReader(
                    new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                InetSocketAddress server = new InetSocketAddress(line.substring(5), PORT);
                System.out.println(line.startsWith("bulk") ? Traffic.bulk(server)
                        : Traffic.pingUs(server));
            }
        }
    }

    @Override public void close() {
        process.destroy();
        process.onExit().join();
    }
}
