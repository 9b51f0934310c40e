package swarm.node.daemon;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSocket;

/// The records that a client sends, below the TLS socket. Lets a client of TLS 1.2 end its input
/// and still get output, as `docker exec` does. The JDK would close both directions if it saw that
/// end, so the end is found here: TLS 1.2 does not encrypt the type of a record.
///
/// Departs: RFC 5246 §7.2.1 has no half-close. Docker's client and engine rely on one.
final class TlsRecords extends BufferedInputStream {
    private static final int ALERT = 21;
    /// The type, the version, and the length in two bytes. (RFC 5246 §6.2.1)
    private static final int HEAD_BYTES = 5;
    private static final int LENGTH_AT = 3;
    /// More than an alert has with any cipher.
    private static final int ALERT_BYTES_MAX = 512;

    TlsRecords(InputStream plain) {
        super(plain, ALERT_BYTES_MAX);
    }

    /// Returns the input of the socket that reads these records. Its end leaves the output open.
    InputStream inputOf(SSLSocket tls) throws IOException {
        return new FilterInputStream(tls.getInputStream()) {
            @Override public int read(byte[] into, int offset, int length) throws IOException {
                return in.available() == 0 && !tls.isInputShutdown() && ended() ? -1
                        : in.read(into, offset, length);
            }
        };
    }

    /// Waits for the next record. An alert is taken from the socket whole: closing a socket with
    /// unread bytes resets the connection, which destroys the output that is on its way.
    private boolean ended() throws IOException {
        mark(HEAD_BYTES + ALERT_BYTES_MAX);
        byte[] head = readNBytes(HEAD_BYTES);
        boolean alert = head.length == HEAD_BYTES && head[0] == ALERT;
        if (alert) {
            readNBytes(Math.min(ByteBuffer.wrap(head).getChar(LENGTH_AT), ALERT_BYTES_MAX));
        }
        reset();
        return alert || head.length == 0;
    }
}
