package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.runtime.NodeTimeouts;

/// The election timeout follows the swarm's setting and grows while elections fail. Evidence does
/// not wait for it.
class TimeoutsTest {
    private final TestServer server = new TestServer(TestServer.log(3, 1, 1));

    @BeforeEach void useStandardTimeouts() {
        server.step(new RaftInput.SetTimeouts(NodeTimeouts.STANDARD));
    }

    @Test void leaderWaitsOneTimeoutForAMajority() {
        server.lead(2);
        long since = server.now;
        while (server.raft.isLeader()) {
            server.timeOut();
        }
        assertEquals(4_100, server.now - since);
    }

    @Test void failedElectionsDoubleTheTimeoutUntilALeaderIsStable() {
        for (long expectedMs : List.of(4_000L, 8_000L, 16_000L, 20_000L, 20_000L)) {
            server.receive(2, new Message.VoteRequest(server.raft.term() + 1, new Position(1, 1),
                    false));
            assertEquals(expectedMs, server.raft.electionTimeoutMs());
        }
        long term = server.raft.term();
        server.receive(2, new Message.Append(term, 1, new Position(1, 1), 2,
                List.of(TestServer.command(2, term))));
        for (long expectedMs : List.of(20_000L, 4_000L)) {
            server.now += 30_000;
            server.receive(2, new Message.Heartbeat(term, 1, 2));
            assertEquals(expectedMs, server.raft.electionTimeoutMs());
        }
    }

    @Test void serverThatIsCutOffKeepsItsTimeoutAndAsksOften() {
        for (int i = 0; i < 10; i++) {
            server.timeOut();
        }
        assertEquals(4_000, server.raft.electionTimeoutMs());
        assertTrue(waitMs() < 1_500);
    }

    @Test void onlyTheFirstPreVoteDefersAnElectionForLong() {
        Message request = new Message.PreVoteRequest(1, new Position(1, 1));
        server.receive(2, request);
        assertTrue(waitMs() >= 4_000);
        server.now = server.raft.deadline() - 500;
        server.receive(2, request);
        assertEquals(500, waitMs());
    }

    @Test void leaderWhoseProcessHasEndedIsReplacedAtOnce() {
        server.receive(2, new Message.Heartbeat(1, 1, 0));
        assertTrue(waitMs() >= 4_000);
        server.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
        assertTrue(waitMs() < 100);
    }

    @Test void leaderDoesNotCountOnAFollowerThatHasStopped() {
        server.lead(2);
        server.step(new RaftInput.ConnectionRefused(TestServer.id(3)));
        assertEquals(List.of(new RaftOutput.Refused(7,
                new RaftOutput.Busy("too few of the other voters answer"))),
                server.step(new RaftInput.Transfer(7, Optional.empty())));
    }

    private long waitMs() {
        return server.raft.deadline() - server.now;
    }
}
