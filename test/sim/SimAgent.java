package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import sim.oracles.Violation;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.Creator;
import swarm.core.agent.SaveQueue;
import swarm.core.agent.SavedTasks;
import swarm.core.dispatcher.AgentId;
import swarm.core.links.ManagerLinkPolicy;
import swarm.core.model.Backend;
import swarm.core.model.DataPath;
import swarm.core.model.Ids;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.RoleInput;
import swarm.core.routes.RouteOutput;
import swarm.core.routes.RouteTables;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;

/// The agent of a daemon: the real agent on this host's engine and clock, and its connections to
/// managers, which follow the daemon's [ManagerLinkPolicy].
public final class SimAgent {
    private static final long ASK_MS = 5_000;

    /// The longest time that the kernel needs to apply the networks.
    private static final long APPLY_US = 50_000;
    /// How long a probe waits for a node that is silent.
    private static final long PROBE_US = 1_000_000;

    /// Where this host leads traffic, as the agent has set it.
    public List<Backend> backends = List.of();
    public Optional<RouteTables> tables = Optional.empty();
    private final SimHost host;
    private final Agent agent;
    private final AgentId id;
    private final SaveQueue outputs = new SaveQueue(this::write, this::perform);
    private long wakesAtUs = Long.MAX_VALUE;
    private Optional<Connection> activeLink = Optional.empty();
    private final TreeMap<String, Connection> standbyLinks = new TreeMap<>();
    private final ManagerLinkPolicy policy = new ManagerLinkPolicy();
    /// Whether the agent's thread gets no turn, and what waits for it meanwhile.
    private boolean stalled;
    private final List<AgentInput> waiting = new ArrayList<>();

    SimAgent(SimHost host) {
        this.host = host;
        this.id = new AgentId(host.node, Ids.random(host.random));
        AgentConfig config = new AgentConfig(host.node, SimHost.CLUSTER,
                new Creator("/state", "host" + host.number), host.ip(), host.ip(), true, host.tls);
        try {
            agent = new Agent(config, SavedTasks.fromBytes(host.savedTasks), host.savedNumbers,
                    host.random, host.clock.nowMs());
        } catch (JsonException e) {
            throw new Violation("what an agent saved cannot be read: " + e.getMessage());
        }
    }

    void start() {
        step(new AgentInput.TimeoutsRestored(host.savedTimeouts));
        step(new AgentInput.DataPathRead(
                new DataPath(host.ip(), false, List.of(host.ip()), 1_500, true)));
        host.savedRoutes.ifPresent(routes -> step(new AgentInput.RoutesRestored(routes)));
    }

    boolean isRefused() {
        return agent.refusal().isPresent();
    }

    /// A host's kernel answers while it has power, whether or not its daemon runs.
    private void probe(List<Peer> peers, Function<List<NodeId>, AgentInput> result) {
        List<NodeId> answered = host.world.hosts().stream().filter(other -> other.powered()
                && host.world.network.isOpen(host, other)
                && host.world.network.isOpen(other, host))
                .map(other -> other.node)
                .filter(node -> peers.stream().anyMatch(peer -> peer.node().equals(node))).toList();
        host.later(answered.size() < peers.size() ? PROBE_US : 1_000,
                () -> step(result.apply(answered)));
    }

    /// The agent's thread gets no turn from now on, or again.
    public void stall(boolean now) {
        stalled = now;
        if (!stalled) {
            List<AgentInput> inputs = List.copyOf(waiting);
            waiting.clear();
            inputs.forEach(this::step);
            wakeLater();
        }
    }

    public void step(AgentInput input) {
        if (stalled) {
            waiting.add(input);
            return;
        }
        host.bootOracle.onInput(input);
        host.world.ports.onInput(host, input);
        if (input instanceof AgentInput.Saved) {
            outputs.onSaved();
        }
        List<AgentOutput> made = agent.step(host.clock.nowMs(), host.wallClock(), input);
        made.forEach(host.bootOracle::onOutput);
        outputs.addAll(made);
        wakeLater();
    }

    /// Each file needs a sync of its own and one of its directory.
    private void write(List<AgentOutput> saves) {
        host.later(2_000 * host.disk().syncMs() * saves.size(), () -> {
            saves.forEach(this::perform);
            step(new AgentInput.Saved());
        });
    }

    /// Plans the next step. The engine uses the world's time, the agent its host's time.
    public void wakeLater() {
        long dueUs = host.clock.untilUs(Math.min(agent.deadline(), Long.MAX_VALUE / 4_000));
        long engineUs = Math.max(0, Math.min(host.engine.next(), Long.MAX_VALUE / 4_000)
                - host.world.ms()) * 1000;
        long at = host.world.time.nowUs() + Math.max(50, Math.min(dueUs, engineUs));
        if (at < wakesAtUs && at < Long.MAX_VALUE / 8_000) {
            wakesAtUs = at;
            host.later(at - host.world.time.nowUs(), () -> wake(at));
        }
    }

    /// Takes the events that the engine has for the agent now.
    void wakeNow() {
        wake(wakesAtUs);
    }

    /// Runs the timer that was planned for `atUs`, unless an earlier one has replaced it.
    private void wake(long atUs) {
        if (atUs != wakesAtUs) {
            return;
        }
        wakesAtUs = Long.MAX_VALUE;
        if (stalled) {
            return;
        }
        List<AgentInput> inputs = host.engine.run(host.world.ms());
        host.world.onEngineRun.accept(host);
        inputs.forEach(this::step);
        if (agent.deadline() <= host.clock.nowMs()) {
            step(new AgentInput.Tick());
        }
        wakeLater();
    }

    private void perform(AgentOutput output) {
        switch (output) {
            case AgentOutput.ToManager toManager -> activeLink.ifPresent(connection ->
                connection.send(true, () -> connection.listener.manager().ifPresent(manager ->
                        manager.agentLinks.receive(id, connection, toManager.message()))));
            case AgentOutput.Call call ->
                host.engine.call(call.callId(), call.call(), host.world.ms());
            case AgentOutput.Save save -> host.savedTasks = save.state();
            case AgentOutput.SaveTimeouts save -> host.savedTimeouts = save.timeouts();
            case AgentOutput.Redial redial ->
                policy.redial(redial.to()).ifPresent(start -> dial(start.number()));
            case AgentOutput.OpenStandbyLinks _ -> openStandbyLinks();
            case AgentOutput.RoleAndManagers roleAndManagers -> {
                if (!roleAndManagers.managers().isEmpty()) {
                    host.managerAddresses = roleAndManagers.managers().stream()
                            .map(addr -> host.managerAddresses.stream()
                                    .filter(managerAddress -> managerAddress.addr().equals(addr))
                                    .findFirst()
                                    .orElse(new ManagerAddress(0, addr))).toList();
                }
                host.roleLoop().ifPresent(roles ->
                        roles.put(new RoleInput.FromSession(roleAndManagers)));
            }
            case AgentOutput.ReleaseAddresses(List<String> ids) ->
                askLeader(new RpcRequest.DetachContainers(ids, ""), () -> { });
            case AgentOutput.ReportAttached(var statuses) ->
                askLeader(new RpcRequest.UpdateContainers(statuses), () -> { });
            case AgentOutput.Traffic(RouteOutput.SetPorts set) -> backends = set.byTask().values();
            case AgentOutput.Traffic(RouteOutput.SetRoutes set) -> {
                tables = Optional.of(set.tables());
                host.savedRoutes = Optional.of(set.known().saved());
                host.world.ports.onRoutes(host.savedRoutes.get());
            }
            case AgentOutput.Traffic(RouteOutput.SaveNumbers save) ->
                host.savedNumbers = save.saved();
            case AgentOutput.Traffic(RouteOutput.Probe probe) ->
                probe(probe.peers(), up -> new AgentInput.Probed(up, List.of()));
            case AgentOutput.Traffic(RouteOutput.ProbeHosts probe) ->
                probe(probe.peers(), AgentInput.HostsProbed::new);
            case AgentOutput.Traffic(RouteOutput.CountHosts count) ->
                probe(count.peers(), up -> new AgentInput.HostsCounted(up.size()));
            case AgentOutput.Traffic(RouteOutput.AwaitNetworks(long number)) -> {
                Runnable connect = host.engine.connectBridges();
                host.later(host.random.nextLong(APPLY_US), () -> {
                    connect.run();
                    step(new AgentInput.NetworksApplied(number));
                });
            }
            case AgentOutput.Event(AgentEvent event) -> {
                host.note(event);
                host.inSession = event instanceof AgentEvent.SessionGranted
                        || event instanceof AgentEvent.ManagersBack || host.inSession
                        && !(event instanceof AgentEvent.ManagersLost
                                || event instanceof AgentEvent.SessionRefused);
            }
        }
    }

    /// Sends the leader a request about this node. `done` runs if it is known to have succeeded.
    public void askLeader(RpcRequest request, Runnable done) {
        new SimRpc.Call(host, Protocol.ASK, request).sendToLeader(managers(), ASK_MS,
                reply -> reply.filter(RpcReply::done).ifPresent(_ -> done.run()));
    }

    /// Returns the addresses of the managers, with this host's own manager first.
    private List<String> managers() {
        List<String> all = new ArrayList<>();
        host.manager().ifPresent(_ -> all.add(host.addr()));
        host.managerAddresses.stream().map(ManagerAddress::addr)
                .filter(addr -> !all.contains(addr))
                        .forEach(all::add);
        return all;
    }

    /// Makes the next attempt of a dial.
    private void dial(long number) {
        policy.next(number, managers(), standbyLinks::containsKey).ifPresentOrElse(addr -> {
            if (standbyLinks.containsKey(addr)) {
                activate(number, addr, standbyLinks.remove(addr));
            } else {
                host.world.network.dial(host, addr, Protocol.AGENT,
                        connection -> activate(number, addr, connection), _ -> dial(number));
            }
        }, () -> policy.endDial(number));
    }

    private void openStandbyLinks() {
        policy.standbyAddresses(managers()).forEach(this::openStandbyLink);
        List.copyOf(standbyLinks.keySet()).stream().filter(addr -> !managers().contains(addr))
                .forEach(addr -> standbyLinks.remove(addr).close(true));
    }

    private void openStandbyLink(String addr) {
        if (standbyLinks.containsKey(addr)) {
            return;
        }
        host.world.network.dial(host, addr, Protocol.AGENT, connection -> {
            Optional.ofNullable(standbyLinks.put(addr, connection))
                    .ifPresent(older -> older.close(true));
            connection.onEndAtDialer = () -> onLinkEnd(connection);
            step(new AgentInput.StandbyDialed(addr, true));
        }, _ -> step(new AgentInput.StandbyDialed(addr, false)));
    }

    private void onLinkEnd(Connection connection) {
        standbyLinks.values().remove(connection);
        if (activeLink.equals(Optional.of(connection))) {
            policy.onLinkDown();
            activeLink = Optional.empty();
            step(new AgentInput.LinkDown("the connection ended"));
        }
    }

    private void receive(Connection link, AgentMessage.ToAgent message) {
        if (!activeLink.equals(Optional.of(link))) {
            return;
        }
        switch (message) {
            case AgentMessage.RootCertificate rootCertificate -> host.roleLoop()
                    .ifPresent(roles -> roles.onRootCertificate(rootCertificate));
            case AgentMessage.ToAgent _ -> step(new AgentInput.FromManager(message));
        }
    }

    private void activate(long number, String addr, Connection connection) {
        if (!policy.endDial(number) || !policy.activate(number, addr)) {
            connection.close(true);
            return;
        }
        Optional<Connection> older = activeLink;
        activeLink = Optional.of(connection);
        connection.onEndAtDialer = () -> onLinkEnd(connection);
        connection.send(true, () -> connection.listener.manager().ifPresent(manager ->
                manager.agentLinks.register(id, connection,
                        message -> receive(connection, message))));
        step(new AgentInput.LinkUp());
        older.ifPresent(standing -> standing.close(true));
    }
}
