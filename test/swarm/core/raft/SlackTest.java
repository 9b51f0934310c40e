package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// A server that is short of processor time waits longer for the others.
class SlackTest {
    private static final long SLACK_MS = 8_000;
    private static final RaftConfig.Timing TIMING = TestServer.CONFIG.timing();

    private final TestServer server = new TestServer(TestServer.log(3, 1, 1));

    @Test void leaderWaitsLongerForAMajority() {
        server.lead(2);
        server.step(new RaftInput.Slack(SLACK_MS));
        long since = server.now;
        while (server.raft.isLeader()) {
            server.timeOut();
        }
        assertEquals(SLACK_MS + TIMING.quorumCheckMs() + TIMING.heartbeatMs(), server.now - since);
    }

    @Test void followerWaitsLongerUntilTheSlackEnds() {
        assertTrue(electionTimeout(SLACK_MS) >= SLACK_MS + TIMING.electionMinMs());
        assertTrue(electionTimeout(0) < TIMING.electionMaxMs());
    }

    @Test void leaderWhoseProcessHasEndedIsReplacedAtOnce() {
        electionTimeout(SLACK_MS);
        server.step(new RaftInput.ConnectionRefused(TestServer.id(2)));
        assertTrue(server.raft.deadline() - server.now < TIMING.electionMinMs());
    }

    private long electionTimeout(long slackMs) {
        server.step(new RaftInput.Slack(slackMs));
        server.receive(2, new Message.Heartbeat(1, 1, 0));
        return server.raft.deadline() - server.now;
    }
}
