package sim;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import sim.oracles.BootOracle;
import sim.oracles.Violation;
import sim.worlds.ClusterWorld;
import swarm.ca.NodeSubject;
import swarm.ca.SecureRandomAdapter;
import swarm.core.agent.AgentInput;
import swarm.core.api.Route;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.SnapshotMeta;
import swarm.core.roles.DirectoryOrigin;
import swarm.core.roles.RoleInput;
import swarm.core.roles.SavedEpoch;
import swarm.core.roles.StartPlan;
import swarm.core.routes.PortNumbers;
import swarm.core.routes.SavedRoutes;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.Wal;
import swarm.io.wire.AccessRules;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.GreetingExchange;
import swarm.io.wire.Protocol;
import swarm.node.membership.NodeState;
import swarm.node.membership.RpcDecision;
import swarm.node.recovery.ForceNewCluster;
import swarm.node.recovery.SwarmRestore;
import swarm.runtime.NodeTimeouts;

/// One machine of the cluster: its clock, its disk, its container engine, and the daemon's process
/// while it runs. The process is an agent and, if the host is a raft member, a manager. The
/// files that the daemon keeps in its state directory besides the log are fields of this class;
/// they are durable at once.
public final class SimHost extends SimProcess {
    static final String CLUSTER = "c";
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
    public static final long CLOCK_OFFSET_MAX_MS = 600_000;

    public final int number;
    public final ClusterWorld world;
    public final SimEngine engine;
    final BootOracle bootOracle;
    /// How far the wall clock is ahead.
    private long clockOffsetMs;
    private SimDisk disk;

    /// The state directory: the node id, whether the node is in the swarm, its raft id, the
    /// addresses of the managers, the trusted root, and the CA that signed its certificate.
    public NodeId node;
    public boolean inSwarm;
    /// Whether the key was used before, so that a join offers it as a kept one.
    boolean keyUsed;
    boolean leaveSent;
    /// How the state directory compares with the record of where it was made.
    public DirectoryOrigin origin = DirectoryOrigin.ORIGINAL;
    /// When the node last asked to join, by its own clock.
    public long joinedMs;
    public Optional<MemberId> raftId = Optional.empty();
    List<ManagerAddress> managerAddresses = List.of();
    TlsInfo tls = TlsInfo.NONE;
    byte[] savedTasks = new byte[0];
    Optional<SavedRoutes> savedRoutes = Optional.empty();
    PortNumbers.Saved savedNumbers = PortNumbers.Saved.NONE;
    NodeTimeouts savedTimeouts = NodeTimeouts.SHORTEST;
    private SavedEpoch savedEpoch;

    /// The tracker of the process that runs, or ran last.
    public EpochTracker epochs;
    /// Whether the agent has a session, as of its last event.
    boolean inSession;
    /// Whether another program has the port, so that a promotion fails.
    public boolean portTaken;
    private boolean powered = true;
    private boolean running;
    private Optional<SimManager> manager = Optional.empty();
    private Optional<SimAgent> agent = Optional.empty();
    private Optional<SimRoleLoop> roleLoop = Optional.empty();

    public SimHost(int number, ClusterWorld world, RandomGenerator random) {
        super(world, new MemberId(number), random);
        this.number = number;
        this.world = world;
        this.engine = new SimEngine(random);
        this.bootOracle = new BootOracle(engine);
        this.clockOffsetMs = random.nextLong(CLOCK_OFFSET_MAX_MS);
        replaceDisk();
    }

    /// Replaces the disk by an empty one. The host gets a new key, and so a new node id.
    public void replaceDisk() {
        disk = new SimDisk(random.nextLong());
        origin = DirectoryOrigin.ORIGINAL;
        replaceKey();
        clearState();
    }

    void replaceKey() {
        node = new NodeId("node" + number + "k" + random.nextInt(1_000, 10_000));
        keyUsed = false;
    }

    /// Empties the state directory except for the key.
    public void clearState() {
        disk = new SimDisk(random.nextLong());
        inSwarm = false;
        leaveSent = false;
        raftId = Optional.empty();
        managerAddresses = List.of();
        savedTasks = new byte[0];
        savedRoutes = Optional.empty();
        savedEpoch = new SavedEpoch(InitialLog.EPOCH, Optional.empty());
    }

    boolean isCopy() {
        return origin != DirectoryOrigin.ORIGINAL;
    }

    public String addr() {
        return ip() + ":2377";
    }

    String ip() {
        return "10.0.0." + number;
    }

    public SimDisk disk() {
        return disk;
    }

    Seal seal() {
        return new Seal(new byte[Seal.KEY_BYTES], new Random(number));
    }

    Snapshots snapshots() {
        return new Snapshots(disk, seal());
    }

    public Instant wallClock() {
        return EPOCH.plusMillis(clockOffsetMs + world.ms());
    }

    /// Lets the wall clock jump, forward or back. The monotonic clock is not affected.
    public void setWallClock(long offsetMs) {
        clockOffsetMs = offsetMs;
    }

    /// Must be called after a change of the engine, so that the agent receives its events.
    public void wakeAgent() {
        agent.ifPresent(process -> later(0, process::wakeNow));
    }

    public void pauseContainer(String name, boolean on) {
        engine.pause(name, on);
        wakeAgent();
    }

    public void prune() {
        engine.prune();
        wakeAgent();
    }

    boolean powered() {
        return powered;
    }

    @Override public boolean running() {
        return running;
    }

    public Optional<SimManager> manager() {
        return manager;
    }

    public Optional<SimAgent> agent() {
        return agent;
    }

    Optional<SimRoleLoop> roleLoop() {
        return roleLoop;
    }

    /// Returns the saved addresses of the managers, except this host's own.
    List<String> otherManagers() {
        return managerAddresses.stream().map(ManagerAddress::addr)
                .filter(other -> !other.equals(addr())).toList();
    }

    private NodeSubject.Role role() {
        return raftId.isPresent() ? NodeSubject.Role.MANAGER : NodeSubject.Role.WORKER;
    }

    /// Returns the exchange of greetings when this host dials another.
    GreetingExchange greetings(SimHost other) {
        return new GreetingExchange(epochs, role(), other.epochs, other.addr());
    }

    // Access for others that dial.

    boolean listens(Protocol protocol) {
        return running && (manager.isPresent()
                || protocol == Protocol.HELLO && (world.membership.isJoining(this)
                        || roleLoop.filter(SimRoleLoop::joinsRaft).isPresent()));
    }

    boolean admits(Protocol protocol, SimHost from) {
        if (from.equals(this) && protocol == Protocol.AGENT || manager.isEmpty()) {
            return true;
        }
        if (!from.epochs.epoch().equals(epochs.epoch()) && !from.greetings(this).dial()) {
            return false;
        }
        Optional<String> refusal = AccessRules.refusal(protocol,
                Optional.of(new NodeSubject(from.node.text(), from.role(), CLUSTER)), CLUSTER,
                protocol == Protocol.RAFT
                ? manager.get().known().raftStatus(Optional.of(from.node))
                : manager.get().peerStatus(from.node));
        refusal.ifPresent(why -> from.note(protocol + " to " + number + ": " + why));
        return refusal.isEmpty();
    }

    // Start and end of the process.

    public void start() {
        if (running) {
            return;
        }
        powered = true;
        running = true;
        beginLife();
        epochs = new EpochTracker(savedEpoch, saved -> savedEpoch = saved,
                () -> roleLoop.ifPresent(roles -> roles.put(new RoleInput.Rival())));
        inSession = false;
        note("starts");
        run(() -> {
            if (inSwarm) {
                if (StartPlan.decide(origin, raftId.isPresent(), false).claimsFirst()) {
                    origin = DirectoryOrigin.ORIGINAL;
                }
                startManager();
                agent = Optional.of(new SimAgent(this));
                reportCopy();
                agent.get().start();
                roleLoop = Optional.of(new SimRoleLoop(this));
                roleLoop.get().put(new RoleInput.Tick());
            }
        });
    }

    /// Reports the problem of a copied state directory, if any.
    private void reportCopy() {
        boolean onlyManager = raftId.isPresent() && managerAddresses.size() <= 1;
        StartPlan.problem(origin, onlyManager).filter(_ -> !onlyManager).ifPresent(kind ->
                agent.orElseThrow().step(new AgentInput.ProblemChanged(kind.of("a copy"))));
    }

    /// Confirms that this host replaces the original of its state directory, as an operator does.
    public void confirmCopy() {
        if (inSwarm && isCopy()) {
            origin = DirectoryOrigin.ORIGINAL;
            agent.ifPresent(process -> later(0, () -> {
                process.step(new AgentInput.ProblemChanged(Problem.Kind.COPY.of("")));
                process.step(new AgentInput.ProblemChanged(Problem.Kind.MOVED.of("")));
            }));
        }
    }

    @Override public void kill(String how, boolean power) {
        if (power) {
            powered = false;
            engine.powerOff(world.ms());
        }
        if (!running) {
            return;
        }
        note("dies: " + how);
        end(power);
    }

    private void end(boolean power) {
        world.network.onProcessEnd(this, power);
        running = false;
        beginLife();
        manager = Optional.empty();
        agent = Optional.empty();
        roleLoop = Optional.empty();
        engine.agentDied();
        if (power) {
            disk.crash();
        } else {
            disk.kill();
        }
    }

    /// Changes the clock's pace, or moves it forward; the process notices.
    public void changeClock(long pace, long leapUs) {
        clock.change(pace, leapUs);
        manager.ifPresent(process -> later(0, process::wakeLater));
        wakeAgent();
    }

    // Changes of the state directory when the node joins or leaves.

    /// Makes the host a node of the swarm and restarts the daemon's parts. `newRaftId` is 0 for a
    /// worker.
    void onJoined(long newRaftId, List<ManagerAddress> managers) {
        inSwarm = true;
        saveMembership(newRaftId, managers);
        restart();
    }

    /// Saves the raft id with an empty log, or 0 without one.
    void saveMembership(long newRaftId, List<ManagerAddress> managers) {
        note("has raft id " + newRaftId);
        Violation.unless(newRaftId == 0 || world.raftIds.add(newRaftId), "a raft id is used twice");
        disk = new SimDisk(random.nextLong());
        raftId = Optional.of(newRaftId).filter(id -> id != 0).map(MemberId::new);
        if (raftId.isPresent()) {
            Io.run(() -> Wal.create(disk, seal(), SimManager.SEGMENT_BYTES).close());
        }
        managerAddresses = List.copyOf(managers);
    }

    /// Starts the manager, if the host is one of the epoch that it follows.
    void startManager() {
        manager = raftId.filter(_ -> epochs.previous().isEmpty())
                .map(id -> SimManager.open(this, id));
        manager.ifPresent(SimManager::start);
    }

    /// Ends the manager. The agent continues, and finds another manager.
    void stopManager() {
        note("stops its manager");
        manager.ifPresent(SimManager::close);
        manager = Optional.empty();
        epochs.onManagerStopped();
        world.network.onManagerStopped(this);
    }

    /// Makes the host's manager a swarm of one, as `init --force-new-cluster` does.
    public void forceNewCluster() {
        note("is forced to begin a new cluster");
        Route.Init wanted = new Route.Init("", "", "", 0, true, Optional.empty(), false,
                Optional.empty(), List.of(), 0);
        ForceNewCluster.Survivor self = new ForceNewCluster.Survivor(node,
                new Node.Manager(raftId.orElseThrow().number(), addr()));
        kill("to be forced", false);
        Io.run(() -> {
            View state = new ForceNewCluster(new SecureRandomAdapter(random), wallClock(),
                    SimManager.SEGMENT_BYTES, wanted).rewriteLog(disk, seal(), self,
                    epochs.newest(), (_, former) -> epochs.leaveBehind(former));
            epochs.adoptOwn(state.cluster().orElseThrow().epoch());
            managerAddresses = RpcDecision.managers(state);
        });
        start();
    }

    /// Loses the state directory with the key, and continues the swarm as `swarm restore` does.
    public void restore(View backup) {
        kill("to be restored", false);
        engine.containers().forEach(container -> engine.removeByHand(container.name()));
        String hostname = backup.node(node).orElseThrow().description().hostname();
        RestoredHost host = new RestoredHost(hostname, engine.volumes().listed());
        node = new NodeId("node" + number + "r" + backup.index());
        savedTasks = new byte[0];
        savedRoutes = Optional.empty();
        saveMembership(backup.index(), List.of());
        NodeState self = new NodeState(node, CLUSTER, 0, backup.index(), ip(), 2377, addr());
        View restored = SwarmRestore.withNode(backup, self, host, wallClock());
        Io.run(() -> snapshots().write(new SnapshotMeta(restored.index(), 1,
                new Configuration(List.of(), List.of()).encode()), Snapshot.write(restored)));
        forceNewCluster();
    }

    /// Stops the daemon's parts in order and starts them from the state directory.
    public void restart() {
        end(false);
        start();
    }

    /// Leaves the swarm: removes all containers, and all files but perhaps the key.
    void deleteMembership(boolean keepsKey) {
        note(keepsKey ? "has left" : "has left, and deleted its key");
        engine.containers().forEach(container -> engine.removeByHand(container.name()));
        clearState();
        end(false);
        if (!keepsKey) {
            replaceKey();
        }
        start();
    }
}
