package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.SimHost;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.protocol.RpcRequest;
import swarm.core.store.View;

/// A user who runs containers on the swarm's network, on any host, and removes them. A container
/// must keep its address while it exists, and lose it afterwards. If the managers never heard of
/// its creation, that may take three minutes, which no rest waits for.
public final class AttachingUser {
    private static final long THINK_US = 3_000_000;
    private static final long CREATE_US = 2_000_000;

    /// A container, and the membership of its host in which it got its address.
    private record Attached(String id, SimHost host, NodeId node, long joinedMs) {
        /// False once the host has left the swarm, which releases its addresses.
        boolean member() {
            return host.inSwarm && host.node.equals(node) && host.joinedMs == joinedMs;
        }
    }

    private final ClusterWorld world;
    private final RandomGenerator random;
    private final String network;
    private final List<Attached> existing = new ArrayList<>();
    private final List<Attached> removed = new ArrayList<>();
    private long lastContainer;

    AttachingUser(ClusterWorld world, RandomGenerator random, String network) {
        this.world = world;
        this.random = random;
        this.network = network;
    }

    void act() {
        existing.removeIf(container -> !container.member());
        removed.removeIf(container -> !container.member());
        if (!world.calm && (existing.isEmpty() || random.nextInt(3) > 0)) {
            attach(world.hosts().get(random.nextInt(world.hosts().size())));
        } else if (!world.calm) {
            remove(existing.getFirst());
        }
        world.time.schedule(random.nextLong(THINK_US), this::act);
    }

    private void attach(SimHost host) {
        Attached container = new Attached("mine" + ++lastContainer, host, host.node, host.joinedMs);
        host.agent().ifPresent(agent -> host.later(0, () -> agent.askLeader(
                new RpcRequest.AttachContainer(network, new Network.Attachment(container.id,
                        host.node, "", List.of(container.id), List.of())),
                () -> host.later(random.nextLong(CREATE_US), () -> {
                    host.engine.attach(container.id);
                    existing.add(container);
                }))));
    }

    private void remove(Attached container) {
        SimHost host = container.host;
        removed.add(container);
        existing.remove(container);
        host.engine.removeAttached(container.id);
        host.agent().ifPresent(agent -> host.later(0, agent::wakeLater));
    }

    /// Returns what is wrong with the addresses.
    public List<String> check(View view) {
        TreeMap<String, Boolean> created = new TreeMap<>();
        view.networks().stream().map(view::attachments).flatMap(List::stream)
                .forEach(its -> created.put(its.id(), its.created()));
        List<String> reasons = new ArrayList<>();
        existing.stream().filter(its -> its.member() && !created.containsKey(its.id))
                .forEach(its -> reasons.add("container " + its.id + " has lost its address"));
        removed.stream().filter(its -> its.member() && created.getOrDefault(its.id, false))
                .forEach(its -> reasons.add("removed container " + its.id + " has an address"));
        return reasons;
    }
}
