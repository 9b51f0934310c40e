package swarm.io.wire;

import java.io.IOException;
import java.net.SocketException;
import java.util.function.Consumer;
import swarm.runtime.EventLog;
import swarm.runtime.Journal;

/// Logs the failures of a port's connections. Few are incidents of this node: links break when
/// peers restart, strangers scan ports, and a node that is refused logs that as its own problem.
public record ConnectionLog(EventLog log, String sentence) implements Consumer<Exception> {
    /// A socket that either end has closed or reset after the handshake gets no line.
    @Override public void accept(Exception failure) {
        if (!(failure instanceof SocketException)) {
            log.logRateLimited(Journal.Priority.warningIf(isIncident(failure)), sentence, failure);
        }
    }

    private static boolean isIncident(Exception failure) {
        return switch (failure) {
            case Acceptor.AcceptException _, RuntimeException _ -> true;
            case Exception _ -> failure.getCause() instanceof IOException handshake
                    && DialFailure.concernsCertificate(handshake);
        };
    }
}
