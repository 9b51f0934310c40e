package swarm.ca;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;

/// TLS contexts and parameters for handshakes: TLS 1.3 only, one type of key, protocols chosen by
/// ALPN, no session resumption. This class opens no connections. A listener or a link does that
/// with the context and the parameters, and then calls `peer` for the identity of the other end. A
/// renewed identity needs a new `Tls`.
///
/// The server requests a client certificate but also accepts clients without one, because a joining
/// node has none. (RFC 8446; RFC 7301 for ALPN)
public final class Tls {
    /// A session timeout that disables tickets. Tickets may be valid for at most seven days, so the
    /// JDK neither sends nor stores them for sessions with a longer timeout. (RFC 8446 §4.6.1)
    private static final int NO_TICKETS_SECONDS = 8 * 24 * 3600;

    private static final char[] NO_PASSWORD = {};
    private static final KeyManager[] NOBODY = {};

    private final SSLContext context;

    private Tls(KeyManager[] own, NodeTrustManager trustManager, SecureRandom random) {
        try {
            context = SSLContext.getInstance("TLSv1.3");
            context.init(own, new TrustManager[] {trustManager}, random);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot speak TLS 1.3", e);
        }
        disableResumption(context.getServerSessionContext());
        disableResumption(context.getClientSessionContext());
    }

    /// Prevents the resumption of sessions, and keeps only the last one in memory.
    private static void disableResumption(SSLSessionContext sessions) {
        sessions.setSessionTimeout(NO_TICKETS_SECONDS);
        sessions.setSessionCacheSize(1);
    }

    /// Returns the context of a member, as server and as client. `wallClock` is the time at which
    /// certificates must be valid. The member also sends the root, so that a joining node can
    /// compare it with its token.
    public static Tls of(Identity identity, Certificate root, InstantSource wallClock,
            SecureRandom random) {
        X509Certificate[] chain = Stream.concat(identity.chain().stream(), Stream.of(root))
                .map(Certificate::x509).toArray(X509Certificate[]::new);
        return new Tls(keyManagers(identity.key().privateKey(), chain),
                trust(identity, root, wallClock), random);
    }

    /// Returns key managers that always present this key and chain.
    public static KeyManager[] keyManagers(PrivateKey key, X509Certificate... chain) {
        try {
            KeyStore keys = KeyStore.getInstance("JKS");
            keys.load(null, NO_PASSWORD);
            keys.setKeyEntry("own", key, NO_PASSWORD, chain);
            KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
            managers.init(keys, NO_PASSWORD);
            return managers.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK cannot keep a key in memory", e);
        }
    }

    private static NodeTrustManager trust(Identity identity, Certificate root,
            InstantSource wallClock) {
        return new NodeTrustManager(_ -> root, identity.certificate().notAfter(), wallClock);
    }

    /// Returns the context of a joining node: a client without a certificate, which only connects
    /// to managers under the token's root.
    public static Tls joining(JoinToken token, InstantSource wallClock, SecureRandom random) {
        return new Tls(NOBODY, new NodeTrustManager(NodeTrustManager.meantBy(token), Instant.MAX,
                wallClock), random);
    }

    /// Returns the context of a member that requests a new certificate: a client that sends no
    /// certificate, because its own may be out of date.
    public static Tls renewing(Identity identity, Certificate root, InstantSource wallClock,
            SecureRandom random) {
        return new Tls(NOBODY, trust(identity, root, wallClock), random);
    }

    public SSLContext context() {
        return context;
    }

    /// Returns parameters for the accepting end, with the protocols that it supports.
    public SSLParameters server(List<String> alpn) {
        SSLParameters parameters = client(alpn);
        parameters.setWantClientAuth(true);
        return parameters;
    }

    /// Returns parameters for the connecting end, with the protocols that it
    /// supports, preferred first.
    public SSLParameters client(List<String> alpn) {
        SSLParameters parameters = context.getDefaultSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(alpn.toArray(String[]::new));
        return parameters;
    }

    /// Returns the authenticated identity of the other end, or empty if it sent no
    /// certificate. The caller must check that this node belongs to the cluster, has the
    /// required role and was not removed.
    public static Optional<NodeSubject> peer(SSLSession session) {
        try {
            return new Certificate((X509Certificate) session.getPeerCertificates()[0]).node();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        } catch (MalformedException e) {
            throw new IllegalStateException("a certificate that was trusted is not readable", e);
        }
    }
}
