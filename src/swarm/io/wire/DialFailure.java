package swarm.io.wire;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import swarm.core.model.Phrases;

/// Explains why a dial failed, in one sentence with the address. The JDK uses different exception
/// classes for some causes. Those of TLS are only recognized by the JDK's own words. The system's
/// words depend on the locale, so they are only shown.
final class DialFailure {
    private DialFailure() { }

    /// Explains a failure to connect. The kernel's timeout is a `ConnectException` too, but the
    /// dial's own comes long before it. firewalld rejects with an ICMP error, which looks like a
    /// missing route.
    static IOException connecting(String addr, IOException e) {
        return switch (e) {
            case ConnectException refused -> with(new ConnectException(
                    "nothing listens at " + addr + " (connection refused)"), e);
            case SocketTimeoutException silent -> with(new SocketTimeoutException("no answer from "
                    + addr + ": the machine is off, or a firewall drops the connection"), e);
            case NoRouteToHostException rejected -> new IOException("cannot connect to " + addr
                    + ": the machine is off, or its firewall rejects this port (" + e.getMessage()
                    + ")", e);
            default -> new IOException("cannot connect to " + addr + ": " + e.getMessage(), e);
        };
    }

    /// Explains a failure after connecting, up to the reply of the remote port.
    static IOException inHandshake(String addr, IOException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new SSLException("cannot verify the certificate of the node at "
                        + addr + ": " + cause.getMessage(), e);
            }
        }
        return switch (e) {
            case RefusedException said -> said;
            case SocketTimeoutException silent -> with(new SocketTimeoutException(addr + " accepts "
                    + "connections but does not answer: it is overloaded, or not a swarm port"), e);
            case EOFException end -> ended(addr, e);
            case SocketException end -> ended(addr, e);
            case SSLException tls -> refused(addr, tls);
            default -> new IOException("the handshake with " + addr + " failed: " + e.getMessage(),
                    e);
        };
    }

    /// Whether a handshake has failed at a certificate, at this end or by an alert of the other.
    static boolean concernsCertificate(IOException e) {
        return e instanceof SSLException && said(e, "certificate");
    }

    /// The same for a join. Docker's tokens and its port look like this swarm's, but fail in TLS.
    static IOException inJoin(String addr, IOException e) {
        IOException explained = inHandshake(addr, e);
        return !(explained instanceof SSLException) ? explained : new SSLException(
                explained.getMessage().replaceFirst("\\.$", "") + "; for a token or a manager of "
                + "Docker's own swarm, " + Phrases.SEE_MOVING, e);
    }

    private static IOException refused(String addr, SSLException e) {
        if (said(e, "terminated the handshake") || said(e, "shut down incorrectly")) {
            return ended(addr, e);
        }
        if (said(e, "unrecognized ssl") || said(e, "protocol")) {
            return new SSLException(addr + " is not a swarm port: something else answers there", e);
        }
        if (said(e, "certificate")) {
            return new SSLException("the node at " + addr + " rejected this node's "
                    + "certificate: it has expired, or the clocks differ", e);
        }
        return new SSLException("cannot verify the certificate of the node at " + addr + ": "
                + e.getMessage(), e);
    }

    private static IOException ended(String addr, IOException e) {
        return new IOException(addr + " closed the connection within the handshake: it is "
                + "overloaded, stops, or is not a swarm port", e);
    }

    private static boolean said(IOException e, String words) {
        return ("" + e.getMessage()).toLowerCase(Locale.ROOT).contains(words);
    }

    private static IOException with(IOException sentence, IOException cause) {
        sentence.initCause(cause);
        return sentence;
    }
}
