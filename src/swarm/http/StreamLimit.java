package swarm.http;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;

/// Keeps a tenth of a server's connections free of streams, so that a client that leaks streams
/// does not lock the others out.
///
/// A long list begins like an endless stream, so no response is refused. Each response in progress
/// counts as a stream, and if there are too many, one is closed:
/// - The oldest ones stay, because they belong to the tools that ran before the leak.
/// - The newest ones stay, because they may be about to end.
final class StreamLimit {
    /// The share of the connections that is kept free, and that of the newest streams.
    private static final int SHARES = 10;

    private final int streamsMax;
    private final int oldestKept;
    private final Consumer<Exception> onError;
    /// The connections with a response in progress, the oldest first. Guarded by this.
    private final SequencedSet<ServerConnection> streams = new LinkedHashSet<>();
    /// True from the report of a closed stream until the leak is over. Guarded by this.
    private boolean reported;

    StreamLimit(int connectionsMax, Consumer<Exception> onError) {
        this.streamsMax = connectionsMax - connectionsMax / SHARES;
        this.oldestKept = streamsMax - connectionsMax / SHARES;
        this.onError = onError;
    }

    synchronized void onBegun(ServerConnection connection) throws IOException {
        streams.add(connection);
        if (streams.size() <= streamsMax) {
            return;
        }
        if (!reported) {
            reported = true;
            onError.accept(new IOException("clients keep " + streamsMax + " streams open, such as "
                    + "events or logs, so each further request ends a recent one; restart the "
                    + "tool that leaks them"));
        }
        ServerConnection closed = streams.stream().skip(oldestKept).findFirst().orElseThrow();
        streams.remove(closed);
        closed.close();
    }

    synchronized void onEnded(ServerConnection connection) {
        streams.remove(connection);
        reported &= streams.size() >= oldestKept;
    }
}
