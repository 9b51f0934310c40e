package swarm.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes messages: a head and its whole body in one write, or a body in chunks. As a stream it
/// sends each write at once as one chunk, so that a client that follows a log receives each line
/// when it is written.
///
/// Source: RFC 9112 §2.1, §7.1.
final class HttpWriter extends OutputStream {
    private final OutputStream out;
    /// False for a client of HTTP/1.0, where the end of the connection ends the body.
    private final boolean chunked;
    /// Holds each chunk while it is sent. A new array for each would keep the collector busy.
    private byte[] chunk = {};
    /// True once the last chunk was written.
    private boolean ended;

    HttpWriter(OutputStream out) {
        this.out = out;
        this.chunked = true;
    }

    HttpWriter(HttpConnection to) {
        this.out = to.out;
        this.chunked = !to.in.isHttp10();
    }

    static void send(OutputStream out, Request request, Headers headers, byte[] body)
            throws IOException {
        send(out, request.method() + " " + request.target() + " HTTP/1.1", headers, body);
    }

    /// Responds in the version of the client's request, as Docker does. A client of HTTP/1.0 gets
    /// no interim response (RFC 9110 §15.2), and the caller must send it no chunks.
    static void send(HttpConnection client, Response response, Headers headers, byte[] body)
            throws IOException {
        String status = " " + response.status() + " " + response.reason();
        if (!client.in.isHttp10()) {
            send(client.out, HttpReader.HTTP_11 + status, headers, body);
        } else if (!response.isInterim()) {
            send(client.out, HttpReader.HTTP_10 + status, headers.without("Transfer-Encoding"),
                    body);
        }
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (ended) {
            throw new IOException("body has ended");
        }
        if (!chunked) {
            out.write(bytes, offset, length);
        } else if (length > 0) {
            byte[] size = latin(Integer.toHexString(length) + "\r\n");
            int end = size.length + length + 2;
            chunk = chunk.length < end ? new byte[end] : chunk;
            System.arraycopy(size, 0, chunk, 0, size.length);
            System.arraycopy(bytes, offset, chunk, size.length, length);
            chunk[end - 2] = '\r';
            chunk[end - 1] = '\n';
            out.write(chunk, 0, end);
        }
    }

    /// Writes the last chunk. `close` does not, so that a body that failed halfway never looks
    /// complete.
    void end(Headers trailers) throws IOException {
        boolean needsLastChunk = chunked && !ended;
        ended = true;
        if (needsLastChunk) {
            send(out, "0", trailers, new byte[0]);
        }
    }

    private static void send(OutputStream out, String first, Headers headers, byte[] body)
            throws IOException {
        StringBuilder text = new StringBuilder(256).append(first).append("\r\n");
        for (Headers.Field field : headers.fields()) {
            text.append(field.name()).append(": ").append(field.value()).append("\r\n");
        }
        byte[] head = latin(text.append("\r\n").toString());
        byte[] all = Arrays.copyOf(head, head.length + body.length);
        System.arraycopy(body, 0, all, head.length, body.length);
        out.write(all);
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
