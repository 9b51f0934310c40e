package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import swarm.core.agent.Creator;
import swarm.io.disk.Seal;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.engine.Engine;
import swarm.runtime.EventLog;

/// The objects that all parts of a node share.
public record NodeContext(StateDir dir, SecureRandom random, Engine engine, String hostname,
        EventLog log, Consumer<Throwable> fail) {
    /// Returns the encryption with the directory's own data key, which is
    /// created if there is none.
    public Seal seal() throws IOException {
        return new Seal(dir.dataKey(random), random);
    }

    public Creator creator() {
        return new Creator(engine.local() ? dir.path(StateDir.TASKS).toString() : "", hostname);
    }

    public StateFiles files() {
        return dir.files();
    }
}
