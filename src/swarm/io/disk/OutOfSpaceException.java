package swarm.io.disk;

import java.io.IOException;

/// The disk has no room for the log's next records, or has refused them for an unknown reason.
/// They stay buffered, and the next `Wal.sync` continues with them.
public final class OutOfSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    OutOfSpaceException(String message) {
        super(message);
    }
}
