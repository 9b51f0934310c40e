package swarm.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// The body of one message, as a stream. It ends where the body ends, and leaves the connection at
/// the start of the next message. A body that is cut short causes an exception, never a normal end
/// of the stream.
///
/// Source: RFC 9112 §6, §7.1. Chunk extensions are ignored, trailers are kept.
public class HttpBody extends InputStream {
    private final HttpReader reader;
    final boolean chunked;
    final boolean untilClose;
    /// Bytes left of the current chunk, or of the whole body if it is not chunked.
    private long left;
    /// True if the CRLF after the current chunk's data was not read yet.
    private boolean chunkOpen;
    /// True once the whole body was read. Other threads read this before they reuse the connection.
    private volatile boolean ended;
    /// The header fields after the last chunk; empty until the body has ended.
    Headers trailers = Headers.NONE;

    /// `length` may also be HttpReader.CHUNKED or HttpReader.UNTIL_CLOSE.
    HttpBody(HttpReader reader, long length) {
        this.reader = reader;
        this.chunked = length == HttpReader.CHUNKED;
        this.untilClose = length == HttpReader.UNTIL_CLOSE;
        this.left = untilClose ? Long.MAX_VALUE : Math.max(0, length);
        this.ended = length == 0;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (chunked && left == 0 && !ended) {
            nextChunk();
        }
        if (ended) {
            return -1;
        }
        int count = reader.read(into, offset, (int) Math.min(length, left));
        if (count < 0 && !untilClose) {
            throw HttpReader.bad("connection closed in the middle of a body");
        }
        left -= Math.max(0, count);
        ended = count < 0 || left == 0 && !chunked;
        return count;
    }

    /// Passes on each part as it arrives. The parts of a long body are larger.
    @Override
    public long transferTo(OutputStream out) throws IOException {
        long total = 0;
        byte[] part = new byte[HttpReader.SMALL_BYTES];
        for (int count = read(part); count >= 0; count = read(part)) {
            out.write(part, 0, count);
            total += count;
            if (total >= HttpReader.LARGE_BYTES && part.length < HttpReader.LARGE_BYTES) {
                part = new byte[HttpReader.LARGE_BYTES];
            }
        }
        return total;
    }

    /// Returns the whole body. A body longer than `max` bytes is refused with 413.
    public byte[] readAll(int max) throws IOException {
        return readAll(new byte[0], max);
    }

    /// The same for a body whose `first` bytes were already read.
    byte[] readAll(byte[] first, int max) throws IOException {
        byte[] rest = readNBytes(max - first.length);
        if (!ended && read() >= 0) {
            throw tooLong(max);
        }
        return first.length == 0 ? rest
                : ByteBuffer.allocate(first.length + rest.length).put(first).put(rest).array();
    }

    static HttpException tooLong(int max) {
        return new HttpException(413, "body is longer than " + max + " bytes");
    }

    boolean ended() {
        return ended;
    }

    /// Returns the number of bytes still to come, as far as it is known.
    long left() {
        return left;
    }

    private void nextChunk() throws IOException {
        if (chunkOpen) {
            reader.line(0, 400, "chunk");
        }
        String line = reader.line(HttpReader.CHUNK_LINE_MAX, 400, "chunk length");
        int semicolon = line.indexOf(';');
        String length = semicolon < 0 ? line : line.substring(0, semicolon);
        left = Headers.isValue(length) ? HttpReader.number(length.strip(), 16) : -1;
        if (left < 0) {
            throw HttpReader.bad("chunk length is not a hexadecimal number");
        }
        chunkOpen = true;
        if (left == 0) {
            trailers = reader.headers(HttpReader.HEAD_MAX);
            ended = true;
        }
    }
}
