package swarm.node.gateway;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import swarm.json.Json;
import swarm.runtime.Time;

/// The engine's reply to one request about itself. Each call sends the request again, on a separate
/// thread and never twice at once. If the engine hangs, one caller waits for a second; the others
/// get the last reply at once.
final class CachedEngineReply {
    private static final long PATIENCE_MS = 1_000;

    private final Supplier<Json.Obj> question;
    /// The request in progress, or the last one.
    private CompletableFuture<Json.Obj> asked = CompletableFuture.completedFuture(Json.obj());
    /// The last reply that was not empty.
    private volatile Json.Obj last = Json.obj();
    /// Whether the last request took at least `PATIENCE_MS`.
    private volatile boolean hangs;

    /// `question` returns an empty object if the engine does not answer.
    CachedEngineReply(Supplier<Json.Obj> question) {
        this.question = question;
    }

    /// Returns the engine's reply: the last one if the engine hangs, an empty
    /// one if it is unavailable.
    Json.Obj get() {
        try {
            return ask().get(hangs ? 0 : PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            hangs = true;
            return last;
        } catch (InterruptedException | ExecutionException e) {
            if (e.getCause() instanceof Error fatal) {
                throw fatal;
            }
            return last;
        }
    }

    private synchronized CompletableFuture<Json.Obj> ask() {
        if (asked.isDone()) {
            asked = CompletableFuture.supplyAsync(this::refresh, Thread::startVirtualThread);
        }
        return asked;
    }

    private Json.Obj refresh() {
        long began = Time.now();
        Json.Obj said = question.get();
        hangs = Time.now() - began >= PATIENCE_MS;
        last = said.isEmpty() ? last : said;
        return said;
    }
}
