package sim;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.links.RaftLinkPolicy;
import swarm.core.links.RaftPeers;
import swarm.core.manager.ManagerInput;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftInput;
import swarm.io.wire.Protocol;
import swarm.json.Since;

/// One manager's connections to the other raft members. Each carries messages in one direction,
/// and follows the daemon's [RaftLinkPolicy].
public final class SimRaftLinks {
    private final SimManager manager;
    private final TreeMap<MemberId, Link> links = new TreeMap<>();
    /// The addresses that members have sent.
    private final TreeMap<MemberId, String> announcedAddresses = new TreeMap<>();

    SimRaftLinks(SimManager manager) {
        this.manager = manager;
        setMembers(manager.manager.configuration());
    }

    /// The connection to one member.
    private final class Link {
        private final MemberId to;
        private final RaftLinkPolicy policy = new RaftLinkPolicy(manager.manager::timeouts);
        private Optional<Connection> connection = Optional.empty();
        private boolean dialing;
        /// The time on the other end's clock before which it sends no acknowledgement.
        private long nextAckAt;

        Link(MemberId to) {
            this.to = to;
            manager.host.later(0, this::dialWhenDue);
        }

        /// Whether the member is not removed, and the host's manager has not stopped.
        private boolean wanted() {
            return links.get(to) == this && manager.host.manager().equals(Optional.of(manager));
        }

        private void dialWhenDue() {
            if (!wanted() || dialing || connection.isPresent()) {
                return;
            }
            if (now() < policy.dialAt()) {
                manager.host.later(Math.max(50, manager.host.clock.untilUs(policy.dialAt())),
                        this::dialWhenDue);
                return;
            }
            dialing = true;
            policy.beginDial();
            addr(to).ifPresentOrElse(addr -> manager.host.world.network.dial(manager.host, addr,
                    Protocol.RAFT, this::onConnected, this::onDialFailed), this::onFailure);
        }

        private void onDialFailed(boolean refused) {
            if (refused) {
                put(new RaftInput.ConnectionRefused(to));
            }
            onFailure();
        }

        private void onConnected(Connection opened) {
            Optional<SimManager> peer =
                    opened.listener.manager().filter(other -> other.member.equals(to));
            if (peer.isEmpty() || !wanted()) {
                opened.listener.manager().ifPresent(other -> other.raftLinks.announcedAddresses
                        .put(manager.member, manager.host.addr()));
                opened.close(true);
                onFailure();
                return;
            }
            dialing = false;
            connection = Optional.of(opened);
            nextAckAt = 0;
            policy.onOpened(now());
            opened.onEndAtDialer = () -> connection.filter(opened::equals)
                    .ifPresent(_ -> onFailure());
            manager.put(new ManagerInput.Linked(to, Since.RELEASE));
            peer.get().raftLinks.accept(manager, opened);
            sendQueued();
            check(opened);
        }

        private void onFailure() {
            dialing = false;
            connection = Optional.empty();
            policy.onFailure(false, now());
            manager.put(new ManagerInput.LinkFailed(to));
            manager.host.later(0, this::dialWhenDue);
        }

        private void sendQueued() {
            connection.filter(_ -> policy.hasMessages()).ifPresent(open -> {
                policy.beginSend(now()).forEach(bytes ->
                        open.send(true, () -> deliver(open, bytes)));
                policy.onSent(now());
            });
        }

        private void check(Connection open) {
            if (!wanted() || !connection.equals(Optional.of(open))) {
                return;
            }
            if (policy.check(now())) {
                manager.host.later(policy.checkInMs(now()) * 1000, () -> check(open));
            } else {
                open.close(true);
                onFailure();
            }
        }

        /// Delivers a message at the other end, which acknowledges it.
        private void deliver(Connection open, byte[] bytes) {
            if (open.listener.clock.nowMs() >= nextAckAt) {
                nextAckAt = open.listener.clock.nowMs() + RaftLinkPolicy.ACK_MS;
                open.send(false, this::onAcknowledged);
            }
            open.listener.manager().ifPresent(other ->
                    other.raftLinks.receive(manager.member, SimNetwork.decoded(bytes)));
        }

        private void onAcknowledged() {
            policy.onAcknowledged();
            if (policy.isSilent(now())) {
                manager.put(new ManagerInput.Acknowledged(to));
            }
        }
    }

    private void receive(MemberId from, Message message) {
        Optional.ofNullable(links.get(from)).ifPresent(link -> link.policy.onReceived(now()));
        put(new RaftInput.Received(from, message));
    }

    private long now() {
        return manager.host.clock.nowMs();
    }

    void send(MemberId to, Message message) {
        Link link = links.computeIfAbsent(to, Link::new);
        link.policy.offer(MessageCodec.encode(message));
        link.sendQueued();
    }

    private void accept(SimManager from, Connection connection) {
        announcedAddresses.put(from.member, from.host.addr());
        manager.put(new ManagerInput.Linked(from.member, Since.RELEASE));
        connection.onEndAtListener = () -> put(new RaftInput.ConnectionClosed(from.member));
        Optional.ofNullable(links.get(from.member)).ifPresent(link -> {
            link.policy.onCalled(from.host.life());
            manager.host.later(0, link::dialWhenDue);
        });
    }

    private void put(RaftInput input) {
        manager.put(new ManagerInput.ToRaft(input));
    }

    void probe(MemberId peer) {
        addr(peer).ifPresent(addr -> manager.host.world.network.dial(manager.host, addr,
                Protocol.RAFT, connection -> connection.close(true), refused -> {
                    if (refused) {
                        put(new RaftInput.ConnectionRefused(peer));
                    }
                }));
    }

    private Optional<String> addr(MemberId member) {
        return RaftPeers.address(member, manager.member, manager.host.addr(), announcedAddresses,
                id -> manager.host.managerAddresses.stream()
                        .filter(stored -> stored.raftId() == id.number())
                        .map(ManagerAddress::addr).findFirst());
    }

    void onEvent(RaftEvent event) {
        if (event instanceof RaftEvent.ConfigurationChanged changed) {
            setMembers(changed.configuration());
        }
    }

    /// Opens connections to new members, and closes those to removed ones.
    private void setMembers(Configuration members) {
        RaftPeers peers = RaftPeers.of(manager.member, members, links.keySet());
        peers.open().forEach(member -> links.computeIfAbsent(member, Link::new));
        for (MemberId member : peers.close()) {
            links.remove(member).connection.ifPresent(connection -> {
                connection.onEndAtListener = () -> { };
                connection.close(true);
            });
        }
    }
}
