package swarm.io.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import swarm.core.links.LeaderSearch;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.http.HttpException;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;

/// Sends a request to managers until the leader has performed it; [LeaderSearch] decides which one
/// is next. A refusal ends the call. If the thread is interrupted every dial fails, which ends the
/// call too.
public record LeaderRpc(Transport transport, long deadline) {
    /// Sends a request to the manager of an attempt.
    public interface Transport {
        RpcReply ask(LeaderSearch.Attempt attempt, RpcRequest request) throws IOException;
    }

    public LeaderRpc(Dialer dialer, Protocol protocol, long deadline) {
        this((attempt, request) -> {
            try (Link link = dialer.after(attempt.timeouts())
                    .dial(attempt.addr(), protocol, Dialer.CONNECT_MS)) {
                return RpcClient.ask(link, request, attempt.replyMs());
            }
        }, deadline);
    }

    /// A reply and the address of the leader that sent it.
    public record FromLeader<T>(String addr, T reply) { }

    /// Returns the leader's reply.
    ///
    /// @throws HttpException if a manager refuses the request
    /// @throws IOException if no leader was found; the request may have been performed nevertheless
    public <T extends RpcReply> FromLeader<T> ask(List<String> managers, RpcRequest request,
            Class<T> expected) throws IOException {
        boolean joins = request instanceof RpcRequest.Join
                || request instanceof RpcRequest.JoinRaft;
        LeaderSearch search = joins ? LeaderSearch.forJoin(managers, deadline)
                : LeaderSearch.among(managers, deadline);
        run(search, attempt -> {
            try {
                search.onReply(transport.ask(attempt, request));
            } catch (InterruptedIOException slow) {
                search.onTimeout(slow);
            } catch (IOException silent) {
                search.onFailure(silent);
            }
        });
        RpcReply reply = search.result().orElseThrow(search::failure);
        if (reply instanceof RpcReply.Result(var answer) && !reply.done()) {
            throw new HttpException(answer.status(), answer.message());
        }
        if (!expected.isInstance(reply)) {
            throw new IOException("the reply of the manager at " + search.leader()
                    + " does not fit the request");
        }
        return new FromLeader<>(search.leader(), expected.cast(reply));
    }

    /// Makes the attempts of a search until it has ended. `caller` makes one, and passes its
    /// outcome to the search. An exception ends the search.
    public static void run(LeaderSearch search, IoConsumer<LeaderSearch.Attempt> caller)
            throws IOException {
        for (var next = search.next(Time.now()); next.isPresent(); next = search.next(Time.now())) {
            if (next.get().pauseMs() > 0) {
                Time.pause(next.get().pauseMs());
            }
            caller.accept(next.get());
        }
    }
}
