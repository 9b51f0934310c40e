package swarm.node.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.ca.SigningRequest;
import swarm.core.api.Messages;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.raft.MemberId;
import swarm.core.store.View;
import swarm.io.disk.StateDir;
import swarm.io.transport.LeaderRpc;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.Protocol;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.RetriedWrite;
import swarm.runtime.Time;

/// What the parts of a node share while it is in a swarm: its credentials, the managers' addresses,
/// its timeouts, its problems, and its current role.
///
/// Threads: `RoleLoop` changes the role; any thread reads it.
public final class LocalNode {
    /// How long a manager with a certificate out of date looks for a leader before it signs one
    /// itself. It does not wait for an election, which may need its vote.
    private static final long OUT_OF_DATE_MS = 2_000;

    public final NodeContext host;
    public final Credentials credentials;
    public final RemoteManagers addresses;
    /// Takes a problem, with an empty cause if it is over. Not for the agent's thread.
    public final Consumer<Problem> problems;
    /// The timeouts that the last daemon has saved; empty if it has saved none.
    public final Optional<NodeTimeouts> savedTimeouts;
    public final RetriedWrite timeoutsFile;
    /// Returns a status while this node's manager runs.
    private final Supplier<Optional<ManagerStatus>> manager;
    private final Runnable onCertificate;

    /// The timeouts that the agent has received last. Set by its thread.
    private volatile NodeTimeouts agentTimeouts;
    /// Follows the address in `state`.
    public volatile OwnAddress ownAddress;
    /// The content of `node.json`.
    private volatile NodeState state;

    /// The calls to the rest of the node. `problems` is [#problems]. `onRival` is called when a
    /// peer of another epoch is met, `onCertificate` after a new certificate or root is saved.
    public record Callbacks(Consumer<Problem> problems, Runnable onRival,
            Runnable onCertificate) { }

    /// The timeouts in the store of this node's manager, and whether its log has diverged.
    public record ManagerStatus(NodeTimeouts timeouts, boolean diverged) { }

    /// Reads the state directory.
    public LocalNode(NodeContext host, NodeState state, Supplier<Optional<ManagerStatus>> manager,
            Callbacks callbacks) throws IOException {
        this.host = host;
        this.state = state;
        this.manager = manager;
        this.problems = callbacks.problems();
        this.onCertificate = callbacks.onCertificate();
        credentials = new Credentials(NodeFiles.readIdentity(host.files()),
                NodeFiles.readRoot(host.files()),
                NodeFiles.openEpochs(host.files(), callbacks.onRival()),
                host.files(), host.random());
        addresses = RemoteManagers.open(host.files(), host.log());
        ownAddress = OwnAddress.open(host, state);
        timeoutsFile = new RetriedWrite("the swarm's heartbeat cannot be saved", host.log());
        savedTimeouts = host.files().read(StateDir.HEARTBEAT)
                .map(bytes -> new String(bytes, StandardCharsets.US_ASCII).strip())
                .filter(text -> text.matches("\\d{1,9}"))
                .map(text -> new NodeTimeouts(Long.parseLong(text)));
        agentTimeouts = savedTimeouts.orElse(NodeTimeouts.STANDARD);
        credentials.useTimeouts(this::timeouts);
    }

    /// Returns the swarm's timeouts: those in a manager's store, or those that a worker was sent.
    public NodeTimeouts timeouts() {
        return manager.get().map(ManagerStatus::timeouts).orElse(agentTimeouts);
    }

    /// Returns how long a request about this node's role or certificate may take: as a rule, the
    /// time for an election and its outcome.
    public long roleRequestMs() {
        if (credentials.outOfDate() && manager.get().isPresent()) {
            return OUT_OF_DATE_MS;
        }
        return timeouts().leaderMs() + timeouts().requestMs();
    }

    public void setAgentTimeouts(NodeTimeouts received) {
        agentTimeouts = received;
    }

    public void save(NodeTimeouts timeouts) {
        byte[] line = (timeouts.unitMs() + "\n").getBytes(StandardCharsets.US_ASCII);
        timeoutsFile.run(() -> host.files().replace(StateDir.HEARTBEAT, line));
    }

    public NodeState state() {
        return state;
    }

    /// Returns why this manager no longer counts: its swarm continues without it in another epoch,
    /// or its log has diverged. It keeps its log. Its agent works for the swarm that goes on.
    public Optional<Problem> superseded() {
        return credentials.epochs().previous().filter(_ -> state.manager()).map(old ->
                Messages.superseded(EpochTracker.over(old, credentials.epochs().epoch()),
                        state.node()))
                .or(() -> manager.get().filter(ManagerStatus::diverged)
                        .map(_ -> Messages.DIVERGED));
    }

    /// Returns the problem of a manager whose host has lost its address. `view` is its store.
    public Optional<Problem> lostManagerAddress(View view) {
        return addresses.recorded().size() > 1 ? ownAddress.ofManager()
                : ownAddress.ofOnlyManager(view.nodes().size() == 1);
    }

    /// Whether this node is a manager that the others know at another address.
    public boolean hasMoved() {
        return state.manager() && addresses.of(new MemberId(state.raftId()))
                .filter(addr -> !addr.equals(state.advertised())).isPresent();
    }

    /// Returns the other managers, each once: a second link of the relay would close the first.
    public List<String> relayManagers() {
        return otherManagers().stream().filter(addresses.recorded()::contains).toList();
    }

    /// Returns the addresses of the other managers.
    public List<String> otherManagers() {
        return addresses.addresses().stream().filter(addr ->
                manager.get().isEmpty() || !addr.equals(state.advertised())).toList();
    }

    /// Returns the managers' addresses without the one that this node advertises, in any role.
    public List<String> otherAddresses() {
        return addresses.addresses().stream().filter(addr -> !addr.equals(state.advertised()))
                .toList();
    }

    /// Returns the leader's reply to a request of this node. With a certificate out of date, the
    /// node can only ask for a new one.
    public <T extends RpcReply> T askLeader(List<String> managers, RpcRequest request,
            Class<T> expected, long timeoutMs) throws IOException {
        long deadline = Time.now() + timeoutMs;
        return (credentials.outOfDate() && request instanceof RpcRequest.IssueCertificate
                ? new LeaderRpc(credentials.renewalDialer(), Protocol.JOIN, deadline)
                : new LeaderRpc(state.own(credentials.dialer()), Protocol.ASK, deadline))
                .ask(managers, request, expected).reply();
    }

    /// Returns a request for a certificate with this node's key, as PEM.
    public String signingRequest() {
        return SigningRequest.make(credentials.identity().key(), host.random()).pem();
    }

    public void replaceCertificate(String certificate) throws IOException {
        credentials.replaceCertificate(certificate);
        onCertificate.run();
    }

    public void replaceRoot(String pem) throws IOException {
        credentials.replaceRoot(pem);
        onCertificate.run();
    }

    /// Saves the raft id, 0 for a worker, then uses it. In the opposite order a restart could
    /// delete the log of a manager that has already voted.
    public void saveRaftId(long raftId) throws IOException {
        NodeState next = state.withRaftId(raftId);
        next.write(host.files());
        state = next;
    }

    /// Has a worker that has lost its address advertise the one that a join would choose now. Only
    /// a manager is dialed, so this waits for a promotion.
    public void replaceLostAddress() throws IOException {
        if (state.manager() || !ownAddress.isLost()) {
            return;
        }
        NodeState next = NodeAddress.towards(state, addresses.addresses().getLast());
        next.write(host.files());
        state = next;
        ownAddress = OwnAddress.open(host, next);
    }
}
