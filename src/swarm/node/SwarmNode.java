package swarm.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentLog;
import swarm.core.agent.SavedTasks;
import swarm.core.migration.OldFiles;
import swarm.core.model.Ids;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.transport.ManagerLink;
import swarm.io.wire.RefusedException;
import swarm.json.JsonException;
import swarm.node.agent.AgentLoop;
import swarm.node.agent.NodeStreams;
import swarm.node.agent.NodeTraffic;
import swarm.node.manager.CurrentManager;
import swarm.node.manager.LeaderRouter;
import swarm.node.manager.LocalManager;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.runtime.Mailbox;
import swarm.runtime.Time;

/// A node that is in a swarm. This class creates its parts, gives each the others that it needs,
/// and starts and stops them: the agent with its link to a manager, the roles, which run the
/// node's own manager, the router of requests, the streams, and the traffic of tasks.
public final class SwarmNode implements AutoCloseable {
    /// The address of this node's own manager for its agent, whatever address it advertises.
    private static final String OWN = "";
    private static final long RETRY_MS = 10;
    /// How long a new node waits for the first answer of its engine.
    private static final long ENGINE_MS = 5_000;

    private final NodeContext host;
    /// The agent's inputs.
    private final Mailbox<AgentInput> mailbox = new Mailbox<>();
    private final CurrentManager current = new CurrentManager();
    private final LocalNode self;
    private final LeaderRouter router;
    private final NodeStreams streams;
    private final BuildSweeps builds;
    private final CopyMonitor copies;
    /// Present if the state directory was a copy when the node was created.
    private final Optional<Problem> copyProblem;
    private final NodeTraffic traffic;
    private final ManagerLink link;
    private final RoleLoop roles;
    private final AgentLoop agent;

    /// Creates the parts from the state directory; [#start] starts them. `removed` is called after
    /// the node was removed from the swarm, on a thread that `close()` joins. The node `isNew` if a
    /// command such as `init` or `join` starts it.
    ///
    /// @throws IOException with a one-sentence message if the state cannot be read or is damaged
    SwarmNode(NodeContext host, NodeState state, boolean isNew, Consumer<SwarmNode> removed)
            throws IOException {
        this.host = host.withFixedName();
        self = new LocalNode(this.host, state, current::status, new LocalNode.Callbacks(
                problem -> mailbox.put(new AgentInput.ProblemChanged(problem)), this::onRival,
                this::reportCertificate));
        router = new LeaderRouter(self, current);
        streams = new NodeStreams(self);
        builds = new BuildSweeps(self, current, router);
        copies = new CopyMonitor(self);
        traffic = new NodeTraffic(self);
        link = new ManagerLink(new ManagerLink.Context(Ids.random(host.random()),
                this::managers, self.credentials::dialer, addr -> manager()
                .filter(part -> addr.equals(OWN) || part.advertises(addr))
                .map(LocalManager::connectLocalAgent),
                this::onInput, this::onDialFailed));
        roles = new RoleLoop(self, current,
                new LocalManager.Context(streams.logs(), traffic.relay, router::preconnect),
                new RoleLoop.Callbacks(this::inSession, this::epochChanged,
                        () -> removed.accept(this)));
        agent = agent(state, isNew);
        traffic.overlay.onUsable(this::reportNetworksUsable);
        copyProblem = copies.find();
    }

    /// Starts the node with the role in its state directory: its manager, if any, then its agent.
    ///
    /// @throws IOException with a one-sentence message if the log cannot be read or is damaged, or
    /// the manager's port cannot be bound
    void start() throws IOException {
        roles.start();
        copyProblem.ifPresent(copies::start);
        if (self.hasMoved()) {
            roles.checkNow();
        }
        agent.start();
        builds.start();
    }

    public LeaderRouter router() {
        return router;
    }

    LocalNode local() {
        return self;
    }

    public NodeState state() {
        return self.state();
    }

    public Optional<LocalManager> manager() {
        return current.get();
    }

    /// Returns the addresses of the managers that this node knows.
    public List<String> managerAddresses() {
        return self.addresses.recorded();
    }

    /// Returns the containers of all nodes on a network that this node is on.
    public List<NetworkEndpoint> endpoints(String network) {
        return traffic.overlay.endpoints(network);
    }

    /// Notifies the leader that this daemon stops in order.
    public void announceStop() {
        agent.announceStop();
    }

    public boolean hasOtherManagers() {
        return !self.otherManagers().isEmpty();
    }

    /// Waits until a network of the swarm works on this node, or until the deadline.
    public void awaitNetwork(String id, long deadline) {
        traffic.overlay.await(id, Math.max(1, deadline - Time.now()));
    }

    /// Returns the ids of this node's containers that users have started on networks of the swarm.
    public List<String> attachments() {
        return traffic.overlay.attachments(state().node());
    }

    /// Sets the node's problem of this kind, for the leader too. An empty cause ends it.
    public void report(Problem.Kind kind, String cause) {
        self.problems.accept(kind.of(cause));
    }

    /// Returns all problems of this node and of its membership, as far as they are known.
    public List<Problem> problems() {
        return Stream.of(lostAddress().stream(),
                self.superseded().or(self.credentials.epochs()::conflict).stream(),
                manager().flatMap(LocalManager::shortage).map(Problem.Kind.DISK_FULL::of).stream(),
                agent.refusal().stream(),
                self.credentials.wrongDates().map(Problem.Kind.CERTIFICATE::of).stream(),
                self.credentials.rootExpiry(Time.wall()).map(Problem.Kind.ROOT_EXPIRY::of).stream(),
                agent.current().stream().filter(problem -> !problem.is(Problem.Kind.CLOSED_PORTS))
                        .flatMap(this::withFailedDials))
                .flatMap(some -> some).toList();
    }

    /// Returns what this host should get before anything fails, and the ports that its firewall
    /// closes. These are no part of [#problems].
    public List<Problem> advice() {
        Optional<Problem> address = manager().filter(part -> isAlone(part.view()))
                .flatMap(_ -> self.ownAddress.adviceForOnlyNode());
        Stream<Problem> closed =
                agent.current().stream().filter(problem -> problem.is(Problem.Kind.CLOSED_PORTS));
        return Stream.of(traffic.overlay.advice().stream(), address.stream(), closed)
                .flatMap(some -> some).toList();
    }

    /// Whether no other node has ever reported. A join that fails may leave an empty record.
    private boolean isAlone(View view) {
        return view.nodes().stream().filter(node -> !node.id().equals(state().node()))
                .allMatch(node -> node.description().hostname().isEmpty());
    }

    /// Returns [#problems] and that of a manager without a leader. It leaves out the ordinary waits
    /// of a start, and an election that is over before the agent counts as cut off.
    public List<Problem> problemsToLog() {
        boolean awaitsEngine = agent.awaitsEngine();
        boolean awaitsSession = agent.awaitsFirstSession();
        List<Problem> all = new ArrayList<>(problems());
        all.removeIf(problem -> awaitsEngine && problem.is(Problem.Kind.ENGINE));
        all.removeIf(problem -> awaitsSession && problem.is(Problem.Kind.NO_MANAGER));
        if (isCutOff() && !awaitsSession) {
            manager().flatMap(LocalManager::quorumProblem).ifPresent(all::add);
        }
        return all;
    }

    /// Returns the problem of a lost address. A worker that reaches a manager has none: the other
    /// nodes follow it to its new address. A clone never had the address.
    private Optional<Problem> lostAddress() {
        if (isClone()) {
            return Optional.empty();
        }
        Optional<LocalManager> part = manager();
        if (part.isPresent()) {
            return self.lostManagerAddress(part.get().view());
        }
        return isCutOff() ? self.ownAddress.ofWorker() : Optional.empty();
    }

    /// Adds the failed dials to the problem that no leader answers a worker. On a manager that
    /// problem is dropped, because the manager explains a missing leader itself.
    private Stream<Problem> withFailedDials(Problem problem) {
        if (!problem.is(Problem.Kind.NO_MANAGER)) {
            return Stream.of(problem);
        }
        return manager().isPresent() ? Stream.empty() : Stream.of(Problem.Kind.NO_MANAGER.of(
                Stream.concat(Stream.of(problem.cause()), link.failures().stream().sorted())
                        .collect(Collectors.joining("; "))));
    }

    /// Whether the agent has a session with a manager.
    boolean inSession() {
        return agent.inSession();
    }

    /// Whether the managers refuse this node, for example because it is a copy of another one.
    public boolean refused() {
        return agent.refusal().isPresent();
    }

    /// Whether this node reports that its state directory is `CLONED`.
    boolean isClone() {
        return Problem.Kind.COPY.isIn(agent.current());
    }

    /// Whether the agent has long had no answer from a manager.
    boolean isCutOff() {
        return Problem.Kind.NO_MANAGER.isIn(agent.current());
    }

    private void onRival() {
        roles.onRival();
    }

    /// Has the manager stopped if its epoch is over, and the agent connect to
    /// the swarm of the new epoch.
    void epochChanged() {
        roles.checkNow();
        link.closeLinks();
    }

    /// Logs a failed dial. If a manager refuses this node's agent, the swarm
    /// may have removed the node.
    private void onDialFailed(IOException why) {
        host.log().info("no link to a manager: " + why.getMessage());
        if (why instanceof RefusedException) {
            roles.checkNow();
        }
    }

    /// Waits until the node is ready: a worker when its agent has a session, a manager when it also
    /// votes and its own store has its node record. Returns false after the timeout.
    boolean awaitReady(long ms) {
        long deadline = Time.now() + ms;
        while (Time.now() < deadline) {
            if (self.superseded().isPresent()) {
                return false;
            }
            if (agent.inSession() && manager().map(LocalManager::isVoter).orElse(true)) {
                return true;
            }
            Time.pause(RETRY_MS);
        }
        return false;
    }

    /// Waits for the engine's first answer to reach this node's record. On a busy machine the
    /// registration comes first, and the user would be warned of an engine that works.
    void awaitEngine() {
        Time.poll(Time.now() + ENGINE_MS, RETRY_MS, () -> !agent.awaitsEngine()
                && (Problem.Kind.ENGINE.isIn(agent.current())
                || manager().flatMap(part -> part.view().node(state().node()))
                        .map(Node::engineError).orElse("").isEmpty()));
    }

    /// Transfers the leadership to another manager, if this node leads and there is another.
    /// Returns false if no other manager can take it now.
    boolean handOver() {
        return manager().map(LocalManager::handOver).orElse(true);
    }

    /// Stops the changes of this node's role. Its manager, if any, keeps running.
    void stopRoles() {
        roles.close();
    }

    /// Stops all threads; containers keep running.
    @Override public void close() throws IOException {
        roles.close();
        link.close();
        agent.close();
        traffic.close();
        streams.close();
        builds.close();
        copies.close();
        router.close();
        if (manager().isPresent()) {
            manager().get().close();
        }
    }

    /// Returns the managers that the agent may dial, this node's own first.
    private List<String> managers() {
        Optional<LocalManager> own = manager();
        return Stream.concat(own.stream().map(_ -> OWN), self.addresses.addresses().stream()
                .filter(addr -> own.filter(part -> part.advertises(addr)).isEmpty())).toList();
    }

    /// Has the agent report this node's new certificate or root certificate, and the address with
    /// which it was promoted.
    private void reportCertificate() {
        agent.reportDataPath();
        mailbox.put(new AgentInput.CertificateChanged(self.credentials.tlsInfo()));
    }

    private void reportNetworksUsable() {
        mailbox.put(new AgentInput.NetworksUsable());
        agent.reportDataPath();
    }

    private AgentLoop agent(NodeState state, boolean isNew) throws IOException {
        if (self.credentials.outOfDate()) {
            host.log().warn("the certificate of this node is out of date, or the clock is wrong; "
                    + "requesting a new certificate");
        }
        AgentConfig config = new AgentConfig(state.node(), state.cluster(),
                host.creator(), state.addr(), AdvertiseAddress.bindable(state.addr()),
                traffic.overlay.usable(), self.credentials.tlsInfo());
        Agent machine = new Agent(config, restored(host.files()), traffic.restoreNumbers(),
                host.random(), Time.now());
        return new AgentLoop(machine, mailbox, self, new AgentLoop.Context(link, traffic,
                router::ask, roles::onRoleAndManagers, roles::checkNow), new AgentLog(isNew));
    }

    /// Passes a manager's messages to the agent, except those about streams and certificates.
    private void onInput(AgentInput input) {
        switch (input) {
            case AgentInput.FromManager(AgentMessage.SubscribeLogs order) ->
                streams.logs().publish(order);
            case AgentInput.FromManager(AgentMessage.SendImage order) -> streams.send(order,
                    () -> link.send(new AgentMessage.NoImage(order.stream())));
            case AgentInput.FromManager(AgentMessage.SendVolume order) -> streams.send(order);
            case AgentInput.FromManager(AgentMessage.ServeContainer order) -> streams.serve(order);
            case AgentInput.FromManager(AgentMessage.RootCertificate rootCertificate) ->
                roles.onRootCertificate(rootCertificate);
            case AgentInput.LinkUp _ -> {
                // The last link may have broken because the host has another address.
                agent.reportDataPath();
                streams.onLinkUp();
                mailbox.put(input);
            }
            case AgentInput _ -> mailbox.put(input);
        }
    }

    private static SavedTasks restored(StateFiles files) throws IOException {
        Optional<byte[]> saved = files.read(StateDir.AGENT);
        try {
            return saved.isEmpty() ? SavedTasks.NONE
                    : SavedTasks.fromBytes(OldFiles.converted(StateDir.AGENT, saved.get()));
        } catch (JsonException e) {
            throw new IOException("the agent's saved tasks are damaged (" + e.getMessage()
                    + "); remove " + StateDir.AGENT + " from the state directory: the manager "
                    + "tells the agent its tasks again", e);
        }
    }
}
