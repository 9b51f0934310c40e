package e2e;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The whole answer of a port of this machine to one request, with its head.
public record Scrape(String text) {
    public static Scrape of(int port) throws IOException {
        return of(port, "GET /metrics");
    }

    public static Scrape of(int port, String request) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) Lab.PATIENCE_S * 1_000);
            socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: h\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            return new Scrape(
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /// Waits until the metrics have all these lines, and returns them.
    public static Scrape await(int port, String... lines) throws IOException {
        Scrape[] last = {of(port)};
        try {
            Lab.await(List.of(lines).toString(), () -> {
                last[0] = of(port);
                return last[0].text().lines().toList().containsAll(List.of(lines));
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n" + last[0].text(), late);
        }
        return last[0];
    }

    public String body() {
        return text.substring(text.indexOf("\r\n\r\n") + 4);
    }

    /// Returns the value of a sample without labels.
    public double value(String name) {
        return text.lines().filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ")[1])).sum();
    }
}
