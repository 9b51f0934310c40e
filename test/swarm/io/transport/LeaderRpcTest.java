package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.links.LeaderSearch;
import swarm.core.model.Node;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.http.HttpException;

/// A request to any manager reaches the leader, if there is one.
class LeaderRpcTest {
    private static final RpcReply ROW =
            new RpcReply.IssuedCertificate(Optional.empty(), Optional.empty(), "");

    private final List<String> asked = new ArrayList<>();

    /// Sends a request to managers with these replies; nothing listens at other addresses. Returns
    /// the address of the leader that replied.
    private String ask(List<String> managers, Map<String, RpcReply> says) throws IOException {
        return new LeaderRpc((attempt, _) -> {
            String addr = attempt.addr();
            asked.add(addr);
            if (!says.containsKey(addr)) {
                throw new ConnectException("nothing listens at " + addr);
            }
            return says.get(addr);
        }, Long.MAX_VALUE).ask(managers, new RpcRequest.IssueCertificate("pem"),
                RpcReply.IssuedCertificate.class).addr();
    }

    @Test
    void leaderThatIsNamedIsAskedNext() throws IOException {
        assertEquals("c", ask(List.of("a", "b", "c"),
                Map.of("a", new RpcReply.NotLeader("c"), "c", ROW)));
        assertEquals(List.of("a", "c"), asked);
    }

    /// Two managers have moved, and the first one still names the leader's old address.
    @Test
    void staleLeaderHintDoesNotSkipOtherManagers() throws IOException {
        assertEquals("new", ask(List.of("a", "new"),
                Map.of("a", new RpcReply.NotLeader("old"), "new", ROW)));
        assertEquals(List.of("a", "old", "new"), asked);
    }

    @Test
    void managerAtTheLeadersOldAddressIsNotAskedAgain() {
        LeaderSearch search = LeaderSearch.among(List.of("old", "new"), Long.MAX_VALUE);
        search.onReply(new RpcReply.NotLeader(search.next(0).orElseThrow().addr()));
        assertEquals("new", search.next(0).orElseThrow().addr());
    }

    @Test
    void callEndsWithARefusalOrWithoutManagers() {
        RpcReply no = new RpcReply.Result(ApiResponse.error(400, "no"));
        assertThrows(HttpException.class, () -> ask(List.of("a", "b"), Map.of("a", no)));
        assertEquals(List.of("a"), asked);
        assertThrows(ConnectException.class, () -> ask(List.of("a", "b"), Map.of()));
    }

    @Test
    void joinWaitsLongerAfterEachTimeout() {
        LeaderRpc silent = new LeaderRpc((attempt, _) -> {
            asked.add(attempt.replyMs() + " " + attempt.timeouts());
            throw new SocketTimeoutException();
        }, Long.MAX_VALUE);
        assertThrows(SocketTimeoutException.class, () -> silent.ask(List.of("a"),
                new RpcRequest.Join("", "", Node.Availability.ACTIVE, 0, false),
                RpcReply.Joined.class));
        assertEquals(List.of("15000 0", "30000 1", "60000 2"), asked.subList(0, 3));
    }

    @Test
    void slowJoinWaitsLongerForALeader() {
        for (long attemptMs : List.of(5_000L, 16_000L)) {
            LeaderSearch search = LeaderSearch.forJoin(List.of("a"), 15_000);
            long now = 0;
            for (; search.next(now).isPresent(); now += attemptMs) {
                search.onReply(new RpcReply.NotLeader(""));
            }
            assertEquals(attemptMs == 5_000 ? 15_000 : 96_000, now);
        }
    }

    @Test
    void timeoutOfAJoinMovesItsDeadline() {
        LeaderSearch search = LeaderSearch.forJoin(List.of("a"), 15_000);
        search.next(0);
        search.onTimeout(new IOException());
        assertEquals(30_000, search.next(15_000).orElseThrow().replyMs());
        search.onFailure(new IOException());
        assertEquals(Optional.empty(), search.next(45_000));
    }
}
