package e2e.campaign;

import e2e.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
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
import swarm.core.agent.SavedTasks;
import swarm.core.model.Ids;
import swarm.core.model.NodeId;
import swarm.core.model.TlsInfo;
import swarm.core.roles.SavedEpoch;
import swarm.io.transport.ManagerLink;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.Json;
import swarm.json.JsonException;

/// Many nodes in one process: real agents with simulated engines. They join real managers with the
/// worker token and are connected to them over TLS, each with a key of its own.
final class SimulatedAgents implements AutoCloseable {
    /// The number of concurrent joins.
    private static final int JOINS = 8;
    private static final int TRIES_MAX = 20;
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;
    private static final long IDLE_MS = 60_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<Member> members = new ArrayList<>();
    /// The last error of any member that failed to open a link; "" for none.
    private static volatile String lastError = "";

    /// Joins this many nodes, and returns when all have had a session.
    static SimulatedAgents join(int count, String manager, String token) throws Exception {
        SimulatedAgents agents = new SimulatedAgents();
        try (ExecutorService joins = Executors.newFixedThreadPool(JOINS)) {
            List<Future<Member>> coming = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                coming.add(joins.submit(() -> joined(manager, token).start()));
            }
            for (Future<Member> each : coming) {
                agents.members.add(each.get());
            }
        }
        return agents;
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


    /// The number of members whose session was granted after a moment of System.nanoTime.
    long inSessionSince(long ns) {
        return sessionTimes().filter(since -> since - ns > 0).count();
    }

    /// The number of members that have all their standby links.
    long withStandbyLinks() {
        return members.stream().filter(member -> member.link.hasStandbyLinks()).count();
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

    List<String> ids() {
        return members.stream().map(member -> member.id).toList();
    }

    @Override public void close() {
        members.forEach(member -> member.thread.interrupt());
        members.forEach(member -> member.link.close());
    }

    /// One node.
    private static final class Member {
        private final String id;
        private final SimEngine engine = new SimEngine(RANDOM);
        private final Agent agent;
        private final ManagerLink link;
        private final BlockingQueue<AgentInput> inputs = new LinkedBlockingQueue<>();
        private final Thread thread = Thread.ofVirtual().unstarted(this::run);
        /// The addresses of the managers, from the last message of a manager; set by the agent.
        private volatile List<String> managers;
        /// The start of the current session, by System.nanoTime; 0 without a session.
        private volatile long sessionSince;

        Member(String id, Dialer dialer, Json.Obj joined) {
            this.id = id;
            managers = joined.arr("Managers").stream().map(each -> each.asObj().str("Addr"))
                    .toList();
            agent = new Agent(new AgentConfig(new NodeId(id), joined.str("Cluster"),
                    "sim", "", "", false, TlsInfo.NONE), SavedTasks.NONE, RANDOM, now());
            link = new ManagerLink(new ManagerLink.Context(Ids.random(RANDOM), () -> managers,
                    () -> dialer, _ -> Optional.empty(), inputs::add,
                    problem -> lastError = problem.getMessage()));
        }

        /// Runs the member until it has a session, so that the number of
        /// concurrent joins is limited.
        Member start() throws IOException {
            inputs.add(new AgentInput.Tick());
            thread.start();
            Lab.await("a node that joined has a session", () -> sessionSince != 0);
            return this;
        }

        private static long now() {
            return System.nanoTime() / 1_000_000;
        }

        private void run() {
            try {
                while (true) {
                    long until = Math.min(agent.deadline(), engine.next());
                    AgentInput next = inputs.poll(Math.clamp(until - now(), 0, IDLE_MS),
                            TimeUnit.MILLISECONDS);
                    if (next != null) {
                        step(next);
                    }
                    engine.run(now()).forEach(this::step);
                    if (agent.deadline() <= now()) {
                        step(new AgentInput.Tick());
                    }
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }

        private void step(AgentInput input) {
            for (AgentOutput output : agent.step(now(), Instant.now(), input)) {
                switch (output) {
                    case AgentOutput.ToManager said -> link.send(said.message());
                    case AgentOutput.Call call -> engine.call(call.callId(), call.call(), now());
                    case AgentOutput.Redial redial -> link.redial(redial.to());
                    case AgentOutput.OpenStandbyLinks _ -> link.openStandbyLinks();
                    case AgentOutput.RoleAndManagers roleAndManagers ->
                        managers = roleAndManagers.managers();
                    case AgentOutput.Event event -> onEvent(event.event());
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
