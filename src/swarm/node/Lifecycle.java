package swarm.node;

import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import swarm.ca.UnlockKey;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.Messages;
import swarm.core.api.Route;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.HostPort;
import swarm.core.model.Ids;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.http.HttpException;
import swarm.io.disk.StateDir;
import swarm.io.disk.Wal;
import swarm.io.wire.Acceptor;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.node.agent.Leftovers;
import swarm.node.agent.SavedLogins;
import swarm.node.manager.LeaderRouter;
import swarm.node.membership.AdvertiseAddress;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;
import swarm.node.membership.Origin;
import swarm.node.membership.OwnAddress;
import swarm.node.membership.RemoteManagers;
import swarm.node.membership.SwarmInit;
import swarm.node.membership.SwarmJoin;
import swarm.node.recovery.ForceNewCluster;
import swarm.node.recovery.RestoreTarget;
import swarm.node.recovery.SwarmRestore;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// This node's membership: the node is in no swarm, or in one and runs the threads for it.
/// Changes are made one at a time. Each leaves the node either completely before or
/// completely after the change.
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

    private final NodeContext host;
    private final Leftovers leftovers;
    /// Present while the node is in a swarm. Set by the current change, read by every connection.
    private volatile Optional<SwarmNode> member = Optional.empty();
    /// Present while the node is in a swarm, but does not start. Set by the current change, read
    /// by every connection.
    private volatile Optional<Suspended> suspended = Optional.empty();

    /// The number of clients' requests to change the membership that have no answer yet.
    private final AtomicInteger commands = new AtomicInteger();

    /// A node that does not start now, with the reason that clients see.
    public record Suspended(NodeState self, Cause cause, String reason) {
        /// A manager waits for its unlock key, or a node for more memory.
        enum Cause { LOCKED, MEMORY }

        /// Returns Docker's `LocalNodeState`.
        public String state() {
            return cause == Cause.LOCKED ? "locked" : "error";
        }
    }

    public Lifecycle(NodeContext host) {
        this.host = host;
        this.leftovers = new Leftovers(host);
    }

    /// Resumes the membership in the state directory, if there is one. If `advertise` or `listen`
    /// is given, the node changes to that address permanently. Files of an unfinished `init` are
    /// kept until the next `init` or `join`. They may belong to a half-restored backup.
    ///
    /// @throws IOException with a one-sentence message if the state cannot be read or is damaged
    public synchronized void resume(String advertise, String listen) throws IOException {
        Optional<NodeState> state = NodeState.read(host.files());
        leftovers.resume(state);
        try {
            SavedLogins.remove(host.dir());
        } catch (IOException | JsonException e) {
            host.log().warn("cannot remove registry logins from " + StateDir.AGENT, e);
        }
        if (state.isPresent()) {
            Origin.refresh(host, state.get());
            boolean mayExchange = advertise.isEmpty() && !Origin.isCopy(host);
            NodeState self =
                    moved(mayExchange ? exchanged(state.get()) : state.get(), advertise, listen);
            if (!self.equals(state.get())) {
                self.write(host.files());
            }
            if (!advertise.isEmpty()) {
                Origin.claim(host);
            }
            Optional<String> shortage = new MemoryShortage(host.files()).reason();
            if (shortage.isPresent()) {
                suspended = shortage.map(why -> new Suspended(self, Suspended.Cause.MEMORY, why));
                host.log().info(shortage.get());
            } else if (host.files().lock().locked()) {
                suspended = Optional.of(
                        new Suspended(self, Suspended.Cause.LOCKED, Messages.LOCKED));
                host.log().info("this manager is locked: running containers continue; run "
                        + "`swarm unlock` to start the manager");
            } else {
                takeAt(self, state.get());
                suspended = Optional.empty();
            }
        } else if (!advertise.isEmpty() || !listen.isEmpty()) {
            throw new IOException("this node is in no swarm: give its address to init or join");
        } else if (host.files().read(StateDir.AGENT).isPresent()) {
            throw new IOException(NodeState.missing());
        }
    }

    /// Starts the node at its new address. If that fails, the next start uses the previous one.
    private void takeAt(NodeState self, NodeState before) throws IOException {
        try {
            startNode(self, Optional.empty());
        } catch (IOException refused) {
            if (!before.equals(self)) {
                before.write(host.files());
            }
            throw OwnAddress.open(host, self).ofManager()
                    .filter(_ -> refused.getCause() instanceof BindException)
                    .map(lost -> new IOException(lost.text(), refused)).orElse(refused);
        }
    }

    /// Returns the state of a manager at another manager's address, if its host has that one in
    /// place of its own. The swarm dials it already, so the user has nothing to choose.
    private NodeState exchanged(NodeState state) throws IOException {
        Optional<String> other = !state.manager() ? Optional.empty() : OwnAddress.open(host, state)
                .exchangedFor(RemoteManagers.open(host.files(), host.log()).recorded());
        return other.isEmpty() ? state : state.withAddress(AdvertiseAddress.parse(other.get()),
                state.listen().equals(state.advertised()) ? other.get() : state.listen());
    }

    /// Returns the state with the new addresses, if any. The advertised port follows the port that
    /// the node listens on, unless they differed before.
    private NodeState moved(NodeState state, String advertise, String listen)
            throws IOException {
        boolean same = AdvertiseAddress.parse(state.listen()).port() == state.port();
        HostPort addr = AdvertiseAddress.choose(
                !advertise.isEmpty() ? advertise : same ? state.addr() : state.advertised(),
                listen.isEmpty() ? state.listen() : listen);
        boolean stays = listen.isEmpty() && addr.text().equals(state.advertised());
        NodeState there = state.withAddress(addr, stays ? state.listen() : AdvertiseAddress.listen(
                listen.isEmpty() ? AdvertiseAddress.everywhere(state.listen()) : listen, addr));
        return advertise.isEmpty() ? there : there.withDataPath("");
    }

    /// Starts the node. A removal is handled on a new thread, because it closes the node, and that
    /// waits for the thread which reports the removal.
    private void startNode(NodeState state, Optional<Route.Join> joins) throws IOException {
        leftovers.spare(state);
        member = Optional.of(SwarmNode.start(host, state, joins, gone ->
                Thread.ofVirtual().name("removed").start(() -> {
                    removed(gone);
                    leftovers.remove();
                })));
    }

    /// On a manager, waits until the leader has answered a read, for a few seconds at most.
    /// To hear a leader is not enough: it steps down if this manager's reply comes too late.
    public void awaitLeader() {
        member.filter(node -> node.manager().isPresent()).ifPresent(node -> Time.awaitEnd(
                Thread.ofVirtual().name("first-read").start(() -> read(node.router())), START_MS));
    }

    private void read(LeaderRouter router) {
        long deadline = Time.now() + START_MS;
        ApiRequest read = ApiRequest.of("GET", "/swarm", new TreeMap<>());
        try {
            while (Time.now() < deadline
                    && router.answer(read, (Route.Swarm) ApiRouter.route(read)).status() == 503) {
                Time.pause(RETRY_MS);
            }
        } catch (IOException e) {
            host.log().warn("cannot read from the leader", e);
        }
    }

    public String newId() {
        return Ids.random(host.random());
    }

    public String hostname() {
        return host.hostname();
    }

    public String dataPathWarning(Route.Restore wanted) {
        return SwarmRestore.dataPathWarning(wanted, host.hostname());
    }

    public Optional<SwarmNode> member() {
        return member;
    }

    /// Returns this node if it waits for its unlock key or for more memory.
    public Optional<Suspended> suspended() {
        return suspended;
    }

    /// Performs a client's request to change the membership. It waits for the containers of a
    /// leave without the lock, so that the daemon can stop during a long grace period.
    /// A refused request waits for the engine too: after a reboot, `init` starts the daemon.
    public ApiResponse perform(Route.MembershipCommand command) {
        commands.incrementAndGet();
        try {
            leftovers.awaitAttempt();
            ApiResponse response = change(command);
            if (command instanceof Route.Leave && member.isEmpty()) {
                leftovers.remove();
            }
            member.ifPresent(SwarmNode::awaitEngine);
            return response;
        } finally {
            commands.decrementAndGet();
        }
    }

    /// Whether a command such as `join`, `restore` or `leave` is in progress.
    public boolean isChanging() {
        return commands.get() > 0;
    }

    private synchronized ApiResponse change(Route.MembershipCommand command) {
        try {
            return suspended.isPresent() ? whileSuspended(suspended.get(), command)
                    : switch (command) {
                case Route.Init init -> init(init);
                case Route.Restore restore -> restore(restore);
                case Route.Join join -> join(join);
                case Route.Leave leave -> leave(leave.force());
                case Route.Unlock _ -> member.isPresent()
                        ? ApiResponse.error(409, "swarm is not locked")
                        : ApiResponse.error(503, Messages.NOT_A_MANAGER);
            };
        } catch (HttpException refused) {
            return ApiResponse.error(refused.status(), refused.getMessage());
        } catch (IOException e) {
            host.log().warn("failed: " + command.getClass().getSimpleName(), e);
            return ApiResponse.error(500, String.valueOf(e.getMessage()));
        }
    }

    /// Answers a request on a node that is in a swarm, but does nothing for it now.
    private ApiResponse whileSuspended(Suspended node, Route.MembershipCommand command)
            throws IOException {
        return switch (command) {
            case Route.Leave leave when leave.force() -> {
                end(node.self(), List.of(), host.dir()::wipe);
                host.dir().deleteRemoved();
                yield ApiResponse.empty(200);
            }
            case Route.MembershipCommand _ when node.cause() != Suspended.Cause.LOCKED ->
                ApiResponse.error(503, node.reason());
            case Route.Unlock unlock -> unlock(UnlockKey.parse(unlock.unlockKey()));
            case Route.Leave _ -> ApiResponse.error(503, Messages.LEAVING_LOCKED);
            case Route.Init init when init.forceNewCluster() ->
                ApiResponse.error(503, Messages.LOCKED);
            case Route.Init _, Route.Restore _, Route.Join _ ->
                ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        };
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

    /// Transfers the leadership to another manager before the daemon stops, while this one still
    /// answers. If no other manager can lead yet because it is just restarting, waits for it;
    /// otherwise the swarm would have no leader.
    public synchronized void transferLeadership() {
        Time.poll(Time.now() + HAND_OVER_MS, RETRY_MS,
                () -> member.map(SwarmNode::handOver).orElse(true));
    }

    @Override public synchronized void close() throws IOException {
        leftovers.close();
        if (member.isPresent()) {
            member.get().close();
            member = Optional.empty();
        }
    }

    private ApiResponse init(Route.Init wanted) throws IOException {
        if (member.isPresent()) {
            return wanted.forceNewCluster() ? force(wanted, member.get())
                    : ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        }
        return create(wanted, (addr, listen) -> {
            try (Wal wal = Wal.create(host.dir().log(), host.seal(), Wal.SEGMENT_BYTES)) {
                return new SwarmInit(host.random(), Time.wall())
                        .init(wanted, addr, listen, wal, host.files());
            }
        });
    }

    /// Writes the state of the first manager at an address.
    private interface FirstManager {
        NodeState create(HostPort addr, String listen) throws IOException;
    }

    /// Makes this node the first manager of a swarm.
    private ApiResponse create(Route.Init wanted, FirstManager manager) throws IOException {
        HostPort addr = AdvertiseAddress.choose(wanted.advertiseAddr(), wanted.listenAddr());
        String listen = AdvertiseAddress.listen(wanted.listenAddr(), addr);
        checkEngine();
        Acceptor.checkBindable(AdvertiseAddress.socket(listen));
        begin(() -> startNode(manager.create(addr, listen), Optional.empty()));
        return ready(member.orElseThrow());
    }

    /// Throws if the engine answers but cannot be used, as in Docker's own swarm.
    private void checkEngine() throws IOException {
        if (host.engine().perform(new EngineCall.Describe())
                instanceof EngineAnswer.Failed(EngineAnswer.Cause cause, String why)
                && cause == EngineAnswer.Cause.REFUSED) {
            throw new IOException(why);
        }
    }

    private ApiResponse restore(Route.Restore wanted) throws IOException {
        if (member.isPresent()) {
            return ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        }
        Optional<String> leader = SwarmRestore.findLeader(wanted.backup(), host.random());
        if (leader.isPresent()) {
            return ApiResponse.error(503, "cannot restore the swarm: it still has a leader, at "
                    + leader.get() + "; run `leave --force` on its managers first");
        }
        String cluster = wanted.backup().cluster().orElseThrow().id();
        return create(wanted.init(), (addr, listen) -> {
            SwarmRestore restore = new SwarmRestore(host.random(), Time.wall(), host.dir().log(),
                    host.seal(), host.files());
            RestoreTarget target = RestoreTarget.read(host, wanted.backup());
            return restore.restore(wanted, addr, listen, target.host(),
                    () -> target.former().ifPresent(node -> leftovers.removeFormer(cluster, node)));
        });
    }

    /// Creates a new swarm from this manager alone, at another address if `wanted` has one. The
    /// manager is stopped meanwhile; its containers keep running.
    private ApiResponse force(Route.Init wanted, SwarmNode old) throws IOException {
        NodeState state = old.state();
        if (!state.manager()) {
            return ApiResponse.error(503, Messages.WORKER);
        }
        String listen = AdvertiseAddress.named(wanted.listenAddr());
        NodeState moved = moved(wanted.dataPathAddr().isEmpty() ? state
                : state.withDataPath(wanted.dataPathAddr()), wanted.advertiseAddr(), listen);
        if (old.router().hasQuorum()) {
            return ApiResponse.error(503, Messages.HAS_QUORUM);
        }
        boolean started = false;
        try {
            old.close();
            Acceptor.checkBindable(AdvertiseAddress.socket(moved.listen()));
            new ForceNewCluster(host.random(), Time.wall(), Wal.SEGMENT_BYTES, wanted).force(
                    host.dir().log(), host.seal(), host.files(), moved,
                    old.local().credentials.epochs().newest());
            if (!wanted.dataPathAddr().isEmpty()) {
                state.withDataPath(wanted.dataPathAddr()).write(host.files());
            }
            Origin.claim(host);
            resume(wanted.advertiseAddr(), listen);
            started = true;
        } finally {
            if (!started) {
                restart();
            }
        }
        return ready(member.orElseThrow());
    }

    private void restart() throws IOException {
        try {
            resume("", "");
        } catch (IOException e) {
            host.fail().accept(e);
            throw e;
        }
    }

    /// Starts a new membership. If that fails, deletes everything of it, and keeps the state that
    /// a removal has set aside. A copy of another host begins without the key of that host.
    private void begin(IoAction start) throws IOException {
        host.dir().wipe();
        if (Origin.isCopy(host)) {
            host.files().remove(StateDir.NODE_KEY);
        }
        Origin.claim(host);
        try {
            start.run();
        } catch (IOException e) {
            host.dir().wipe();
            throw e;
        }
        host.dir().deleteRemoved();
    }

    /// Returns the id of the first node. Waits until the swarm answers, but also succeeds after the
    /// timeout: the swarm exists.
    private static ApiResponse ready(SwarmNode node) {
        node.awaitReady(SETTLED_MS);
        return ApiResponse.json(200, new Json.Str(node.state().node().text()));
    }

    private ApiResponse join(Route.Join wanted) throws IOException {
        if (member.filter(SwarmNode::isClone).isPresent()) {
            return ApiResponse.error(503, Messages.ALREADY_IN_A_SWARM);
        }
        if (member.isPresent()) {
            return new SwarmRejoin(member.get(), member.get().local(), wanted).rejoin();
        }
        long begun = Time.now();
        try {
            begin(() -> {
                SwarmJoin.Joined joined = new SwarmJoin(host, wanted).join();
                startNode(joined.state(), joined.member());
            });
        } catch (IOException failed) {
            // Docker's own swarm is the likelier cause: it has the port, and its token was given.
            checkEngine();
            throw failed;
        }
        long requestMs = member.orElseThrow().local().timeouts().requestMs();
        long readyMs = Math.max(2 * requestMs, SLOW_FACTOR * (Time.now() - begun));
        return member.orElseThrow().awaitReady(readyMs) ? ApiResponse.empty(200)
                : ApiResponse.error(503, Messages.JOIN_GOES_ON);
    }

    private ApiResponse leave(boolean force) throws IOException {
        if (member.isEmpty() && host.dir().hasRemoved()) {
            // Docker needs a leave after a removal, so scripts have one.
            host.dir().deleteRemoved();
            return ApiResponse.empty(200);
        }
        if (member.isEmpty()) {
            return ApiResponse.error(503, Messages.NOT_IN_A_SWARM);
        }
        SwarmNode leaving = member.get();
        if (!force && leaving.state().manager() && !leaving.router().awaitDemotion()) {
            return ApiResponse.error(503, leaving.local().superseded().map(Problem::text)
                    .orElseGet(() -> Messages.leavingManager(leaving.managerAddresses().size(),
                            leaving.router().reachableManagers())));
        }
        List<String> attached = leaving.attachments();
        // The leave of a copy would expel the original, and its key would make it that node again.
        boolean copy = Origin.isCopy(host) || !hasSentLeave() && leaving.staysRefused();
        if (!copy) {
            saveLeaveSent();
            leaving.announceLeave();
        }
        end(leaving.state(), attached, host.dir()::wipe);
        if (copy || leaving.local().mayBeCopy()) {
            host.files().remove(StateDir.NODE_KEY);
        }
        return ApiResponse.empty(200);
    }

    private void saveLeaveSent() {
        try {
            host.files().replace(StateDir.LEAVE_SENT, new byte[0]);
        } catch (IOException full) {
            host.log().warn("cannot save " + StateDir.LEAVE_SENT, full);
        }
    }

    private boolean hasSentLeave() throws IOException {
        return host.files().read(StateDir.LEAVE_SENT).isPresent();
    }

    /// Leaves the swarm, because the swarm has removed this node, or has received a leave that the
    /// last daemon did not complete.
    private synchronized void removed(SwarmNode gone) {
        if (!member.equals(Optional.of(gone))) {
            return;
        }
        try {
            if (hasSentLeave()) {
                end(gone.state(), gone.attachments(), host.dir()::wipe);
                return;
            }
            host.log().info("this node was removed from the swarm, and leaves it; its state is "
                    + "kept in the directory \"removed\" until the next leave, join or init");
            end(gone.state(), gone.attachments(), host.dir()::setAside);
        } catch (IOException e) {
            host.fail().accept(e);
        }
    }

    /// Ends the membership, and records its containers as [Leftovers]. The containers `attached`,
    /// which users have started, keep running without the swarm's networks.
    private void end(NodeState self, List<String> attached, IoAction dropFiles) throws IOException {
        Optional<SwarmNode> leaving = member;
        member = Optional.empty();
        if (leaving.isPresent()) {
            leaving.get().close();
        }
        leftovers.add(self, attached);
        dropFiles.run();
        suspended = Optional.empty();
    }
}
