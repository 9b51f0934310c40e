package swarm.node.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import swarm.ca.Certificate;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;
import swarm.core.migration.OldFiles;
import swarm.core.roles.JoinPlan;
import swarm.core.roles.SavedEpoch;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.wire.EpochTracker;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The files that make a host a node: its key, its certificates and its epoch. A node's id is a
/// digest of its key, and only these methods create the key or give it up:
///
/// ```text
/// method           called for                          the key
/// beginMembership  init, join, restore                 is deleted if the directory is a copy
/// createKey        init; join and restore, unless the  is replaced
///                  swarm has the record of a kept key
/// endMembership    leave                               stays or is deleted, as `LeavePlan` says
/// setAside         the node's removal from its swarm   moves to `removed/`
/// ```
///
/// Invariant: a key that must go is never offered to a swarm after a crash. Its directory is marked
/// as a copy before the membership ends, and is claimed for a new one only after the key is gone.
/// Source: swarm-state(5), CRASHES and IDENTITY.
public final class NodeFiles {
    /// The remedy for damaged state. No command that needs the daemon helps, because
    /// the daemon does not start.
    private static final String CURE =
            "restore it from a copy, or move the directory away to start anew";

    /// Parses the bytes of a file.
    private interface Parser<T> {
        T of(byte[] bytes) throws JsonException, MalformedException;
    }

    private NodeFiles() { }

    /// Deletes the files of any earlier attempt, and the key if it is another host's.
    static void beginMembership(NodeContext host) throws IOException {
        host.dir().wipe();
        if (JoinPlan.deletesKey(Origin.isCopy(host))) {
            host.files().remove(StateDir.NODE_KEY);
        }
        Origin.claim(host);
    }

    /// Deletes the files of the membership, and the key unless `keepsKey`. A key that is still
    /// locked cannot be kept.
    public static void endMembership(NodeContext host, boolean keepsKey) throws IOException {
        if (keepsKey) {
            host.dir().wipe();
            return;
        }
        if (!Origin.isCopy(host)) {
            disownKey(host);
        }
        host.dir().wipe();
        host.files().remove(StateDir.NODE_KEY);
    }

    /// Marks the key as another host's, so that [#beginMembership] deletes it.
    public static void disownKey(NodeContext host) {
        Origin.disclaim(host);
    }

    /// Ends the membership of a removed node, and keeps its files and its key in `removed/`.
    public static void setAside(NodeContext host) throws IOException {
        host.dir().setAside();
    }

    /// Returns the key of an earlier membership, with which this machine is the same node again. It
    /// may be used only in a swarm that has a record of that node: a removal revokes a lost key.
    public static Optional<SigningKey> readKey(StateFiles files) throws IOException {
        return read(files, StateDir.NODE_KEY, bytes -> SigningKey.fromPem(text(bytes)));
    }

    /// Generates and saves the key of a new node.
    public static SigningKey createKey(StateFiles files, SecureRandom random) throws IOException {
        SigningKey key = SigningKey.generate(random);
        files.replace(StateDir.NODE_KEY, bytes(key.pem()));
        return key;
    }

    /// Returns the identity from the saved key and certificate.
    public static Identity readIdentity(StateFiles files) throws IOException {
        SigningKey key =
                readRequired(files, StateDir.NODE_KEY, bytes -> SigningKey.fromPem(text(bytes)));
        return readRequired(files, StateDir.CERTIFICATE,
                bytes -> Identity.fromPem(text(bytes), key));
    }

    /// Saves a certificate that a manager has signed, and returns the identity with its key.
    public static Identity saveCertificate(StateFiles files, String certificate, SigningKey key)
            throws IOException {
        try {
            Identity identity = Identity.fromPem(certificate, key);
            files.replace(StateDir.CERTIFICATE, bytes(certificate));
            return identity;
        } catch (MalformedException e) {
            throw new IOException("the certificate that the manager signed is of no use: "
                    + e.getMessage(), e);
        }
    }

    /// Returns the root certificate that the node trusts.
    public static Certificate readRoot(StateFiles files) throws IOException {
        return readRequired(files, StateDir.ROOT,
                bytes -> Certificate.listFromPem(text(bytes)).getFirst());
    }

    /// Saves another root certificate, which the node trusts from now on.
    public static Certificate saveRoot(StateFiles files, String pem) throws IOException {
        files.replace(StateDir.ROOT, bytes(pem));
        return readRoot(files);
    }

    /// Reads the epoch that the node follows. `changed` is called when a rival must be checked.
    /// The tracker saves each change, such as the first epoch in the handshake of a join.
    public static EpochTracker openEpochs(StateFiles files, Runnable changed) throws IOException {
        SavedEpoch followed = read(files, StateDir.EPOCH,
                bytes -> RecordCodec.fromBytes(SavedEpoch.class, bytes))
                .orElse(SavedEpoch.NONE);
        return new EpochTracker(followed, saved ->
                files.replace(StateDir.EPOCH, RecordCodec.toBytes(saved, JsonView.LOG)), changed);
    }

    /// Returns the error for a directory that has the state of a member, but no `node.json`.
    public static String missingMembership() {
        return "the state directory lacks " + StateDir.NODE + " and holds a swarm's state; " + CURE;
    }

    /// Returns the content of a file in the state directory; empty if there is no such file.
    ///
    /// @throws IOException with a one-sentence message if the file is damaged
    private static <T> Optional<T> read(StateFiles files, String name, Parser<T> parser)
            throws IOException {
        Optional<byte[]> bytes = files.read(name).map(stored -> OldFiles.converted(name, stored));
        try {
            return bytes.isEmpty() ? Optional.empty() : Optional.of(parser.of(bytes.get()));
        } catch (JsonException | MalformedException e) {
            throw new IOException("the state directory's " + name + " is damaged ("
                    + e.getMessage() + "); " + CURE, e);
        }
    }

    /// Like [#read], for a record. Unknown fields are skipped only if the record is complete
    /// without them, because a damaged name looks like a field of a later release. For the same
    /// reason `report` is told of a skipped field: it may have been an optional one.
    static <T> Optional<T> readRecord(StateFiles files, String name, Class<T> type,
            Predicate<T> isComplete, Consumer<String> report) throws IOException {
        return read(files, name, bytes -> {
            try {
                return RecordCodec.fromBytes(type, bytes);
            } catch (JsonException unknown) {
                T known = RecordCodec.fromBytesLeniently(type, bytes);
                if (!isComplete.test(known)) {
                    throw unknown;
                }
                report.accept("a field of " + name + " is ignored (" + unknown.getMessage()
                        + "); unless a later release wrote it, restore the file from a copy");
                return known;
            }
        });
    }

    private static <T> T readRequired(StateFiles files, String name, Parser<T> parser)
            throws IOException {
        return read(files, name, parser).orElseThrow(
                () -> new IOException("the state directory lacks " + name + "; " + CURE));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
