package swarm.core.roles;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import swarm.core.model.Node;
import swarm.core.protocol.RpcReply;
import swarm.runtime.Backoff;

/// Gives a node the role in its node record and a current certificate, in the epoch that goes on.
/// A promoted worker joins raft and starts its manager. A demoted manager stops once raft has
/// removed it. Messages of the agent's session are only hints: before any change, the leader is
/// asked for the record. A change that fails half way is repeated.
///
/// A certificate that is out of date by the node's clock, expired or not valid yet, is replaced at
/// once. A manager that gets none from a leader signs one itself, because the managers need valid
/// certificates to elect a leader. This gives it no new right: it has the root's key anyway, and
/// its node record decides what it may do.
///
/// Role, certificate and removal share one request, whose reply has the record and a certificate:
///
/// ```text
/// state    input                             outputs                  next state
/// Idle     Hint, FromSession, Signer         none; a request may be   Idle
///                                            due at once
///          Tick, when `askAt` has come or    AskForRecord             Asking
///          the certificate must be replaced
/// Asking   NodeRecord, and its action is     SaveCertificate, if due
///            REST, STAY                                               Idle
///            BEGIN, with a raft id           StartManager             Idle
///            BEGIN without one, MOVE         AskToJoinRaft            Joining
///            RESIGN                          Resign                   Idle
///            LEAVE                           Leave                    Idle
/// Joining  JoinedRaft, for BEGIN             CreateLog, StartManager  Idle
///          JoinedRaft, for MOVE              SaveManagers             Idle
/// any      Failed                            SignCertificate, if due  Idle
/// ```
///
/// `asking` is false while Idle, and `action` is empty while Asking. The record is read again after
/// every end but the REST of a node with a session.
///
/// A state machine. [RoleAction] chooses the next change, and [EpochCheck] the epoch.
/// [RoleLoop] performs the outputs in the daemon. Invariant: at most one request to the
/// leader and one survey are in progress.
public final class RoleMachine {
    /// Delay until the record is read again after an action or a failure, if no hint comes before.
    private static final long RETRY_MS = 2_000;
    /// A node without a session waits this long, plus a random delay of up to the same length,
    /// before it asks whether it is still a member.
    private static final long ALONE_MS = 10_000;
    /// How often the certificate is checked, because the clock can be set at any time. The interval
    /// grows while new certificates are no better, as on a node whose clock is wrong.
    private static final long CERTIFICATE_MS = 5_000;
    private static final long CERTIFICATE_MAX_MS = 60_000;

    /// The node at the time of a step.
    ///
    /// @param member its advertised address and its raft id, which is 0 for a worker
    /// @param runs   whether its manager runs
    /// @param served whether its agent has a session
    /// @param others the addresses of the other managers
    public record Self(Node.Manager member, boolean runs, boolean served, List<String> others,
            Certificate certificate, EpochStatus epochs) {
        /// Whether the node is a manager whose swarm continues without it in another epoch.
        boolean superseded() {
            return member.raftId() != 0 && epochs.saved().before().isPresent();
        }
    }

    /// The node's certificate: whether it is a manager's, its issuer's public key, whether it is
    /// due for renewal, and whether it is expired or not valid yet.
    public record Certificate(boolean manager, String issuer, boolean due, boolean outOfDate) { }

    private final RandomGenerator random;
    private final EpochCheck epochCheck = new EpochCheck();
    private final Backoff certificateChecks = new Backoff(CERTIFICATE_MS, CERTIFICATE_MAX_MS);
    /// When to ask the leader for the record, and when to check the certificate; monotonic ms.
    private long askAt;
    private long certificateAt;
    /// Whether a request to the leader is in progress.
    private boolean asking;
    /// The action that the last record has led to; empty while the record is being read.
    private Optional<RoleAction> action = Optional.empty();
    /// The public key that must have signed the certificate; empty if any key may have.
    private String signer = "";
    /// The raft id to request. It stays the same until the node has joined raft and been removed.
    private long nextRaftId;
    /// The last failure that was logged; empty after a success.
    private String lastFailure = "";

    public RoleMachine(RandomGenerator random, long now) {
        this.random = random;
        this.nextRaftId = newRaftId(random);
        this.askAt = now + aloneMs();
        this.certificateAt = now;
    }

    /// Returns a random raft id that no member has ever had.
    public static long newRaftId(RandomGenerator random) {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    private long aloneMs() {
        return ALONE_MS + random.nextLong(ALONE_MS);
    }

    /// Returns when the next Tick is due, in monotonic ms.
    public long deadline() {
        return Math.min(epochCheck.deadline(), asking ? NEVER : Math.min(askAt, certificateAt));
    }

    /// Processes one input.
    public List<RoleOutput> step(long now, Self self, RoleInput input) {
        List<RoleOutput> out = new ArrayList<>();
        if (self.superseded() && self.runs()) {
            out.add(new RoleOutput.StopManager());
        }
        switch (input) {
            case RoleInput.Tick _ -> onTick(now, self, out);
            case RoleInput.Hint _ -> askAt = now;
            case RoleInput.FromSession(var message) -> askAt =
                    RoleAction.isNeeded(message, self.member().addr(), self.runs()) ? now : askAt;
            case RoleInput.Signer(String publicKey) -> {
                signer = publicKey;
                certificateAt = now;
            }
            case RoleInput.Rival _ -> epochCheck.onRival(now);
            case RoleInput.Greeted(var replies) ->
                out.addAll(epochCheck.onReplies(now, self, replies));
            case RoleInput.NodeRecord(var reply) -> onRecord(now, self, reply, out);
            case RoleInput.JoinedRaft(var reply) -> onJoinedRaft(now, reply, out);
            case RoleInput.Failed(String why) -> onFailed(now, self, why, out);
        }
        return out;
    }

    private void onTick(long now, Self self, List<RoleOutput> out) {
        epochCheck.onTick(now, self).ifPresent(out::add);
        if (asking || now < Math.min(askAt, certificateAt)) {
            return;
        }
        boolean wanted = now >= askAt || needsCertificate(self);
        askAt = now >= askAt ? NEVER : askAt;
        if (!needsCertificate(self)) {
            certificateChecks.succeeded();
        }
        certificateAt = now + certificateChecks.nextDelayMs();
        if (wanted) {
            asking = true;
            action = Optional.empty();
            out.add(new RoleOutput.AskForRecord(managersToAsk(self)));
        }
    }

    /// Whether the certificate is old or out of date, was signed by a root that is being replaced,
    /// or has a role that the node has lost.
    private boolean needsCertificate(Self self) {
        Certificate certificate = self.certificate();
        return certificate.due() || certificate.outOfDate()
                || certificate.manager() && self.member().raftId() == 0
                || !signer.isEmpty() && !signer.equals(certificate.issuer());
    }

    /// Returns the managers to ask. This node's own manager is last, because it may be cut off.
    private static List<String> managersToAsk(Self self) {
        List<String> all = new ArrayList<>(self.others());
        if (self.runs()) {
            all.add(self.member().addr());
        }
        return all;
    }

    /// Takes one action towards the record.
    private void onRecord(long now, Self self, RpcReply.IssuedCertificate record,
            List<RoleOutput> out) {
        if (needsCertificate(self) && record.role().isPresent()) {
            out.add(new RoleOutput.SaveCertificate(record.certificate()));
        }
        RoleAction next = self.superseded() ? RoleAction.ofSuperseded(record)
                : RoleAction.next(self.member(), self.runs(), record);
        action = Optional.of(next);
        boolean joins = next == RoleAction.BEGIN && self.member().raftId() == 0;
        if (joins || next == RoleAction.MOVE) {
            out.add(new RoleOutput.AskToJoinRaft(managersToAsk(self),
                    joins ? new Node.Manager(nextRaftId, self.member().addr()) : self.member()));
            return;
        }
        switch (next) {
            case LEAVE -> out.add(new RoleOutput.Leave());
            case RESIGN -> {
                out.add(new RoleOutput.Resign());
                nextRaftId = newRaftId(random);
            }
            case BEGIN -> out.add(new RoleOutput.StartManager());
            case MOVE, STAY, REST -> { }
        }
        out.add(new RoleOutput.Report(""));
        if (next == RoleAction.REST) {
            lastFailure = "";
            finish(self.served() ? NEVER : now + aloneMs());
        } else {
            // A node that has resigned may have been promoted again.
            finish(next == RoleAction.RESIGN ? now : now + RETRY_MS);
        }
    }

    private void onJoinedRaft(long now, RpcReply.JoinedRaft joined, List<RoleOutput> out) {
        if (action.equals(Optional.of(RoleAction.BEGIN))) {
            out.add(new RoleOutput.CreateLog(nextRaftId, joined));
            out.add(new RoleOutput.StartManager());
        } else {
            out.add(new RoleOutput.SaveManagers(joined.managers()));
        }
        out.add(new RoleOutput.Report(""));
        finish(now + RETRY_MS);
    }

    /// Logs a failure once, and tries again: soon if a leader is there or the node needs one.
    private void onFailed(long now, Self self, String why, List<RoleOutput> out) {
        boolean soon = self.served() || self.certificate().outOfDate();
        if (self.runs() && self.certificate().outOfDate()) {
            out.add(new RoleOutput.SignCertificate());
        }
        if (action.equals(Optional.of(RoleAction.BEGIN))) {
            out.add(new RoleOutput.Report("this node cannot become a manager: " + why));
        }
        if (soon && !why.equals(lastFailure)) {
            lastFailure = why;
            out.add(new RoleOutput.Log("could not change the role or certificate of this node, "
                    + "retrying: " + why));
        }
        finish(now + (soon ? RETRY_MS : aloneMs()));
    }

    /// Ends the request. A hint that has come during it may be newer than its reply, and counts.
    private void finish(long againAt) {
        asking = false;
        askAt = Math.min(askAt, againAt);
    }
}
