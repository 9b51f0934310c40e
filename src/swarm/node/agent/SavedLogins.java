package swarm.node.agent;

import java.io.IOException;
import swarm.core.agent.SavedTasks;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.json.JsonException;

/// Removes the registry logins that versions up to 0.6.0 have saved with the agent's tasks. The
/// agent's next save would do so too, but a locked or removed node runs no agent.
public final class SavedLogins {
    private SavedLogins() { }

    public static void remove(StateDir dir) throws IOException, JsonException {
        for (StateFiles files : dir.memberships()) {
            files.removeUnfinished(StateDir.AGENT);
            SavedTasks saved = SavedTasks.fromBytes(files.read(StateDir.AGENT).orElse(new byte[0]));
            if (saved.hasLogin()) {
                files.replace(StateDir.AGENT, saved.toBytes());
            }
        }
    }
}
