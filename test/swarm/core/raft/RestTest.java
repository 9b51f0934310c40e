package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader sends fewer heartbeats while nothing happens.
class RestTest {
    private final TestServer server = new TestServer(TestServer.log(3, 1, 1));

    @BeforeEach void comeToRest() {
        accept(server.lead(2));
        assertEquals(250, intervalAfter(20, 2, 3));
    }

    @Test void newEntryEndsTheRestAtOnceAndForASecond() {
        accept(server.step(new RaftInput.Propose(1, new byte[1])));
        assertEquals(100, intervalAfter(0));
        assertEquals(100, intervalAfter(10, 2, 3));
        assertEquals(250, intervalAfter(1, 2, 3));
    }

    @Test void unansweredHeartbeatEndsTheRest() {
        assertEquals(100, intervalAfter(2, 2));
        assertEquals(250, intervalAfter(2, 2, 3));
    }

    @Test void leaderDoesNotRestWhileAFollowerLacksEntries() {
        server.step(new RaftInput.Propose(1, new byte[1]));
        assertEquals(100, intervalAfter(20, 2, 3));
    }

    private void accept(List<RaftOutput> outputs) {
        for (RaftOutput output : outputs) {
            if (output instanceof RaftOutput.Send(MemberId to, Message.Append append)) {
                server.receive(to.number(), new Message.AppendAccepted(append.term(),
                        append.session(), append.lastIndex()));
            }
        }
    }

    /// Returns the time to the next heartbeat, after some that these followers have answered.
    private long intervalAfter(int heartbeats, long... followers) {
        for (int i = 0; i < heartbeats; i++) {
            Message.Heartbeat sent =
                    TestServer.messages(Message.Heartbeat.class, server.timeOut()).getFirst();
            for (long follower : followers) {
                server.receive(follower, new Message.HeartbeatReply(sent.term(), sent.round()));
            }
        }
        return server.raft.deadline() - server.now;
    }
}
