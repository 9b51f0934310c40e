package swarm.io.wire;

import java.io.IOException;

/// The remote port has refused the link. The message is its explanation. Dialling again helps only
/// if something has changed.
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    public RefusedException(String message) {
        super(message);
    }
}
