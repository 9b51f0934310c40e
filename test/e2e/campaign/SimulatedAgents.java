package e2e.campaign;

import e2e.Lab;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import sim.SimEngine;
import swarm.ca.Certificate;
import swarm.ca.Identity;
import swarm.ca.JoinToken;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.Creator;
import swarm.core.agent.SavedTasks;
import swarm.core.model.DataPath;
import swarm.core.model.Ids;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.roles.SavedEpoch;
import swarm.core.routes.PortNumbers;
import swarm.core.routes.RouteOutput;
import swarm.io.transport.ManagerLink;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.FrameChannel;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.runtime.Time;

/// Many nodes in one process: real agents with simulated engines. They join real managers with the
/// worker token and are connected to them over TLS, each with a key of its own.
///
/// Hundreds of hosts would have hundreds of processors. So all members receive the tables of their
/// networks, but some may drop them. The leader sends the same.
public final class SimulatedAgents implements AutoCloseable {
    /// The number of concurrent joins.
    private static final int JOINS = 8;
    /// The agents take turns. All at once would starve the few threads that carry all links.
    private static final Semaphore TURNS =
            new Semaphore(Runtime.getRuntime().availableProcessors(), true);
    private static final long TURN_MS = 5;
    private static final long LATE_MS = 1_000;
    private static final int TRIES_MAX = 20;
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;
    private static final long IDLE_MS = 60_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<Member> members = new ArrayList<>();
    private final Thread clock = Thread.ofPlatform().daemon().unstarted(this::runTimers);
    /// The last error of any member that failed to open a link; "" for none.
    private static volatile String lastError = "";

    /// Joins this many nodes, and returns when all have had a session. One in `tablesEvery` keeps
    /// the tables of its networks.
    public static SimulatedAgents join(int count, int tablesEvery, String manager, String token)
            throws InterruptedException, ExecutionException {
        SimulatedAgents agents = new SimulatedAgents();
        try (ExecutorService joins = Executors.newFixedThreadPool(JOINS)) {
            List<Future<Member>> coming = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String address = "10.78." + i / 250 + "." + (1 + i % 250);
                boolean tables = i % tablesEvery == 0;
                coming.add(joins.submit(() -> joined(manager, token).start(address, tables)));
            }
            for (Future<Member> each : coming) {
                agents.members.add(each.get());
            }
        }
        agents.clock.start();
        return agents;
    }

    /// A member may wait many seconds for its turn. A host would send its heartbeat meanwhile.
    private void runTimers() {
        while (!Thread.currentThread().isInterrupted()) {
            members.forEach(Member::runLateTimer);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LATE_MS));
        }
    }

    /// Joins one node. Tries again if the manager is too busy for a handshake, as a daemon does.
    private static Member joined(String manager, String token) throws Exception {
        for (int tries = 1; true; tries++) {
            try {
                return member(manager, token);
            } catch (IOException busy) {
                if (tries == TRIES_MAX) {
                    throw busy;
                }
            }
        }
    }

    private static Member member(String manager, String token)
            throws IOException, MalformedException, JsonException {
        SigningKey key = SigningKey.generate(RANDOM);
        Json.Obj question = Json.obj().with("Token", token)
                .with("Request", SigningRequest.make(key, RANDOM).pem())
                .with("Availability", "active")
                .with("AskedMs", Json.Num.of(System.currentTimeMillis()));
        Tls joiningTls = Tls.joining(JoinToken.parse(token), InstantSource.system(), RANDOM);
        EpochTracker epochs = new EpochTracker(SavedEpoch.NONE, _ -> { });
        Dialer dialer = new Dialer(new HandshakeConfig(() -> joiningTls, epochs));
        try (Link link = dialer.dial(manager, Protocol.JOIN, PATIENCE_MS)) {
            link.send(Json.obj().with("Join", question).text().getBytes(StandardCharsets.UTF_8));
            Json.Obj joined = Json.parse(link.receive(PATIENCE_MS)).asObj().obj("Joined");
            Identity identity = new Identity(key,
                    Certificate.listFromPem(joined.str("Certificate")));
            Certificate root = Certificate.listFromPem(joined.str("Root")).getFirst();
            Tls tls = Tls.of(identity, root, InstantSource.system(), RANDOM);
            return new Member(identity.node()
                    .nodeId(), new Dialer(new HandshakeConfig(() -> tls, epochs)), joined);
        }
    }

    /// Stops the first members and closes their links, as if their network had failed.
    public void cut(int count) {
        members.subList(0, count).forEach(Member::stop);
    }

    /// Lets the members continue that were cut off.
    public void heal() {
        members.stream().filter(member -> !member.thread.isAlive()).forEach(Member::resume);
    }

    /// The names of the containers that run on members that are not cut off.
    public Set<String> running() {
        Set<String> names = new HashSet<>();
        members.stream().filter(member -> member.thread.isAlive())
                .forEach(member -> names.addAll(member.running()));
        return names;
    }

    /// Ends the container with this name, as a crash would.
    public void kill(String container) {
        members.forEach(member -> member.kill(container));
    }

    /// The mean processor time of the members that keep tables, since they were last cut off.
    public double processorMs() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return members.stream().filter(member -> member.keepsTables).mapToLong(member ->
                threads.getThreadCpuTime(member.thread.threadId())).average().orElse(0) / 1e6;
    }

    /// The number of members whose session was granted after a moment of System.nanoTime.
    public long inSessionSince(long ns) {
        return sessionTimes().filter(since -> since - ns > 0).count();
    }

    /// The number of members that have all their standby links.
    long withStandbyLinks() {
        return members.stream()
                .filter(member -> member.standbyOpen.size() >= member.managers.size() - 1)
                .count();
    }

    /// The times at which the members got their sessions, in ascending order.
    LongStream sessionTimes() {
        return members.stream().mapToLong(member -> member.sessionSince)
                .filter(since -> since != 0).sorted();
    }

    @Override public String toString() {
        return sessionTimes().count() + " of " + members.size() + " in sessions, last trouble: "
                + lastError;
    }

    public List<String> ids() {
        return members.stream().map(member -> member.id).toList();
    }

    @Override public void close() {
        clock.interrupt();
        Time.awaitEnd(clock);
        members.forEach(Member::stop);
    }

    /// One node. Its lock guards the agent and the engine.
    private static final class Member {
        private final String id;
        private final SimEngine engine = new SimEngine(new SplittableRandom());
        private final Agent agent;
        private final ManagerLink.Context around;
        private final BlockingDeque<AgentInput> inputs = new LinkedBlockingDeque<>();
        /// The standby links of a member without tables, by address.
        private final Map<String, Link> standby = new ConcurrentHashMap<>();
        /// The addresses to which `link` has reported an open standby link.
        private final Set<String> standbyOpen = ConcurrentHashMap.newKeySet();
        /// Both are replaced when the member continues after a cut.
        private volatile ManagerLink link;
        private volatile Thread thread;
        /// The addresses of the managers, from the last message of a manager; set by the agent.
        private volatile List<String> managers;
        /// The start of the current session, by System.nanoTime; 0 without a session.
        private volatile long sessionSince;
        private volatile boolean keepsTables;
        /// While this is set, only the holder of the lock takes inputs.
        private volatile boolean waitsForTurn;

        Member(String id, Dialer dialer, Json.Obj joined) {
            this.id = id;
            managers = joined.arr("Managers").stream().map(each -> each.asObj().str("Addr"))
                    .toList();
            agent = new Agent(new AgentConfig(new NodeId(id), joined.str("Cluster"),
                    new Creator("", "sim"), "", "", false, TlsInfo.NONE),
                    SavedTasks.NONE, PortNumbers.Saved.NONE,
                    RANDOM, now());
            around = new ManagerLink.Context(Ids.random(RANDOM), () -> managers,
                    () -> dialer, this::dialUnlessFull, this::receive,
                    problem -> lastError = problem.getMessage());
        }

        private Optional<FrameChannel> dialUnlessFull(String addr) {
            try {
                Optional<Link> ready = Optional.ofNullable(standby.remove(addr))
                        .filter(Link::isOpen);
                return keepsTables ? Optional.empty() : Optional.of(
                        new WithoutNetworks(ready.isPresent() ? ready.get() : dial(addr)));
            } catch (IOException leftToTheLink) {
                return Optional.empty();
            }
        }

        private Link dial(String addr) throws IOException {
            return around.dialer().get().dial(addr, Protocol.AGENT, PATIENCE_MS);
        }

        private void openStandby(String addr) {
            try {
                if (!standby.containsKey(addr)) {
                    Optional.ofNullable(standby.put(addr, dial(addr))).ifPresent(Link::close);
                }
            } catch (IOException unreachable) {
                lastError = unreachable.getMessage();
            }
        }

        /// The links of all members share a few carrier threads, which are not time-sliced. So a
        /// reader yields, or its backlog would hold up the heartbeats of other members. The
        /// answer to a heartbeat does not wait for work that a host of its own would have done.
        private void receive(AgentInput input) {
            if (input instanceof AgentInput.StandbyDialed dial && dial.open()) {
                standbyOpen.add(dial.addr());
            }
            if (input instanceof AgentInput.FromManager(AgentMessage.HeartbeatAck _)) {
                inputs.addFirst(input);
            } else {
                inputs.add(input);
            }
            Thread.yield();
        }

        /// Runs the member until it has a session, so that the number of
        /// concurrent joins is limited.
        Member start(String address, boolean tables) throws IOException {
            keepsTables = tables;
            inputs.add(new AgentInput.DataPathRead(
                    new DataPath(address, true, List.of(address), 1_500, true)));
            resume();
            Lab.await("a node that joined has a session", () -> sessionSince != 0);
            return this;
        }

        void resume() {
            waitsForTurn = false;
            link = new ManagerLink(around);
            inputs.add(sessionSince == 0 ? new AgentInput.Tick() : new AgentInput.LinkDown("cut"));
            thread = Thread.ofPlatform().name("agent-" + id).daemon().start(this::run);
        }

        void stop() {
            thread.interrupt();
            Time.awaitEnd(thread);
            link.close();
            standby.values().forEach(Link::close);
            standby.clear();
        }

        synchronized List<String> running() {
            return engine.running("");
        }

        synchronized void kill(String container) {
            if (engine.find(container).isPresent()) {
                engine.kill(container);
                inputs.add(new AgentInput.Tick());
            }
        }

        private static long now() {
            return System.nanoTime() / 1_000_000;
        }

        private void run() {
            try {
                while (true) {
                    Optional<AgentInput> first =
                            Optional.ofNullable(inputs.poll(idleMs(), TimeUnit.MILLISECONDS));
                    first.ifPresent(inputs::addFirst);
                    waitsForTurn = true;
                    TURNS.acquire();
                    try {
                        work();
                    } finally {
                        TURNS.release();
                    }
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }

        private synchronized long idleMs() {
            return Math.clamp(Math.min(agent.deadline(), engine.next()) - now(), 0, IDLE_MS);
        }

        synchronized void runLateTimer() {
            if (thread.isAlive() && agent.deadline() <= now() - LATE_MS && waitsForTurn) {
                Optional.ofNullable(inputs.poll()).ifPresent(this::step);
                step(new AgentInput.Tick());
            }
        }

        private synchronized void work() {
            long endMs = now() + TURN_MS;
            waitsForTurn = false;
            while (!inputs.isEmpty() && now() < endMs) {
                step(inputs.remove());
            }
            engine.run(now()).forEach(this::step);
            engine.calls().clear();
            if (agent.deadline() <= now()) {
                step(new AgentInput.Tick());
            }
        }

        private void step(AgentInput input) {
            for (AgentOutput output : agent.step(now(), Instant.now(), input)) {
                switch (output) {
                    case AgentOutput.SaveTimeouts _ -> { }
                    case AgentOutput.ToManager said -> link.send(said.message());
                    case AgentOutput.Call call -> engine.call(call.callId(), call.call(), now());
                    case AgentOutput.Redial redial -> link.redial(redial.to());
                    case AgentOutput.OpenStandbyLinks _ when keepsTables -> link.openStandbyLinks();
                    case AgentOutput.OpenStandbyLinks _ ->
                        Thread.startVirtualThread(() -> managers.forEach(this::openStandby));
                    case AgentOutput.RoleAndManagers roleAndManagers ->
                        managers = roleAndManagers.managers();
                    case AgentOutput.Event event -> onEvent(event.event());
                    case AgentOutput.Traffic(RouteOutput.AwaitNetworks(long number)) -> {
                        engine.connectBridges().run();
                        inputs.add(new AgentInput.NetworksApplied(number));
                    }
                    case AgentOutput.Traffic(RouteOutput.Probe probe) -> inputs.add(
                            new AgentInput.Probed(probe.peers().stream().map(Peer::node).toList(),
                                    List.of()));
                    case AgentOutput.Traffic _, AgentOutput.ReportAttached _,
                            AgentOutput.ReleaseAddresses _ -> { }
                    case AgentOutput.Save _ -> { }
                }
            }
        }

        private void onEvent(AgentEvent event) {
            switch (event) {
                case AgentEvent.SessionGranted _, AgentEvent.ManagersBack _ ->
                    sessionSince = System.nanoTime();
                case AgentEvent.SessionRefused _, AgentEvent.ManagersLost _ -> sessionSince = 0;
                case AgentEvent _ -> { }
            }
        }
    }
}
