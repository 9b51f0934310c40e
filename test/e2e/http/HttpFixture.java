package e2e.http;

import e2e.TempDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Handler;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpServer;
import swarm.http.Request;
import swarm.http.ServerLimits;

/// A directory with sockets, servers on them, and clients that send and receive raw bytes, so that
/// the test does not depend on our own HTTP code.
public final class HttpFixture implements AutoCloseable {
    static final byte[] EMPTY = new byte[0];
    /// A timeout that is meant to expire.
    static final long SHORT_MS = 50;
    /// A timeout that does not expire in any test.
    static final long LONG_MS = 600_000;
    public static final ServerLimits PATIENT =
            new ServerLimits(256, LONG_MS, LONG_MS, LONG_MS, LONG_MS);

    public final Path directory;
    final List<Exception> errors = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();
    private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();

    public HttpFixture() throws IOException {
        directory = TempDirectory.make("http");
    }

    public Endpoint at(String name) {
        return Endpoint.unix(directory.resolve(name).toString());
    }

    ServerSocketChannel listen(String name, int backlog) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listeners.add(listener);
        Files.deleteIfExists(directory.resolve(name));
        return listener.bind(UnixDomainSocketAddress.of(directory.resolve(name)), backlog);
    }

    public HttpServer serve(String name, ServerLimits limits, Handler handler) throws IOException {
        HttpServer server = new HttpServer(listen(name, 256), limits, handler, errors::add);
        servers.add(server);
        server.start();
        return server;
    }

    RawClient connect(String name) throws IOException {
        return new RawClient(
                SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(name))));
    }

    static ClientResponse get(HttpClient client, String target) throws IOException {
        return client.send(new Request("GET", target, Headers.NONE), EMPTY);
    }

    static String text(ClientResponse call) throws IOException {
        try (call) {
            return new String(call.body().readAll(1 << 20), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() throws IOException {
        for (HttpServer server : servers) {
            stop(server);
        }
        for (ServerSocketChannel listener : listeners) {
            listener.close();
        }
        TempDirectory.remove(directory);
    }

    private static void stop(HttpServer server) throws IOException {
        try {
            server.stop(0);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// One connection, as bytes.
    static final class RawClient implements AutoCloseable {
        final SocketChannel channel;
        final InputStream in;
        final OutputStream out;

        RawClient(SocketChannel channel) {
            this.channel = channel;
            this.in = Channels.newInputStream(channel);
            this.out = Channels.newOutputStream(channel);
        }

        RawClient send(String text) throws IOException {
            out.write(text.getBytes(StandardCharsets.ISO_8859_1));
            return this;
        }

        /// Reads until the end of this text, or until the end of the stream.
        String receiveUntil(String last) throws IOException {
            StringBuilder received = new StringBuilder();
            while (received.indexOf(last) < 0) {
                int c = in.read();
                if (c < 0) {
                    return received + "<end>";
                }
                received.append((char) c);
            }
            return received.toString();
        }

        String hearAll() throws IOException {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }

        void endOutput() throws IOException {
            channel.shutdownOutput();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
