package swarm.node;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import swarm.core.agent.AgentOutput;
import swarm.core.api.ClusterCa;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.Greeting;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.roles.RoleInput;
import swarm.core.roles.RoleMachine;
import swarm.core.roles.RoleOutput;
import swarm.node.manager.CurrentManager;
import swarm.node.manager.LocalManager;
import swarm.node.membership.Credentials;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.node.membership.RaftJoin;
import swarm.runtime.IoAction;
import swarm.runtime.IoSupplier;
import swarm.runtime.RetriedWrite;
import swarm.runtime.Time;

/// The thread that owns a node's [RoleMachine] and performs its outputs, while the node's agent and
/// containers keep running. Requests to other nodes run on threads of their own.
///
/// `node.json` records whether the node has a manager. It is written after everything that a
/// manager needs exists, and before any of it is deleted.
///
/// Threads: one thread makes all changes in turn; the others read them from [LocalNode].
final class RoleLoop implements AutoCloseable {
    private static final String ROOT_UNSAVED = "the new root certificate cannot be saved";

    private final LocalNode node;
    private final CurrentManager current;
    private final RaftJoin raftJoin;
    private final LocalManager.Context forManager;
    private final Callbacks callbacks;
    private final NodeContext host;
    private final Credentials credentials;
    private final RoleMachine machine;
    private final RetriedWrite rootFile;
    private final Thread thread = Thread.ofVirtual().name("roles").unstarted(this::run);
    private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
    /// The inputs that wait. Equal ones count once, which bounds their number.
    private final SequencedSet<RoleInput> inputs = new LinkedHashSet<>();

    /// Set once: the thread must stop.
    private volatile boolean closed;

    /// The calls to the rest of the node. `inSession` tells whether the agent has a session. The
    /// others report a new epoch, and the node's removal from the swarm.
    record Callbacks(BooleanSupplier inSession, Runnable onEpoch, Runnable onRemoved) { }

    RoleLoop(LocalNode node, CurrentManager current, LocalManager.Context forManager,
            Callbacks callbacks) {
        this.node = node;
        this.current = current;
        this.raftJoin = new RaftJoin(node);
        this.forManager = forManager;
        this.callbacks = callbacks;
        this.host = node.host;
        this.credentials = node.credentials;
        this.machine = new RoleMachine(host.random(), Time.now());
        this.rootFile = new RetriedWrite(ROOT_UNSAVED, host.log());
    }

    /// Starts with the role in the state directory. If the node is a manager, the manager runs when
    /// this returns.
    ///
    /// @throws IOException if the log cannot be read or the port cannot be bound
    void start() throws IOException {
        if (node.state().manager()) {
            startManager();
        } else {
            host.dir().deleteLog();
        }
        thread.start();
    }

    /// Takes the desired role and the managers from the agent's session.
    void onRoleAndManagers(AgentOutput.RoleAndManagers message) {
        node.addresses.replaceAddresses(message.managers());
        put(new RoleInput.FromSession(message));
    }

    /// Takes the swarm's root certificate and the signer of this node's certificate from a manager.
    void onRootCertificate(AgentMessage.RootCertificate message) {
        rootFile.run(() -> node.replaceRoot(message.root()));
        if (rootFile.pending()) {
            // The machine repeats its request until the root is saved.
            checkNow();
        }
        put(new RoleInput.Signer(message.signer()));
    }

    /// Has the leader asked now, because something does not agree with the record.
    void checkNow() {
        put(new RoleInput.Hint());
    }

    void onRival() {
        put(new RoleInput.Rival());
    }

    /// Adds an input. Never waits, because the thread itself may call it.
    private synchronized void put(RoleInput input) {
        inputs.addLast(input);
        notifyAll();
    }

    private synchronized RoleInput take() {
        Time.await(this, machine.deadline(), () -> closed || !inputs.isEmpty());
        return inputs.isEmpty() ? new RoleInput.Tick() : inputs.removeFirst();
    }

    /// Stops the threads. The manager keeps running until the node stops it.
    @Override public void close() {
        closed = true;
        checkNow();
        Time.awaitEnd(thread);
        requests.shutdownNow();
        requests.close();
    }

    private void run() {
        try {
            for (RoleInput input = take(); !closed; input = take()) {
                node.addresses.save();
                step(input);
            }
        } catch (Error | RuntimeException e) {
            host.fail().accept(e);
        }
    }

    private void step(RoleInput input) {
        try {
            if (input instanceof RoleInput.NodeRecord(var record)
                    && record.role().equals(Optional.of(Node.Role.MANAGER))) {
                node.replaceLostAddress();
            }
            for (RoleOutput output : machine.step(Time.now(), self(), input)) {
                perform(output);
            }
        } catch (IOException e) {
            step(new RoleInput.Failed(String.valueOf(e.getMessage())));
        }
    }

    private RoleMachine.Self self() {
        NodeState state = node.state();
        return new RoleMachine.Self(new Node.Manager(state.raftId(), state.advertised()),
                current.get().isPresent(), callbacks.inSession().getAsBoolean(),
                node.otherAddresses(),
                new RoleMachine.Certificate(credentials.identity().node().manager(),
                        credentials.tlsInfo().certIssuerPublicKey(), credentials.dueForRenewal(),
                        credentials.outOfDate()), credentials.epochs().status());
    }

    private void perform(RoleOutput output) throws IOException {
        switch (output) {
            case RoleOutput.Greet greet -> send(() -> greet(greet));
            case RoleOutput.Follow(Epoch epoch) -> saveEpoch(() -> {
                credentials.epochs().follow(epoch);
                callbacks.onEpoch().run();
            });
            case RoleOutput.Refuse(Epoch epoch) ->
                saveEpoch(() -> credentials.epochs().refuse(epoch));
            case RoleOutput.AskForRecord(List<String> managers) -> {
                rootFile.retry();
                if (rootFile.pending()) {
                    throw new IOException(ROOT_UNSAVED);
                }
                send(() -> new RoleInput.NodeRecord(node.askLeader(managers,
                        new RpcRequest.IssueCertificate(node.signingRequest()),
                        RpcReply.IssuedCertificate.class, node.roleRequestMs())));
            }
            case RoleOutput.AskToJoinRaft(List<String> managers, Node.Manager member) -> send(() ->
                    new RoleInput.JoinedRaft(
                            raftJoin.ask(managers, member, "", Node.Availability.ACTIVE)));
            case RoleOutput.SaveCertificate(String certificate) -> renew(certificate);
            case RoleOutput.SignCertificate _ -> signCertificate();
            case RoleOutput.SaveManagers(List<ManagerAddress> managers) -> {
                node.addresses.replace(managers);
                host.log().info("the others find this manager at " + node.state().advertised()
                        + " now");
            }
            case RoleOutput.CreateLog create -> raftJoin.save(create.raftId(), create.joined());
            case RoleOutput.StartManager _ -> startManager();
            case RoleOutput.StopManager _ -> stopManager();
            case RoleOutput.Resign _ -> resign();
            case RoleOutput.Leave _ -> leave();
            case RoleOutput.Report(String why) -> node.problems.accept(Problem.Kind.ROLE.of(why));
            case RoleOutput.Log(String line) -> host.log().info(line);
        }
    }

    /// Runs a request on a thread of its own, and passes its result to the machine.
    private void send(IoSupplier<RoleInput> request) {
        requests.execute(() -> {
            try {
                put(request.get());
            } catch (IOException e) {
                put(new RoleInput.Failed(String.valueOf(e.getMessage())));
            } catch (Error | RuntimeException e) {
                host.fail().accept(e);
            }
        });
    }

    private RoleInput greet(RoleOutput.Greet greet) {
        Map<String, Greeting> replies = new ConcurrentHashMap<>();
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            greet.addrs().forEach(addr -> all.execute(() -> credentials.greet(addr, greet.writes())
                    .ifPresent(reply -> replies.put(addr, reply))));
        }
        if (!closed) {
            greet.addrs().forEach(addr -> saveEpoch(() ->
                    credentials.epochs().onReply(addr, Optional.ofNullable(replies.get(addr)))));
        }
        return new RoleInput.Greeted(new TreeMap<>(replies));
    }

    private void saveEpoch(IoAction change) {
        try {
            change.run();
        } catch (IOException full) {
            host.log().warnRateLimited("saving the epoch", full);
        }
    }

    /// Leaves the swarm, because the leader has no record of this node. If the node's id
    /// was not made from its key, as in the first release, this proves nothing: for an expired
    /// certificate the leader looks for the key's id.
    private void leave() throws IOException {
        if (!credentials.identity().hasIdOfKey()) {
            throw new IOException("the managers do not know node " + node.state().node().text()
                    + "; if it was removed, run `swarm leave --force` here");
        }
        stopManager();
        callbacks.onRemoved().run();
    }

    /// Starts the manager, unless its log is of an epoch that is over.
    private void startManager() throws IOException {
        LocalManager part = new LocalManager(node, forManager);
        if (credentials.epochs().previous().isPresent()) {
            part.close();
            return;
        }
        part.start();
        current.set(Optional.of(part));
    }

    private void resign() throws IOException {
        node.saveRaftId(0);
        stopManager();
        host.dir().deleteLog();
        host.log().info("this node is no longer a manager");
    }

    /// Stops the manager, if there is one.
    private void stopManager() throws IOException {
        Optional<LocalManager> part = current.get();
        current.set(Optional.empty());
        if (part.isPresent()) {
            part.get().close();
        }
    }

    /// Does nothing if the log does not have this node as a manager, for example an empty one.
    private void signCertificate() {
        try {
            if (current.get().isPresent()
                    && current.get().get().staleRead() instanceof ManagerOutput.ReadView read
                    && read.view().node(node.state().node()).flatMap(Node::manager).isPresent()) {
                renew(ClusterCa.signOwn(read.view().cluster().orElseThrow(),
                        credentials.identity(), Time.wall(), host.random()));
            }
        } catch (IOException full) {
            host.log().warnRateLimited("saving the certificate", full);
        }
    }

    private void renew(String certificate) throws IOException {
        node.replaceCertificate(certificate);
        host.log().info("this node has a new certificate, which is valid until "
                + credentials.identity().certificate().notAfter());
    }
}
