package e2e.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.FaultProxy;
import e2e.Lab;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.ca.Tls;
import swarm.core.manager.ManagerInput;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftInput;
import swarm.io.transport.RaftLinks;
import swarm.io.wire.TestServer;
import swarm.runtime.Time;

/// Two raft members over real connections, with a faulty network between them. A message that is
/// sent repeatedly arrives in the end; on one link messages arrive unchanged and in order.
class RaftLinksTest {
    private static final String CLUSTER = "c1";

    private final LinkFixture fixture = new LinkFixture();
    private final Tls tls = fixture.tls(LinkFixture.MANAGER);
    private final Map<MemberId, String> addresses = new ConcurrentHashMap<>();
    private long lastBoot;
    private Member one;
    private Member two;
    private FaultProxy between;

    /// A member, its received messages and its link server.
    private final class Member implements AutoCloseable {
        final MemberId id;
        final List<RaftInput> inputs = new CopyOnWriteArrayList<>();
        final List<String> events = new CopyOnWriteArrayList<>();
        /// Whether any message was received by a virtual thread.
        volatile boolean readsOnVirtualThread;
        /// How long the member takes for a message.
        volatile long delayMs;
        final RaftLinks links;
        final TestServer server;

        Member(long number, Map<MemberId, String> addresses) throws IOException {
            id = new MemberId(number);
            server = fixture.server(link -> links().serve(link));
            links = new RaftLinks(
                    new RaftLinks.Self(id, CLUSTER, LinkFixture.addr(server), ++lastBoot),
                    () -> LinkFixture.dialer(tls),
                    member -> Optional.ofNullable(addresses.get(member)), this::put, events::add);
        }

        private RaftLinks links() {
            return links;
        }

        private void put(ManagerInput input) {
            if (input instanceof ManagerInput.ToRaft(RaftInput told)) {
                readsOnVirtualThread |= told instanceof RaftInput.Received
                        && Thread.currentThread().isVirtual();
                inputs.add(told);
                Time.pause(delayMs);
            }
        }

        /// The rounds of the heartbeats that came from a member, in order.
        List<Long> rounds(Member from) {
            return inputs.stream().filter(input -> input instanceof RaftInput.Received(
                    MemberId sender, Message _) && sender.equals(from.id))
                    .map(input -> ((Message.Heartbeat) ((RaftInput.Received) input).message())
                            .round()).toList();
        }

        @Override public void close() {
            links.close();
        }
    }

    @BeforeEach
    void meet() throws IOException {
        one = fixture.opened(new Member(1, addresses));
        two = fixture.opened(new Member(2, new ConcurrentHashMap<>()));
        between = fixture.proxy(two.server);
        addresses.put(two.id, between.addr());
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void unknownMemberIsAnsweredAtTheAddressItSent() throws IOException {
        awaitHeard(one, two, 1);
        awaitHeard(two, one, 1);
    }

    /// Each member has the stored address of the next one.
    @Test
    void membersWithExchangedAddressesFindEachOther() throws IOException {
        List<Member> all = List.of(one, fixture.opened(new Member(3, addresses)),
                fixture.opened(new Member(4, addresses)));
        for (int at = 0; at < all.size(); at++) {
            addresses.put(all.get((at + 1) % all.size()).id, LinkFixture.addr(all.get(at).server));
        }
        all.forEach(member -> member.links.setMembers(
                new Configuration(all.stream().map(each -> each.id).toList(), List.of())));
        for (int at = 0; at < all.size(); at++) {
            awaitHeard(all.get(at), all.get((at + 1) % all.size()), 1);
            awaitHeard(all.get((at + 1) % all.size()), all.get(at), 1);
        }
    }

    /// The manager's own thread changes the members, so that two changes keep their order.
    @Test
    void changeOfMembersDoesNotWaitForALinkThatHangs() throws IOException {
        between.flow(FaultProxy.Flow.STALLED);
        Configuration both = new Configuration(List.of(one.id, two.id), List.of());
        one.links.setMembers(both);
        Lab.await("the link hangs in its handshake", () -> between.connections() > 0);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long self = Thread.currentThread().threadId();
        long waits = threads.getThreadInfo(self).getWaitedCount();
        one.links.setMembers(new Configuration(List.of(one.id), List.of()));
        one.links.setMembers(both);
        assertEquals(waits, threads.getThreadInfo(self).getWaitedCount());
        Lab.await("the last change counts", () -> between.connections() > 1);
    }

    @Test
    void messagesAreReadByPlatformThreads() throws IOException {
        awaitHeard(one, two, 1);
        assertFalse(two.readsOnVirtualThread);
    }

    @Test
    void messagesMayArriveByteByByte() throws IOException {
        between.flow(FaultProxy.Flow.ONE_BYTE_AT_A_TIME);
        awaitHeard(one, two, 20);
        List<Long> rounds = two.rounds(one);
        assertEquals(rounds.stream().sorted().distinct().toList(), rounds);
    }

    @Test
    void stalledLinkIsReplaced() throws IOException {
        awaitHeard(one, two, 1);
        between.flow(FaultProxy.Direction.TO_PORT, FaultProxy.Flow.STALLED);
        long spoken = speakUntilClosed();
        between.flow(FaultProxy.Flow.WHOLE);
        awaitHeard(one, two, spoken + 1);
    }

    /// The member acknowledges more rarely than a new link allows.
    @Test
    void linkToASlowMemberStaysInTheEnd() throws IOException {
        two.delayMs = 2_200;
        long[] last = {0, Time.now()};
        try {
            Lab.await("one link outlasts two acknowledgements", () -> {
                send(one, two);
                if (between.connections() != last[0]) {
                    last[0] = between.connections();
                    last[1] = Time.now();
                }
                return last[0] > 0 && Time.now() - last[1] > 2 * two.delayMs;
            });
        } finally {
            two.delayMs = 0;
        }
    }

    @Test
    void resetLinkIsReportedToRaftAndReplaced() throws IOException {
        awaitHeard(one, two, 1);
        between.reset();
        Lab.await("raft is told",
                () -> two.inputs.contains(new RaftInput.ConnectionClosed(one.id)));
        awaitHeard(one, two, 1_000);
    }

    @Test
    void halfOpenLinkIsReplaced() throws IOException {
        awaitHeard(one, two, 1);
        between.halfOpen();
        long spoken = speakUntilClosed();
        between.flow(FaultProxy.Flow.WHOLE);
        awaitHeard(one, two, spoken + 1);
    }

    @Test
    void deadProcessRefusesTheConnectionProbe() throws IOException {
        awaitHeard(one, two, 1);
        addresses.put(two.id, "127.0.0.1:" + Lab.freePort());
        one.links.dialOnce(two.id);
        Lab.await("raft is told",
                () -> one.inputs.contains(new RaftInput.ConnectionRefused(two.id)));
    }

    /// The kernel closes the sockets of a killed process one after the other, in any order.
    @Test
    void processThatEndsDuringADialIsDetected() throws IOException {
        awaitHeard(one, two, 1);
        ServerSocket ending = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        addresses.put(two.id, "127.0.0.1:" + ending.getLocalPort());
        one.links.dialOnce(two.id);
        try (Socket taken = ending.accept()) {
            ending.close();
            assertTrue(taken.isConnected());
        }
        Lab.await("raft is told",
                () -> one.inputs.contains(new RaftInput.ConnectionRefused(two.id)));
    }

    @Test
    void copyOfAMemberIsRefusedWithTheAddressOfTheOriginal() throws IOException {
        Member copy = fixture.opened(new Member(1, addresses));
        awaitHeard(one, two, 1);
        Lab.await("the copy is refused", () -> {
            send(one, two);
            copy.links.send(two.id, new Message.Heartbeat(9, 9, 9));
            return !copy.events.isEmpty();
        });
        assertEquals(List.of("this manager's state is in use by another machine, at 127.0.0.1, and "
                + "this one has a copy of it: run `swarm leave --force` here, and "
                + "let it join as a new node"), copy.events);
        assertEquals(List.of(), one.events);
        assertEquals(false, two.inputs.contains(new RaftInput.Received(one.id,
                new Message.Heartbeat(9, 9, 9))));
        one.close();
        Lab.await("a process that comes after it is heard", () -> {
            copy.links.send(two.id, new Message.Heartbeat(9, 9, 9));
            return two.inputs.contains(new RaftInput.Received(one.id,
                    new Message.Heartbeat(9, 9, 9)));
        });
    }

    private long lastRound;

    /// Sends heartbeats until one of at least this round has arrived.
    private void awaitHeard(Member from, Member to, long round) throws IOException {
        lastRound = Math.max(lastRound, round - 1);
        Lab.await(to.id + " hears round " + round + " of " + from.id, () -> {
            send(from, to);
            return to.rounds(from).stream().anyMatch(heard -> heard >= round);
        });
    }

    private void send(Member from, Member to) {
        lastRound++;
        from.links.send(to.id, new Message.Heartbeat(1, lastRound, 0));
    }

    /// Sends heartbeats into a dead link until another is dialled; returns the
    /// last round that was sent.
    private long speakUntilClosed() throws IOException {
        long[] connected = {between.connections()};
        Lab.await("another link is dialled", () -> {
            send(one, two);
            return between.connections() > connected[0];
        });
        return lastRound;
    }
}
