package swarm.node.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.agent.Creator;
import swarm.io.disk.Seal;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.engine.Engine;
import swarm.runtime.EventLog;

/// The objects that all parts of a node share.
public record NodeContext(StateDir dir, SecureRandom random, Engine engine,
        Supplier<String> name, EventLog log, Consumer<Throwable> fail) {
    /// Returns the name for a node that starts now. A host may be renamed while its daemon runs.
    public String hostname() {
        return name.get();
    }

    /// Returns a context whose name no longer changes, for a node that reports it to its swarm.
    public NodeContext withFixedName() {
        String fixed = hostname();
        return new NodeContext(dir, random, engine, () -> fixed, log, fail);
    }

    /// Returns the encryption with the directory's own data key, which is
    /// created if there is none.
    public Seal seal() throws IOException {
        return new Seal(dir.dataKey(random), random);
    }

    public Creator creator() {
        return new Creator(engine.local() ? dir.path(StateDir.TASKS).toString() : "", hostname());
    }

    public StateFiles files() {
        return dir.files();
    }
}
