package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import swarm.runtime.Invariant;

/// The rules of the paper's Figure 2, box by box, and the arguments of §5 to §8. Server 1 is under
/// test. Logs are written as the terms of their entries; the first entry is always the
/// configuration with all voters.
public final class PaperTest {
    private static Message.Append append(long term, Position previous, long commit, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long entryTerm : terms) {
            entries.add(TestServer.command(previous.index() + entries.size() + 1, entryTerm));
        }
        return new Message.Append(term, 1, previous, commit, entries);
    }

    private static Position at(long index, long term) {
        return new Position(index, term);
    }

    private static List<Long> terms(TestServer server) {
        return server.disk.stream().map(Entry::term).toList();
    }

    private static boolean grants(TestServer server, long from, Message.VoteRequest request) {
        return TestServer.messages(Message.VoteReply.class, server.receive(from, request))
                .getFirst()
                .granted();
    }

    @Nested final class AllServers {
        /// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert
        /// to follower" (§5.1), in every role.
        @Test void laterTermMakesAFollower() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            assertTrue(server.raft.isLeader());
            server.receive(3, new Message.AppendAccepted(7, 1, 1));
            assertFalse(server.raft.isLeader());
            assertEquals(7, server.raft.term());
            assertTrue(server.outputs.contains(new RaftOutput.SaveHardState(
                    new HardState(7, Optional.empty()))));
        }

        /// "If commitIndex > lastApplied: apply", in order, each entry once (§5.3).
        @Test void appliesWhatCommitsInOrderAndOnce() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1, 1, 1));
            server.receive(2, append(1, at(3, 1), 2));
            server.receive(2, append(1, at(3, 1), 2));
            server.receive(2, append(1, at(3, 1), 3));
            assertEquals(List.of(1L, 2L, 3L), TestServer.committed(server.outputs));
        }

        /// A request of an earlier term is refused with the current term (§5.1).
        @Test void refusesAnOldTerm() {
            TestServer server = new TestServer(TestServer.log(3, 5, 1));
            List<RaftOutput> outputs = server.receive(2, append(4, at(1, 1), 1, 4));
            assertEquals(List.of(new Message.StaleTerm(5)),
                    TestServer.messages(Message.StaleTerm.class, outputs));
            assertEquals(List.of(1L), terms(server));
        }
    }

    @Nested final class RequestVote {
        /// Rule 1: "Reply false if term < currentTerm" (§5.1).
        @Test void refusesAnOldTerm() {
            TestServer server = new TestServer(TestServer.log(3, 5, 1));
            assertFalse(grants(server, 2, new Message.VoteRequest(4, at(9, 4), false)));
        }

        /// Rule 2: "If votedFor is null or candidateId, grant vote" (§5.2). A candidate that
        /// repeats its request gets the vote again (F18).
        @Test void votesOncePerTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            assertTrue(grants(server, 2, new Message.VoteRequest(2, at(1, 1), false)));
            assertFalse(grants(server, 3, new Message.VoteRequest(2, at(1, 1), false)));
            assertTrue(grants(server, 2, new Message.VoteRequest(2, at(1, 1), false)));
            assertTrue(grants(server, 3, new Message.VoteRequest(3, at(1, 1), false)));
        }

        /// The vote is on disk before the reply is sent, in one record with its term (F01, F02).
        @Test void savesTermAndVoteTogetherAndFirst() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            List<RaftOutput> outputs =
                    server.receive(2, new Message.VoteRequest(2, at(1, 1), false));
            assertEquals(new RaftOutput.SaveHardState(
                    new HardState(2, Optional.of(TestServer.id(2)))), outputs.getFirst());
            assertEquals(1, TestServer.ofType(RaftOutput.SaveHardState.class, outputs).size());
        }

        /// A vote survives a restart: a second candidate of the same term is refused (F01).
        @Test void remembersItsVoteAfterARestart() {
            HardState saved = new HardState(2, Optional.of(TestServer.id(2)));
            TestServer server = new TestServer(
                    new RecoveredState(saved, SnapshotMeta.NONE, TestServer.entries(3, 1)));
            assertFalse(grants(server, 3, new Message.VoteRequest(2, at(1, 1), false)));
            assertTrue(grants(server, 2, new Message.VoteRequest(2, at(1, 1), false)));
        }

        /// "...and candidate's log is at least as up-to-date as receiver's log": compares the terms
        /// first, then the lengths (§5.4.1).
        @Test void refusesAVoteForAnOlderLog() {
            assertFalse(grants(new TestServer(TestServer.log(3, 3, 1, 2, 2)), 2,
                    new Message.VoteRequest(4, at(2, 2), false)));
            assertFalse(grants(new TestServer(TestServer.log(3, 3, 1, 2)), 2,
                    new Message.VoteRequest(4, at(9, 1), false)));
            assertTrue(grants(new TestServer(TestServer.log(3, 3, 1, 2, 2)), 2,
                    new Message.VoteRequest(4, at(2, 3), false)));
            assertTrue(grants(new TestServer(TestServer.log(3, 3, 1, 2, 2)), 2,
                    new Message.VoteRequest(4, at(3, 2), false)));
        }

        /// A server that is requesting pre-votes keeps the vote that it gives.
        @Test void savesAVoteGrantedDuringItsPreVote() {
            TestServer server = new TestServer(TestServer.log(3, 2, 1));
            assertEquals(2, TestServer.messages(Message.PreVoteRequest.class, server.timeOut())
                    .size());
            assertTrue(grants(server, 2, new Message.VoteRequest(2, at(1, 1), false)));
            assertFalse(grants(server, 3, new Message.VoteRequest(2, at(1, 1), false)));
            assertTrue(server.outputs.contains(new RaftOutput.SaveHardState(
                    new HardState(2, Optional.of(TestServer.id(2))))));
        }

        /// "If a server receives a RequestVote within the minimum election timeout of hearing from
        /// a current leader, it does not update its term or grant its vote" (§6, F15), unless the
        /// leader asked for the election (Ongaro §3.10).
        @Test void ignoresVoteRequestsWhileALeaderIsHeard() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.receive(2, new Message.Heartbeat(1, 1, 0));
            server.now += 999;
            assertFalse(grants(server, 3, new Message.VoteRequest(2, at(1, 1), false)));
            assertEquals(1, server.raft.term());
            assertTrue(grants(server, 3, new Message.VoteRequest(2, at(1, 1), true)));
            TestServer later = new TestServer(TestServer.log(3, 1, 1));
            later.receive(2, new Message.Heartbeat(1, 1, 0));
            later.now += 1000;
            assertTrue(grants(later, 3, new Message.VoteRequest(2, at(1, 1), false)));
        }
    }

    @Nested final class AppendEntries {
        /// Rule 2: "Reply false if log doesn't contain an entry at prevLogIndex whose term
        /// matches prevLogTerm" (§5.3).
        @Test void refusesAGapOrAnotherTerm() {
            TestServer server = new TestServer(TestServer.log(3, 3, 1, 2));
            assertEquals(1, TestServer.messages(Message.AppendRefused.class,
                    server.receive(2, append(3, at(3, 2), 0, 3))).size());
            assertEquals(1, TestServer.messages(Message.AppendRefused.class,
                    server.receive(2, append(3, at(2, 3), 0, 3))).size());
            assertEquals(List.of(1L, 2L), terms(server));
        }

        /// Rules 3 and 4: "If an existing entry conflicts with a new one, delete the existing entry
        /// and all that follow it; append any new entries not already in the log" (§5.3, Figure 7).
        @Test void deletesAConflictingEntryAndAllAfterIt() {
            TestServer server = new TestServer(TestServer.log(3, 3, 1, 1, 2, 2, 2));
            List<RaftOutput> outputs = server.receive(2, append(3, at(2, 1), 0, 1, 3));
            assertEquals(List.of(1L, 1L, 1L, 3L), terms(server));
            assertTrue(outputs.contains(new RaftOutput.TruncateFrom(3)));
            assertEquals(List.of(4L), TestServer.messages(Message.AppendAccepted.class, outputs)
                    .stream()
                    .map(Message.AppendAccepted::match).toList());
        }

        /// A delayed message must not remove entries that a later one added (§5.3, F23).
        @Test void keepsEntriesAfterThoseOfAnOldMessage() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.receive(2, append(1, at(1, 1), 0, 1, 1, 1));
            List<RaftOutput> outputs = server.receive(2, append(1, at(1, 1), 0, 1));
            assertEquals(List.of(1L, 1L, 1L, 1L), terms(server));
            assertTrue(TestServer.ofType(RaftOutput.Write.class, outputs).isEmpty());
            assertEquals(2, TestServer.messages(Message.AppendAccepted.class, outputs).getFirst()
                    .match());
        }

        /// Rule 5: "set commitIndex = min(leaderCommit, index of last new entry)". Later entries
        /// may be another leader's (F22).
        @Test void commitsNoFurtherThanTheMessageMatches() {
            TestServer server = new TestServer(TestServer.log(3, 3, 1, 1, 2, 2));
            server.receive(2, append(3, at(2, 1), 4));
            assertEquals(2, server.raft.commitIndex());
        }

        /// One refusal skips a whole term of either log, so the number of
        /// refusals is bounded (§5.3, F26).
        @Test void hintsWhereTheLogsCouldAgree() {
            TestServer server = new TestServer(TestServer.log(3, 5, 1, 1, 4, 4, 4, 4));
            Message.AppendRefused refused = TestServer.messages(Message.AppendRefused.class,
                    server.receive(2, append(5, at(6, 3), 0, 5))).getFirst();
            assertEquals(at(2, 1), refused.hint());
        }

        /// Entries are on disk before they are acknowledged (F03).
        @Test void writesBeforeItAnswers() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            List<RaftOutput> outputs = server.raft.step(server.now,
                    new RaftInput.Received(TestServer.id(2), append(1, at(1, 1), 0, 1)));
            assertInstanceOf(RaftOutput.Append.class, outputs.stream()
                    .filter(o -> o instanceof RaftOutput.Write || o instanceof RaftOutput.Send)
                    .findFirst().orElseThrow());
        }
    }

    @Nested final class Followers {
        /// "If election timeout elapses without receiving AppendEntries from current
        /// leader or granting vote to candidate: convert to candidate" (§5.2). Here the
        /// candidate starts with a pre-vote.
        @Test void campaignsOnlyAfterAnElectionTimeout() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            for (int i = 0; i < 50; i++) {
                server.now += 900;
                server.receive(2, new Message.Heartbeat(1, i, 0));
                assertTrue(server.step(new RaftInput.Tick()).isEmpty());
            }
            List<RaftOutput> outputs = server.timeOut();
            assertEquals(2, TestServer.messages(Message.PreVoteRequest.class, outputs).size());
            assertEquals(1, server.raft.term());
        }

        /// Each timeout is chosen at random from a fixed interval (§5.2, F16).
        @Test void randomizesEachElectionTimeout() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            Set<Long> drawn = new HashSet<>();
            for (int i = 0; i < 40; i++) {
                server.receive(2, new Message.Heartbeat(1, i, 0));
                long wait = server.raft.deadline() - server.now;
                assertTrue(wait >= 1000 && wait < 1500, "waits " + wait);
                drawn.add(wait);
            }
            assertTrue(drawn.size() > 20, drawn.toString());
        }
    }

    @Nested final class Candidates {
        /// "Increment currentTerm, vote for self, send RequestVote RPCs to all other servers".
        @Test void asksForVotesInANewTermWithItsOwnVoteKept() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.timeOut();
            List<RaftOutput> outputs = server.receive(2, new Message.PreVoteReply(1, 1, true));
            assertEquals(new RaftOutput.SaveHardState(
                    new HardState(2, Optional.of(TestServer.id(1)))), outputs.getFirst());
            assertEquals(2, TestServer.messages(Message.VoteRequest.class, outputs).size());
        }

        /// "If votes received from majority of servers: become leader": three of five.
        @Test void needsAMajority() {
            TestServer server = new TestServer(TestServer.log(5, 1, 1));
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(1, 1, true));
            server.receive(2, new Message.PreVoteReply(1, 1, true));
            assertEquals(1, server.raft.term());
            server.receive(3, new Message.PreVoteReply(1, 1, true));
            server.receive(2, new Message.VoteReply(2, true));
            server.receive(2, new Message.VoteReply(2, true));
            server.receive(4, new Message.VoteReply(2, false));
            assertFalse(server.raft.isLeader());
            server.receive(5, new Message.VoteReply(2, true));
            assertTrue(server.raft.isLeader());
        }

        /// Replies to an earlier request do not count.
        @Test void countsOnlyVotesOfThisTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(1, 1, true));
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(1, 1, true));
            assertEquals(2, server.raft.term());
            server.receive(2, new Message.PreVoteReply(1, 2, true));
            assertEquals(3, server.raft.term());
            server.receive(2, new Message.VoteReply(2, true));
            assertFalse(server.raft.isLeader());
        }

        /// "If AppendEntries RPC received from new leader: convert to follower."
        @Test void followsAnotherWinnerOfItsTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(1, 1, true));
            server.receive(3, append(2, at(1, 1), 0));
            assertEquals(Optional.of(TestServer.id(3)), server.raft.leader());
        }

        /// A pre-vote does not change the receiver's state. A receiver with a recent leader
        /// refuses it (Ongaro §9.6, F15).
        @Test void preVoteChangesNothing() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            List<RaftOutput> outputs = server.receive(2, new Message.PreVoteRequest(4, at(1, 1)));
            assertEquals(List.of(new Message.PreVoteReply(1, 4, true)),
                    TestServer.messages(Message.PreVoteReply.class, outputs));
            assertEquals(1, server.raft.term());
            server.receive(3, new Message.Heartbeat(1, 1, 0));
            outputs = server.receive(2, new Message.PreVoteRequest(4, at(1, 1)));
            assertEquals(List.of(new Message.PreVoteReply(1, 4, false)),
                    TestServer.messages(Message.PreVoteReply.class, outputs));
        }

        /// The server with the longer log learns the later term from a refusal, and uses it
        /// in its next request (F13).
        @Test void learnsALaterTermFromARefusedPreVote() {
            TestServer server = new TestServer(TestServer.log(3, 3, 1, 3, 3));
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(9, 3, false));
            assertEquals(9, server.raft.term());
            server.timeOut();
            server.receive(2, new Message.PreVoteReply(9, 9, true));
            assertEquals(10, server.raft.term());
        }
    }

    @Nested final class Leaders {
        /// "Upon election: send heartbeats to each server" (§5.2), and commit an
        /// entry of the new term (§8).
        @Test void beginsWithHeartbeatsAndAnEntryOfItsTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            List<RaftOutput> outputs = server.lead(2);
            assertEquals(2, TestServer.messages(Message.Heartbeat.class, outputs).size());
            List<Message.Append> appends = TestServer.messages(Message.Append.class, outputs);
            assertEquals(2, appends.size());
            assertEquals(Entry.Kind.NOOP, appends.getFirst().entries().getFirst().kind());
            assertEquals(at(1, 1), appends.getFirst().previous());
        }

        /// "Repeat during idle periods to prevent election timeouts."
        @Test void sendsHeartbeatsWhileIdle() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            long before = server.now;
            assertEquals(2, TestServer.messages(Message.Heartbeat.class, server.timeOut()).size());
            assertEquals(100, server.now - before);
        }

        /// "If command received from client: append entry to local log, respond after entry applied
        /// to state machine". All commands of one round are sent in one message (§5.3), before the
        /// leader's own disk has them (Ongaro §10.2.1).
        @Test void sendsEntriesOfOneRoundTogether() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            server.receive(2, new Message.AppendAccepted(2, 1, 2));
            server.raft.step(server.now, new RaftInput.Propose(1, new byte[1]));
            server.raft.step(server.now, new RaftInput.Propose(2, new byte[1]));
            List<Message.Append> appends = TestServer.messages(Message.Append.class,
                    server.raft.step(server.now, new RaftInput.Replicate()));
            assertEquals(1, appends.size());
            assertEquals(2, appends.getFirst().entries().size());
            assertEquals(List.of(), server.raft.step(server.now, server.persisted()));
        }

        /// The first entries to a new follower may be lost because its link is not open yet, while
        /// later heartbeats arrive. Messages keep their order: if a later message is answered and
        /// an earlier one is not, the earlier one was lost.
        @Test void resendsEntriesThatALaterReplyLacks() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            assertEquals(0, TestServer.messages(Message.Append.class,
                    server.receive(3, new Message.HeartbeatReply(2, 1)))
                    .size(), "sent before them");
            server.timeOut();
            assertEquals(1, TestServer.messages(Message.Append.class,
                    server.receive(3, new Message.HeartbeatReply(2, 2))).size());
        }

        /// "If successful: update nextIndex and matchIndex". From then on messages are sent without
        /// waiting for replies, up to a maximum in flight.
        @Test void pipelinesUpToALimit() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            server.receive(2, new Message.AppendAccepted(2, 1, 2));
            int sent = 0;
            for (int i = 0; i < 10; i++) {
                sent += TestServer.messages(Message.Append.class,
                        server.step(new RaftInput.Propose(i, new byte[1]))).size();
            }
            assertEquals(TestServer.CONFIG.limits().appendsInFlightMax(), sent);
        }

        /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry", by
        /// whole terms: at most one refusal per term of the logs (§5.3, F26).
        @Test void backsUpByTerms() {
            TestServer server = new TestServer(TestServer.log(3, 6, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6));
            server.lead(2);
            List<RaftOutput> outputs =
                    server.receive(3, new Message.AppendRefused(7, 2, 10, at(9, 3)));
            Message.Append retry = TestServer.messages(Message.Append.class, outputs).getFirst();
            assertEquals(at(3, 1), retry.previous());
        }

        /// "If there exists an N such that a majority of matchIndex[i] >= N, and
        /// log[N].term == currentTerm: set commitIndex = N". Figure 8: an entry of an older
        /// term is not committed by being on a majority; it commits with the first entry of
        /// the leader's own term (§5.4.2, F20).
        @Test void commitsOlderTermsOnlyThroughItsOwn() {
            TestServer server = new TestServer(TestServer.log(5, 3, 1, 2));
            server.lead(2, 3);
            server.receive(2, new Message.AppendAccepted(4, 1, 2));
            server.receive(3, new Message.AppendAccepted(4, 2, 2));
            assertEquals(0, server.raft.commitIndex());
            server.receive(2, new Message.AppendAccepted(4, 1, 3));
            server.receive(3, new Message.AppendAccepted(4, 2, 3));
            assertEquals(3, server.raft.commitIndex());
        }

        /// The leader's own disk counts towards the majority, but only once it has the entry (F03).
        @Test void countsItselfOnlyWhenDurable() {
            TestServer server = new TestServer(TestServer.log(2, 1, 1));
            server.lead(2);
            server.receive(2, new Message.AppendAccepted(2, 1, 2));
            server.raft.step(server.now, new RaftInput.Propose(1, new byte[1]));
            server.raft.step(server.now, new RaftInput.Received(TestServer.id(2),
                    new Message.AppendAccepted(2, 1, 3)));
            assertEquals(2, server.raft.commitIndex());
            server.raft.step(server.now, server.persisted());
            assertEquals(3, server.raft.commitIndex());
        }

        /// Leader Append-Only: a leader never accepts another leader's entries in its term (§5.3).
        @Test void knowsThatThereIsOnlyOneLeaderPerTerm() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            Message.Append other = append(2, at(1, 1), 0, 2);
            assertThrows(Invariant.Violation.class,
                    () -> server.receive(3, other));
        }

        /// A server is never leader and candidate at once (F17).
        @Test void leaderDoesNotCampaign() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            assertTrue(server.step(new RaftInput.ConnectionRefused(TestServer.id(3))).isEmpty());
            assertTrue(server.raft.isLeader());
        }

        /// A leader steps down if a majority does not reply (Ongaro §6.2, F14).
        @Test void stepsDownWhenNoMajorityAnswers() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            long began = server.now;
            while (server.raft.isLeader() && server.now < began + 5000) {
                server.timeOut();
            }
            assertFalse(server.raft.isLeader());
            assertTrue(server.now - began <= 1200, "led on for " + (server.now - began));
            assertEquals(2, server.raft.term());
        }

        /// A follower that replies again keeps the leader in its role.
        @Test void staysWhileAMajorityAnswers() {
            TestServer server = new TestServer(TestServer.log(3, 1, 1));
            server.lead(2);
            for (int i = 0; i < 100; i++) {
                server.timeOut();
                server.receive(3, new Message.HeartbeatReply(2, i));
            }
            assertTrue(server.raft.isLeader());
        }
    }
}
