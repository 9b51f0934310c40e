package bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import swarm.ca.Identity;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.core.manager.ManagerInput;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftConfig;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.roles.SavedEpoch;
import swarm.io.disk.FileDisk;
import swarm.io.disk.Seal;
import swarm.io.disk.Wal;
import swarm.io.transport.RaftLinks;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.LinkServer;

/// One of three members that keep our log: `Raft`, `Wal` and links as in a manager, but no store.
/// The loop is that of a manager: all waiting inputs are processed in one round, with one sync.
final class RaftCommits implements Load.Log {
    /// Long timeouts, so that there is no election on a busy machine. That
    /// would be another benchmark.
    private static final RaftConfig CONFIG = new RaftConfig(
            new RaftConfig.Timing(100, 60_000, 120_000, 60_000, 400), RaftConfig.Limits.STANDARD,
            false);
    /// The number of entries after which the log is truncated, as after a snapshot.
    private static final long SNAPSHOT_INTERVAL = 50_000;
    private static final String CLUSTER = "c1";
    private static final List<MemberId> ALL =
            List.of(new MemberId(1), new MemberId(2), new MemberId(3));

    private final MemberId self;
    private final Wal wal;
    private final Raft raft;
    private final BlockingQueue<RaftInput> waiting = new LinkedBlockingQueue<>();
    private final CountDownLatch leading = new CountDownLatch(1);
    /// The callbacks of the uncommitted commands in the log, in log order.
    private final Deque<Runnable> uncommitted = new ArrayDeque<>();
    /// The callbacks of commands that are not in the log yet, by token.
    private final Map<Long, Runnable> proposed = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    /// The index up to which entries were dropped.
    private long lastSnapshot = 1;
    private int port;
    private Starter starter = _ -> { };
    private BiConsumer<MemberId, Message> links = (_, _) -> { };

    /// Opens the links, once the ports of all members are known.
    private interface Starter {
        void start(Map<MemberId, Integer> others) throws IOException;
    }

    private RaftCommits(int number, Path dir) throws IOException {
        self = ALL.get(number - 1);
        SecureRandom random = new SecureRandom();
        Entry first = new Entry(1, 1, Entry.Kind.CONFIGURATION,
                new Configuration(ALL, List.of()).encode());
        HardState state = new HardState(1, Optional.empty());
        wal = Wal.create(new FileDisk(dir), new Seal(new byte[Seal.KEY_BYTES], random),
                Wal.SEGMENT_BYTES);
        wal.saveHardState(state);
        wal.append(List.of(first));
        wal.sync();
        raft = new Raft(CONFIG, self, new RecoveredState(state, SnapshotMeta.NONE, List.of(first)),
                new SplittableRandom(number), now());
    }

    static RaftCommits overTcp(int number, Path dir, ServerSocket listener) throws IOException {
        RaftCommits member = new RaftCommits(number, dir);
        PlainLinks links = new PlainLinks(member.self);
        member.port = listener.getLocalPort();
        member.starter = others -> links.start(others, listener, member.waiting::add);
        member.links = links::send;
        return member;
    }

    /// A member whose certificate is signed by the root in the common directory.
    static RaftCommits overTls(int number, Path dir) throws Exception {
        RaftCommits member = new RaftCommits(number, dir);
        RootCa root = RootCa.fromPem(Files.readString(dir.resolveSibling("root.crt")),
                Files.readString(dir.resolveSibling("root.key")));
        SecureRandom random = new SecureRandom();
        SigningKey key = SigningKey.generate(random);
        Identity identity = new Identity(key, List.of(root.sign(SigningRequest.make(key, random),
                new NodeSubject("m" + number, NodeSubject.Role.MANAGER, CLUSTER),
                Duration.ofDays(90),
                Instant.now(), random)));
        Tls tls = Tls.of(identity, root.certificate(), InstantSource.system(), random);
        HandshakeConfig config =
                new HandshakeConfig(() -> tls, new EpochTracker(SavedEpoch.NONE, _ -> { }));
        Map<MemberId, String> addresses = new TreeMap<>();
        RaftLinks links = new RaftLinks(new RaftLinks.Self(member.self, CLUSTER, "", number),
                () -> new Dialer(config), id -> Optional.ofNullable(addresses.get(id)),
                input -> {
                    if (input instanceof ManagerInput.ToRaft(RaftInput told)) {
                        member.waiting.add(told);
                    }
                },
                problem -> { });
        member.port = LinkServer.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                config, (_, _) -> Optional.empty(), links::serve, _ -> { }).port();
        member.starter = others -> {
            others.forEach((id, port) -> addresses.put(id, "127.0.0.1:" + port));
            links.setMembers(new Configuration(ALL, List.of()));
        };
        member.links = links::send;
        return member;
    }

    int port() {
        return port;
    }

    void start(List<Integer> ports) throws IOException {
        Map<MemberId, Integer> others = new TreeMap<>();
        ALL.stream().filter(id -> !id.equals(self))
                .forEach(id -> others.put(id, ports.get((int) id.number() - 1)));
        starter.start(others);
        CommitNode.thread(this::loop);
    }

    /// Starts elections until one is won, because the other members may not listen yet.
    void awaitLeading() throws Exception {
        do {
            waiting.add(new RaftInput.Campaign());
        } while (!leading.await(1, TimeUnit.SECONDS));
    }

    @Override public void propose(byte[] command, Runnable committed) {
        long token = tokens.incrementAndGet();
        proposed.put(token, committed);
        waiting.add(new RaftInput.Propose(token, command));
    }

    private void loop() throws Exception {
        boolean untended = true;
        while (true) {
            round(takeInputs(untended));
            if (raft.hasCommittedInTerm()) {
                leading.countDown();
            }
            untended = wal.maintain();
        }
    }

    private List<RaftInput> takeInputs(boolean untended) throws InterruptedException {
        List<RaftInput> inputs = new ArrayList<>();
        long ms = untended ? 0 : raft.deadline() - now();
        Optional.ofNullable(waiting.poll(ms, TimeUnit.MILLISECONDS)).ifPresent(inputs::add);
        waiting.drainTo(inputs);
        return inputs;
    }

    private void round(List<RaftInput> inputs) throws IOException {
        List<RaftOutput> visible = new ArrayList<>();
        long now = now();
        for (RaftInput input : inputs) {
            write(raft.step(now, input), visible);
        }
        if (raft.deadline() <= now) {
            write(raft.step(now, new RaftInput.Tick()), visible);
        }
        compact(now, visible);
        while (wal.dirty()) {
            write(raft.step(now, new RaftInput.Replicate()), visible);
            wal.sync();
            write(raft.step(now, new RaftInput.Persisted(raft.lastIndex(), raft.lastTerm())),
                    visible);
        }
        visible.forEach(this::perform);
    }

    /// Drops the entries that all members have, as if they were in a snapshot.
    private void compact(long now, List<RaftOutput> visible) throws IOException {
        if (raft.commitIndex() < lastSnapshot + SNAPSHOT_INTERVAL) {
            return;
        }
        lastSnapshot = raft.peers().stream().mapToLong(Raft.Peer::match)
                .reduce(raft.commitIndex(), Math::min);
        write(raft.step(now, new RaftInput.SnapshotTaken(raft.snapshotMetaAt(lastSnapshot), 500)),
                visible);
    }

    private void write(List<RaftOutput> outputs, List<RaftOutput> visible) throws IOException {
        for (RaftOutput output : outputs) {
            if (output instanceof RaftOutput.Write write) {
                write(write);
            } else if (output instanceof RaftOutput.Send(_, Message.Append _)) {
                perform(output);
            } else {
                visible.add(output);
            }
        }
    }

    private void write(RaftOutput.Write write) throws IOException {
        switch (write) {
            case RaftOutput.SaveHardState save -> wal.saveHardState(save.state());
            case RaftOutput.TruncateFrom truncate -> wal.truncateFrom(truncate.index());
            case RaftOutput.Append append -> wal.append(append.entries());
            case RaftOutput.ResetLog reset -> wal.resetTo(reset.nextIndex());
            case RaftOutput.DropBefore drop -> wal.dropBefore(drop.index());
        }
    }

    private void perform(RaftOutput output) {
        switch (output) {
            case RaftOutput.Send send -> links.accept(send.to(), send.message());
            case RaftOutput.Accepted a -> uncommitted.add(proposed.remove(a.token()));
            case RaftOutput.Committed committed -> committed.entries().stream()
                    .filter(entry -> entry.kind() == Entry.Kind.COMMAND && raft.isLeader())
                    .forEach(_ -> uncommitted.remove().run());
            case RaftOutput.Event _, RaftOutput.ProbeConnection _ -> { }
            case RaftOutput.Write _, RaftOutput.SendSnapshotChunk _,
                    RaftOutput.StoreSnapshotChunk _, RaftOutput.InstallSnapshot _,
                    RaftOutput.ReadReady _, RaftOutput.Transferred _, RaftOutput.Refused _ ->
                throw new IllegalStateException("not in this benchmark: " + output);
        }
    }

    private static long now() {
        return System.nanoTime() / 1_000_000;
    }
}
