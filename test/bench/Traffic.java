package bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/// TCP connections to measure: a server that echoes bytes or sends bulk data, and its clients.
final class Traffic {
    static final int BUFFER_BYTES = 64 << 10;
    /// The first byte of a client that requests bulk data. After any other byte, the server echoes
    /// every byte.
    private static final byte BULK = 'b';

    /// Serves a connection, which is closed afterwards.
    interface Service {
        void serve(SocketChannel client) throws IOException;
    }

    private Traffic() {
    }

    static void serve(ServerSocketChannel listener, Thread.Builder threads, Service service) {
        Thread.ofPlatform().daemon().start(() -> {
            while (listener.isOpen()) {
                try {
                    SocketChannel client = listener.accept();
                    client.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    threads.start(() -> {
                        try (client) {
                            service.serve(client);
                        } catch (IOException gone) {
                            Thread.yield();
                        }
                    });
                } catch (IOException closed) {
                    Thread.yield();
                }
            }
        });
    }

    /// The service that the clients below expect.
    static void answer(SocketChannel client) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(1);
        while (client.read(first.clear()) > 0 && first.get(0) != BULK) {
            client.write(first.flip());
        }
        if (first.get(0) == BULK) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
            for (int i = 0; i < 1_000; i++) {
                client.write(buffer.clear());
            }
        }
    }

    /// Returns the throughput of a new connection, in MB/s.
    static double bulk(InetSocketAddress server) throws IOException {
        long begun = System.nanoTime();
        long bytes = 0;
        try (SocketChannel client = dial(server)) {
            client.write(ByteBuffer.wrap(new byte[] {BULK}));
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
            for (int read = 0; read >= 0; read = client.read(buffer.clear())) {
                bytes += read;
            }
        }
        return bytes * 1e3 / (System.nanoTime() - begun);
    }

    /// Returns the median time of a byte there and back, in microseconds.
    static double pingUs(InetSocketAddress server) throws IOException {
        Samples samples = new Samples();
        try (SocketChannel client = dial(server)) {
            for (int i = 0; i < 500; i++) {
                long begun = System.nanoTime();
                ping(client);
                samples.add((System.nanoTime() - begun) / 1e3);
            }
        }
        return samples.median();
    }

    static void ping(SocketChannel client) throws IOException {
        client.write(ByteBuffer.wrap(new byte[] {'p'}));
        if (client.read(ByteBuffer.allocate(1)) != 1) {
            throw new IOException("the connection was not carried");
        }
    }

    static SocketChannel dial(InetSocketAddress server) throws IOException {
        SocketChannel channel = SocketChannel.open(server);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return channel;
    }
}
