package swarm.node.gateway;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.http.Exchange;
import swarm.http.Handler;
import swarm.http.HttpException;
import swarm.io.disk.StateDir;
import swarm.runtime.IoAction;

/// Refuses the exit status of a `docker exec` whose stream was cut. That stream has no framing, so
/// a client takes any end for the regular one. It then asks for the exit status, and the engine's
/// answer about a command that still runs, or has ended since, would count as success.
///
/// The end of this daemon cuts its streams too. Each stream therefore has a file until it ends
/// regularly, and the next daemon reads the files. They are not synced: a reboot ends all clients.
final class ExecStreams {
    private static final Pattern CALL =
            Pattern.compile("(?:/v1\\.[0-9]{1,4})?/exec/([0-9a-f]{64,128})/(start|json)");
    /// Far more than are cut at once. A client asks right after the cut.
    private static final int CUT_MAX = 10_000;

    private final StateDir dir;
    /// The exec instances whose stream was cut, the latest last. Guarded by this.
    private final SequencedSet<String> cut = new LinkedHashSet<>();

    ExecStreams(StateDir dir) {
        this.dir = dir;
        tried(() -> {
            for (String exec : dir.execs().list()) {
                onCut(exec);
                dir.execs().delete(exec);
            }
        });
    }

    /// Lets `engine` answer a request, unless it asks for the result of a stream that was cut.
    void handle(Exchange exchange, Handler engine) throws IOException {
        Matcher call = CALL.matcher(exchange.request().path());
        if (!call.matches()) {
            engine.handle(exchange);
        } else if (call.group(2).equals("start")) {
            stream(call.group(1), exchange, engine);
        } else if (wasCut(call.group(1))) {
            throw new HttpException(502, "the connection to the container was lost: the command's "
                    + "input or output is incomplete, and it may still be running");
        } else {
            engine.handle(exchange);
        }
    }

    private void stream(String exec, Exchange exchange, Handler engine) throws IOException {
        boolean recorded = tried(() -> dir.execs().create(exec).close());
        try {
            engine.handle(exchange);
        } catch (IOException failed) {
            if (exchange.cutsShort()) {
                onCut(exec);
            }
            throw failed;
        } finally {
            if (recorded && !wasCut(exec)) {
                tried(() -> dir.execs().delete(exec));
            }
        }
    }

    private synchronized void onCut(String exec) {
        cut.addLast(exec);
        if (cut.size() > CUT_MAX) {
            cut.removeFirst();
        }
    }

    private synchronized boolean wasCut(String exec) {
        return cut.contains(exec);
    }

    /// Returns whether the files could be used. An operator needs `exec` on a full disk too.
    private static boolean tried(IoAction onFiles) {
        try {
            onFiles.run();
            return true;
        } catch (IOException full) {
            return false;
        }
    }
}
