package swarm.core.manager;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import swarm.core.model.Node;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Makes raft's membership follow the node records, one change at a time:
/// - A manager that is not a member of raft yet becomes a learner.
/// - A learner that has caught up becomes a voter.
/// - A member without a node record, or whose node is to be a worker, is removed.
///
/// The raft id in a node record is cleared only after raft has removed the member. A node whose
/// record has no raft id may therefore stop its manager: its vote is no longer needed.
///
/// The order of changes protects the quorum. Members without a node record are removed first. A
/// machine that lost its disk rejoins under a new raft id; the old id never answers, but still
/// counts towards the quorum. A learner does not vote before it has caught up.
///
/// A change starts only if a majority of the resulting voters answers and is nearly up to date;
/// otherwise the change itself could not be committed. Only messages that arrived after the change
/// was first wanted count. A voter that answered earlier may have failed since, and the quorum
/// would then be lost for good.
///
/// This manager itself is removed last: raft then transfers the leadership. (Ongaro §4.1, §4.2)
final class MemberReconciler implements ControlLoop {
    /// How often a change that is not possible yet is retried.
    static final long RETRY_MS = 100;
    /// The maximum number of entries that a member may lag behind. Equal to raft's
    /// own limit for new voters.
    private static final long LAG = 100;

    /// Raft's state of its members at the time `now`.
    record RaftMembers(MemberId self, Configuration configuration, List<Raft.Peer> peers,
            long commitIndex, long now) {
        private boolean isCaughtUp(MemberId member, long sinceMs) {
            return member.equals(self) || peers.stream().anyMatch(peer ->
                    peer.member().equals(member) && peer.heardMs() > sinceMs
                    && peer.match() + LAG >= commitIndex);
        }

        private boolean keepsQuorum(Configuration.Change change, long sinceMs) {
            List<MemberId> voters = configuration.apply(change)
                    .map(Configuration::voters).orElse(List.of());
            boolean ripe = !(change instanceof Configuration.Promote)
                    || isCaughtUp(change.member(), sinceMs);
            return ripe && 2 * voters.stream().filter(voter -> isCaughtUp(voter, sinceMs)).count()
                    > voters.size();
        }
    }

    /// When node records and members are compared next, in monotonic ms; `NEVER` while they agree.
    private long nextMs = Long.MIN_VALUE;
    /// The changes that the last comparison found, and since when messages of members count
    /// for them, in monotonic ms.
    private List<Configuration.Change> wanted = List.of();
    private long sinceMs;
    /// The records of nodes that are to be workers and still have a raft id that raft has removed.
    private List<Node> released = List.of();

    /// Has node records and members compared again, because one of them has changed.
    void touch() {
        nextMs = Long.MIN_VALUE;
    }

    /// Takes a message of a member. A change that has waited for it is due at once.
    void onMessage(Supplier<RaftMembers> raftMembers) {
        if (!wanted.isEmpty() && possible(raftMembers.get()).isPresent()) {
            touch();
        }
    }

    @Override public void onEvent(StoreEvent event, View view) { }

    @Override public long deadline() {
        return released.isEmpty() ? nextMs : 0;
    }

    /// Clears the raft id in the records of nodes that raft has removed. If the latest view wants
    /// such a node as a manager again, its record keeps the raft id and the node rejoins raft.
    @Override public List<Transaction> decide(View latestView, Moment moment) {
        List<Change> changes = new ArrayList<>();
        for (Node removed : released) {
            latestView.node(removed.id()).filter(node -> node.spec().role() == Node.Role.WORKER
                    && node.manager().equals(removed.manager())).ifPresent(node -> changes.add(
                            new Change.Update(node.withManager(Optional.empty()))));
        }
        released = List.of();
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    /// Returns the change to request from raft now, if one is due. A member's message counts for
    /// `heardMs`.
    Optional<Configuration.Change> next(View committed, RaftMembers raftMembers, long heardMs) {
        if (raftMembers.now() < nextMs) {
            return Optional.empty();
        }
        List<Configuration.Change> before = wanted;
        wanted = wanted(committed, raftMembers);
        released = released(committed, raftMembers.configuration());
        nextMs = wanted.isEmpty() ? NEVER : raftMembers.now() + RETRY_MS;
        if (!wanted.equals(before) || raftMembers.now() - sinceMs >= heardMs) {
            sinceMs = raftMembers.now();
        }
        return possible(raftMembers);
    }

    private Optional<Configuration.Change> possible(RaftMembers raftMembers) {
        return wanted.stream().filter(change -> raftMembers.keepsQuorum(change, sinceMs))
                .findFirst();
    }

    /// Returns the records of workers whose raft member is removed. This is final: the change of
    /// the record comes later in the same log than the removal.
    private static List<Node> released(View committed, Configuration configuration) {
        return committed.nodes().stream().filter(node -> node.spec().role() == Node.Role.WORKER
                && node.manager().filter(manager ->
                        !configuration.contains(new MemberId(manager.raftId()))).isPresent())
                .toList();
    }

    private static List<Configuration.Change> wanted(View committed, RaftMembers raftMembers) {
        TreeSet<MemberId> joined = new TreeSet<>();
        for (Node node : committed.nodes()) {
            if (node.spec().role() == Node.Role.MANAGER) {
                node.manager().ifPresent(manager -> joined.add(new MemberId(manager.raftId())));
            }
        }
        Configuration configuration = raftMembers.configuration();
        List<Configuration.Change> wanted = new ArrayList<>();
        for (MemberId other : configuration.others(raftMembers.self())) {
            if (!joined.contains(other)) {
                wanted.add(new Configuration.Remove(other));
            }
        }
        configuration.learners().stream().filter(joined::contains)
                .forEach(learner -> wanted.add(new Configuration.Promote(learner)));
        joined.stream().filter(raftMember -> !configuration.contains(raftMember))
                .forEach(raftMember -> wanted.add(new Configuration.AddLearner(raftMember)));
        if (!joined.contains(raftMembers.self()) && configuration.voters().size() > 1) {
            wanted.add(new Configuration.Remove(raftMembers.self()));
        }
        return wanted;
    }
}
