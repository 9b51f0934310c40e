package swarm.io.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import swarm.core.links.RaftLinkPolicy;
import swarm.core.links.RaftPeers;
import swarm.core.manager.ManagerInput;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.RaftInput;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Time;

/// A manager's links to the other members of raft. Each link is one-way: a member dials every other
/// member and sends its messages there, so two ends never wait for each other. The first frame has
/// the ids of sender and receiver and the cluster's id: a message for the member that had this
/// address before must not be taken by this one (F45 in test/FAULTS.md). The frame also has the
/// sender's address, so that a member which has not applied the sender's record yet can answer.
/// That address counts even if the link is meant for another member, because both may have moved.
///
/// The other end replies only with a byte at limited intervals, which acknowledges the messages, or
/// with a sentence that refuses them. It refuses a second process that sends as the same member,
/// because one of the two is a copy.
///
/// If a link closes without a goodbye, raft is notified and may ask whether the process behind it
/// has stopped. Only a refused connection proves that.
public final class RaftLinks implements AutoCloseable {
    /// The number of dials that find out whether a process has stopped, and the delay between them.
    private static final int DIALS_MAX = 5;
    private static final long AGAIN_MS = 10;

    /// The content of an acknowledgement.
    private static final byte[] ACK = {1};

    /// The sender of this manager's messages: its member id, cluster and address. `boot` is a
    /// random number that identifies the process.
    public record Self(MemberId member, String cluster, String addr, long boot) { }

    private final Self self;
    private final Supplier<Dialer> dialer;
    private final Function<MemberId, Optional<String>> addresses;
    private final Consumer<ManagerInput> manager;
    private final Consumer<String> log;
    /// The addresses that members have sent themselves.
    private final Map<MemberId, String> announced = new ConcurrentHashMap<>();
    /// The process that last sent messages as a member, by member.
    private final Map<MemberId, LastSender> lastSenders = new ConcurrentHashMap<>();
    /// The last reported refusal by another member.
    private String lastRefusal = "";
    /// The links by member. A link is closed when its member is removed from raft.
    private final Map<MemberId, RaftLink> links = new ConcurrentHashMap<>();
    /// Set once: no more links are opened in advance.
    private boolean closed;

    /// A process, its machine, and the time of its last message, in monotonic ms.
    private record LastSender(long boot, String host, long atMs) { }

    /// `manager` receives the members' messages, and may wait for room. `log` receives refusals.
    public RaftLinks(Self self, Supplier<Dialer> dialer,
            Function<MemberId, Optional<String>> addresses, Consumer<ManagerInput> manager,
            Consumer<String> log) {
        this.self = self;
        this.dialer = dialer;
        this.addresses = addresses;
        this.manager = manager;
        this.log = log;
    }

    /// Queues a message for a member. It may be lost; this call never waits.
    public void send(MemberId to, Message message) {
        link(to).offer(MessageCodec.encode(message));
    }

    private RaftLink link(MemberId to) {
        return links.computeIfAbsent(to, peer -> new RaftLink(peer, this));
    }

    /// Opens links to all members before they are needed, and closes the links to removed ones.
    /// Never waits, so that the manager's thread can apply the changes in their order.
    public synchronized void setMembers(Configuration members) {
        if (closed) {
            return;
        }
        RaftPeers peers = RaftPeers.of(self.member(), members, links.keySet());
        peers.open().forEach(this::link);
        for (MemberId member : peers.close()) {
            Thread.ofVirtual().name("raft-close-" + member).start(links.remove(member)::close);
        }
    }

    /// Finds out whether a process listens at a member's address. A process that is just stopping
    /// accepts a connection and drops it, so the dial is repeated. If the result stays unclear,
    /// because the network is interrupted, raft's own timeout decides.
    public void dialOnce(MemberId peer) {
        Thread.ofVirtual().name("raft-dial-" + peer).start(() -> {
            for (int dials = 0; dials < DIALS_MAX && !probe(peer); dials++) {
                Time.pause(AGAIN_MS);
            }
        });
    }

    private boolean probe(MemberId peer) {
        try (Link link = dial(peer, 0)) {
            link.goodbye();
        } catch (IOException ending) {
            return ending instanceof ConnectException;
        }
        return true;
    }

    /// Receives another member's messages until its link closes. A link that only checks whether
    /// this process runs sends a goodbye first.
    public void serve(Link link) throws IOException {
        byte[] frame = link.receive();
        if (frame.length == 0) {
            return;
        }
        RaftHello raftHello = RaftHello.of(frame);
        if (!raftHello.cluster().equals(self.cluster())) {
            throw new IOException("a raft link from " + link.remoteAddress()
                    + " is meant for another cluster");
        }
        MemberId from = new MemberId(raftHello.from());
        Optional<LastSender> other = Optional.ofNullable(lastSenders.get(from)).filter(lastSender ->
                lastSender.boot() != raftHello.boot()
                && Time.now() - lastSender.atMs() < timeouts().electionMs());
        if (other.isPresent()) {
            String why = "this manager's state is in use by another machine, at "
                    + other.get().host() + ", and this one has a copy of it: run "
                    + "`swarm leave --force` here, and let it join as a new node";
            link.send(why.getBytes(StandardCharsets.UTF_8));
            throw new IOException("raft member " + from + " speaks from "
                    + link.remoteAddress() + " too: " + why);
        }
        announced.put(from, raftHello.addr());
        if (raftHello.to() != self.member().number()) {
            link.send(("another manager than the expected one answers at " + self.addr())
                    .getBytes(StandardCharsets.UTF_8));
            throw new IOException("a raft link from " + link.remoteAddress()
                    + " is meant for another member");
        }
        manager.accept(new ManagerInput.Linked(from, link.release()));
        Optional.ofNullable(links.get(from)).ifPresent(own -> own.onCalled(raftHello.boot()));
        if (takeAll(link, from, raftHello.boot())) {
            tell(new RaftInput.ConnectionClosed(from));
        }
    }

    /// Receives on a platform thread. A message to a virtual one also wakes the threads that wait
    /// for its socket and that run it.
    private boolean takeAll(Link link, MemberId from, long boot) {
        FutureTask<Boolean> reading = new FutureTask<>(() -> take(link, from, boot));
        Time.awaitEnd(Thread.ofPlatform().name("raft-from-" + from).start(reading));
        return reading.resultNow();
    }

    /// Logs why another member refuses this one's messages, unless that was
    /// the last refusal logged.
    synchronized void refused(String why) {
        if (!why.equals(lastRefusal)) {
            lastRefusal = why;
            log.accept(why);
        }
    }

    /// The first frame of a link: the ids of both members, the process, the
    /// cluster and the address.
    private record RaftHello(long from, long to, long boot, String cluster, String addr) {
        static RaftHello of(byte[] frame) throws IOException {
            try {
                return RecordCodec.fromBytes(RaftHello.class, frame);
            } catch (JsonException e) {
                throw new IOException("the first frame of a raft link is invalid", e);
            }
        }
    }

    /// Receives the messages of a link. Returns whether it closed without a goodbye.
    private boolean take(Link link, MemberId from, long boot) {
        LastSender lastSender = new LastSender(boot, link.remoteAddress(), Time.now());
        try {
            long ackedAt = Time.now() - RaftLinkPolicy.ACK_MS;
            for (byte[] frame = link.receive(); frame.length > 0; frame = link.receive()) {
                if (Time.now() - ackedAt >= RaftLinkPolicy.ACK_MS) {
                    ackedAt = Time.now();
                    link.send(ACK);
                }
                lastSender = new LastSender(boot, lastSender.host(), Time.now());
                lastSenders.put(from, lastSender);
                Optional.ofNullable(links.get(from)).ifPresent(RaftLink::onReceived);
                tell(new RaftInput.Received(from, MessageCodec.decode(frame)));
            }
            return false;
        } catch (IOException | MessageCodec.MalformedMessageException ended) {
            return true;
        } finally {
            lastSenders.remove(from, lastSender);
        }
    }

    void tell(ManagerInput input) {
        manager.accept(input);
    }

    private void tell(RaftInput input) {
        manager.accept(new ManagerInput.ToRaft(input));
    }

    /// Opens a link to a member and sends the first frame, after this many dials that timed out.
    Link open(MemberId peer, int timeouts) throws IOException {
        Link link = dial(peer, timeouts);
        manager.accept(new ManagerInput.Linked(peer, link.release()));
        link.send(RecordCodec.toBytes(new RaftHello(self.member().number(), peer.number(),
                self.boot(), self.cluster(), self.addr()), JsonView.node(link.release())));
        return link;
    }

    private Link dial(MemberId peer, int timeouts) throws IOException {
        String addr = RaftPeers.address(peer, self.member(), self.addr(), announced, addresses)
                .orElseThrow(() ->
                        new IOException("the address of member " + peer + " is not known"));
        try {
            return dialer.get().after(timeouts).dial(addr, Protocol.RAFT, Dialer.CONNECT_MS);
        } catch (ConnectException refused) {
            tell(new RaftInput.ConnectionRefused(peer));
            throw refused;
        }
    }

    NodeTimeouts timeouts() {
        return dialer.get().timeouts();
    }

    @Override public synchronized void close() {
        closed = true;
        links.values().forEach(RaftLink::close);
    }
}
