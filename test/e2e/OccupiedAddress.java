package e2e;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/// An address at which another program listens until [#close].
public final class OccupiedAddress implements AutoCloseable {
    /// What a daemon says if it is to listen there.
    public static final String IN_USE = "the address is already in use";
    private static final String HOST = "127.0.0.2";

    private final ServerSocketChannel otherProgram;

    public OccupiedAddress() throws IOException {
        otherProgram = ServerSocketChannel.open().bind(new InetSocketAddress(HOST, 0));
        otherProgram.configureBlocking(false);
    }

    public String text() {
        return HOST + ":" + otherProgram.socket().getLocalPort();
    }

    public boolean wasDialled() throws IOException {
        try (SocketChannel caller = otherProgram.accept()) {
            return caller != null;
        }
    }

    @Override public void close() throws IOException {
        otherProgram.close();
    }
}
