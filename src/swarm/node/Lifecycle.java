package swarm.node;

import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import swarm.ca.UnlockKey;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.api.Route;
import swarm.core.model.HostPort;
import swarm.core.model.Ids;
import swarm.core.model.Node;
import swarm.core.model.Phrases;
import swarm.core.roles.LeavePlan;
import swarm.core.roles.StartPlan;
import swarm.http.HttpException;
import swarm.io.disk.StateDir;
import swarm.io.disk.Wal;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.node.agent.Leftovers;
import swarm.node.agent.SavedLogins;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.NewMembership;
import swarm.node.membership.NodeAddress;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeFiles;
import swarm.node.membership.NodeState;
import swarm.node.membership.Origin;
import swarm.node.membership.OwnAddress;
import swarm.node.membership.SwarmInit;
import swarm.node.membership.SwarmJoin;
import swarm.node.recovery.Recovery;
import swarm.node.recovery.SwarmRestore;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// This node's membership, and the commands that change it. The node is in one of three states:
///
/// ```text
/// state      command                      next state  method
/// Outside    init                         Running     init
///            join                         Running     join
///            restore                      Running     restore
///            the daemon finds node.json   Running     resume
///              but is locked, or has      Suspended
///              too little memory
/// Running    leave                        Outside     leave
///            the swarm removes the node   Outside     onRemoved
///            init --force-new-cluster     Running     force
///            join, on a cut-off worker    Running     SwarmRejoin
/// Suspended  unlock                       Running     unlock
///            leave --force                Outside     end
/// ```
///
/// A command checks, writes files, starts the node, and waits until that is ready. Changes are made
/// one at a time. Each leaves the node either completely before or completely after the change,
/// because `node.json` is written last and deleted first.
///
/// (moby daemon/cluster/swarm.go)
public final class Lifecycle implements AutoCloseable {
    /// How long `init` waits until the new node is ready. The node
    /// continues by itself after that.
    private static final long SETTLED_MS = 20_000;
    /// A join waits at least this many times as long as its admission took: on a crowded machine,
    /// the links and the log that follow are slow too.
    private static final int SLOW_FACTOR = 6;
    /// Timeout of the leadership transfer before a stop: how long the start of another daemon
    /// takes on a busy machine.
    private static final long HAND_OVER_MS = 5_000;
    private static final long RETRY_MS = 20;
    /// How long a daemon that starts waits for a leader before it serves clients.
    private static final long START_MS = 5_000;

    private sealed interface State { }

    /// The node is in no swarm.
    private record Outside() implements State { }

    /// The node is in a swarm, and runs the threads for it.
    private record Running(SwarmNode node) implements State { }

    /// The node is in a swarm, but does not start now. Clients see the reason.
    public record Suspended(NodeState self, Cause cause, String reason) implements State {
        /// A manager waits for its unlock key, or a node for more memory.
        enum Cause { LOCKED, MEMORY }

        /// Returns Docker's `LocalNodeState`.
        public String state() {
            return cause == Cause.LOCKED ? "locked" : "error";
        }
    }

    private final NodeContext host;
    private final Leftovers leftovers;
    private final NewMembership newMembership;
    /// The number of clients' requests to change the membership that have no answer yet.
    private final AtomicInteger commands = new AtomicInteger();
    /// The leave that the leader knows of, until the removal of its containers begins.
    private final AtomicReference<Optional<SwarmLeave>> announced =
            new AtomicReference<>(Optional.empty());
    /// Set by the current change, read by every connection.
    private volatile State state = new Outside();

    public Lifecycle(NodeContext host) {
        this.host = host;
        this.leftovers = new Leftovers(host);
        this.newMembership = new NewMembership(host);
    }

    // The commands.

    /// Performs a client's request to change the membership. A refused request waits for the
    /// engine too: after a reboot, `init` starts the daemon.
    public ApiResponse perform(Route.MembershipCommand command) {
        commands.incrementAndGet();
        try {
            leftovers.awaitAttempt();
            ApiResponse response = change(command);
            if (command instanceof Route.Leave && member().isEmpty()) {
                finishLeave();
            }
            member().ifPresent(SwarmNode::awaitEngine);
            return response;
        } finally {
            commands.decrementAndGet();
        }
    }

    private synchronized ApiResponse change(Route.MembershipCommand command) {
        try {
            return switch (state) {
                case Outside _ -> whileOutside(command);
                case Running(SwarmNode node) -> whileRunning(command, node);
                case Suspended node -> whileSuspended(command, node);
            };
        } catch (HttpException refused) {
            return ApiResponse.error(refused.status(), refused.getMessage());
        } catch (IOException e) {
            host.log().warn("failed: " + command.getClass().getSimpleName(), e);
            return ApiResponse.error(500, String.valueOf(e.getMessage()));
        }
    }

    private ApiResponse whileOutside(Route.MembershipCommand command) throws IOException {
        return switch (command) {
            case Route.Init init -> init(init);
            case Route.Join join -> join(join);
            case Route.Restore restore -> restore(restore);
            // Docker needs a leave after a removal, so scripts have one.
            case Route.Leave _ when host.dir().hasRemoved() -> {
                host.dir().deleteRemoved();
                yield ApiResponse.empty(200);
            }
            case Route.Leave _ -> ApiResponse.error(503, Messages.NOT_IN_A_SWARM);
            case Route.Unlock _ -> ApiResponse.error(503, Messages.NOT_A_MANAGER);
        };
    }

    private ApiResponse whileRunning(Route.MembershipCommand command, SwarmNode node)
            throws IOException {
        return switch (command) {
            case Route.Leave leave -> leave(leave, node);
            case Route.Init init when init.forceNewCluster() -> force(init, node);
            case Route.Join join when !node.isClone() ->
                new SwarmRejoin(node, node.local(), join).rejoin();
            case Route.Init _, Route.Join _, Route.Restore _ ->
                ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
            case Route.Unlock _ -> ApiResponse.error(409, "swarm is not locked");
        };
    }

    private ApiResponse whileSuspended(Route.MembershipCommand command, Suspended node)
            throws IOException {
        return switch (command) {
            case Route.Leave leave when leave.force() -> {
                end(node.self(), List.of(), () -> NodeFiles.endMembership(host, true));
                host.dir().deleteRemoved();
                yield ApiResponse.empty(200);
            }
            case Route.MembershipCommand _ when node.cause() != Suspended.Cause.LOCKED ->
                ApiResponse.error(503, node.reason());
            case Route.Unlock unlock -> unlock(UnlockKey.parse(unlock.unlockKey()));
            case Route.Leave _ -> ApiResponse.error(503, Messages.LEAVING_LOCKED);
            case Route.Init init when init.forceNewCluster() ->
                ApiResponse.error(503, Messages.LOCKED);
            case Route.Init _, Route.Join _, Route.Restore _ ->
                ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        };
    }

    /// Makes this node the first manager of a new swarm.
    private ApiResponse init(Route.Init wanted) throws IOException {
        HostPort addr = AdvertiseAddress.choose(wanted.advertiseAddr(), wanted.listenAddr());
        String listen = AdvertiseAddress.listen(wanted.listenAddr(), addr);
        newMembership.checkHost(listen);
        newMembership.allOrNothing(() -> {
            NodeState self;
            try (Wal wal = Wal.create(host.dir().log(), host.seal(), Wal.SEGMENT_BYTES)) {
                self = new SwarmInit(host.random(), Time.wall())
                        .init(wanted, addr, listen, wal, host.files());
            }
            start(create(self));
        });
        return awaitFirstManager();
    }

    /// Makes this node a worker or a manager of another node's swarm, as the token says.
    private ApiResponse join(Route.Join wanted) throws IOException {
        long begun = Time.now();
        try {
            newMembership.allOrNothing(() -> {
                SwarmJoin join = new SwarmJoin(host, wanted);
                SwarmJoin.Admitted admitted = join.admit();
                SwarmNode node = create(admitted.state());
                if (admitted.role() == Node.Role.MANAGER) {
                    join.joinRaft(node.local());
                }
                start(node);
            });
        } catch (IOException failed) {
            // Docker's own swarm is the likelier cause: it has the port, and its token was given.
            newMembership.checkEngine();
            throw failed;
        }
        SwarmNode node = member().orElseThrow();
        long requestMs = node.local().timeouts().requestMs();
        long readyMs = Math.max(2 * requestMs, SLOW_FACTOR * (Time.now() - begun));
        return node.awaitReady(readyMs) ? ApiResponse.empty(200)
                : ApiResponse.error(503, Messages.JOIN_GOES_ON);
    }

    /// Takes this node out of its swarm. [#finishLeave] follows.
    private ApiResponse leave(Route.Leave wanted, SwarmNode node) throws IOException {
        SwarmLeave leave = new SwarmLeave(node, node.local());
        Optional<String> refusal = wanted.force() ? Optional.empty() : leave.refusal();
        if (refusal.isPresent()) {
            return ApiResponse.error(503, refusal.get());
        }
        List<String> attached = node.attachments();
        LeavePlan plan = leave.plan();
        if (!plan.announces()) {
            // A copy is marked before its stop, which may fail.
            NodeFiles.disownKey(host);
        } else if (leave.announce()) {
            announced.set(Optional.of(leave));
        }
        end(node.state(), attached, () -> leave.deleteFiles(plan));
        return ApiResponse.empty(200);
    }

    /// Removes the containers, and tells the leader that they are gone. This runs without the lock,
    /// so that the daemon can stop during a long grace period.
    private void finishLeave() {
        Optional<SwarmLeave> leave = announced.getAndSet(Optional.empty());
        if (leftovers.remove()) {
            leave.ifPresent(SwarmLeave::reportStopped);
        }
    }

    /// Makes this node the only manager of the swarm in a backup.
    private ApiResponse restore(Route.Restore wanted) throws IOException {
        Optional<String> leader = SwarmRestore.findLeader(wanted.backup(), host.random());
        if (leader.isPresent()) {
            return ApiResponse.error(503, "cannot restore the swarm: it still has a leader, at "
                    + leader.get() + "; to give that swarm up, make a backup there, and run "
                    + "`leave --force` on its managers");
        }
        String cluster = wanted.backup().cluster().orElseThrow().id();
        Route.Init init = wanted.init();
        HostPort addr = AdvertiseAddress.choose(init.advertiseAddr(), init.listenAddr());
        String listen = AdvertiseAddress.listen(init.listenAddr(), addr);
        newMembership.checkHost(listen);
        newMembership.allOrNothing(() -> {
            NodeState self = new Recovery(host).restore(wanted, addr, listen,
                    former -> leftovers.removeFormer(cluster, former));
            start(create(self));
        });
        return awaitFirstManager();
    }

    /// Creates a new swarm from this manager alone, at another address if `wanted` has one. The
    /// manager is stopped meanwhile; its containers keep running.
    private ApiResponse force(Route.Init wanted, SwarmNode old) throws IOException {
        NodeState before = old.state();
        if (!before.manager()) {
            return ApiResponse.error(503, Messages.WORKER);
        }
        String listen = AdvertiseAddress.named(wanted.listenAddr());
        NodeState after = NodeAddress.given(wanted.dataPathAddr().isEmpty() ? before
                : before.withDataPath(wanted.dataPathAddr()), wanted.advertiseAddr(), listen);
        if (old.router().hasQuorum()) {
            return ApiResponse.error(503, Messages.HAS_QUORUM);
        }
        boolean started = false;
        try {
            old.close();
            new Recovery(host).force(wanted, before, after,
                    old.local().credentials.epochs().newest());
            resume(wanted.advertiseAddr(), listen);
            started = true;
        } finally {
            if (!started) {
                restart();
            }
        }
        return awaitFirstManager();
    }

    private ApiResponse unlock(Optional<byte[]> key) throws IOException {
        if (key.isEmpty()) {
            return ApiResponse.error(400, Phrases.INVALID_KEY);
        }
        if (!host.files().lock().unlock(key.get())) {
            return ApiResponse.error(401, "swarm could not be unlocked: invalid key provided");
        }
        restart();
        awaitLeader();
        return ApiResponse.empty(200);
    }

    /// Leaves the swarm, because the swarm has removed this node, or has received a leave that the
    /// last daemon did not complete.
    private synchronized void onRemoved(SwarmNode gone) {
        if (!member().equals(Optional.of(gone))) {
            return;
        }
        try {
            if (SwarmLeave.wasSent(host)) {
                SwarmLeave leave = new SwarmLeave(gone, gone.local());
                LeavePlan plan = leave.plan();
                end(gone.state(), gone.attachments(), () -> leave.deleteFiles(plan));
                return;
            }
            host.log().info("this node was removed from the swarm, and leaves it; its state is "
                    + "kept in the directory \"removed\" until the next leave, join or init");
            end(gone.state(), gone.attachments(), () -> NodeFiles.setAside(host));
        } catch (IOException e) {
            host.fail().accept(e);
        }
    }

    // The start and the stop of the daemon.

    /// Resumes the membership in the state directory, if there is one. If `advertise` or `listen`
    /// is given, the node changes to that address permanently. Files of an unfinished `init` are
    /// kept until the next `init` or `join`. They may belong to a half-restored backup.
    ///
    /// @throws IOException with a one-sentence message if the state cannot be read or is damaged
    public synchronized void resume(String advertise, String listen) throws IOException {
        Optional<NodeState> saved =
                NodeState.read(host.files(), host.dir().hasLog(), host.log()::info);
        leftovers.resume(saved);
        try {
            SavedLogins.remove(host.dir());
        } catch (IOException | JsonException e) {
            host.log().warn("cannot remove registry logins from " + StateDir.AGENT, e);
        }
        if (saved.isPresent()) {
            startOrSuspend(prepareStart(saved.get(), advertise, listen), saved.get());
        } else if (!advertise.isEmpty() || !listen.isEmpty()) {
            throw new IOException("this node is in no swarm: give its address to init or join");
        } else if (host.files().read(StateDir.AGENT).isPresent()) {
            throw new IOException(NodeFiles.missingMembership());
        }
    }

    /// Performs the [StartPlan]. Returns the state with the address for this start.
    private NodeState prepareStart(NodeState saved, String advertise, String listen)
            throws IOException {
        StartPlan plan = StartPlan.decide(Origin.compare(host, saved), saved.manager(),
                !advertise.isEmpty());
        if (plan.claimsFirst()) {
            Origin.claim(host);
        }
        NodeState self = switch (plan.address()) {
            case SAVED -> NodeAddress.given(saved, "", listen);
            case SAVED_OR_EXCHANGED ->
                NodeAddress.given(NodeAddress.exchanged(host, saved), "", listen);
            case GIVEN -> NodeAddress.given(saved, advertise, listen);
        };
        if (!self.equals(saved)) {
            self.write(host.files());
        }
        if (plan.claimsLast()) {
            Origin.claim(host);
        }
        return self;
    }

    private void startOrSuspend(NodeState self, NodeState before) throws IOException {
        Optional<String> shortage = new MemoryShortage(host.files()).reason();
        if (shortage.isPresent()) {
            state = new Suspended(self, Suspended.Cause.MEMORY, shortage.get());
            host.log().warn(shortage.get());
        } else if (host.files().lock().locked()) {
            state = new Suspended(self, Suspended.Cause.LOCKED, Messages.LOCKED);
            host.log().warn("this manager is locked: running containers continue; run "
                    + "`swarm unlock` to start the manager");
        } else {
            startAt(self, before);
        }
    }

    /// Starts the node at its new address. If that fails, the next start uses the previous one.
    private void startAt(NodeState self, NodeState before) throws IOException {
        try {
            start(create(self));
        } catch (IOException refused) {
            if (!before.equals(self)) {
                before.write(host.files());
            }
            throw OwnAddress.open(host, self).ofManager()
                    .filter(_ -> refused.getCause() instanceof BindException)
                    .map(lost -> new IOException(lost.text(), refused)).orElse(refused);
        }
    }

    private void restart() throws IOException {
        try {
            resume("", "");
        } catch (IOException e) {
            host.fail().accept(e);
            throw e;
        }
    }

    /// On a manager, waits until the leader has answered a read, for a few seconds at most.
    public void awaitLeader() {
        member().filter(node -> node.manager().isPresent())
                .ifPresent(node -> node.router().awaitLeader(START_MS));
    }

    /// Transfers the leadership to another manager before the daemon stops, while this one still
    /// answers. If no other manager can lead yet because it is just restarting, waits for it;
    /// otherwise the swarm would have no leader. This runs without the lock, which a `leave` may
    /// hold while a program hangs.
    public void transferLeadership() {
        Time.poll(Time.now() + HAND_OVER_MS, RETRY_MS,
                () -> member().map(SwarmNode::handOver).orElse(true));
    }

    @Override public synchronized void close() throws IOException {
        leftovers.close();
        if (state instanceof Running(SwarmNode node)) {
            node.close();
            state = new Outside();
        }
    }

    // The steps of the commands.

    /// Creates the node's parts. A removal is handled on a new thread, because it closes the node,
    /// and that waits for the thread which reports the removal.
    private SwarmNode create(NodeState self) throws IOException {
        leftovers.spare(self);
        Consumer<SwarmNode> removed = gone -> Thread.ofVirtual().name("removed").start(() -> {
            onRemoved(gone);
            leftovers.remove();
        });
        return new SwarmNode(host, self, isChanging(), removed);
    }

    private void start(SwarmNode node) throws IOException {
        node.start();
        state = new Running(node);
    }

    /// Returns the id of the first node. Waits until the swarm answers, but also succeeds after the
    /// timeout: the swarm exists.
    private ApiResponse awaitFirstManager() {
        SwarmNode node = member().orElseThrow();
        node.awaitReady(SETTLED_MS);
        return ApiResponse.json(200, new Json.Str(node.state().node().text()));
    }

    /// Ends the membership, and records its containers as [Leftovers]. The containers `attached`,
    /// which users have started, keep running without the swarm's networks. A suspended node stays
    /// so until its files are gone.
    private void end(NodeState self, List<String> attached, IoAction dropFiles) throws IOException {
        if (state instanceof Running(SwarmNode node)) {
            state = new Outside();
            node.close();
        }
        leftovers.add(self, attached);
        dropFiles.run();
        state = new Outside();
    }

    // What the connections read.

    /// Returns this node if it runs in a swarm.
    public Optional<SwarmNode> member() {
        return state instanceof Running(SwarmNode node) ? Optional.of(node) : Optional.empty();
    }

    /// Returns this node if it waits for its unlock key or for more memory.
    public Optional<Suspended> suspended() {
        return state instanceof Suspended node ? Optional.of(node) : Optional.empty();
    }

    /// Whether a command such as `join`, `restore` or `leave` is in progress.
    public boolean isChanging() {
        return commands.get() > 0;
    }

    public String newId() {
        return Ids.random(host.random());
    }

    public String hostname() {
        return member().map(node -> node.local().host).orElse(host).hostname();
    }

    public String dataPathWarning(Route.Restore wanted) {
        return SwarmRestore.dataPathWarning(wanted, host.hostname());
    }
}
