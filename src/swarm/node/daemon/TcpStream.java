package swarm.node.daemon;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import swarm.http.ByteStream;

/// An accepted connection as the bytes below HTTP. `top` is the TLS socket over `plain`, or `plain`
/// itself. Other threads end only `plain`, because the TLS socket would wait for a blocked writer.
/// The streams are kept, because a TLS socket refuses to return one that has ended.
record TcpStream(Socket plain, Socket top, InputStream in, OutputStream out) implements ByteStream {
    TcpStream(Socket plain, Socket top) throws IOException {
        this(plain, top, top.getInputStream(), top.getOutputStream());
    }

    @Override public int read(byte[] into, int offset, int length) throws IOException {
        return in.read(into, offset, length);
    }

    @Override public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
    }

    @Override public void shutdownOutput() throws IOException {
        top.shutdownOutput();
    }

    @Override public void shutdownInput() throws IOException {
        plain.shutdownInput();
    }

    @Override public void close() throws IOException {
        plain.close();
    }
}
