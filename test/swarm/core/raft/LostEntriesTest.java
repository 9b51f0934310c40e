package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A follower that has lost entries which it had acknowledged, because its disk was set back (F04).
/// Server 1 is under test; its sessions with servers 2 and 3 have the numbers 1 and 2.
final class LostEntriesTest {
    private static final Position FIRST = new Position(1, 1);

    /// Returns a leader of term 2 whose log ends at 4. Both followers have acknowledged all of it.
    private static TestServer leader() {
        TestServer server = new TestServer(TestServer.log(3, 1, 1));
        server.lead(2);
        server.step(new RaftInput.Propose(1, new byte[1]));
        server.step(new RaftInput.Propose(2, new byte[1]));
        server.receive(2, new Message.AppendAccepted(2, 1, 4));
        server.receive(3, new Message.AppendAccepted(2, 2, 4));
        assertEquals(4, match(server));
        return server;
    }

    /// The match index of server 3.
    private static long match(TestServer server) {
        return server.raft.peers().getLast().match();
    }

    private static void assertSendsAllAgain(TestServer server, List<RaftOutput> outputs) {
        Message.Append again = TestServer.messages(Message.Append.class, outputs).getFirst();
        assertEquals(FIRST, again.previous());
        assertEquals(4, again.lastIndex());
        assertEquals(0, match(server));
        server.receive(3, new Message.AppendAccepted(2, again.session(), 4));
        assertEquals(4, match(server));
    }

    @Test void leaderSendsThemAgainWhenAHeartbeatShowsTheLoss() {
        TestServer server = leader();
        assertSendsAllAgain(server, server.receive(3,
                new Message.AppendRefused(2, Message.NO_SESSION, 4, FIRST)));
    }

    @Test void leaderSendsThemAgainWhenTheFollowerRefusesWhatFollowsThem() {
        TestServer server = leader();
        server.step(new RaftInput.Propose(3, new byte[1]));
        server.receive(2, new Message.AppendAccepted(2, 1, 5));
        server.now += 400;
        server.timeOut();
        List<RaftOutput> outputs = server.receive(3, new Message.AppendRefused(2, 2, 4, FIRST));
        Message.Append again = TestServer.messages(Message.Append.class, outputs).getFirst();
        assertEquals(FIRST, again.previous());
        assertEquals(0, match(server));
    }

    @Test void acknowledgementFromBeforeTheLossDoesNotCount() {
        TestServer server = leader();
        server.receive(3, new Message.AppendRefused(2, Message.NO_SESSION, 4, FIRST));
        server.receive(3, new Message.AppendAccepted(2, 2, 4));
        assertEquals(0, match(server));
    }

    /// The entries that are left may differ from the leader's.
    @Test void followerReportsTheLossAndCommitsNothingUntilTheLogsAreCompared() {
        TestServer server = new TestServer(TestServer.log(3, 2, 1, 1, 1));
        List<RaftOutput> outputs = server.receive(2, new Message.Heartbeat(2, 1, 4));
        assertEquals(List.of(), TestServer.committed(outputs));
        assertTrue(TestServer.messages(Message.AppendRefused.class, outputs).contains(
                new Message.AppendRefused(2, Message.NO_SESSION, 4, new Position(3, 1))));
    }

    /// Returns a follower of server 2 whose log ends at 2, although it has acknowledged 4.
    private static TestServer setBack() {
        TestServer server = new TestServer(TestServer.log(3, 2, 1, 1));
        server.receive(2, new Message.Heartbeat(2, 1, 4));
        return server;
    }

    /// Whether the server takes part in an election in any way, after its leader has ended.
    private static boolean votes(TestServer server) {
        server.outputs.clear();
        server.now += 10_000;
        server.step(new RaftInput.Tick());
        server.receive(3, new Message.PreVoteRequest(server.raft.term(), new Position(9, 2)));
        server.receive(3,
                new Message.VoteRequest(server.raft.term() + 1, new Position(9, 2), true));
        return TestServer.messages(Message.class, server.outputs).stream().anyMatch(sent ->
                sent instanceof Message.PreVoteRequest
                || sent instanceof Message.PreVoteReply pre && pre.granted()
                || sent instanceof Message.VoteReply vote && vote.granted());
    }

    private static TestServer restarted(TestServer server) {
        HardState saved = TestServer.ofType(RaftOutput.SaveHardState.class, server.outputs).stream()
                .map(RaftOutput.SaveHardState::state).reduce((_, later) -> later)
                .orElse(new HardState(server.raft.term(), Optional.empty()));
        return new TestServer(new RecoveredState(saved, SnapshotMeta.NONE, server.disk));
    }

    private static void receive(TestServer server, long index) {
        server.receive(2, new Message.Append(2, 1, new Position(index - 1, index == 3 ? 1 : 2), 4,
                List.of(TestServer.command(index, 2))));
        server.receive(2, new Message.Heartbeat(2, index, index));
    }

    @Test void followerThatHasLostEntriesTakesNoPartInElections() {
        assertFalse(votes(setBack()));
        assertEquals(List.of(), TestServer.messages(Message.VoteRequest.class,
                setBack().receive(2, new Message.TimeoutNow(2))));
    }

    @Test void restartDoesNotGiveItsVoteBack() {
        assertFalse(votes(restarted(setBack())));
    }

    @Test void itVotesAgainOnlyWhenItHasAllOfThem() {
        TestServer half = setBack();
        receive(half, 3);
        assertFalse(votes(half));
        TestServer whole = restarted(setBack());
        receive(whole, 3);
        receive(whole, 4);
        assertTrue(votes(restarted(whole)));
        assertTrue(votes(whole));
    }

    /// The disk may have lost a vote of this term too.
    @Test void itGivesNoSecondVoteInTheTermOfTheLoss() {
        TestServer server = setBack();
        receive(server, 3);
        receive(server, 4);
        assertEquals(List.of(new Message.VoteReply(2, false)), TestServer.messages(Message.class,
                server.receive(3, new Message.VoteRequest(2, new Position(9, 2), true))));
    }

    /// The disk was set back to a time when it had entries that the leader has replaced since.
    @Test void heartbeatCommitsNoEntryThatWasNotCompared() {
        TestServer server = new TestServer(TestServer.log(3, 1, 1, 1, 1, 1));
        assertEquals(List.of(),
                TestServer.committed(server.receive(2, new Message.Heartbeat(2, 1, 4))));
    }

    /// Returns a follower that has committed 4 entries, which the other servers have lost.
    private static TestServer onlyComplete() {
        TestServer server = new TestServer(TestServer.log(3, 2, 1, 2, 2, 2));
        server.receive(2, new Message.Append(2, 1, new Position(4, 2), 4, List.of()));
        return server;
    }

    private static void assertStops(Message.FromLeader conflicting) {
        TestServer server = onlyComplete();
        assertEquals(List.of(), TestServer.messages(Message.class, server.receive(3, conflicting)));
        TestServer again = restarted(server);
        assertEquals(List.of(), again.receive(3, new Message.Append(3, 1, FIRST, 2,
                List.of(TestServer.command(2, 3)))), "a restart does not give the entries up");
        assertFalse(votes(server) || votes(again));
    }

    @Test void followerWhoseCommittedLogConflictsWithTheLeadersStopsForGood() {
        assertStops(new Message.Append(3, 1, FIRST, 1, List.of(TestServer.command(2, 3))));
        assertStops(new Message.Append(3, 1, new Position(4, 3), 9, List.of()));
        assertStops(new Message.Append(3, 1, new Position(7, 1), 1, List.of()));
        assertStops(new Message.SnapshotChunk(3, 1, new SnapshotMeta(3, 3, new byte[0]),
                new Message.Chunk(0, new byte[1], false)));
    }
}
