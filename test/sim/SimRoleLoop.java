package sim;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import sim.oracles.Violation;
import swarm.core.agent.AgentInput;
import swarm.core.model.Epoch;
import swarm.core.model.Node;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.Greeting;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.raft.MemberId;
import swarm.core.roles.RoleInput;
import swarm.core.roles.RoleMachine;
import swarm.core.roles.RoleOutput;
import swarm.io.wire.Protocol;

/// Runs the real `core.roles.RoleMachine` on a host, and performs its outputs.
final class SimRoleLoop {
    private static final long TIMEOUT_MS = 15_000;
    private static final long SURVEY_MAX_US = 300_000;

    private final SimHost host;
    private final RoleMachine machine;
    /// The number of the timer that counts.
    private long timer;
    private boolean joinsRaft;

    SimRoleLoop(SimHost host) {
        this.host = host;
        this.machine = new RoleMachine(host.random, host.clock.nowMs());
    }

    /// Whether the host has opened its port, so that the leader can dial back.
    boolean joinsRaft() {
        return joinsRaft;
    }

    void onRootCertificate(AgentMessage.RootCertificate message) {
        setTls(new TlsInfo(message.root(), host.tls.certIssuerSubject(),
                host.tls.certIssuerPublicKey()));
        put(new RoleInput.Signer(message.signer()));
    }

    void put(RoleInput input) {
        host.later(0, () -> step(input));
    }

    /// Steps the machine, unless the host leaves: the daemon has stopped the machine then.
    private void step(RoleInput input) {
        if (host.world.membership.isLeaving(host)) {
            return;
        }
        RoleMachine.Self self = new RoleMachine.Self(
                new Node.Manager(host.raftId.map(MemberId::number).orElse(0L), host.addr()),
                host.manager().isPresent(), host.inSession, host.otherManagers(),
                new RoleMachine.Certificate(false, host.tls.certIssuerPublicKey(), false, false),
                host.epochs.status());
        for (RoleOutput output : machine.step(host.clock.nowMs(), self, input)) {
            Io.run(() -> perform(output));
        }
        long planned = ++timer;
        if (machine.deadline() != Long.MAX_VALUE) {
            host.later(Math.max(50, host.clock.untilUs(machine.deadline())), () -> {
                if (planned == timer) {
                    step(new RoleInput.Tick());
                }
            });
        }
    }

    private void perform(RoleOutput output) throws IOException {
        switch (output) {
            case RoleOutput.Greet greet -> greet(greet);
            case RoleOutput.Follow(Epoch epoch) -> {
                host.world.splits.onFollow(host, epoch);
                host.epochs.follow(epoch);
                put(new RoleInput.Hint());
            }
            case RoleOutput.Refuse(Epoch epoch) -> host.epochs.refuse(epoch);
            case RoleOutput.AskForRecord(List<String> managers) ->
                ask(managers, new RpcRequest.IssueCertificate(""));
            case RoleOutput.AskToJoinRaft(List<String> managers, Node.Manager member) -> {
                joinsRaft = !host.portTaken;
                ask(managers, new RpcRequest.JoinRaft("", "", member, Node.Availability.ACTIVE,
                        host.joinedMs));
            }
            case RoleOutput.SaveCertificate(String certificate) ->
                setTls(SimRpc.tlsInfo(host.tls.trustRoot(), certificate));
            case RoleOutput.CreateLog(long raftId, RpcReply.JoinedRaft joined) -> {
                host.saveMembership(raftId, joined.managers());
                host.epochs.adoptOwn(host.epochs.epoch());
                perform(new RoleOutput.SaveCertificate(joined.certificate()));
            }
            case RoleOutput.StartManager _ -> host.startManager();
            case RoleOutput.StopManager _ -> host.stopManager();
            case RoleOutput.Resign _ -> {
                host.world.oracle.onManagerStopped(host);
                host.stopManager();
                host.saveMembership(0, host.managerAddresses);
            }
            case RoleOutput.Report _, RoleOutput.Log _ -> { }
            case RoleOutput.Leave _, RoleOutput.SaveManagers _, RoleOutput.SignCertificate _ ->
                throw new Violation("host " + host.number + " never has to " + output);
        }
    }

    private void setTls(TlsInfo tls) {
        host.tls = tls;
        host.agent().ifPresent(agent -> agent.step(new AgentInput.CertificateChanged(tls)));
    }

    private void greet(RoleOutput.Greet greet) throws IOException {
        TreeMap<String, Greeting> replies = new TreeMap<>();
        for (String addr : greet.addrs()) {
            SimHost other = host.world.hostAt(addr);
            if (host.world.network.reaches(host, other)) {
                replies.put(addr, host.greetings(other).greet(greet.writes()));
            }
            host.epochs.onReply(addr, Optional.ofNullable(replies.get(addr)));
        }
        host.later(host.random.nextLong(SURVEY_MAX_US), () -> step(new RoleInput.Greeted(replies)));
    }

    private void ask(List<String> managers, RpcRequest request) {
        new SimRpc.Call(host, Protocol.ASK, request).sendToLeader(managers, TIMEOUT_MS, reply -> {
            joinsRaft = false;
            put(switch (reply.orElse(new RpcReply.NotLeader(""))) {
                case RpcReply.IssuedCertificate record -> new RoleInput.NodeRecord(record);
                case RpcReply.JoinedRaft joined -> new RoleInput.JoinedRaft(joined);
                case RpcReply other -> new RoleInput.Failed(other.toString());
            });
        });
    }
}
