package swarm.io.engine.docker;

import java.io.IOException;

/// The engine has answered, but does not do what was asked. The message is its reason.
final class EngineRefusal extends IOException {
    private static final long serialVersionUID = 1;

    EngineRefusal(String reason) {
        super(reason);
    }
}
