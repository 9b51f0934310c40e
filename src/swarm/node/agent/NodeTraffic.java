package swarm.node.agent;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.DataPath;
import swarm.core.model.Problem;
import swarm.core.routes.PortNumbers;
import swarm.core.routes.RouteOutput;
import swarm.core.routes.SavedRoutes;
import swarm.io.disk.StateDir;
import swarm.io.engine.docker.DockerEngine;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.net.kernel.Overlay;
import swarm.net.proxy.Mesh;
import swarm.net.relay.Relay;
import swarm.node.membership.DataPathAddress;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.runtime.RetriedWrite;

/// The parts of a node that carry the traffic of its tasks: the proxy, the kernel and the relay.
/// They apply what the agent has decided. The tables are saved before they count as applied, so a
/// daemon that starts again never returns to a task that was stopped after its confirmation.
public final class NodeTraffic implements AutoCloseable {
    final Mesh mesh;
    public final Overlay overlay;
    public final Relay relay;
    private final ConnectionCleaner cleaner;
    private final Optional<EngineRulesMonitor> engineRules;
    private final NodeContext host;
    private final LocalNode membership;
    private final RetriedWrite file;
    /// Used by the thread that writes the agent's saves.
    final RetriedWrite numbers;
    /// Used by the thread of the overlay, once it runs.
    private final RouteFiles files;

    public NodeTraffic(LocalNode node) {
        this.host = node.host;
        this.membership = node;
        NodeState state = node.state();
        files = new RouteFiles(host.files());
        file = new RetriedWrite("this node's ports and names cannot be saved", host.log());
        numbers = new RetriedWrite("the ports of this node's tasks cannot be saved", host.log());
        mesh = new Mesh(state.addr(), host.log()::info, problem -> onPorts(node, problem));
        Optional<Problem> missing = missing(host);
        engineRules = DockerEngine.of(host.engine()).filter(_ -> missing.isEmpty())
                .map(engine -> new EngineRulesMonitor(engine.api(), node.problems));
        overlay = new Overlay(missing, mesh::awaitBound, host.log()::warn, node.problems,
                saved -> engineRules.ifPresent(monitor -> monitor.onKernelCheck(saved)));
        mesh.onMissingRule(overlay::repair);
        cleaner = new ConnectionCleaner(mesh, missing.isEmpty(), node.problems);
        relay = new Relay(state.node(), node.credentials::dialer, node::relayManagers,
                problem -> node.problems.accept(Problem.Kind.RELAY.of(problem)));
        DockerEngine.of(host.engine()).ifPresent(engine -> engine.socketMounts()
                .reportTo(problem -> node.problems.accept(Problem.Kind.SOCKET.of(problem))));
    }

    private void onPorts(LocalNode node, Problem problem) {
        node.problems.accept(problem);
        overlay.onPortsBound();
    }

    private static Optional<Problem> missing(NodeContext host) {
        String why = DockerEngine.of(host.engine()).isEmpty() ? "it has no Docker engine"
                : "the engine runs on another machine";
        return host.engine().local() ? Overlay.missing() : Optional.of(Overlay.unusable(why));
    }

    /// Returns this node's way to the others as it is now; empty if it has none.
    Optional<DataPath> dataPath() {
        return dataPath(host, membership.state(), overlay.usable());
    }

    private static Optional<DataPath> dataPath(NodeContext host, NodeState state, boolean usable) {
        return DataPathAddress.read(state, usable && DockerEngine.of(host.engine()).isPresent());
    }

    /// Returns the tables that were saved last. Damaged ones are ignored: the managers have them.
    Optional<SavedRoutes> restore() {
        try {
            return files.read();
        } catch (IOException | JsonException e) {
            host.log().warn("cannot read " + StateDir.ROUTES + "; waiting for a manager", e);
            return Optional.empty();
        }
    }

    /// Returns the owners of this node's ports; none if the file is missing or damaged.
    public PortNumbers.Saved restoreNumbers() {
        try {
            Optional<byte[]> saved = host.files().read(StateDir.PORTS);
            return saved.isEmpty() ? PortNumbers.Saved.NONE
                    : RecordCodec.fromBytesLeniently(PortNumbers.Saved.class, saved.get());
        } catch (IOException | JsonException e) {
            host.log().warn("cannot read " + StateDir.PORTS + "; it is written again", e);
            return PortNumbers.Saved.NONE;
        }
    }

    void save(PortNumbers.Saved saved) {
        numbers.run(() ->
                host.files().replace(StateDir.PORTS, RecordCodec.toBytes(saved, JsonView.LOG)));
    }

    void set(RouteOutput.SetRoutes routes) {
        engineRules.filter(_ -> overlay.usable()).ifPresent(EngineRulesMonitor::start);
        cleaner.onDecided(routes.live());
        overlay.set(routes.tables(), () -> {
            mesh.onRulesWritten();
            cleaner.onApplied(routes.live());
            relay.set(routes.tables());
            file.run(() -> files.save(routes.known()));
        });
    }

    /// Removes what the kernel has for a node that has left its swarm.
    static void remove(NodeContext host, NodeState state) {
        try (Overlay left = new Overlay(missing(host), TreeSet::new, host.log()::info,
                problem -> host.log().info(problem.text()), _ -> { })) {
            left.removeAll(state.node(),
                    dataPath(host, state, left.usable()).filter(DataPath::tunnel).isPresent());
        }
    }

    /// Ends the threads. The kernel goes on forwarding.
    @Override public void close() {
        engineRules.ifPresent(EngineRulesMonitor::close);
        overlay.close();
        cleaner.close();
        mesh.close();
        relay.close();
    }
}
