package swarm.node.gateway;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import swarm.http.Exchange;
import swarm.http.HttpException;
import swarm.runtime.ProcessLimits;

/// Reads the body of one request. A large body is in memory several times until its request is
/// answered, so only as many are read at once as the heap allows. The others wait for their turn.
final class LargeBody implements AutoCloseable {
    /// The maximum size of a request body. Docker's only limit is the memory; a config may have
    /// 1,000 KiB, in base 64 and JSON.
    static final int BYTES_MAX = 4 << 20;
    /// Above nearly all requests but those with the data of a secret or config.
    private static final int SMALL_BYTES_MAX = 64 << 10;
    /// A request with the largest body needs about a quarter of this.
    private static final long HEAP_BYTES_PER_TURN = 32L * BYTES_MAX;
    private static final long WAIT_S = 120;
    private static final Semaphore TURNS = new Semaphore(
            Math.clamp(ProcessLimits.heapBytes() / HEAP_BYTES_PER_TURN, 2, 1_000), true);

    /// True if this request has taken a turn.
    private boolean hasTurn;

    byte[] read(Exchange exchange) throws IOException {
        return exchange.body(BYTES_MAX, SMALL_BYTES_MAX, this::awaitTurn);
    }

    private void awaitTurn() throws IOException {
        try {
            hasTurn = TURNS.tryAcquire(WAIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException stopping) {
            throw new InterruptedIOException("interrupted");
        }
        if (!hasTurn) {
            throw new HttpException(503, "too many large requests are in progress; try again");
        }
    }

    @Override public void close() {
        if (hasTurn) {
            TURNS.release();
        }
    }
}
