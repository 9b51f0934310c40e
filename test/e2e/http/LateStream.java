package e2e.http;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import swarm.http.ByteStream;

/// A connection whose last byte arrives at the moment when the server shuts its input down.
final class LateStream implements ByteStream {
    private final ByteArrayInputStream in;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final CompletableFuture<Boolean> shutDown = new CompletableFuture<>();

    LateStream(String request) {
        in = new ByteArrayInputStream(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    String written() {
        return out.toString(StandardCharsets.ISO_8859_1);
    }

    @Override public int read(byte[] into, int offset, int length) {
        if (in.available() == 1) {
            shutDown.join();
        }
        return in.read(into, offset, 1);
    }

    @Override public void write(byte[] bytes, int offset, int length) {
        out.write(bytes, offset, length);
    }

    @Override public void shutdownOutput() { }

    @Override public void close() {
        shutDown.complete(true);
    }
}
