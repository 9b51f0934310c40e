package e2e.net;

import e2e.TestEngine;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;

/// A name server on loopback that treats one query after another as a script says.
public final class FaultyNameServer implements AutoCloseable {
    public static final String ADDRESS = "127.0.53.1";
    /// In a script: the query is dropped. Any other number is the code of a reply without records.
    public static final int DROP = -1;

    private final DatagramSocket socket;

    public FaultyNameServer(List<Integer> script) throws IOException {
        this(ADDRESS, script);
    }

    public FaultyNameServer(String address, List<Integer> script) throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "port 53 is bound in a world of the tests' own (root, unshare)");
        socket = new DatagramSocket(new InetSocketAddress(address, 53));
        Thread.ofPlatform().daemon().start(() -> serve(script));
    }

    private void serve(List<Integer> script) {
        try {
            for (int code : script) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                socket.receive(query);
                if (code != DROP) {
                    query.getData()[2] |= (byte) 0x80;
                    query.getData()[3] = (byte) (0x80 | code);
                    socket.send(query);
                }
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    @Override public void close() {
        socket.close();
    }
}
