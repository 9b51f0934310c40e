package sim;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.manager.ManagerInput;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftInput;
import swarm.io.transport.RaftLinks;
import swarm.io.wire.Protocol;
import swarm.json.Since;

/// One manager's connections to the other raft members, in the same way as the daemon's. Each
/// connection carries messages in one direction. It is dialled when there is a message to send,
/// and again after it has ended or its acknowledgements have stopped. If a dial fails, the
/// waiting messages are lost.
final class SimRaftLinks {
    private static final int QUEUE_MAX = 4_096;
    private static final long ACK_TIMEOUT_MS = 1_500;
    private static final long RETRY_MS = 50;
    private static final long RETRY_MAX_MS = 400;

    private final SimManager manager;
    private final TreeMap<MemberId, Link> links = new TreeMap<>();
    /// The addresses that members have sent.
    private final TreeMap<MemberId, String> announcedAddresses = new TreeMap<>();

    SimRaftLinks(SimManager manager) {
        this.manager = manager;
    }

    /// The connection to one member.
    private static final class Link {
        Optional<Connection> connection = Optional.empty();
        boolean dialing;
        long retryMs = RETRY_MS;
        /// When the oldest message without an acknowledgement was sent (`NEVER` if all are
        /// acknowledged), and when the last message was sent.
        long unackedSinceMs = NEVER;
        long lastSentMs;
        final List<byte[]> queue = new ArrayList<>();
    }

    private long now() {
        return manager.host.world.ms();
    }

    void send(MemberId to, Message message) {
        Link link = links.computeIfAbsent(to, _ -> new Link());
        if (link.queue.size() < QUEUE_MAX) {
            link.queue.add(MessageCodec.encode(message));
        }
        sendQueued(to, link);
    }

    private void sendQueued(MemberId to, Link link) {
        if (link.connection.isPresent()) {
            Connection connection = link.connection.get();
            if (link.unackedSinceMs == NEVER || now() - link.lastSentMs > ACK_TIMEOUT_MS) {
                link.unackedSinceMs = now();
            }
            link.lastSentMs = now();
            link.queue.forEach(bytes ->
                    connection.send(true, () -> deliver(link, connection, bytes)));
            link.queue.clear();
            if (now() - link.unackedSinceMs > ACK_TIMEOUT_MS) {
                link.connection = Optional.empty();
                connection.close(true);
            }
        } else if (!link.dialing) {
            dial(to, link);
        }
    }

    private void dial(MemberId to, Link link) {
        Optional<String> addr = addr(to);
        link.dialing = true;
        if (addr.isEmpty()) {
            failed(link);
            return;
        }
        manager.host.world.network.dial(manager.host, addr.get(), Protocol.RAFT,
                connection -> onConnected(to, link, connection), _ -> failed(link));
    }

    private void onConnected(MemberId to, Link link, Connection connection) {
        Optional<SimManager> peer =
                connection.listener.manager().filter(other -> other.member.equals(to));
        if (peer.isEmpty() || links.get(to) != link) {
            connection.close(true);
            failed(link);
            return;
        }
        link.dialing = false;
        link.connection = Optional.of(connection);
        link.unackedSinceMs = NEVER;
        link.retryMs = RETRY_MS;
        connection.onEndAtDialer = () -> {
            if (link.connection.equals(Optional.of(connection))) {
                link.connection = Optional.empty();
            }
        };
        SimRaftLinks accepting = peer.get().raftLinks;
        MemberId member = manager.member;
        accepting.announcedAddresses.put(member, manager.host.addr());
        accepting.manager.put(new ManagerInput.Linked(member, Since.RELEASE));
        manager.put(new ManagerInput.Linked(to, Since.RELEASE));
        connection.onEndAtListener = () -> accepting.put(new RaftInput.ConnectionClosed(member));
        sendQueued(to, link);
    }

    private void failed(Link link) {
        link.queue.clear();
        manager.host.later(link.retryMs * 1000, () -> link.dialing = false);
        link.retryMs = Math.min(2 * link.retryMs, RETRY_MAX_MS);
    }

    /// Delivers a message at the other end, which acknowledges it.
    private void deliver(Link link, Connection connection, byte[] bytes) {
        MemberId from = manager.member;
        connection.send(false, () -> link.unackedSinceMs = NEVER);
        connection.listener.manager().ifPresent(other ->
                other.raftLinks.put(new RaftInput.Received(from, SimNetwork.decoded(bytes))));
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
        return RaftLinks.address(member, announcedAddresses, _ -> manager.host.managerAddresses
                .stream().filter(stored -> stored.raftId() == member.number())
                .map(ManagerAddress::addr).findFirst());
    }

    /// Closes the connections to removed members.
    void onEvent(RaftEvent event) {
        if (event instanceof RaftEvent.ConfigurationChanged(long _, Configuration members)) {
            for (MemberId member : List.copyOf(links.keySet())) {
                if (!members.contains(member)) {
                    links.remove(member).connection.ifPresent(connection -> {
                        connection.onEndAtListener = () -> { };
                        connection.close(true);
                    });
                }
            }
        }
    }
}
