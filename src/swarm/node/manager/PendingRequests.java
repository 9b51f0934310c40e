package swarm.node.manager;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import swarm.core.api.ApiResponse;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.runtime.Mailbox;
import swarm.runtime.Time;

/// The requests that wait for the manager's reply, by token. The callers' threads are virtual and
/// may wait. The manager's thread only completes the requests.
final class PendingRequests {
    private final ConcurrentHashMap<Long, CompletableFuture<ManagerOutput.Reply>> waiting =
            new ConcurrentHashMap<>();
    private final AtomicLong lastToken = new AtomicLong();
    private final Mailbox<ManagerInput> manager;

    PendingRequests(Mailbox<ManagerInput> manager) {
        this.manager = manager;
    }

    /// Passes the manager the input made for a new token, and waits for the reply. Returns `silent`
    /// if the manager has stopped or does not reply until `end`, in monotonic ms.
    ManagerOutput.Reply ask(LongFunction<ManagerInput> question, long end, ApiResponse silent) {
        long token = lastToken.incrementAndGet();
        CompletableFuture<ManagerOutput.Reply> reply = new CompletableFuture<>();
        waiting.put(token, reply);
        try {
            if (manager.put(question.apply(token))) {
                return reply.get(end - Time.now(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException | ExecutionException | CancellationException
                | TimeoutException e) {
            return new ManagerOutput.Answer(token, silent);
        } finally {
            waiting.remove(token);
        }
        return new ManagerOutput.Answer(token, silent);
    }

    /// Completes the request with the reply's token. Ignores a token that no longer waits.
    void complete(ManagerOutput.Reply reply) {
        Optional.ofNullable(waiting.get(reply.token())).ifPresent(caller -> caller.complete(reply));
    }

    /// Cancels all waiting requests.
    void close() {
        waiting.values().forEach(reply -> reply.cancel(false));
    }
}
