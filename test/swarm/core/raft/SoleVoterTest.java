package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A cluster of one server, as in a swarm with one manager.
final class SoleVoterTest {
    private final TestServer server = new TestServer(RecoveredState.firstServer(TestServer.id(1)));

    @Test void leadsWithoutWaiting() {
        assertEquals(server.now, server.raft.deadline());
        server.timeOut();
        assertTrue(server.raft.hasCommittedInTerm());
        assertEquals(List.of(1L, 2L), TestServer.committed(server.outputs));
    }

    /// F01, F03: the server's own disk is the majority, so nothing is committed before the sync.
    @Test void countsItsVoteAndItsEntriesOnlyWhenDurable() {
        List<RaftOutput> first = server.raft.step(server.now, new RaftInput.Tick());
        assertInstanceOf(RaftOutput.SaveHardState.class, first.getFirst());
        assertFalse(server.raft.isLeader());
        server.raft.step(server.now, server.persisted());
        assertTrue(server.raft.isLeader());
        assertFalse(server.raft.hasCommittedInTerm());
        assertEquals(0, server.raft.commitIndex());
        List<RaftOutput> last = server.raft.step(server.now, server.persisted());
        assertEquals(List.of(1L, 2L), TestServer.committed(last));
    }

    @Test void commitsManyProposalsWithOneSync() {
        server.timeOut();
        for (long token = 10; token < 20; token++) {
            List<RaftOutput> outputs = server.raft.step(server.now,
                    new RaftInput.Propose(token, new byte[] {7}));
            assertTrue(TestServer.committed(outputs).isEmpty());
            assertEquals(List.of(new RaftOutput.Accepted(token, token - 7, 2)),
                    TestServer.ofType(RaftOutput.Accepted.class, outputs));
        }
        List<RaftOutput> outputs = server.raft.step(server.now, server.persisted());
        assertEquals(10, TestServer.committed(outputs).size());
    }

    /// Without followers no heartbeats are sent. They start with the first follower.
    @Test void soleVoterHasNoTimerWithoutFollowers() {
        server.timeOut();
        assertEquals(Long.MAX_VALUE, server.raft.deadline());
        server.now += 60_000;
        server.step(new RaftInput.ChangeConfiguration(1,
                new Configuration.AddLearner(TestServer.id(2))));
        assertTrue(server.raft.deadline() <= server.now);
        assertEquals(1, TestServer.messages(Message.Heartbeat.class, server.timeOut()).size());
        assertTrue(server.raft.isLeader());
    }

    @Test void readsAtOnce() {
        server.timeOut();
        List<RaftOutput> outputs = server.step(new RaftInput.ReadIndex(5));
        assertEquals(List.of(new RaftOutput.ReadReady(5, 2)),
                TestServer.ofType(RaftOutput.ReadReady.class, outputs));
    }

    @Test void replaysEverythingAfterTheSnapshotWhenItStartsAgain() {
        server.timeOut();
        server.step(new RaftInput.Propose(1, new byte[] {7}));
        SnapshotMeta meta = server.raft.snapshotMetaAt(2);
        List<Entry> stored = TestServer.ofType(RaftOutput.Append.class, server.outputs).stream()
                .flatMap(a -> a.entries().stream()).toList();
        TestServer again =
                new TestServer(new RecoveredState(new HardState(2, Optional.of(TestServer.id(1))),
                meta, stored));
        again.timeOut();
        assertEquals(List.of(3L, 4L), TestServer.committed(again.outputs));
        assertEquals(3, again.raft.term());
    }

    @Test void compactionKeepsATail() {
        server.timeOut();
        for (int i = 0; i < 10; i++) {
            server.step(new RaftInput.Propose(i, new byte[] {7}));
        }
        List<RaftOutput> outputs =
                server.step(new RaftInput.SnapshotTaken(server.raft.snapshotMetaAt(10), 3));
        assertTrue(outputs.contains(new RaftOutput.DropBefore(8)), outputs.toString());
        assertEquals(12, server.raft.lastIndex());
    }

    @Test void refusesProposalsAboveTheLimit() {
        server.timeOut();
        List<RaftOutput> outputs = List.of();
        for (int i = 0; i < 8; i++) {
            outputs = server.raft.step(server.now, new RaftInput.Propose(i, new byte[900]));
        }
        assertInstanceOf(RaftOutput.Busy.class,
                TestServer.ofType(RaftOutput.Refused.class, outputs).getFirst().reason());
        outputs = server.raft.step(server.now, new RaftInput.Propose(9, new byte[1001]));
        assertInstanceOf(RaftOutput.Invalid.class,
                TestServer.ofType(RaftOutput.Refused.class, outputs).getFirst().reason());
    }

    @Test void neverCampaignsWithoutACluster() {
        Raft raft =
                new Raft(TestServer.CONFIG, TestServer.id(1), TestServer.EMPTY, new Random(1), 0);
        assertEquals(Long.MAX_VALUE, raft.deadline());
        assertTrue(raft.step(1_000_000, new RaftInput.Tick()).isEmpty());
    }
}
