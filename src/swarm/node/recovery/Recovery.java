package swarm.node.recovery;

import java.io.IOException;
import java.util.function.Consumer;
import swarm.core.api.Route;
import swarm.core.model.Epoch;
import swarm.core.model.HostPort;
import swarm.core.model.NodeId;
import swarm.io.disk.Wal;
import swarm.io.wire.Acceptor;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.node.membership.Origin;
import swarm.runtime.Time;

/// Performs [ForceNewCluster] or [SwarmRestore] on this host's state directory, while no node runs.
public record Recovery(NodeContext host) {
    /// Makes the stopped manager `before` a swarm of one at the address of `after`. The next start
    /// saves that address. `newest` is the newest epoch that the manager has met.
    public void force(Route.Init wanted, NodeState before, NodeState after, Epoch newest)
            throws IOException {
        Acceptor.checkBindable(AdvertiseAddress.socket(after.listen()));
        new ForceNewCluster(host.random(), Time.wall(), Wal.SEGMENT_BYTES, wanted)
                .force(host.dir().log(), host.seal(), host.files(), after, newest);
        if (!wanted.dataPathAddr().isEmpty()) {
            before.withDataPath(wanted.dataPathAddr()).write(host.files());
        }
        Origin.claim(host);
    }

    /// Writes the state of the only manager from a backup. `removeContainers` gets the node of the
    /// backup whose place this host takes, if there is one.
    public NodeState restore(Route.Restore wanted, HostPort addr, String listen,
            Consumer<NodeId> removeContainers) throws IOException {
        SwarmRestore restore = new SwarmRestore(host.random(), Time.wall(), host.dir().log(),
                host.seal(), host.files());
        RestoreTarget target = RestoreTarget.read(host, wanted.backup());
        return restore.restore(wanted, addr, listen, target.host(),
                () -> target.former().ifPresent(removeContainers));
    }
}
