package swarm.node.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.ca.Certificate;
import swarm.ca.SigningKey;
import swarm.core.api.Route;
import swarm.core.model.HostPort;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.protocol.RpcReply;
import swarm.core.roles.JoinPlan;
import swarm.core.roles.RoleMachine;
import swarm.http.HttpException;
import swarm.io.transport.LeaderRpc;
import swarm.io.wire.EpochTracker;
import swarm.runtime.Time;

/// `swarm join`: makes this machine a node of a swarm.
///
/// The token works in both directions. By its hash the machine recognizes the swarm's root
/// certificate, and by its secret the leader admits the machine ([RpcDecision#join]). The leader
/// writes a record of the node to the log, and signs a certificate. From then on the node's agent
/// connects with that certificate, sends heartbeats and receives tasks.
///
/// A worker's join is [#admit]. A manager first gets a worker's certificate there too, and then
/// joins raft like a promoted worker ([#joinRaft]). `node.json` is the last file in both cases, so
/// a join that is refused or interrupted leaves the machine in no swarm.
public record SwarmJoin(NodeContext host, Route.Join wanted) {
    /// The state of the new node, and the role that its token grants.
    public record Admitted(NodeState state, Node.Role role) { }

    /// The leader's last reply, with the key and the time of the request for it.
    private record Answer(LeaderRpc.FromLeader<RpcReply> leader, SigningKey key, long askedMs) { }

    /// Has the leader admit this machine, and saves its key, its certificates and the managers'
    /// addresses. A worker is in the swarm when this returns.
    ///
    /// @throws IOException with a one-sentence message; the node is in no swarm then
    public Admitted admit() throws IOException {
        JoinClient client = JoinClient.of(wanted.joinToken(), host.random());
        checkAddresses();
        OtherDaemons.refuseSecondNode(host.hostname());
        Answer answer = ask(client);
        LeaderRpc.FromLeader<RpcReply> leader = answer.leader();
        if (!(leader.reply() instanceof RpcReply.Joined joined)) {
            throw new IOException("another machine is joining with this node's key; give each "
                    + "machine a state directory of its own");
        }
        Certificate root = NodeFiles.saveRoot(host.files(), joined.root());
        client.checkRoot(root);
        HostPort addr = advertised(leader.addr());
        if (joined.role() == Node.Role.MANAGER) {
            refuseLeadersAddress(addr.text(), leader.addr(), joined.managers());
        }
        String node = NodeFiles.saveCertificate(host.files(), joined.certificate(), answer.key())
                .node().nodeId();
        RemoteManagers managers = RemoteManagers.open(host.files(), host.log());
        managers.replace(joined.managers());
        NodeState state = new NodeState(new NodeId(node), joined.cluster(), answer.askedMs(), 0,
                addr.host(), addr.port(), AdvertiseAddress.listen(wanted.listenAddr(), addr))
                .withDataPath(wanted.dataPathAddr());
        if (joined.role() == Node.Role.WORKER) {
            managers.addReached(leader.addr());
            state.write(host.files());
        }
        return new Admitted(state, joined.role());
    }

    /// Makes an admitted manager a member of raft. It is in the swarm when this returns.
    ///
    /// @throws IOException if the port cannot be bound, or the leader refuses the node
    public void joinRaft(LocalNode node) throws IOException {
        RaftJoin raft = new RaftJoin(node);
        long raftId = RoleMachine.newRaftId(host.random());
        RpcReply.JoinedRaft joined = raft.ask(node.otherAddresses(),
                new Node.Manager(raftId, node.state().advertised()), wanted.joinToken(),
                wanted.availability().orElse(Node.Availability.ACTIVE));
        raft.save(raftId, joined);
    }

    /// Sends the requests of the [JoinPlan].
    private Answer ask(JoinClient client) throws IOException {
        Optional<SigningKey> key = NodeFiles.readKey(host.files());
        EpochTracker epochs = NodeFiles.openEpochs(host.files(), () -> { });
        JoinPlan plan = JoinPlan.first(key.isPresent(), Time.wall().toEpochMilli());
        while (true) {
            if (plan.makesKey()) {
                key = Optional.of(NodeFiles.createKey(host.files(), host.random()));
            }
            LeaderRpc.FromLeader<RpcReply> leader =
                    client.join(wanted, key.orElseThrow(), plan, epochs);
            Optional<JoinPlan> next = plan.next(leader.reply());
            if (next.isEmpty()) {
                return new Answer(leader, key.orElseThrow(), plan.askedMs());
            }
            plan = next.get();
        }
    }

    /// A node that advertises the leader's address would dial itself. The leader refuses any other
    /// manager's address, unless that manager is down and this one replaces it.
    private static void refuseLeadersAddress(String addr, String leader,
            List<ManagerAddress> managers) throws HttpException {
        if (addr.equals(leader) || managers.stream().allMatch(only -> only.addr().equals(addr))) {
            throw new HttpException(400, "cannot advertise " + addr + ": that is the address of "
                    + "another manager; give this host's own to --advertise-addr, or omit it");
        }
    }

    /// Refuses a wrong flag before the leader has written a record of the node.
    private void checkAddresses() throws IOException {
        DataPathAddress.fixed(wanted.dataPathAddr(), advertised("127.0.0.1").host());
    }

    /// Returns the user's address for this node, or the one from which it reaches the manager.
    private HostPort advertised(String manager) throws IOException {
        return AdvertiseAddress.chooseForJoin(wanted.advertiseAddr(), wanted.listenAddr(), manager);
    }
}
