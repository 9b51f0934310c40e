package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CertificateDates;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import swarm.http.Endpoint;
import swarm.http.HttpServer;
import swarm.http.ReverseProxy;
import swarm.http.ServerLimits;
import swarm.io.engine.docker.DockerContext;
import swarm.io.engine.docker.DockerTls;
import swarm.io.wire.Acceptor;
import swarm.io.wire.PlainSocket;
import swarm.node.daemon.ApiPort;
import swarm.runtime.IoAction;

/// The API's port and our client on real sockets. The engine behind the port answers as
/// `docker exec` does, with a command that prints its input after that has ended.
@Timeout(60)
class TlsTransportSlow {
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
    private static final String START = "POST /exec/e/start HTTP/1.1\r\nHost: h\r\n" + UPGRADE;
    /// SHA-256 of "remote".
    private static final String CONTEXT =
            "b71199ebd070b36beab7317920c2c2f1d777df8d05e5527d8458fda57cb17a7a";

    @TempDir
    private Path dir;
    private TlsFiles files;
    private ServerSocket engine;
    private HttpServer server;
    private Acceptor acceptor;
    private int port;
    private volatile ApiPort api;

    @BeforeEach void open() throws IOException {
        files = TlsFiles.make(dir.resolve("tls"), TlsFiles.EC, "127.0.0.1");
        engine = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::runEngine);
        ReverseProxy proxy = new ReverseProxy(
                Endpoint.parse("tcp://127.0.0.1:" + engine.getLocalPort()), error -> error);
        server = new HttpServer(ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(dir.resolve("s"))), ServerLimits.STANDARD, proxy,
                _ -> { });
        server.start();
        readFiles();
        port = Lab.freePort();
        acceptor = Acceptor.bind(new InetSocketAddress("127.0.0.1", port), 10,
                PlainSocket::forClient, _ -> { });
        acceptor.start(arrival -> api.serve(arrival, server));
    }

    @AfterEach void close() throws IOException, InterruptedException {
        acceptor.close();
        server.stop(0);
        engine.close();
    }

    /// Go ends its input with an alert, Python by ending the TCP stream.
    @Test void everyTransportGivesTheOutputAfterTheEndOfTheInput() throws IOException {
        for (String input : List.of("", "a\n", "\25".repeat(300_000))) {
            String expected;
            try (var local = SocketChannel.open(UnixDomainSocketAddress.of(dir.resolve("s")))) {
                expected = exec(input, Channels.newOutputStream(local), local::shutdownOutput,
                        Channels.newInputStream(local));
            }
            assertTrue(expected.endsWith(input + "end"));
            for (String version : List.of("TLSv1.3", "TLSv1.2")) {
                assertEquals(expected, exec(client(files), version, true, input), version);
                assertEquals(expected, exec(client(files), version, false, input), version);
            }
        }
    }

    /// The client's own copy of the CA stays valid.
    @Test void portAdmitsTheDatesThatOpensslAccepts() throws IOException {
        TlsFiles own = TlsFiles.make(dir.resolve("own"), TlsFiles.EC, "127.0.0.1");
        copy(own.dir(), "ca.pem", "ca-key.pem", "cert.pem", "key.pem");
        for (CertificateDates ca : CertificateDates.values()) {
            ca.set(files, "ca.pem", "ca-key.pem");
            readFiles();
            for (CertificateDates client : CertificateDates.values()) {
                client.set(own, "cert.pem", "key.pem");
                boolean valid = CommandResult.run("openssl", "verify", "-CAfile",
                        files.file("ca.pem"), own.file("cert.pem")).status() == 0;
                assertEquals(ca == CertificateDates.VALID && client == ca, valid);
                assertEquals(valid, getsIn(client(own)), "CA " + ca + ", client " + client);
            }
        }
    }

    @Test void clientRefusesAServerOfAnExpiredCa() throws IOException {
        CertificateDates.EXPIRED.set(files, "ca.pem", "ca-key.pem");
        assertFalse(getsIn(client(files)));
    }

    @Test void portNamesWrongDates() throws IOException {
        assertEquals("", api.wrongDates());
        CertificateDates.EXPIRED.set(files, "ca.pem", "ca-key.pem");
        readFiles();
        assertEquals("the CA of the API port expired at 2002-01-01T00:00:00Z", api.wrongDates());
        CertificateDates.EARLY.set(files, "server.pem", "server-key.pem");
        readFiles();
        assertEquals("the certificate of the API port is not valid before 2200-01-01T00:00:00Z",
                api.wrongDates());
    }

    @Test void filesAreInDockersDirectoryAndThePairIsOptional() throws IOException {
        copy(dir, "ca.pem");
        assertFalse(getsIn(client(Map.of("DOCKER_TLS_VERIFY", "1"))));
        copy(dir, "cert.pem", "key.pem");
        assertTrue(getsIn(client(Map.of("DOCKER_TLS_VERIFY", "1"))));
    }

    @Test void dockerTlsAloneDoesNotVerify() throws IOException {
        TlsFiles.make(dir, TlsFiles.EC, "127.0.0.1");
        copy(dir, "cert.pem", "key.pem");
        assertTrue(getsIn(client(Map.of("DOCKER_TLS", "1"))));
        assertFalse(getsIn(client(Map.of("DOCKER_TLS", "1", "DOCKER_TLS_VERIFY", "1"))));
    }

    @Test void contextWithoutACaVerifiesUnlessItSaysNotTo() throws IOException {
        copy(dir.resolve("contexts/tls/" + CONTEXT + "/docker"), "cert.pem", "key.pem");
        Path meta = Files.createDirectories(dir.resolve("contexts/meta/" + CONTEXT));
        for (boolean skip : List.of(true, false)) {
            Files.writeString(meta.resolve("meta.json"), "{\"Endpoints\":{\"docker\":{\"Host\":"
                    + "\"tcp://127.0.0.1:" + port + "\",\"SkipTLSVerify\":" + skip + "}}}");
            assertEquals(skip,
                    getsIn(client(Map.of("DOCKER_HOST", "", "DOCKER_CONTEXT", "remote"))));
        }
    }

    private void readFiles() throws IOException {
        api = new ApiPort(new DockerTls(Path.of(files.file("ca.pem")),
                Path.of(files.file("server.pem")), Path.of(files.file("server-key.pem"))));
    }

    private void copy(Path to, String... names) throws IOException {
        for (String name : names) {
            Files.write(Files.createDirectories(to).resolve(name),
                    Files.readAllBytes(files.dir().resolve(name)));
        }
    }

    private SSLSocketFactory client(TlsFiles of) throws IOException {
        return client(Map.of("DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", of.dir().toString()));
    }

    private SSLSocketFactory client(Map<String, String> variables) throws IOException {
        Map<String, String> all = new TreeMap<>(Map.of("HOME", dir.toString(),
                "DOCKER_CONFIG", dir.toString(), "DOCKER_HOST", "tcp://127.0.0.1:" + port));
        all.putAll(variables);
        return new DockerContext(all, dir.resolve("s").toString()).endpoint().tls().orElseThrow();
    }

    private boolean getsIn(SSLSocketFactory client) {
        try {
            return exec(client, "TLSv1.3", true, "").endsWith("end");
        } catch (IOException refused) {
            return false;
        }
    }

    private String exec(SSLSocketFactory client, String version, boolean alert, String input)
            throws IOException {
        try (Socket plain = new Socket("127.0.0.1", port)) {
            plain.setSoTimeout((int) Lab.PATIENCE_S * 1_000);
            SSLSocket tls = (SSLSocket) client.createSocket(plain, "127.0.0.1", port, false);
            tls.setEnabledProtocols(new String[] {version});
            return exec(input, tls.getOutputStream(), (alert ? tls : plain)::shutdownOutput,
                    tls.getInputStream());
        }
    }

    private static String exec(String input, OutputStream out, IoAction end, InputStream in)
            throws IOException {
        out.write((START + input).getBytes(StandardCharsets.UTF_8));
        end.run();
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    private void runEngine() {
        while (!engine.isClosed()) {
            try (Socket client = engine.accept()) {
                OutputStream out = client.getOutputStream();
                out.write(("HTTP/1.1 101 UPGRADED\r\n" + UPGRADE).getBytes(StandardCharsets.UTF_8));
                out.write(client.getInputStream().readAllBytes());
                out.write("end".getBytes(StandardCharsets.UTF_8));
            } catch (IOException closed) {
                // The test has ended, or its client has left.
            }
        }
    }
}
