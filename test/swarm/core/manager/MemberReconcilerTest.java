package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Version;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Tests which change of raft's members comes next, and which one may not start. Member 1 leads.
final class MemberReconcilerTest {
    private static final long COMMIT = 1_000;
    private static final long NOW = 50_000;
    /// When the change was first wanted.
    private static final long WANTED = NOW - 500;
    private static final Instant AT = Instant.EPOCH;
    private final MemberReconciler members = new MemberReconciler();

    static List<MemberId> members(long... numbers) {
        List<MemberId> members = new ArrayList<>();
        for (long number : numbers) {
            members.add(new MemberId(number));
        }
        return members;
    }

    static View nodes(long... raftIds) {
        List<Change> changes = new ArrayList<>();
        for (long id : raftIds) {
            changes.add(new Change.Create(new Node(new NodeId("n" + id), Version.NONE, AT, AT,
                    new Node.Spec("", new TreeMap<>(), Node.Role.MANAGER,
                            Node.Availability.ACTIVE), Node.Description.EMPTY,
                    new Node.Status(Node.State.READY, "", ""),
                    Optional.of(new Node.Manager(id, "10.0.0." + id + ":2377")))));
        }
        return Store.apply(View.empty(), 1, new Command(AT, List.of(Transaction.of(changes))))
                .view();
    }

    private static Raft.Peer live(long member) {
        return new Raft.Peer(new MemberId(member), COMMIT - 1, NOW - 100);
    }

    private static Raft.Peer silent(long member) {
        return new Raft.Peer(new MemberId(member), COMMIT, WANTED);
    }

    private static Raft.Peer behind(long member) {
        return new Raft.Peer(new MemberId(member), 0, NOW);
    }

    /// Returns the change that starts now, among those that were wanted before.
    private Optional<Configuration.Change> next(View rows, Configuration configuration,
            Raft.Peer... peers) {
        members.touch();
        at(WANTED, rows, configuration);
        return at(NOW, rows, configuration, peers);
    }

    private Optional<Configuration.Change> at(long now, View rows, Configuration configuration,
            Raft.Peer... peers) {
        return members.next(rows, new MemberReconciler.RaftMembers(new MemberId(1), configuration,
                List.of(peers), COMMIT, now), 1_000);
    }

    private static Optional<Configuration.Change> remove(long member) {
        return Optional.of(new Configuration.Remove(new MemberId(member)));
    }

    @Test void noChangeWhenRaftMatchesTheStore() {
        assertEquals(Optional.empty(), next(nodes(1, 2), new Configuration(members(1, 2),
                List.of()), live(2)));
        assertEquals(NEVER, members.deadline());
    }

    @Test void newRaftMemberBecomesALearnerAndThenAVoter() {
        assertEquals(Optional.of(new Configuration.AddLearner(new MemberId(2))),
                next(nodes(1, 2), new Configuration(members(1), List.of())));
        assertEquals(Optional.of(new Configuration.Promote(new MemberId(2))),
                next(nodes(1, 2), new Configuration(members(1), members(2)), live(2)));
    }

    @Test void learnerThatIsBehindOrSilentDoesNotVoteYet() {
        Configuration learning = new Configuration(members(1), members(2));
        assertEquals(Optional.empty(), next(nodes(1, 2), learning, behind(2)));
        assertEquals(NOW + MemberReconciler.RETRY_MS, members.deadline());
        assertEquals(Optional.empty(), next(nodes(1, 2), learning, silent(2)));
    }

    @Test void learnerVotesAsSoonAsItHasCaughtUp() {
        Configuration learning = new Configuration(members(1), members(2));
        next(nodes(1, 2), learning, behind(2));
        members.onMessage(() -> new MemberReconciler.RaftMembers(new MemberId(1), learning,
                List.of(behind(2)), COMMIT, NOW + 1));
        assertEquals(NOW + MemberReconciler.RETRY_MS, members.deadline());
        members.onMessage(() -> new MemberReconciler.RaftMembers(new MemberId(1), learning,
                List.of(live(2)), COMMIT, NOW + 2));
        assertEquals(Optional.of(new Configuration.Promote(new MemberId(2))),
                at(NOW + 2, nodes(1, 2), learning, live(2)));
    }

    @Test void oldRaftIdIsRemovedBeforeTheNewOneVotes() {
        assertEquals(remove(3), next(nodes(1, 2, 4), new Configuration(members(1, 2, 3),
                members(4)), live(2), silent(3), live(4)));
    }

    @Test void slowLearnerDoesNotDelayOthers() {
        assertEquals(Optional.of(new Configuration.Promote(new MemberId(4))),
                next(nodes(1, 2, 3, 4), new Configuration(members(1, 2), members(3, 4)), live(2),
                        behind(3), live(4)));
    }

    @Test void memberIsKeptIfTheOthersHaveNoLiveMajority() {
        Configuration three = new Configuration(members(1, 2, 3), List.of());
        assertEquals(Optional.empty(), next(nodes(1, 3), three, live(2), silent(3)));
        assertEquals(Optional.empty(), next(nodes(1, 3), three, live(2), behind(3)));
        assertEquals(remove(2), next(nodes(1, 3), three, live(2), live(3)));
    }

    @Test void earlierContactDoesNotProveThatAMemberIsAlive() {
        Configuration three = new Configuration(members(1, 2, 3), List.of());
        Configuration learning = new Configuration(members(1), members(2));
        assertEquals(Optional.empty(), at(NOW + 10, nodes(1, 2), three, live(2), live(3)));
        members.touch();
        assertEquals(Optional.empty(), at(NOW + 10, nodes(1, 2), learning, live(2)));
    }

    @Test void waitingChangeNeedsNewContacts() {
        Configuration three = new Configuration(members(1, 2, 3), List.of());
        next(nodes(1, 2), three);
        assertEquals(Optional.empty(), at(WANTED + 1_000, nodes(1, 2), three, live(2)));
        assertEquals(remove(3), at(WANTED + 1_100, nodes(1, 2), three,
                new Raft.Peer(new MemberId(2), COMMIT, WANTED + 1_050)));
    }

    private static View worker(View rows, long raftId) {
        Node node = rows.node(new NodeId("n" + raftId)).orElseThrow();
        return applied(rows, new Change.Update(node.withSpec(new Node.Spec("",
                new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE))));
    }

    private static View applied(View rows, Change change) {
        return Store.apply(rows, rows.index() + 1, new Command(AT,
                List.of(Transaction.of(List.of(change))))).view();
    }

    private List<Change> released(View latestView) {
        return members.decide(latestView, new Moment(NOW, AT, new Random(1))).stream()
                .flatMap(transaction -> transaction.changes().stream()).toList();
    }

    @Test void demotedNodesRaftMemberIsClearedOnceRaftHasRemovedIt() {
        View rows = worker(nodes(1, 2, 3), 3);
        assertEquals(remove(3), next(rows, new Configuration(members(1, 2, 3), List.of()),
                live(2), live(3)));
        assertEquals(List.of(), released(rows));
        assertEquals(Optional.empty(), next(rows, new Configuration(members(1, 2), List.of()),
                live(2)));
        assertEquals(0, members.deadline());
        assertEquals(List.of(new Change.Update(rows.node(new NodeId("n3")).orElseThrow()
                .withManager(Optional.empty()))), released(rows));
        assertEquals(List.of(), released(rows), "once");
    }

    @Test void raftMemberIsKeptOfANodeThatIsAManagerAgainOrHasAnother() {
        View rows = worker(nodes(1, 2, 3), 3);
        Configuration two = new Configuration(members(1, 2), List.of());
        next(rows, two, live(2));
        assertEquals(List.of(), released(nodes(1, 2, 3)));
        next(rows, two, live(2));
        Node node = rows.node(new NodeId("n3")).orElseThrow();
        assertEquals(List.of(), released(applied(rows, new Change.Update(
                node.withManager(Optional.of(new Node.Manager(4, "10.0.0.3:2377")))))));
    }

    @Test void leaderIsRemovedLastAndOnlyIfOthersVote() {
        assertEquals(remove(3), next(nodes(2), new Configuration(members(1, 2, 3), List.of()),
                live(2), live(3)));
        assertEquals(remove(1), next(nodes(2), new Configuration(members(1, 2), List.of()),
                live(2)));
        assertEquals(Optional.empty(), next(nodes(), new Configuration(members(1), List.of())));
    }
}
