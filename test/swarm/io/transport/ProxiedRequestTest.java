package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.links.LeaderSearch;
import swarm.core.manager.ManagerOutput;
import swarm.core.manager.WriteAnswers;
import swarm.core.protocol.RpcReply;
import swarm.runtime.NodeTimeouts;

/// What a manager does next with a client's request.
class ProxiedRequestTest {
    private static final ManagerOutput.NotLeader OTHER_LEADS =
            new ManagerOutput.NotLeader(1, "10.0.0.2:2377");
    private static final ManagerOutput.NoLeader NO_LEADER =
            new ManagerOutput.NoLeader(1, ApiResponse.error(503, Messages.NO_LEADER));

    private final ProxiedRequest write = new ProxiedRequest("id", true);

    private static RpcOutcome replied(RpcReply reply) {
        return new RpcOutcome.Replied(reply);
    }

    private String message(RpcReply reply) {
        return write.response(Optional.of(reply)).message();
    }

    @Test void requestGoesToTheLeaderThatTheOwnManagerNames() {
        LeaderSearch search = LeaderSearch.forClient(NodeTimeouts.SHORTEST, 10_000);
        for (long pauseMs : new long[] {0, 5, 10, 20, 40, 50, 50}) {
            assertEquals(new LeaderSearch.Attempt(pauseMs, "", 1_500, 0),
                    search.next(0).get());
            search.onReply(write.fromOwn(OTHER_LEADS));
            assertEquals(new LeaderSearch.Attempt(0, "10.0.0.2:2377", 1_500, 0),
                    search.next(0).get());
            search.onReply(write.fromOther(replied(new RpcReply.NotLeader("10.0.0.3:2377"))));
        }
        assertEquals(Optional.empty(), search.next(10_000));
        ApiResponse done = ApiResponse.empty(200);
        search.onReply(write.fromOther(replied(new RpcReply.Result(done))));
        assertEquals(Optional.empty(), search.next(0));
        assertEquals(done, write.response(search.result()));
    }

    @Test void leaderThatRepliesTooLateGetsMoreTime() {
        LeaderSearch search = LeaderSearch.forClient(NodeTimeouts.SHORTEST, 10_000);
        long now = 0;
        for (long replyMs : new long[] {1_500, 3_000, 5_500}) {
            search.next(now);
            search.onReply(write.fromOwn(OTHER_LEADS));
            assertEquals(replyMs, search.next(now).orElseThrow().replyMs());
            search.onReply(write.fromOther(new RpcOutcome.Unanswered()));
            now += replyMs;
        }
        assertEquals(Optional.empty(), search.next(now));
    }

    @Test void requestThatIsPutOffToTheEndFailsWithTheLeadersReason() {
        write.fromOther(replied(RpcReply.error(ApiResponse.NOT_YET, "why")));
        assertEquals("why", write.response(Optional.empty()).message());
    }

    @Test void allAttemptsHaveOneId() {
        write.fromOther(new RpcOutcome.Unanswered());
        assertEquals("id", write.id());
    }

    @Test void writeIsRefusedOnlyIfNoManagerCanStillPerformIt() {
        write.fromOther(new RpcOutcome.NotSent());
        assertEquals(Messages.NO_LEADER, message(write.fromOwn(NO_LEADER)));
        assertEquals(Messages.NO_LEADER, write.response(Optional.empty()).message());
        write.fromOther(new RpcOutcome.Unanswered());
        assertEquals(WriteAnswers.outcomeUnknown(Messages.NO_LEADER).message(),
                message(write.fromOwn(NO_LEADER)));
        assertEquals(WriteAnswers.outcomeUnknown("").message(),
                write.response(Optional.empty()).message());
    }

    @Test void writeOfADemotedManagerMayHaveBeenPerformed() {
        RpcReply refused = new RpcReply.Result(ApiResponse.error(403, "not a manager"));
        assertEquals("not a manager", message(write.fromOther(replied(refused))));
        write.fromOther(new RpcOutcome.Unanswered());
        assertEquals(WriteAnswers.outcomeUnknown("not a manager").message(),
                message(write.fromOther(replied(refused))));
    }

    @Test void readThatGotNoReplyHasChangedNothing() {
        ProxiedRequest read = new ProxiedRequest("id", false);
        read.fromOther(new RpcOutcome.Unanswered());
        assertEquals(Messages.NO_LEADER, read.response(Optional.empty()).message());
    }
}
