package swarm.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentInput;
import swarm.core.agent.ContainerLabels;
import swarm.core.agent.SavedTasks;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.api.Route;
import swarm.core.links.LeaderSearch;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Ids;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.SavedEpoch;
import swarm.http.HttpException;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.DockerImages;
import swarm.io.transport.LeaderRpc;
import swarm.io.transport.LinkStream;
import swarm.io.transport.ManagerLink;
import swarm.io.transport.ProxiedRequest;
import swarm.io.transport.RpcClient;
import swarm.io.transport.StreamBroker;
import swarm.io.transport.StreamSender;
import swarm.io.wire.Dialer;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.json.JsonException;
import swarm.node.exec.ContainerForwarder;
import swarm.node.exec.ContainerServer;
import swarm.node.images.ImageReceiver;
import swarm.node.images.ImageSender;
import swarm.node.logs.LogSubscriber;
import swarm.node.logs.TaskLogs;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.Credentials;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.node.membership.RemoteManagers;
import swarm.runtime.Mailbox;
import swarm.runtime.Problems;
import swarm.runtime.Time;

/// A node that is in a swarm: its agent, its manager if it has one, the agent's link to a manager,
/// and the client for this node's and its users' requests to other managers. These parts find each
/// other through this class.
public final class SwarmNode implements AutoCloseable {
    /// The address of this node's own manager for its agent, whatever address it advertises.
    private static final String OWN = "";
    private static final long RETRY_MS = 50;
    /// How long a request of this node waits for the leader while a user waits for it.
    private static final long ASK_MS = 5_000;

    final NodeContext host;
    /// Called after the swarm has removed this node, on a thread that `close` joins.
    final Consumer<SwarmNode> removed;
    final Credentials credentials;
    final RemoteManagers addresses;
    private final RpcClient rpc;
    private final StreamSender streams;
    final TaskLogs taskLogs;
    private final ImageSender imageSender;
    private final ContainerServer containers;
    /// The agent's inputs.
    private final Mailbox<AgentInput> mailbox = new Mailbox<>();
    /// The agent reports each change to the managers, so its own thread must not write the table.
    final Problems problems = new Problems(all -> mailbox.put(new AgentInput.ProblemChanged(all)));
    final AgentLoop agent;
    final ManagerLink link;
    final RoleReconciler roles;
    final NodeTraffic traffic;

    private SwarmNode(NodeContext host, NodeState state, Consumer<SwarmNode> removed)
            throws IOException {
        this.host = host;
        this.removed = removed;
        credentials = new Credentials(NodeState.identity(host.files()),
                NodeState.root(host.files()),
                NodeState.epochs(host.files(), this::onRival), host.files(), host.random());
        addresses = RemoteManagers.open(host.files(), host.log());
        rpc = new RpcClient(credentials::dialer);
        Supplier<Dialer> dialer = () -> state.own(credentials.dialer());
        streams = new StreamSender(dialer, host.log());
        taskLogs = new TaskLogs(state.node(), host.engine(), streams);
        Optional<DockerImages> images = DockerEngine.of(host.engine()).map(DockerEngine::images);
        images.ifPresent(its -> its.from(new ImageReceiver(dialer, addresses::addresses, its)));
        imageSender = new ImageSender(images, streams, host.log());
        String owner = ContainerLabels.of(state.cluster(), state.node());
        containers = new ContainerServer(DockerEngine.of(host.engine()), container ->
                owner.equals(container.labels().get(ContainerLabels.LABEL)), host.log()::info);
        roles = new RoleReconciler(this, state);
        link = new ManagerLink(new ManagerLink.Context(Ids.random(host.random()),
                this::managers, credentials::dialer, addr -> manager()
                .filter(part -> addr.equals(OWN) || part.advertises(addr))
                .map(LocalManager::connectLocalAgent),
                this::onInput, this::onDialFailed));
        traffic = new NodeTraffic(this, state, this::others);
        agent = agent(state);
    }

    /// Starts the node with the role in its state directory. A node that `joins` as a manager
    /// joins raft first. `removed` is called after the node was removed from the swarm, on a
    /// thread that `close()` joins.
    ///
    /// @throws IOException with a one-sentence message if the state cannot be read or is damaged,
    /// the manager's port cannot be bound, or raft refuses the node
    static SwarmNode start(NodeContext host, NodeState state, Optional<Route.Join> joins,
            Consumer<SwarmNode> removed) throws IOException {
        SwarmNode node = new SwarmNode(host, state, removed);
        node.roles.start(joins);
        node.agent.start();
        return node;
    }

    public NodeState state() {
        return roles.state();
    }

    /// Returns the managers that the agent may dial, this node's own first.
    private List<String> managers() {
        Optional<LocalManager> own = manager();
        return Stream.concat(own.stream().map(_ -> OWN),
                addresses.addresses().stream().filter(addr ->
                        own.filter(part -> part.advertises(addr)).isEmpty())).toList();
    }

    public Optional<LocalManager> manager() {
        return roles.manager();
    }

    /// Returns the addresses of the managers that this node knows.
    public List<String> managerAddresses() {
        return addresses.addresses();
    }

    /// Returns the containers of all nodes on a network that this node is on.
    public List<NetworkEndpoint> endpoints(String network) {
        return traffic.overlay.endpoints(network);
    }

    /// Notifies the leader that this daemon stops in order.
    public void announceStop() {
        agent.announceStop();
    }

    /// Returns the number of other managers that accept a connection. Their node records are not
    /// updated while there is no leader.
    long reachableManagers() {
        return rpc.reachable(others());
    }

    public boolean hasOtherManagers() {
        return !others().isEmpty();
    }

    /// Answers a client's read or write: from the leader, or from this manager where possible.
    public ApiResponse answer(ApiRequest request, Route.Swarm route) throws IOException {
        ProxiedRequest proxied =
                new ProxiedRequest(Ids.random(host.random()), route instanceof Route.Write);
        return askLeader((part, deadline) -> part.handle(proxied.id(), route, deadline),
                (leader, replyMs) -> rpc.ask(leader,
                        new RpcRequest.Forward(proxied.id(), request), replyMs), proxied);
    }

    /// Sends the leader a request about this node, which may be a worker.
    public ApiResponse ask(RpcRequest request) {
        try {
            return ask(addresses.addresses(), request, RpcReply.Result.class, ASK_MS).response();
        } catch (HttpException refused) {
            return ApiResponse.error(refused.status(), refused.getMessage());
        } catch (IOException e) {
            return ApiResponse.error(503, e.getMessage());
        }
    }

    /// Returns the leader's reply to a request of this node. With an expired certificate, the node
    /// can only ask for a new one.
    <T extends RpcReply> T ask(List<String> managers, RpcRequest request, Class<T> expected,
            long timeoutMs) throws IOException {
        long deadline = Time.now() + timeoutMs;
        return (credentials.expired() && request instanceof RpcRequest.IssueCertificate
                ? new LeaderRpc(credentials.renewalDialer(), Protocol.JOIN, deadline)
                : new LeaderRpc(state().own(credentials.dialer()), Protocol.ASK, deadline))
                .ask(managers, request, expected).reply();
    }

    /// Waits until a network of the swarm works on this node, or until the deadline.
    public void awaitNetwork(String id, long deadline) {
        traffic.overlay.await(id, Math.max(1, deadline - Time.now()));
    }

    /// Returns the ids of this node's containers that users have started on networks of the swarm.
    public List<String> attachments() {
        return traffic.overlay.attachments(state().node());
    }

    /// Sends a client the output of tasks. Returns status 200, or the error.
    public ApiResponse logs(Route.LogTarget target, LogSubscriber client) throws IOException {
        return askLeader((part, _) -> part.logs(target, client), (leader, replyMs) ->
                client.relay(credentials.dialer(), leader, target, replyMs),
                new ProxiedRequest("", false));
    }

    /// Passes a link to a node's containers to a client. Returns status 200, or the error.
    public ApiResponse reachContainer(NodeId node, StreamBroker.Handler client) throws IOException {
        return askLeader((part, _) -> part.reachContainer(node, state().node(), client),
                (leader, _) -> ContainerForwarder.through(credentials.dialer(), leader, node,
                client), new ProxiedRequest("", false));
    }

    /// Asks this node's own manager, which may name another manager to ask.
    private interface LocalCall {
        ManagerOutput.Reply ask(LocalManager manager, long deadline) throws IOException;
    }

    /// Asks the manager at an address; empty if the request was sent and no reply came in time.
    private interface RemoteCall {
        Optional<RpcReply> ask(String addr, long replyMs) throws IOException;
    }

    /// Returns the response to a client's request.
    ///
    /// @throws IOException if a stream was cut short after its start
    private ApiResponse askLeader(LocalCall local, RemoteCall remote, ProxiedRequest request)
            throws IOException {
        Optional<LocalManager> part = manager();
        if (part.isEmpty() || roles.superseded().isPresent()) {
            return ApiResponse.error(503, roles.superseded().orElse(Messages.WORKER));
        }
        long deadline = LocalManager.deadline();
        LeaderSearch search = LeaderSearch.forClient(deadline);
        LeaderRpc.run(search, attempt -> search.onReply(attempt.toOwnManager()
                ? request.fromOwn(local.ask(part.get(), deadline))
                : request.fromOther(remote.ask(attempt.addr(), attempt.replyMs()))));
        ApiResponse answer = request.response(search.result());
        return answer.status() != 503 ? answer : credentials.epochs().conflict().map(split ->
                ApiResponse.error(503, answer.message() + " Also, " + split)).orElse(answer);
    }

    /// Returns the problem of this node or of its membership, as far as it is known; empty if
    /// there is none.
    public String problem() {
        return roles.superseded().or(credentials.epochs()::conflict).or(agent::refusal)
                .orElseGet(() -> manager().flatMap(part -> part.view().node(state().node()))
                        .map(Node::engineError).or(() -> Optional.of(agent.engineTrouble()))
                        .filter(problem -> !problem.isEmpty())
                        .orElseGet(agent::problem));
    }

    /// Whether the managers refuse this node, for example because it is a copy of another one.
    public boolean refused() {
        return agent.refusal().isPresent();
    }

    /// Has the agent report this node's new certificate or root certificate.
    void reportCertificate() {
        mailbox.put(new AgentInput.CertificateChanged(credentials.tlsInfo()));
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

    /// Whether this node may be a copy of a manager that is running elsewhere: it has forced a new
    /// cluster, and has met another side.
    boolean mayBeCopy() {
        SavedEpoch saved = credentials.epochs().saved();
        return saved.epoch().number() > 1 && saved.epoch().by().equals(state().node().text())
                && !saved.refused().isEmpty();
    }

    /// Whether this manager has a leader and is not the only one.
    boolean hasQuorum() {
        return manager().filter(LocalManager::hasQuorum).isPresent();
    }

    /// Waits until the node is ready: a worker when its agent has a session, a manager when it also
    /// votes and its own store has its node record. Returns false after the timeout.
    boolean awaitReady(long ms) {
        long deadline = Time.now() + ms;
        while (Time.now() < deadline) {
            if (roles.superseded().isPresent()) {
                return false;
            }
            if (agent.inSession() && manager().map(LocalManager::isVoter).orElse(true)) {
                awaitEngine();
                return true;
            }
            Time.pause(RETRY_MS);
        }
        return false;
    }

    /// Waits for the engine's first answer to reach this node's record. On a busy machine the
    /// registration comes first, and the user would be warned of an engine that works.
    private void awaitEngine() {
        Time.poll(Time.now() + ASK_MS, RETRY_MS, () -> !problem().equals(Agent.ENGINE_AWAITED));
    }

    /// Transfers the leadership to another manager, if this node leads and there is another.
    /// Returns false if no other manager can take it now.
    boolean handOver() {
        return manager().map(LocalManager::handOver).orElse(true);
    }

    /// Notifies the managers that this node leaves, if one can be reached within a few seconds. A
    /// leader first transfers the leadership. A manager waits until raft has removed it, because a
    /// member that stops before its removal counts as failed.
    void announceLeave() {
        roles.close();
        List<String> others = others();
        if (others.isEmpty()) {
            return;
        }
        handOver();
        try {
            ask(others, new RpcRequest.Leave(state().joinedMs()), RpcReply.Result.class, ASK_MS);
        } catch (IOException untold) {
            host.log().warn("the other managers may not know that this node leaves", untold);
        }
    }

    /// Stops all threads; containers keep running.
    @Override public void close() throws IOException {
        roles.close();
        link.close();
        agent.close();
        traffic.close();
        streams.close();
        rpc.close();
        if (manager().isPresent()) {
            manager().get().close();
        }
    }

    private AgentLoop agent(NodeState state) throws IOException {
        if (credentials.expired()) {
            host.log().info("the certificate of this node has expired; requesting a new one from "
                    + "a manager. If no manager is running, run `leave` and join again");
        }
        AgentConfig config = new AgentConfig(state.node(), state.cluster(),
                host.hostname(), state.addr(), AdvertiseAddress.bindable(state.addr()),
                traffic.overlay.usable(), credentials.tlsInfo());
        Agent machine = new Agent(config, restored(host.files()), host.random(), Time.now());
        return new AgentLoop(machine, mailbox, this);
    }

    /// Opens links for requests to the other managers in advance, because any of them may lead
    /// next. Called when a manager has connected: it may have been restarted.
    void preconnect() {
        rpc.preconnect(others());
    }

    /// Passes a manager's messages to the agent, except those about streams and certificates.
    private void onInput(AgentInput input) {
        switch (input) {
            case AgentInput.FromManager(AgentMessage.SubscribeLogs order) ->
                taskLogs.publish(order);
            case AgentInput.FromManager(AgentMessage.SendImage order) -> imageSender.send(order,
                    () -> link.send(new AgentMessage.NoImage(order.stream())));
            case AgentInput.FromManager(AgentMessage.ServeContainer order) ->
                streams.execute(() -> streams.connect(order.addr(), order.stream(),
                        stream -> containers.serve(new LinkStream(stream), order.manager())));
            case AgentInput.FromManager(AgentMessage.RootCertificate rootCertificate) ->
                roles.onRootCertificate(rootCertificate);
            case AgentInput.LinkUp _ -> {
                // The last link may have broken because the host has another address.
                agent.reportDataPath();
                mailbox.put(input);
            }
            case AgentInput _ -> mailbox.put(input);
        }
    }

    /// Returns the addresses of the other managers.
    private List<String> others() {
        return addresses.addresses().stream().filter(addr ->
                manager().isEmpty() || !addr.equals(state().advertised())).toList();
    }

    private static SavedTasks restored(StateFiles files) throws IOException {
        Optional<byte[]> saved = files.read(StateDir.AGENT);
        try {
            return saved.isEmpty() ? SavedTasks.NONE : SavedTasks.fromBytes(saved.get());
        } catch (JsonException e) {
            throw new IOException("the agent's saved tasks are damaged (" + e.getMessage()
                    + "); remove " + StateDir.AGENT + " from the state directory: the manager "
                    + "tells the agent its tasks again", e);
        }
    }
}
