package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Rules that the paper leaves to the dissertation: reads, membership changes and leadership
/// transfer. Also the snapshots of §7, which need more than one exchange.
public final class DissertationTest {
    /// Returns a leader of three servers in term 2 that has committed its first entry.
    private static TestServer leader() {
        TestServer server = new TestServer(TestServer.log(3, 1, 1));
        server.lead(2);
        server.receive(2, new Message.AppendAccepted(2, 1, 2));
        server.receive(3, new Message.AppendAccepted(2, 2, 2));
        assertEquals(2, server.raft.commitIndex());
        return server;
    }

    private static RaftOutput.Refusal refusal(List<RaftOutput> outputs) {
        List<RaftOutput.Refused> refused = TestServer.ofType(RaftOutput.Refused.class, outputs);
        assertEquals(1, refused.size(), outputs::toString);
        return refused.getFirst().reason();
    }

    private static List<Long> readyReads(List<RaftOutput> outputs) {
        return TestServer.ofType(RaftOutput.ReadReady.class, outputs).stream()
                .map(RaftOutput.ReadReady::token).toList();
    }

    @Nested final class Reads {
        /// A majority must answer a heartbeat sent after the read arrived (§8, Ongaro §6.4, F25).
        @Test void readsWaitForRepliesToALaterHeartbeat() {
            TestServer server = leader();
            server.receive(2, new Message.HeartbeatReply(2, 1));
            long round = TestServer.messages(Message.Heartbeat.class,
                    server.step(new RaftInput.ReadIndex(7))).getFirst().round();
            assertTrue(readyReads(server.receive(2, new Message.HeartbeatReply(2, round - 1)))
                    .isEmpty());
            assertEquals(List.of(7L), readyReads(server.receive(3,
                    new Message.HeartbeatReply(2, round))));
        }

        /// A new leader knows the committed entries only after its own first
        /// entry commits (§8, F24).
        @Test void readsWaitForAnEntryOfTheTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            server.step(new RaftInput.ReadIndex(7));
            List<RaftOutput> heartbeats = server.timeOut();
            long round = TestServer.messages(Message.Heartbeat.class, heartbeats).getFirst()
                    .round();
            assertTrue(readyReads(server.receive(2, new Message.HeartbeatReply(2, round)))
                    .isEmpty());
            List<RaftOutput> outputs = server.receive(2, new Message.AppendAccepted(2, 1, 2));
            assertEquals(List.of(7L), readyReads(outputs));
            assertEquals(List.of(1L, 2L), TestServer.committed(outputs));
        }

        @Test void aReadWithAWitnessOfTheTermNeedsNoHeartbeat() {
            List<RaftOutput> outputs = leader().step(witnessed(2, 2));
            assertEquals(List.of(7L), readyReads(outputs));
            assertTrue(TestServer.messages(Message.Heartbeat.class, outputs).isEmpty());
        }

        @Test void aWitnessOfAnotherTermOrWithoutAVoteProvesNothing() {
            assertTrue(readyReads(leader().step(witnessed(2, 3))).isEmpty());
            assertTrue(readyReads(leader().step(witnessed(4, 2))).isEmpty());
            assertTrue(readyReads(leader().step(witnessed(1, 2))).isEmpty());
        }

        @Test void aWitnessDoesNotReplaceAnEntryOfTheTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            assertTrue(readyReads(server.step(witnessed(2, 2))).isEmpty());
        }

        @Test void oneWitnessIsNoMajorityOfFive() {
            TestServer server = new TestServer(TestServer.log(5, 1, 1));
            server.lead(2, 3);
            server.receive(2, new Message.AppendAccepted(2, 1, 2));
            assertEquals(List.of(1L, 2L), TestServer.committed(
                    server.receive(3, new Message.AppendAccepted(2, 2, 2))));
            assertTrue(readyReads(server.step(witnessed(2, 2))).isEmpty());
        }

        private static RaftInput witnessed(long member, long term) {
            return new RaftInput.ReadIndex(7,
                    Optional.of(new Witness(TestServer.id(member), term)));
        }

        /// Reads that arrive during a heartbeat round share the next one.
        @Test void readsShareHeartbeats() {
            TestServer server = leader();
            server.step(new RaftInput.ReadIndex(1));
            List<RaftOutput> more = server.step(new RaftInput.ReadIndex(2));
            more.addAll(server.step(new RaftInput.ReadIndex(3)));
            assertTrue(TestServer.messages(Message.Heartbeat.class, more).isEmpty());
            List<RaftOutput> outputs = server.receive(2, new Message.HeartbeatReply(2, 9));
            assertEquals(List.of(1L, 2L, 3L), readyReads(outputs));
        }

        @Test void readsAreRefusedWhenTheLeadershipIsLost() {
            TestServer server = leader();
            server.step(new RaftInput.ReadIndex(7));
            assertInstanceOf(RaftOutput.NotLeader.class,
                    refusal(server.receive(3, new Message.StaleTerm(5))));
        }

        /// A learner's reply does not confirm the leader (F24).
        @Test void countVotersOnly() {
            TestServer server = leader();
            server.step(new RaftInput.ChangeConfiguration(1,
                    new Configuration.AddLearner(TestServer.id(4))));
            server.receive(2, new Message.AppendAccepted(2, 1, 3));
            server.step(new RaftInput.ReadIndex(7));
            assertTrue(readyReads(server.receive(4, new Message.HeartbeatReply(2, 9))).isEmpty());
            assertEquals(List.of(7L),
                    readyReads(server.receive(2, new Message.HeartbeatReply(2, 9))));
        }
    }

    @Nested final class Membership {
        private final RaftInput addFour = new RaftInput.ChangeConfiguration(1,
                new Configuration.AddLearner(TestServer.id(4)));

        /// "...uses the latest configuration in its log, regardless of whether
        /// committed" (§6, Ongaro §4.1, F42).
        @Test void countsFromTheMomentItIsAppended() {
            TestServer server = leader();
            List<RaftOutput> outputs = server.step(addFour);
            assertEquals(TestServer.ids(4), server.raft.configuration().learners());
            assertTrue(outputs.stream().anyMatch(o -> o instanceof RaftOutput.Event(
                    RaftEvent.ConfigurationChanged _)));
            assertEquals(3, TestServer.messages(Message.Append.class, outputs).size());
        }

        /// Only one change may be in progress (Ongaro §4.1, F41).
        @Test void waitsForTheChangeBefore() {
            TestServer server = leader();
            server.step(addFour);
            RaftInput next = new RaftInput.ChangeConfiguration(2,
                    new Configuration.Remove(TestServer.id(3)));
            assertInstanceOf(RaftOutput.Busy.class, refusal(server.step(next)));
            server.receive(2, new Message.AppendAccepted(2, 1, 3));
            assertEquals(1, TestServer.ofType(RaftOutput.Accepted.class, server.step(next)).size());
        }

        /// No change before an entry of the leader's term is committed: the erratum of 2015 (F40).
        @Test void waitsForAnEntryOfTheTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            assertInstanceOf(RaftOutput.Busy.class, refusal(server.step(addFour)));
        }

        /// If an entry is removed, its configuration is removed too (Ongaro §4.1, F43).
        @Test void memberChangeIsUndoneWithItsEntry() {
            TestServer server = leader();
            server.step(addFour);
            Message.Append other = new Message.Append(3, 1, new Position(2, 2), 2,
                    List.of(new Entry(3, 3, Entry.Kind.NOOP, new byte[0])));
            List<RaftOutput> outputs = server.receive(2, other);
            assertEquals(List.of(), server.raft.configuration().learners());
            assertTrue(outputs.contains(new RaftOutput.Event(
                    new RaftEvent.ConfigurationChanged(1, server.raft.configuration()))));
        }

        /// A learner never starts an election, but votes when asked, because it may have been
        /// promoted without knowing it (Ongaro §4.2.1). It drops a leader that sends nothing for an
        /// election timeout, because the next leader may be a server that it does not know yet.
        @Test void learnerVotesButNeverCampaigns() {
            TestServer learner = new TestServer(TestServer.EMPTY);
            Configuration now = new Configuration(TestServer.ids(2), TestServer.ids(1));
            Entry first = new Entry(1, 1, Entry.Kind.CONFIGURATION, now.encode());
            learner.receive(2, new Message.Append(1, 1, new Position(0, 0), 0, List.of(first)));
            assertTrue(learner.receive(2, new Message.TimeoutNow(1)).isEmpty());
            assertEquals(Optional.of(TestServer.id(2)), learner.raft.leader());
            assertTrue(learner.timeOut().isEmpty());
            assertEquals(Optional.empty(), learner.raft.leader());
            assertEquals(Long.MAX_VALUE, learner.raft.deadline());
            learner.now += 5000;
            assertTrue(TestServer.messages(Message.VoteReply.class, learner.receive(2,
                    new Message.VoteRequest(2, new Position(1, 1), false))).getFirst().granted());
        }

        /// A learner must be close to the end of the log before it may become a voter (F35).
        @Test void onlyALearnerThatCaughtUpIsPromoted() {
            TestServer server = leader();
            server.step(addFour);
            server.receive(2, new Message.AppendAccepted(2, 1, 3));
            RaftInput promote = new RaftInput.ChangeConfiguration(2,
                    new Configuration.Promote(TestServer.id(4)));
            assertInstanceOf(RaftOutput.Busy.class, refusal(server.step(promote)));
            server.receive(4, new Message.AppendAccepted(2, 3, 3));
            server.step(promote);
            assertEquals(TestServer.ids(1, 2, 3, 4), server.raft.configuration().voters());
        }

        /// A leader that removed itself stays the leader until the removal is committed,
        /// without counting itself. Then it asks the most complete voter to take over at
        /// once (Ongaro §4.2.2, F44).
        @Test void removedLeaderStepsDownWhenTheRemovalIsCommitted() {
            TestServer server = leader();
            server.step(new RaftInput.ChangeConfiguration(1,
                    new Configuration.Remove(TestServer.id(1))));
            server.receive(2, new Message.AppendAccepted(2, 1, 3));
            assertTrue(server.raft.isLeader());
            List<RaftOutput> outputs = server.receive(3, new Message.AppendAccepted(2, 2, 3));
            assertFalse(server.raft.isLeader());
            assertEquals(3, server.raft.commitIndex());
            assertEquals(1, TestServer.messages(Message.TimeoutNow.class, outputs).size());
            assertEquals(Long.MAX_VALUE, server.raft.deadline());
        }

        /// A removed member is notified, and requests no more votes (F44).
        @Test void removedServerStopsCampaigning() {
            TestServer server = leader();
            List<RaftOutput> outputs =
                    server.receive(9, new Message.PreVoteRequest(2, new Position(1, 1)));
            assertEquals(1, TestServer.messages(Message.NotAMember.class, outputs).size());
            TestServer removed = new TestServer(TestServer.log(3, 2, 1));
            removed.timeOut();
            removed.receive(2, new Message.NotAMember(2));
            assertEquals(Long.MAX_VALUE, removed.raft.deadline());
            removed.receive(2, new Message.Heartbeat(2, 1, 0));
            assertTrue(removed.raft.deadline() < Long.MAX_VALUE);
        }

        /// Replies from before a member was removed and added again do not count (F27).
        @Test void oldSessionsDoNotCount() {
            TestServer server = leader();
            server.step(new RaftInput.ChangeConfiguration(1,
                    new Configuration.Remove(TestServer.id(3))));
            server.receive(2, new Message.AppendAccepted(2, 1, 3));
            server.step(new RaftInput.ChangeConfiguration(2,
                    new Configuration.AddLearner(TestServer.id(3))));
            server.receive(3, new Message.AppendAccepted(2, 2, 4));
            assertEquals(0, match(server, 3));
            server.receive(3, new Message.AppendAccepted(2, 3, 4));
            assertEquals(4, match(server, 3));
        }

        private long match(TestServer server, long member) {
            return server.raft.peers().stream()
                    .filter(p -> p.member().equals(TestServer.id(member)))
                    .findFirst().orElseThrow().match();
        }
    }

    /// Not in the dissertation: a closed connection may show that the leader's process has ended.
    @Nested final class DeadLeader {
        private final TestServer server = new TestServer(TestServer.log(3, 1, 1));

        @Test void isProbedOnceItsConnectionEnds() {
            server.receive(2, new Message.Heartbeat(1, 1, 0));
            assertEquals(List.of(new RaftOutput.ProbeConnection(TestServer.id(2))),
                    server.step(new RaftInput.ConnectionClosed(TestServer.id(2))));
            assertEquals(List.of(), server.step(new RaftInput.ConnectionClosed(TestServer.id(3))));
        }

        /// A refused connection means that no process is there: an election starts without waiting
        /// for the timeout, and pre-votes of other candidates are granted.
        @Test void isReplacedAtOnceWhenTheDialIsRefused() {
            server.receive(2, new Message.Heartbeat(1, 1, 0));
            server.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
            assertTrue(server.raft.deadline() < server.now + 100);
            assertTrue(TestServer.messages(Message.PreVoteReply.class,
                    server.receive(3, new Message.PreVoteRequest(1, new Position(1, 1))))
                    .getFirst().granted());
        }

        /// The remaining servers would split the vote if all started an election at once.
        @Test void leaderCandidatesCampaignInTurn() {
            TreeSet<Long> turns = new TreeSet<>();
            for (int gone = 2; gone <= 3; gone++) {
                TestServer after = new TestServer(TestServer.log(3, 1, 1));
                after.receive(gone, new Message.Heartbeat(1, 1, 0));
                after.step(new RaftInput.ConnectionRefused(TestServer.id(gone)));
                turns.add(after.raft.deadline() - after.now);
            }
            assertEquals(1, turns.size(), "the first of those left, whoever is gone");
            TestServer last = new TestServer(TestServer.log(3, 1, 1), 3);
            last.receive(2, new Message.Heartbeat(1, 1, 0));
            last.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
            assertTrue(last.raft.deadline() - last.now >= turns.first() + 100);
            last.now = last.raft.deadline() - 1;
            last.receive(1, new Message.PreVoteRequest(1, new Position(1, 1)));
            assertTrue(last.raft.deadline() - last.now >= 100, "the first gets the time to win");
        }

        /// A leader behind a faulty network path is not deposed repeatedly.
        @Test void leaderIsDeclaredDeadOncePerTerm() {
            for (int i = 0; i < 2; i++) {
                server.receive(2, new Message.Heartbeat(1, i, 0));
                server.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
            }
            assertTrue(server.raft.deadline() >= server.now + 1000);
            assertEquals(List.of(), server.step(new RaftInput.ConnectionClosed(TestServer.id(2))));
            server.receive(2, new Message.Heartbeat(2, 9, 0));
            server.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
            assertTrue(server.raft.deadline() < server.now + 100);
        }

        @Test void otherServersMayFail() {
            server.receive(2, new Message.Heartbeat(1, 1, 0));
            server.step(new RaftInput.ConnectionRefused(TestServer.id(3)));
            assertTrue(server.raft.deadline() >= server.now + 1000);
        }
    }

    @Nested final class Transfer {
        private final RaftInput toThree = new RaftInput.Transfer(1, Optional.of(TestServer.id(3)));

        /// If the target has the whole log, it gets TimeoutNow and the leader
        /// steps down at once (F46).
        @Test void leaderStepsDownWhenItSendsTimeoutNow() {
            TestServer server = leader();
            List<RaftOutput> outputs = server.step(toThree);
            assertTrue(outputs.contains(new RaftOutput.Send(TestServer.id(3),
                    new Message.TimeoutNow(2))));
            assertTrue(outputs.contains(new RaftOutput.Transferred(1, TestServer.id(3))));
            assertFalse(server.raft.isLeader());
        }

        /// Otherwise the leader accepts nothing new until the target has caught up (Ongaro §3.10).
        @Test void waitsForTheTargetToCatchUp() {
            TestServer server = leader();
            server.step(new RaftInput.Propose(5, new byte[1]));
            server.step(toThree);
            assertTrue(server.raft.isLeader());
            assertInstanceOf(RaftOutput.Busy.class,
                    refusal(server.step(new RaftInput.Propose(6, new byte[1]))));
            List<RaftOutput> outputs = server.receive(3, new Message.AppendAccepted(2, 2, 3));
            assertTrue(outputs.contains(new RaftOutput.Transferred(1, TestServer.id(3))));
        }

        /// With one of three servers down, nothing could be committed during a transfer.
        @Test void transferIsRefusedWithoutAQuorumOfOthers() {
            TestServer server = leader();
            server.now += 600;
            server.receive(3, new Message.HeartbeatReply(2, 1));
            assertInstanceOf(RaftOutput.Busy.class, refusal(server.step(toThree)));
            server.receive(2, new Message.HeartbeatReply(2, 1));
            assertTrue(server.step(toThree)
                    .contains(new RaftOutput.Transferred(1, TestServer.id(3))));
        }

        /// If the target does not catch up, the leader stays and refuses the request (F46).
        @Test void isGivenUp() {
            TestServer server = leader();
            server.step(new RaftInput.Propose(5, new byte[1]));
            server.step(toThree);
            for (int i = 0; i < 12; i++) {
                server.timeOut();
                server.receive(2, new Message.HeartbeatReply(2, 99 + i));
            }
            assertInstanceOf(RaftOutput.Busy.class, refusal(server.outputs));
            assertEquals(1, TestServer.ofType(RaftOutput.Accepted.class,
                    server.step(new RaftInput.Propose(6, new byte[1]))).size());
        }

        /// The target requests votes without a pre-vote, and marks them as a transfer.
        @Test void transferTargetCampaignsAtOnce() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.receive(2, new Message.Heartbeat(1, 1, 0));
            List<RaftOutput> outputs = server.receive(2, new Message.TimeoutNow(1));
            assertTrue(TestServer.messages(Message.VoteRequest.class, outputs).getFirst()
                    .transfer());
            assertEquals(2, server.raft.term());
        }

        /// A TimeoutNow of an earlier term is ignored.
        @Test void oldTimeoutNowIsIgnored() {
            TestServer server = new TestServer(TestServer.log(3, 3, 1));
            server.receive(2, new Message.TimeoutNow(2));
            assertEquals(3, server.raft.term());
        }
    }

    @Nested final class Snapshots {
        private final SnapshotMeta meta = new SnapshotMeta(8, 3,
                new Configuration(TestServer.ids(1, 2, 3), List.of()).encode());

        private Message.SnapshotChunk chunk(long offset, int length, boolean last) {
            return new Message.SnapshotChunk(4, 1, meta,
                    new Message.Chunk(offset, new byte[length], last));
        }

        /// Chunks arrive in order. The reply to a duplicate or early chunk has
        /// the expected offset (F33).
        @Test void takesChunksInOrder() {
            TestServer server = new TestServer(TestServer.log(3, 4, 1));
            assertEquals(0, next(server.receive(2, chunk(10, 10, false))));
            assertEquals(10, next(server.receive(2, chunk(0, 10, false))));
            assertEquals(10, next(server.receive(2, chunk(0, 10, false))));
            List<RaftOutput> outputs = server.receive(2, chunk(10, 5, true));
            assertTrue(outputs.contains(new RaftOutput.InstallSnapshot(meta)));
            assertEquals(2, TestServer.ofType(RaftOutput.StoreSnapshotChunk.class, server.outputs)
                    .size());
        }

        private long next(List<RaftOutput> outputs) {
            return TestServer.messages(Message.SnapshotAccepted.class, outputs).getFirst()
                    .nextOffset();
        }

        /// The log is reset only after the snapshot is installed (F06). Until then nothing is
        /// accepted (F31). A conflicting entry at the snapshot's end is removed too (F30).
        @Test void snapshotReplacesTheLogOnceItIsInstalled() {
            TestServer server = new TestServer(TestServer.log(3, 4, 1, 1, 1, 1, 1, 1, 1, 1, 1));
            server.receive(2, chunk(0, 10, true));
            assertTrue(TestServer.ofType(RaftOutput.ResetLog.class, server.outputs).isEmpty());
            assertTrue(server.receive(2, new Message.Append(4, 1, new Position(9, 1), 9, List.of()))
                    .stream().noneMatch(o -> o instanceof RaftOutput.Send));
            List<RaftOutput> outputs = server.step(new RaftInput.SnapshotInstalled(meta, true));
            assertTrue(outputs.contains(new RaftOutput.ResetLog(9)));
            assertEquals(8, server.raft.lastIndex());
            assertEquals(8, server.raft.commitIndex());
            assertEquals(8, TestServer.messages(Message.AppendAccepted.class, outputs).getFirst()
                    .match());
        }

        /// If the bytes are invalid, the snapshot is requested again from the start (F38).
        @Test void damagedSnapshotIsTransferredAgain() {
            TestServer server = new TestServer(TestServer.log(3, 4, 1));
            server.receive(2, chunk(0, 10, true));
            server.step(new RaftInput.SnapshotInstalled(meta, false));
            assertEquals(0, server.raft.commitIndex());
            assertEquals(10, next(server.receive(2, chunk(0, 10, false))));
        }

        /// A server that waits for the rest of a snapshot still starts an election if the leader
        /// sends nothing more (F32).
        @Test void snapshotTransferTimesOut() {
            TestServer server = new TestServer(TestServer.log(3, 4, 1));
            server.receive(2, chunk(0, 10, false));
            assertTrue(server.raft.deadline() < Long.MAX_VALUE);
            assertEquals(2,
                    TestServer.messages(Message.PreVoteRequest.class, server.timeOut()).size());
        }

        /// A log that already has the snapshot's last entry is kept (§7, Figure 13 step 6).
        @Test void snapshotIsNotNeededIfTheLogHasItsEnd() {
            TestServer server = new TestServer(TestServer.log(3, 4, 1, 1, 1, 1, 1, 1, 1, 3, 3));
            List<RaftOutput> outputs = server.receive(2, chunk(0, 10, true));
            assertEquals(8, TestServer.messages(Message.AppendAccepted.class, outputs).getFirst()
                    .match());
            assertEquals(9, server.raft.lastIndex());
        }

        /// After a crash between installation and reset, the old log does not
        /// continue the snapshot (F06).
        @Test void oldLogIsDroppedAfterASnapshot() {
            TestServer server =
                    new TestServer(new RecoveredState(new HardState(4, Optional.empty()), meta,
                    TestServer.entries(3, 1, 1)));
            assertEquals(8, server.raft.lastIndex());
            assertEquals(new RaftOutput.ResetLog(9),
                    server.step(new RaftInput.Tick()).getFirst());
        }

        /// If the leader no longer has the entries that a follower needs, it sends its snapshot,
        /// one chunk per reply, and continues with entries (§7, F37).
        @Test void isSentWhenTheLogBeginsTooLate() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            for (int i = 2; i < 12; i++) {
                server.receive(2, new Message.AppendAccepted(2, 1, i));
                server.step(new RaftInput.Propose(i, new byte[1]));
            }
            SnapshotMeta newest = server.raft.snapshotMetaAt(10);
            server.step(new RaftInput.SnapshotTaken(newest, 3));
            RaftOutput.SendSnapshotChunk first = onlyChunk(
                    server.receive(3, new Message.AppendRefused(2, 2, 1, new Position(0, 0))));
            assertEquals(0, first.header().offset());
            assertEquals(newest, first.header().meta());
            RaftOutput.SendSnapshotChunk second = onlyChunk(
                    server.receive(3, new Message.SnapshotAccepted(2, 2, 10, 10)));
            assertEquals(10, second.header().offset());
            Message.Append next = TestServer.messages(Message.Append.class,
                    server.receive(3, new Message.AppendAccepted(2, 2, 10))).getFirst();
            assertEquals(new Position(10, 2), next.previous());
        }

        private RaftOutput.SendSnapshotChunk onlyChunk(List<RaftOutput> outputs) {
            List<RaftOutput.SendSnapshotChunk> chunks =
                    TestServer.ofType(RaftOutput.SendSnapshotChunk.class, outputs);
            assertEquals(1, chunks.size());
            return chunks.getFirst();
        }

        /// A chunk without a reply is sent again.
        @Test void isSentAgainWhenAChunkIsLost() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            server.receive(2, new Message.AppendAccepted(2, 1, 2));
            for (int i = 0; i < 5; i++) {
                server.step(new RaftInput.Propose(i, new byte[1]));
                server.receive(2, new Message.AppendAccepted(2, 1, 3 + i));
            }
            server.step(new RaftInput.SnapshotTaken(server.raft.snapshotMetaAt(7), 3));
            server.receive(3, new Message.AppendRefused(2, 2, 1, new Position(0, 0)));
            server.receive(3, new Message.SnapshotAccepted(2, 2, 7, 10));
            assertEquals(List.of(),
                    TestServer.ofType(RaftOutput.SendSnapshotChunk.class, server.timeOut()));
            server.now += 400;
            assertEquals(10, onlyChunk(server.timeOut()).header().offset());
        }
    }
}
