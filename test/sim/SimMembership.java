package sim;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import sim.worlds.ClusterWorld;
import swarm.ca.SecureRandomAdapter;
import swarm.core.manager.ManagerInput;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.raft.MemberId;
import swarm.core.roles.DirectoryOrigin;
import swarm.core.roles.JoinPlan;
import swarm.core.roles.LeavePlan;
import swarm.io.disk.Wal;
import swarm.io.wire.Protocol;
import swarm.node.membership.NodeState;
import swarm.node.membership.RpcDecision;
import swarm.node.membership.SwarmInit;

/// Hosts that join the swarm and leave it. They send the daemon's requests, as [JoinPlan] and
/// [LeavePlan] decide. Every host that is not in the swarm tries to join in the role that it has
/// here.
public final class SimMembership {
    private static final long JOIN_RETRY_US = 300_000;
    private static final long JOIN_MS = 15_000;
    private static final long LEAVE_MS = 5_000;
    private static final long POLL_US = 10_000;

    private final ClusterWorld world;
    private final RandomGenerator random;
    /// The hosts that are to be managers; the others are workers.
    public final TreeSet<Integer> managers = new TreeSet<>();
    /// For each host that is trying to join: the life in which it tries.
    private final TreeMap<Integer, Integer> joining = new TreeMap<>();
    /// For each host that is trying to leave: the life in which it tries.
    private final TreeMap<Integer, Integer> leaving = new TreeMap<>();
    private Cluster.JoinTokens lastTokens = new Cluster.JoinTokens("", "");

    public SimMembership(ClusterWorld world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /// Creates the swarm on the first host.
    public void initSwarm(SimHost host, long snapshotInterval) {
        MemberId raftId = new MemberId(newRaftId());
        Cluster cluster = InitialLog.cluster(host, snapshotInterval);
        NodeState self = new NodeState(host.node, SimHost.CLUSTER, 0, raftId.number(), host.ip(),
                2377, host.addr());
        Io.run(() -> {
            try (Wal wal = Wal.create(host.disk(), host.seal(), SimManager.SEGMENT_BYTES)) {
                new SwarmInit(new SecureRandomAdapter(host.random), host.wallClock())
                        .writeLog(wal, cluster, self, Node.Availability.ACTIVE);
            }
        });
        host.inSwarm = true;
        host.keyUsed = true;
        host.raftId = Optional.of(raftId);
        host.tls = cluster.tlsInfo();
        host.managerAddresses = List.of(new ManagerAddress(raftId.number(), host.addr()));
    }

    public void start() {
        world.time.schedule(JOIN_RETRY_US, () -> {
            for (SimHost host : world.hosts()) {
                if (host.running() && !host.paused() && !host.inSwarm
                        && !isJoining(host)) {
                    joining.put(host.number, host.life());
                    join(host);
                }
            }
            repeatLeaves();
            world.hosts().stream().filter(this::isStranded)
                    .forEach(host -> host.deleteMembership(true));
            start();
        });
    }

    /// Whether none of the managers that a node has in its list is still a manager,
    /// nor the node itself: all were replaced while it was away. Only its user can
    /// bring it back, by joining again.
    private boolean isStranded(SimHost host) {
        return world.calm && host.inSwarm && host.running()
                && world.leader().map(SimManager::view).filter(view -> view.node(host.node)
                        .filter(row -> row.status().state() == Node.State.DOWN).isPresent()
                        && RpcDecision.managers(view).stream()
                        .noneMatch(now -> host.managerAddresses.stream()
                                .anyMatch(managerAddress -> managerAddress.addr()
                                .equals(now.addr())))).isPresent();
    }

    /// Repeats each leave that was interrupted by the end of the process.
    private void repeatLeaves() {
        for (SimHost host : world.hosts()) {
            if (leaving.getOrDefault(host.number, host.life()) != host.life()
                    && host.running()) {
                leave(host);
            }
        }
    }

    boolean isJoining(SimHost host) {
        return joining.getOrDefault(host.number, 0) == host.life();
    }

    boolean isLeaving(SimHost host) {
        return leaving.containsKey(host.number);
    }

    /// Whether a host is joining or leaving.
    public boolean isChanging() {
        return !leaving.isEmpty() || world.hosts().stream().anyMatch(m -> !m.inSwarm);
    }

    private void join(SimHost host) {
        List<SimHost> others = world.hosts().stream().filter(m -> m.raftId.isPresent()
                && !m.equals(host)).toList();
        if (others.isEmpty()) {
            joining.remove(host.number);
            return;
        }
        if (JoinPlan.deletesKey(host.isCopy())) {
            host.replaceKey();
        }
        host.origin = DirectoryOrigin.ORIGINAL;
        requestJoin(host, others.get(random.nextInt(others.size())).addr(),
                JoinPlan.first(host.keyUsed, host.wallClock().toEpochMilli()));
    }

    /// Sends one request of a join. A manager first gets a worker's certificate, then joins raft.
    private void requestJoin(SimHost host, String addr, JoinPlan plan) {
        // A host always has the key that it would make next, because its id needs one.
        if (plan.makesKey() && host.keyUsed) {
            host.note("needs a new key");
            host.replaceKey();
        }
        host.keyUsed = true;
        host.joinedMs = plan.askedMs();
        boolean manager = joinsAsManager(host);
        String token = manager ? tokens().manager() : tokens().worker();
        new SimRpc.Call(host, Protocol.JOIN, new RpcRequest.Join(token, "",
                Node.Availability.ACTIVE, plan.askedMs(), plan.keptKey()))
                .sendToLeader(List.of(addr), JOIN_MS, reply -> {
                    Optional<JoinPlan> next = reply.flatMap(plan::next);
                    if (next.isPresent()) {
                        requestJoin(host, addr, next.get());
                        return;
                    }
                    if (reply.isEmpty() || !(reply.get() instanceof RpcReply.Joined joined)) {
                        onRefused(host, reply);
                        return;
                    }
                    host.tls = SimRpc.tlsInfo(joined.root(), joined.certificate());
                    if (manager) {
                        joinRaft(host, token, joined.managers());
                    } else {
                        onJoined(host, 0, joined.managers());
                    }
                });
    }

    private void joinRaft(SimHost host, String token, List<ManagerAddress> asked) {
        long raftId = newRaftId();
        new SimRpc.Call(host, Protocol.ASK, new RpcRequest.JoinRaft(token, "",
                new Node.Manager(raftId, host.addr()), Node.Availability.ACTIVE, host.joinedMs))
                .sendToLeader(asked.stream().map(ManagerAddress::addr).toList(), JOIN_MS,
                        reply -> {
                            if (reply.isPresent()
                                    && reply.get() instanceof RpcReply.JoinedRaft joined) {
                                onJoined(host, raftId, joined.managers());
                            } else {
                                onRefused(host, reply);
                            }
                        });
    }

    private void onJoined(SimHost host, long raftId, List<ManagerAddress> addresses) {
        joining.remove(host.number);
        host.note(raftId == 0 ? "joins as a worker" : "joins as a manager, raft id " + raftId);
        host.onJoined(raftId, addresses);
    }

    private void onRefused(SimHost host, Optional<RpcReply> reply) {
        joining.remove(host.number);
        host.note("cannot join: " + reply);
    }

    /// Returns the join tokens that users saw last. They may have been rotated since.
    private Cluster.JoinTokens tokens() {
        world.leader().flatMap(leader -> leader.view().cluster())
                .ifPresent(cluster -> lastTokens = cluster.joinTokens());
        return lastTokens;
    }

    /// Whether a host joins as a manager. This includes a node that an operator has promoted and
    /// that has then lost its disk.
    private boolean joinsAsManager(SimHost host) {
        return managers.contains(host.number) || world.leader()
                .flatMap(leader -> leader.view().node(host.node))
                .filter(row -> row.spec().role() == Node.Role.MANAGER).isPresent();
    }

    /// Returns a raft id that was never used.
    private long newRaftId() {
        return random.nextLong(1, 1L << 40);
    }

    public void transferLeadership(SimHost host) {
        host.manager().ifPresent(manager ->
                manager.ask(ManagerInput.TransferLeadership::new, _ -> { }));
    }

    // Leaving.

    /// Leaves the swarm. Notifies the managers if the plan says so, and removes the host's state.
    public void leave(SimHost host) {
        if (!host.inSwarm) {
            leaving.remove(host.number);
        }
        if (!host.inSwarm || !host.running()
                || leaving.getOrDefault(host.number, 0) == host.life()) {
            return;
        }
        leaving.put(host.number, host.life());
        host.note("leaves");
        planLeave(host, host.clock.nowMs() + host.savedTimeouts.unitMs());
    }

    /// Collects the facts of the plan. The managers have until the deadline to grant a session.
    private void planLeave(SimHost host, long deadlineMs) {
        boolean copied = host.isCopy();
        if (LeavePlan.dependsOnRefusal(copied, host.leaveSent) && !host.inSession
                && !host.otherManagers().isEmpty() && host.clock.nowMs() < deadlineMs) {
            host.later(POLL_US, () -> planLeave(host, deadlineMs));
            return;
        }
        LeavePlan plan = new LeavePlan(copied, host.leaveSent,
                host.agent().filter(SimAgent::isRefused).isPresent());
        if (plan.announces()) {
            announce(host, plan);
        } else {
            endLeave(host, plan);
        }
    }

    private void announce(SimHost host, LeavePlan plan) {
        host.leaveSent = true;
        transferLeadership(host);
        List<String> others = host.otherManagers();
        RpcRequest stopped = new RpcRequest.Leave(host.joinedMs, true);
        new SimRpc.Call(host, Protocol.ASK, new RpcRequest.Leave(host.joinedMs))
                .sendToLeader(others, LEAVE_MS, reply -> {
                    if (reply.filter(SimMembership::isAccepted).isPresent()) {
                        world.oracle.onManagerStopped(host);
                    }
                    boolean known = reply.filter(RpcReply::done).isPresent();
                    NodeId left = host.node;
                    endLeave(host, plan);
                    // A simulated host can only speak with the key that it has.
                    if (known && host.node.equals(left)) {
                        new SimRpc.Call(host, Protocol.ASK, stopped)
                                .sendToLeader(others, LEAVE_MS, _ -> { });
                    }
                });
    }

    /// Only a refusal, or no leader, excuses a manager that stops while raft counts it.
    private static boolean isAccepted(RpcReply reply) {
        return reply instanceof RpcReply.Result(var answer) && answer.status() < 300;
    }

    private void endLeave(SimHost host, LeavePlan plan) {
        leaving.remove(host.number);
        host.deleteMembership(plan.keepsKey(host.epochs.saved().isForcedBesideRival(host.node)));
    }

    /// Whether a raft member can be lost without losing the quorum: all voters have their
    /// hosts, and every running manager has this configuration. One that only the leader
    /// has written does not count.
    public boolean canLoseManager() {
        TreeMap<MemberId, SimHost> joined = new TreeMap<>();
        world.hosts()
                .forEach(m -> m.raftId.ifPresent(raftId -> joined.put(raftId, m)));
        return !isChanging() && world.leader().filter(leader -> {
            List<MemberId> voters = leader.manager.configuration().voters();
            return voters.size() >= 3 && joined.keySet().equals(new TreeSet<>(voters))
                    && joined.values().stream().flatMap(m -> m.manager().stream()).allMatch(
                            each -> each.manager.configuration().voters().equals(voters));
        }).isPresent();
    }
}
