package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import swarm.ca.Certificate;
import swarm.ca.Identity;
import swarm.ca.Tls;
import swarm.ca.UnlockKey;
import swarm.core.api.ClusterCa;
import swarm.core.model.Cluster;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.Greeting;
import swarm.io.disk.StateFiles;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Protocol;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Time;

/// This node's credentials: its identity, the root certificate that it trusts, and the epoch
/// that it follows. Creates the dialers and the handshake configuration from them. The
/// TLS context is created on first use: a swarm of one node has no links, and TLS would take
/// a good part of the start.
public final class Credentials {
    /// Leaves time for a rotation, which has to reach every node.
    private static final Duration ROOT_NOTICE = Duration.ofDays(30);

    /// Replaced when the swarm has a new root.
    private volatile Certificate root;
    private final EpochTracker epochs;
    private final StateFiles files;
    private final SecureRandom random;
    /// Replaced when a manager has signed a new certificate.
    private volatile Identity identity;
    /// When the certificate is to be renewed; a random time, chosen for each certificate.
    private volatile Instant renewAt;
    /// Made from `identity` and `root` on first use; empty after either has changed.
    private Optional<Tls> tls = Optional.empty();

    /// The source of the links' timeouts. Set once, before the first link.
    private Supplier<NodeTimeouts> timeouts = () -> NodeTimeouts.STANDARD;

    public Credentials(Identity identity, Certificate root, EpochTracker epochs, StateFiles files,
            SecureRandom random) {
        this.identity = identity;
        this.renewAt = identity.renewAt(random);
        this.root = root;
        this.epochs = epochs;
        this.files = files;
        this.random = random;
    }

    public void useTimeouts(Supplier<NodeTimeouts> source) {
        timeouts = source;
    }

    public Identity identity() {
        return identity;
    }

    /// Replaces the certificate, also for the time after a restart; the key stays the same. Open
    /// links keep the certificate that they were opened with.
    public synchronized void replaceCertificate(String certificate) throws IOException {
        identity = NodeFiles.saveCertificate(files, certificate, identity.key());
        renewAt = identity.renewAt(random);
        tls = Optional.empty();
    }

    /// Whether the certificate is due for renewal. It may still be valid, see [#outOfDate].
    public boolean dueForRenewal() {
        return !Time.wall().isBefore(renewAt);
    }

    public boolean outOfDate() {
        return identity.outOfDateAt(Time.wall());
    }

    /// Returns how the certificate and the clock disagree; empty unless it is [#outOfDate].
    public Optional<String> wrongDates() {
        Certificate own = identity.certificate();
        return !outOfDate() ? Optional.empty()
                : Optional.of("this node's certificate is valid from " + own.notBefore() + " to "
                + own.notAfter() + ", but its clock says "
                + Time.wall().truncatedTo(ChronoUnit.MINUTES));
    }

    /// Returns a warning if the root expires soon. Nothing replaces a root unasked.
    public Optional<String> rootExpiry(Instant now) {
        return Optional.of(root.notAfter())
                .filter(end -> now.isBefore(end) && now.plus(ROOT_NOTICE).isAfter(end))
                .map(end -> "the swarm's root certificate expires at " + end);
    }

    /// Replaces the trusted root, also for the time after a restart. If it cannot be saved, the old
    /// one stays.
    public synchronized void replaceRoot(String pem) throws IOException {
        if (!pem.isEmpty() && !pem.equals(root.pem())) {
            root = NodeFiles.saveRoot(files, pem);
            tls = Optional.empty();
        }
    }

    /// Takes the epoch, the root certificate and the unlock key from the manager's own store. Root
    /// and unlock key are taken only if the store is `current`, because an older state may have
    /// outdated ones. Clients can read a new unlock key only after this call, so the leader is
    /// already locked with it then, unless its disk is full. The client that sets the key gets an
    /// error in that case.
    ///
    /// @throws IOException if something could not be saved. It is not used then; the next call
    /// tries again
    public void updateFrom(Cluster cluster, boolean current, RandomGenerator random)
            throws IOException {
        epochs.adoptOwn(cluster.epoch());
        if (current) {
            replaceRoot(cluster.tlsInfo().trustRoot());
            files.lock().follow(UnlockKey.parse(cluster.unlockKey()), random);
        }
    }

    /// Returns what Docker's API shows: the trusted root, and the issuer of the certificate.
    public TlsInfo tlsInfo() {
        return ClusterCa.tlsInfo(root, identity.chain().stream().skip(1)
                .filter(identity.certificate()::signedBy).findFirst().orElse(root));
    }

    public EpochTracker epochs() {
        return epochs;
    }

    /// Returns the configuration for handshakes on incoming links.
    public HandshakeConfig handshakeConfig() {
        return new HandshakeConfig(this::tls, epochs, timeouts);
    }

    private synchronized Tls tls() {
        if (tls.isEmpty()) {
            tls = Optional.of(Tls.of(identity, root, Time::wall, random));
        }
        return tls.get();
    }

    public Dialer dialer() {
        return new Dialer(handshakeConfig());
    }

    /// Returns the greeting of the manager at an address, also with a certificate out of date.
    public Optional<Greeting> greet(String addr, List<String> writes) {
        return outOfDate() ? renewalDialer().greet(addr, Protocol.JOIN, writes)
                : dialer().greet(addr, Protocol.ASK, writes);
    }

    /// Returns a dialer that connects without a certificate, in order to request one.
    public Dialer renewalDialer() {
        return new Dialer(
                new HandshakeConfig(() -> Tls.renewing(identity, root, Time::wall, random),
                        epochs, timeouts));
    }
}
