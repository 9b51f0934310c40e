package swarm.core.model;

import java.util.List;
import java.util.SortedMap;
import swarm.json.Since;

/// A network that a task is attached to: a network of the swarm by id, or `host`, `bridge` or
/// another network of the node's engine by name. The other tasks on a network of the swarm find the
/// service by its name and by the aliases. `driverOpts` are the engine's options for the
/// container's interface. (Docker's `NetworkAttachmentConfig`)
public record NetworkAttachment(String target, @Since(2) List<String> aliases,
        @Since(3) SortedMap<String, String> driverOpts) {
    /// The node's own network. The container gets no separate one.
    public static final String HOST = "host";

    /// The same attachment, with the network's id in place of its name.
    public NetworkAttachment to(String id) {
        return new NetworkAttachment(id, aliases, driverOpts);
    }
}
