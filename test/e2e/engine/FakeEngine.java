package e2e.engine;

import e2e.Lab;
import e2e.TempDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// An engine on a real unix socket that sends prepared responses and records the requests. It
/// produces errors that a real engine cannot be made to produce on demand.
///
/// A response is the bytes on the wire. After a response that ends with `HANG` the connection stays
/// open and silent; otherwise it is closed. Its threads are not virtual, because other tests in the
/// same JVM may keep all carriers busy.
final class FakeEngine implements AutoCloseable {
    static final String HANG = "<hang>";

    private final Path socket;
    private final ServerSocketChannel server;
    private final List<SocketChannel> connections = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, String> answers = new ConcurrentSkipListMap<>();

    /// How long each response is held back.
    volatile Duration delay = Duration.ZERO;

    FakeEngine() throws IOException {
        socket = TempDirectory.make("swf").resolve("docker.sock");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: 1.41\r\nContent-Length: 2\r\n\r\nOK");
        Thread.ofPlatform().daemon().name("fake-engine").start(this::accept);
    }

    String host() {
        return "unix://" + socket;
    }

    /// Sets the bytes of the response to requests whose first line, without the
    /// version, begins like this.
    FakeEngine answer(String beginning, String bytes) {
        answers.put(beginning, bytes);
        return this;
    }

    /// Sets a complete JSON response for such requests.
    FakeEngine json(String beginning, int status, String body) {
        return answer(beginning, "HTTP/1.1 " + status + " Said\r\nContent-Type: application/json"
                + "\r\nContent-Length: " + body.getBytes(StandardCharsets.UTF_8).length
                + "\r\n\r\n" + body);
    }

    /// Sets a complete JSON response for the next request with exactly this method and path.
    FakeEngine once(String line, int status, String body) {
        return json(line + " HTTP/1.1", status, body);
    }

    /// All requests so far: heads and bodies as they came.
    List<String> requests() {
        return requests;
    }

    /// Closes all connections. New ones are accepted.
    void hangUp() throws IOException {
        for (SocketChannel connection : connections) {
            connection.close();
        }
    }

    @Override public void close() throws IOException {
        server.close();
        hangUp();
        Files.deleteIfExists(socket);
        Files.deleteIfExists(socket.getParent());
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel connection = server.accept();
                connections.add(connection);
                Thread.ofPlatform().daemon().name("fake-connection").start(() -> serve(connection));
            }
        } catch (IOException closed) {
            requests.add("closed");
        }
    }

    private void serve(SocketChannel connection) {
        try {
            String request = read(connection);
            requests.add(request);
            String line = request.lines().findFirst().orElse("")
                    .replaceFirst(" /v1\\.[0-9]+/", " /");
            String bytes = answers.entrySet().stream()
                    .filter(answer -> line.startsWith(answer.getKey()))
                    .map(Map.Entry::getValue).reduce((_, last) -> last)
                    .orElse("HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\n{}");
            answers.remove(line);
            Lab.pause(delay);
            boolean hangs = bytes.endsWith(HANG);
            ByteBuffer rest = ByteBuffer.wrap(bytes.replace(HANG, "")
                    .getBytes(StandardCharsets.UTF_8));
            while (rest.hasRemaining()) {
                connection.write(rest);
            }
            if (!hangs) {
                connection.close();
            }
        } catch (IOException left) {
            requests.add("left");
        }
    }

    /// Reads a request: its head, and as much of the body as the head announces.
    private static String read(SocketChannel connection) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        ByteBuffer one = ByteBuffer.allocate(1);
        String head = "";
        while (!head.endsWith("\r\n\r\n") && connection.read(one.clear()) > 0) {
            read.write(one.get(0));
            head = read.toString(StandardCharsets.UTF_8);
        }
        int at = head.indexOf("Content-Length: ");
        int length = at < 0 ? 0 : Integer.parseInt(head.substring(at + 16,
                head.indexOf('\r', at)));
        while (length-- > 0 && connection.read(one.clear()) > 0) {
            read.write(one.get(0));
        }
        return read.toString(StandardCharsets.UTF_8);
    }
}
