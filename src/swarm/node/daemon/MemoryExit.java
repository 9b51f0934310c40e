package swarm.node.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.node.MemoryShortage;
import swarm.runtime.Journal;

/// Ends the process at once when any thread has run out of memory, as a crash would. An orderly
/// stop needs memory and the help of threads that may have died, and a daemon that runs without
/// answering is not restarted by its supervisor.
final class MemoryExit {
    /// Enough to write the message and the record.
    private static final int RESERVE_BYTES = 256 << 10;
    private static final byte[] NOTHING = {};

    private final byte[] remedy = (Journal.asError("the daemon is out of memory and exits")
            + "; it may use " + (Runtime.getRuntime().maxMemory() >> 20)
            + " MB; set JDK_JAVA_OPTIONS=-Xmx... in its environment for more\n")
            .getBytes(StandardCharsets.US_ASCII);
    /// Heap that is given up for the exit.
    private byte[] reserve = new byte[RESERVE_BYTES];
    /// Present while the node loads its state and no client is served.
    private volatile Optional<MemoryShortage> loading = Optional.empty();

    /// Loads the classes of `check` and of the JVM's exit, while there is memory for them.
    MemoryExit() {
        check(new IOException());
        Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
    }

    /// From now on a full heap is due to the node's state, and is recorded in `shortage`.
    void beginLoading(MemoryShortage shortage) {
        loading = Optional.of(shortage);
    }

    void endLoading() {
        loading = Optional.empty();
    }

    /// Does not return if a lack of memory is among the causes of the failure.
    void check(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError error) {
                exit(error);
            }
        }
    }

    private synchronized void exit(OutOfMemoryError error) {
        try {
            reserve = NOTHING;
            System.err.write(remedy);
            if (loading.isPresent() && String.valueOf(error.getMessage()).contains("heap")) {
                loading.get().record();
            }
            System.err.println(error);
        } catch (IOException e) {
            System.err.println("cannot record the lack of memory: " + e.getMessage());
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }
}
