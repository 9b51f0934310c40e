package swarm.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads message heads from a byte stream, and is itself the rest of that stream: `read` first
/// returns the bytes that were buffered after a head. They belong to the body or, after an upgrade,
/// to the raw connection.
///
/// It is strict wherever two lenient parsers could read different messages (request smuggling):
/// - Lines end with CRLF. A bare CR is refused. So is a bare LF, except in a request of HTTP/1.0:
///   such requests are often typed by hand, and no other follows them on the connection.
/// - Folded headers and a space before the colon are refused.
/// - Content-Length together with Transfer-Encoding is refused, and so are two different lengths.
/// - The only accepted coding is chunked.
///
/// Invariants: a head needs at most HEAD_MAX bytes of memory. Invalid input is an HttpException.
/// The end of the stream is an EOFException inside a head, and an empty Optional before a request.
///
/// Source: RFC 9112 §2.2, §3, §4, §5, §6.3.
public final class HttpReader extends InputStream {
    static final int HEADERS_MAX = 128;
    /// Docker's own limit. Some clients send a whole spec in the query as well as in the body.
    static final int HEAD_MAX = 1 << 20;
    /// Enough for a hexadecimal length and extensions, which are not used in practice.
    static final int CHUNK_LINE_MAX = 256;

    /// Values for the length of a body that is not stated in the headers.
    static final long CHUNKED = -1;
    static final long UNTIL_CLOSE = -2;
    static final String HTTP_10 = "HTTP/1.0";
    static final String HTTP_11 = "HTTP/1.1";
    private static final String REQUEST_LINE = "request line";
    private static final String CUT_SHORT = "connection closed in the middle of a message";

    /// The usual size of the buffer, and that while more arrives than fits. Most connections only
    /// wait, and a large body should need few system calls.
    static final int SMALL_BYTES = 8 << 10;
    static final int LARGE_BYTES = 64 << 10;

    private final InputStream source;
    /// Has one of the two sizes, by how much the last read has returned.
    private byte[] buffer = new byte[SMALL_BYTES];
    /// The next unread byte of the buffer, and the end of the filled part.
    private int at;
    private int end;
    /// Number of bytes that were ever put into the buffer.
    private long received;
    /// True once a request of HTTP/1.0 was read, which is the last one of its connection.
    private boolean http10;

    public HttpReader(InputStream source) {
        this.source = source;
    }

    @Override
    public int read() throws IOException {
        return ready() ? buffer[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (at == end && length >= buffer.length) {
            return source.read(into, offset, length);
        }
        if (length == 0 || !ready()) {
            return length == 0 ? 0 : -1;
        }
        int count = Math.min(length, end - at);
        System.arraycopy(buffer, at, into, offset, count);
        at += count;
        return count;
    }

    @Override
    public int available() {
        return end - at;
    }

    /// Waits for a byte without consuming it. Returns false at the end of the stream.
    boolean ready() throws IOException {
        if (at == end) {
            int size = end < SMALL_BYTES ? SMALL_BYTES : LARGE_BYTES;
            buffer = buffer.length == size ? buffer : new byte[size];
            int count = source.read(buffer, 0, buffer.length);
            at = 0;
            end = Math.max(count, 0);
            received += end;
        }
        return at < end;
    }

    /// Returns the number of bytes that went through the buffer. If it has not changed since an
    /// earlier call, the peer has sent nothing since.
    long received() {
        return received;
    }

    /// Whether the peer's request is of HTTP/1.0, which has no chunks and no interim responses.
    boolean isHttp10() {
        return http10;
    }

    /// Returns the next request, or empty if the peer has closed instead of sending one.
    Optional<Request> request() throws IOException {
        if (!ready()) {
            return Optional.empty();
        }
        String line = line(HEAD_MAX, 431, REQUEST_LINE);
        if (line.isEmpty()) {
            line = line(HEAD_MAX, 431, REQUEST_LINE);
        }
        int first = line.indexOf(' ');
        int last = line.lastIndexOf(' ');
        if (first < 0 || line.indexOf(' ', first + 1) != last) {
            throw bad("request line is not `METHOD target HTTP/1.1`");
        }
        http10 = endsWithHttp10(line);
        if (!http10) {
            checkVersion(line.substring(last + 1));
        }
        String method = line.substring(0, first);
        String target = originForm(line.substring(first + 1, last));
        if (!Headers.isToken(method) || !Request.isTarget(target)) {
            throw bad("request line has a bad method or target");
        }
        Headers headers = headers(HEAD_MAX - line.length());
        checkForVersion(headers);
        return Optional.of(new Request(method, target, headers));
    }

    private static boolean endsWithHttp10(String requestLine) {
        return requestLine.endsWith(" " + HTTP_10);
    }

    /// RFC 9112 §3.2, §6.1.
    private void checkForVersion(Headers headers) throws HttpException {
        int hosts = headers.all("Host").size();
        if (hosts > 1 || hosts == 0 && !http10) {
            throw bad("request has " + hosts + " Host headers, expected 1");
        }
        if (http10 && headers.has("Transfer-Encoding")) {
            throw bad("HTTP/1.0 has no Transfer-Encoding; send Content-Length");
        }
    }

    Response response() throws IOException {
        String line = line(HEAD_MAX, 502, "status line");
        int space = line.indexOf(' ');
        if (space < 0 || line.length() < space + 4) {
            throw new HttpException(502, "not a status line: " + line);
        }
        checkVersion(line.substring(0, space));
        boolean ended = line.length() == space + 4 || line.charAt(space + 4) == ' ';
        String reason = line.substring(Math.min(line.length(), space + 5));
        long status = number(line.substring(space + 1, space + 4), 10);
        if (status < 100 || !ended || !Headers.isValue(reason)) {
            throw new HttpException(502, "not a status line: " + line);
        }
        return new Response((int) status, reason, headers(HEAD_MAX - line.length()));
    }

    /// Returns the length of the body that follows these headers, or CHUNKED. Returns `otherwise`
    /// if the headers do not state it.
    static long length(Headers headers, long otherwise) throws HttpException {
        List<String> codings = headers.all("Transfer-Encoding");
        List<String> lengths = headers.all("Content-Length");
        if (!codings.isEmpty() && !lengths.isEmpty()) {
            throw bad("Transfer-Encoding beside Content-Length");
        }
        if (!codings.isEmpty()) {
            if (codings.size() > 1 || !codings.getFirst().equalsIgnoreCase("chunked")) {
                throw new HttpException(501, "Transfer-Encoding is not chunked alone");
            }
            return CHUNKED;
        }
        long length = lengths.isEmpty() ? otherwise : number(lengths.getFirst(), 10);
        for (String value : lengths) {
            if (length < 0 || !value.equals(lengths.getFirst())) {
                throw bad("Content-Length is not one number");
            }
        }
        return length;
    }

    /// Reads header lines up to the empty line. Also reads the trailers of a chunked body.
    Headers headers(int bytesMax) throws IOException {
        List<Headers.Field> fields = new ArrayList<>();
        int left = bytesMax;
        while (true) {
            String line = line(left, 431, "header");
            if (line.isEmpty()) {
                return new Headers(fields);
            }
            if (fields.size() == HEADERS_MAX) {
                throw new HttpException(431, "more than " + HEADERS_MAX + " headers");
            }
            left = Math.max(0, left - line.length() - 2);
            int colon = line.indexOf(':');
            String name = line.substring(0, Math.max(0, colon));
            String value = line.substring(colon + 1);
            if (!Headers.isToken(name) || !Headers.isValue(value)) {
                throw bad("header line is not `Name: value`");
            }
            fields.add(new Headers.Field(name, value.strip()));
        }
    }

    /// Reads one line without its CRLF. Each char holds one byte.
    String line(int max, int statusIfLonger, String what) throws IOException {
        byte[] line = new byte[128];
        int length = 0;
        for (int c = read(); c != '\r'; c = read()) {
            if (c < 0) {
                throw new EOFException(CUT_SHORT);
            }
            if (c == '\n') {
                return beforeBareLf(new String(line, 0, length, StandardCharsets.ISO_8859_1), what);
            }
            if (length == max) {
                throw new HttpException(statusIfLonger, what + " is longer than the limit");
            }
            if (length == line.length) {
                line = Arrays.copyOf(line, 2 * length);
            }
            line[length++] = (byte) c;
        }
        int next = read();
        if (next != '\n') {
            throw next < 0 ? new EOFException(CUT_SHORT)
                    : bad(what + " has a bare CR, expected CRLF");
        }
        return new String(line, 0, length, StandardCharsets.ISO_8859_1);
    }

    private String beforeBareLf(String line, String what) throws HttpException {
        boolean beginsHttp10 = what.equals(REQUEST_LINE) && endsWithHttp10(line);
        if (!http10 && !beginsHttp10) {
            throw bad(what + " ends with a bare LF, expected CRLF");
        }
        return line;
    }

    static HttpException bad(String message) {
        return new HttpException(400, message);
    }

    private static void checkVersion(String text) throws HttpException {
        if (!text.equals(HTTP_11)) {
            boolean other = text.length() == 8 && text.startsWith("HTTP/");
            throw new HttpException(other ? 505 : 400, "version is not HTTP/1.1");
        }
    }

    /// Removes scheme and host from a target, which may begin with them (RFC 9112 §3.2.2).
    private static String originForm(String target) {
        String origin = target.startsWith("/") ? target
                : target.replaceFirst("^(?i)https?://[^/?]*", "");
        return origin.length() == target.length() || origin.startsWith("/") ? origin
                : "/" + origin;
    }

    /// Parses up to 15 digits, which always fit a long. Returns -1 for any other text.
    public static long number(String digits, int radix) {
        long number = digits.isEmpty() || digits.length() > 15 ? -1 : 0;
        for (int i = 0; i < digits.length() && number >= 0; i++) {
            int digit = Character.digit(digits.charAt(i), radix);
            number = digit < 0 ? -1 : number * radix + digit;
        }
        return number;
    }
}
