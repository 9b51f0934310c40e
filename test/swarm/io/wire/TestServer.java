package swarm.io.wire;

/// A link server of a test, with the port that the test has chosen for it.
public record TestServer(LinkServer server, int port) implements AutoCloseable {
    @Override public void close() {
        server.close();
    }
}
