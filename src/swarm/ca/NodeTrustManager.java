package swarm.ca;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/// Decides in a handshake whether to trust the peer: it must be a node whose certificate chain
/// leads to the root and is valid now. The caller checks the node's id, cluster and role after the
/// handshake. Host names and addresses are not checked. The subject gives the certificate's
/// purpose, so the key usages of the peer's certificate are not checked either.
///
/// If this node's certificate has expired, expired certificates of peers are accepted too.
/// This keeps a node connected whose clock is ahead, and nodes that were all off for long.
///
/// A joining node knows only the digest of the root. The peer sends the root as the last
/// certificate of its chain. The chain of this handshake must lead to that root and begin with a
/// manager; only then may the token's secret be sent over this connection.
///
/// @param ownEnd the expiry of this node's own certificate, or `Instant.MAX` if it has none
record NodeTrustManager(Anchor anchor, Instant ownEnd, InstantSource wallClock)
        implements X509TrustManager {
    /// Returns the root that the peer's chain must lead to.
    interface Anchor {
        Certificate root(List<Certificate> shown) throws CertificateException;
    }

    /// Returns the anchor of a joining node: the root that matches its token, if a manager sent it.
    static Anchor meantBy(JoinToken token) {
        return shown -> {
            if (!token.matches(shown.getLast())) {
                throw new CertificateException("remote CA does not match fingerprint.");
            }
            if (shown.getFirst().node().filter(NodeSubject::manager).isEmpty()) {
                throw new CertificateException("the remote node is not a manager");
            }
            return shown.getLast();
        };
    }

    @Override public void checkServerTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        List<Certificate> shown = new ArrayList<>();
        for (X509Certificate certificate : chain) {
            shown.add(new Certificate(certificate));
        }
        Certificate root = anchor.root(shown);
        Certificate peer = shown.removeFirst();
        if (peer.node().isEmpty()) {
            throw new CertificateException("not a node's certificate");
        }
        Instant now = wallClock.instant();
        boolean lenient = now.isAfter(ownEnd) && now.isAfter(peer.notAfter());
        if (!peer.chainsTo(root, shown, lenient ? peer.notAfter() : now)) {
            throw new CertificateException(unbelieved(peer, root, shown, now));
        }
    }

    @Override public void checkClientTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        checkServerTrusted(chain, kind);
    }

    /// Returns the reason for a rejection. If the chain fails at both ends of the certificate's own
    /// validity, the root is wrong; otherwise the time is.
    private static String unbelieved(Certificate peer, Certificate root, List<Certificate> between,
            Instant now) {
        if (!peer.chainsTo(root, between, peer.notBefore())
                && !peer.chainsTo(root, between, peer.notAfter())) {
            return "a certificate of another root: that node belongs to another swarm, or this one "
                    + "was removed before its swarm changed the root";
        }
        return "a certificate out of date: it is valid from " + peer.notBefore() + " to "
                + peer.notAfter() + ", and the clock here says "
                + now.truncatedTo(ChronoUnit.SECONDS) + " ("
                + (now.isAfter(peer.notAfter()) ? "it has expired" : "it is not valid yet")
                + ", or one of the two clocks is wrong)";
    }

    /// Returns an empty list: a peer has only one certificate, so it does not need to choose.
    @Override public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
