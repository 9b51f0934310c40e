package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.NodeAdmission;
import swarm.core.api.Route;
import swarm.core.api.WriteOperation;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.json.Since;
import swarm.runtime.NodeTimeouts;

/// Several managers in one thread, with a network that takes a millisecond and a clock that jumps
/// to the next event. The first manager creates the swarm; the others join it.
final class TestManagers {
    static final long REQUEST_MS = NodeTimeouts.SHORTEST.requestMs();

    /// In simulated time; long enough for ten elections.
    private static final long PATIENCE_MS = 60_000;
    static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    final List<TestManager> managers = new ArrayList<>();
    /// Managers that are disconnected: all messages from and to them are lost.
    final List<TestManager> disconnected = new ArrayList<>();
    /// Selects further messages that are lost.
    Predicate<Message> lost = _ -> false;
    /// Whether new machines report received snapshots as damaged.
    boolean damagesSnapshots;
    long now = 1_000;
    private final Deque<Packet> inFlight = new ArrayDeque<>();
    private long lastToken;
    private long lastMember = SingleManager.MEMBER.number();

    private record Packet(long dueMs, TestManager from, MemberId to, Message message) { }

    /// Creates a swarm with one manager and adds managers until `count` of them vote.
    TestManagers(int count, long snapshotInterval) {
        List<Entry> log =
                new ArrayList<>(RecoveredState.firstServer(SingleManager.MEMBER).entries());
        log.add(new Entry(2, 1, Entry.Kind.COMMAND,
                SingleManager.firstCommand(snapshotInterval).toBytes()));
        add(SingleManager.NODE, SingleManager.MEMBER,
                new RecoveredState(new HardState(1, Optional.empty()),
                        SnapshotMeta.NONE, log));
        until(() -> isLeader(managers.getFirst()), "the founder leads");
        for (int i = 2; i <= count; i++) {
            join("node" + i, "10.0.0." + i + ":2377");
            until(this::isSettled, "manager " + i + " votes");
        }
    }

    private TestManager add(NodeId node, MemberId member, RecoveredState disk) {
        TestManager[] self = new TestManager[1];
        self[0] = new TestManager(node, member, disk, now, (to, message) ->
                inFlight.addLast(new Packet(now + 1, self[0], to, message)));
        self[0].damagesSnapshots = damagesSnapshots;
        for (TestManager other : managers) {
            other.mailbox.add(new ManagerInput.Linked(member, Since.RELEASE));
            self[0].mailbox.add(new ManagerInput.Linked(other.member, Since.RELEASE));
        }
        managers.add(self[0]);
        return self[0];
    }

    /// Adds a machine with an empty disk as a manager.
    TestManager join(String node, String addr) {
        lastMember++;
        NodeId id = new NodeId(node);
        long token = write(leader(), "join" + lastMember, NodeAdmission.joinRaft(Optional.of("m"),
                new NodeAdmission.Requester(id, now), new Node.Manager(lastMember, addr),
                Node.Availability.ACTIVE));
        TestManager leader = leader();
        TestManager joined = add(id, new MemberId(lastMember),
                new RecoveredState(HardState.START, SnapshotMeta.NONE, List.of()));
        until(() -> leader.status(token) == 200, "the seat is taken");
        return joined;
    }

    void useDefaultHeartbeat() {
        long version = leader().machine.committed().cluster().orElseThrow().version().index();
        ApiRequest request = ApiRequest.of("POST", "/swarm/update?version=" + version,
                new TreeMap<>())
                .with("{\"Dispatcher\":{\"HeartbeatPeriod\":4000000000}}".getBytes());
        write(leader(), "heartbeat", ((Route.Write) ApiRouter.route(request)).operation());
        until(() -> follower().machine.timeouts().equals(NodeTimeouts.STANDARD), "it is in force");
    }

    /// Restarts a manager whose daemon was killed.
    TestManager restart(TestManager killed) {
        managers.remove(killed);
        return add(killed.node, killed.member, killed.recover());
    }

    /// Returns the write with which a node leaves the swarm.
    WriteOperation leave(TestManager manager) {
        return NodeAdmission.leave(new NodeAdmission.Requester(manager.node, now));
    }

    TestManager manager(int number) {
        return managers.get(number - 1);
    }

    static boolean isLeader(TestManager manager) {
        return manager.machine.isLeading();
    }

    /// Returns the manager that leads and is not disconnected.
    TestManager leader() {
        until(() -> findLeader().isPresent(), "someone leads");
        return findLeader().orElseThrow();
    }

    private Optional<TestManager> findLeader() {
        return managers.stream()
                .filter(manager -> isLeader(manager) && !disconnected.contains(manager))
                .findFirst();
    }

    TestManager follower() {
        TestManager leader = leader();
        return managers.stream().filter(manager -> !manager.equals(leader)).findFirst()
                .orElseThrow();
    }

    /// Whether exactly the managers in the leader's node records vote, and all of
    /// them have the whole log.
    boolean isSettled() {
        TestManager leader = leader();
        List<MemberId> joined = leader.machine.committed().nodes().stream()
                .flatMap(node -> node.manager().stream())
                .map(manager -> new MemberId(manager.raftId())).sorted().toList();
        return managers.stream().filter(host -> joined.contains(host.member)).allMatch(host ->
                host.machine.configuration().voters().equals(joined)
                && host.machine.configuration().learners().isEmpty()
                && host.machine.committed().index() == leader.machine.committed().index());
    }

    long write(TestManager manager, String requestId, WriteOperation operation) {
        lastToken++;
        manager.mailbox.add(new ManagerInput.Write(lastToken, requestId, operation,
                now + REQUEST_MS));
        return lastToken;
    }

    long read(TestManager manager) {
        lastToken++;
        manager.mailbox.add(new ManagerInput.Read(lastToken, now + REQUEST_MS));
        return lastToken;
    }

    long staleRead(TestManager manager) {
        lastToken++;
        manager.mailbox.add(new ManagerInput.StaleRead(lastToken));
        return lastToken;
    }

    long transferLeadership(TestManager manager) {
        lastToken++;
        manager.mailbox.add(new ManagerInput.TransferLeadership(lastToken));
        return lastToken;
    }

    /// Advances the time until the condition is true.
    void until(BooleanSupplier condition, String what) {
        long end = now + PATIENCE_MS;
        while (!condition.getAsBoolean()) {
            assertTrue(now < end, "not in " + PATIENCE_MS + " ms: " + what);
            run(1);
        }
    }

    void run(long ms) {
        long end = now + ms;
        while (now <= end) {
            deliverAndRun();
            now++;
        }
        now = end;
    }

    private void deliverAndRun() {
        while (!inFlight.isEmpty() && inFlight.peekFirst().dueMs() <= now) {
            deliver(inFlight.removeFirst());
        }
        for (TestManager manager : List.copyOf(managers)) {
            for (int rounds = 0; manager.isDue(now); rounds++) {
                assertTrue(rounds < 1_000, "a manager always has something to do");
                manager.runRound(now, BEGIN.plusMillis(now));
            }
        }
    }

    private void deliver(Packet packet) {
        boolean delivered = !disconnected.contains(packet.from) && !lost.test(packet.message);
        managers.stream()
                .filter(manager -> manager.member.equals(packet.to)
                && !disconnected.contains(manager))
                .filter(_ -> delivered)
                .forEach(manager -> manager.mailbox.add(new ManagerInput.ToRaft(
                        new RaftInput.Received(packet.from.member, packet.message))));
    }
}
