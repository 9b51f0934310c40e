package sim.worlds;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import sim.Agenda;
import sim.SimEngine;
import sim.TestObjects;
import sim.oracles.Violation;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.Creator;
import swarm.core.agent.SavedTasks;
import swarm.core.dispatcher.AgentId;
import swarm.core.dispatcher.Dispatcher;
import swarm.core.model.Ids;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.PortNumbers;
import swarm.core.routes.RouteOutput;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.json.JsonException;

/// Agents, their engines, a dispatcher and the store in one thread and virtual time, without raft.
/// Changes proposed on the latest view are committed a little later, and are lost if the leader
/// changes before that. Links can be slow, cut or closed; agents and engines can die and come back.
/// Managers that do not lead only answer that they do not: without a leader's name during an
/// election, with it afterwards.
public final class AgentWorld {
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
    private static final long COMMIT_MS = 5;
    private static final long LINK_MS = 2;
    private static final long DIAL_MS = 20;
    private static final String LEADER = "10.0.0.9:2377";

    private final RandomGenerator random;
    private final SortedMap<NodeId, Host> hosts = new TreeMap<>();
    private final Deque<Commit> commits = new ArrayDeque<>();
    private final Agenda scheduled = new Agenda();
    private Dispatcher dispatcher;
    private View latestView = View.empty();
    private View committed = View.empty();
    private int dropOneIn;
    private int misdialOneIn;
    private long electedAt;
    private long now = 1_000_000;

    /// One machine: its agent while that runs, its engine, and the content of its disk.
    public static final class Host {
        private final NodeId id;
        private final SimEngine engine;
        private Optional<Agent> agent = Optional.empty();
        /// The id of the agent that runs, or ran last.
        private AgentId agentId;
        private byte[] saved = new byte[0];
        private long kernelMs = 1;
        private boolean cut;
        private boolean connected;
        private boolean toLeader;
        private int connectionNumber;
        private final List<AgentEvent> events = new ArrayList<>();
        private final List<AgentOutput.RoleAndManagers> rolesAndManagers = new ArrayList<>();
        private final List<AgentMessage.ToManager> sent = new ArrayList<>();
        private final List<AgentMessage.ToAgent> received = new ArrayList<>();
        /// Is shown the input and the outputs of each step.
        public BiConsumer<AgentInput, List<AgentOutput>> observer = (_, _) -> { };

        Host(NodeId id, SimEngine engine) {
            this.id = id;
            this.engine = engine;
            this.agentId = new AgentId(id, "");
        }

        public NodeId id() {
            return id;
        }

        public SimEngine engine() {
            return engine;
        }

        public String problems(long now) {
            return Problem.causes(agent.orElseThrow().problems(now));
        }

        public List<AgentEvent> events() {
            return events;
        }

        public List<AgentOutput.RoleAndManagers> rolesAndManagers() {
            return rolesAndManagers;
        }

        public List<AgentMessage.ToManager> sent() {
            return sent;
        }

        public List<AgentMessage.ToAgent> received() {
            return received;
        }
    }

    private record Commit(long at, View view, List<StoreEvent> events) { }

    public AgentWorld(RandomGenerator random, List<String> nodes) {
        this.random = random;
        for (String node : nodes) {
            hosts.put(new NodeId(node), new Host(new NodeId(node), new SimEngine(random)));
        }
        replaceLeader();
        change(nodes.stream().<Change>map(node ->
                new Change.Create(TestObjects.node(node, Node.State.UNKNOWN))).toList());
        hosts.values().forEach(this::startAgent);
    }

    public Host host(String node) {
        return hosts.get(new NodeId(node));
    }

    public View view() {
        return committed;
    }

    public View latestView() {
        return latestView;
    }

    public long now() {
        return now;
    }

    public Task task(String id) {
        return committed.task(new TaskId(id)).orElseThrow();
    }

    /// Proposes changes that were decided on the latest view.
    public void change(List<Change> changes) {
        propose(List.of(Transaction.of(changes)));
    }

    /// Starts the agent's process with the content of its disk.
    public void startAgent(Host host) {
        AgentConfig config = new AgentConfig(host.id, "cluster",
                new Creator("/state", host.id + ".host"), "", "", true, TlsInfo.NONE);
        host.agentId = new AgentId(host.id, Ids.random(random));
        host.agent = Optional.of(
                new Agent(config, restored(host), PortNumbers.Saved.NONE, random, now));
        step(host, new AgentInput.Tick());
    }

    /// Has the agent announce an orderly stop, and ends its process when it is ready for that.
    public void stopAgent(Host host) {
        host.events.clear();
        step(host, new AgentInput.AnnounceStop());
        for (int ms = 0; !host.events.contains(new AgentEvent.ReadyToStop()); ms++) {
            Violation.unless(ms < 10_000, "the agent does not get ready to stop");
            run(1);
        }
        killAgent(host);
    }

    /// Kills the agent's process; its containers continue.
    public void killAgent(Host host) {
        host.agent = Optional.empty();
        host.engine.agentDied();
        host.connected = false;
        host.connectionNumber++;
        dispatcher.onLinkClosed(host.agentId);
    }

    /// Empties the host's disk.
    public void wipeDisk(Host host) {
        host.saved = new byte[0];
    }

    public boolean isRunning(Host host) {
        return host.agent.isPresent();
    }

    /// Loses all messages of the host from now on, or delivers them again. Neither end is notified.
    public void cut(Host host, boolean on) {
        host.cut = on;
    }

    /// Sets how long the host takes to apply its tables.
    public void delayKernel(Host host, long ms) {
        host.kernelMs = ms;
    }

    /// Drops one message in `oneIn`, as a full mailbox does; 0 for none.
    public void dropOneIn(int oneIn) {
        dropOneIn = oneIn;
    }

    /// Sends one dial in `oneIn` to a manager that does not lead, unless the agent has a
    /// leader's name; 0 for none.
    public void misdialOneIn(int oneIn) {
        misdialOneIn = oneIn;
    }

    /// Ends the leader. There is a new one after `ms`, and none until then.
    public void holdElection(long ms) {
        replaceLeader();
        electedAt = now + ms;
        scheduled.add(now + ms, this::startDispatcher);
    }

    /// Replaces the leader by one that has only the committed state. All links close.
    public void replaceLeader() {
        startDispatcher();
        for (Host host : hosts.values()) {
            host.connected = false;
            host.connectionNumber++;
            step(host, new AgentInput.LinkDown("the leader changed"));
        }
        round();
    }

    private void startDispatcher() {
        commits.clear();
        latestView = committed;
        dispatcher = new Dispatcher();
        dispatcher.onStart(latestView, moment());
    }

    /// Advances the time.
    public void run(long ms) {
        long until = now + ms;
        int steps = 0;
        while (nextEventTime() <= until) {
            steps = nextEventTime() > now ? 0 : steps + 1;
            if (steps > 10_000) {
                throw new IllegalStateException("time stands still at " + now + ": "
                        + dispatcher.deadline() + " " + hosts.values().stream().map(host ->
                        host.agent.map(Agent::deadline) + " " + host.engine.next()).toList());
            }
            now = Math.max(now, nextEventTime());
            runDueActions();
        }
        now = until;
    }

    /// Suspends the leader's process: messages wait, its clock continues.
    public void freezeLeader(long ms) {
        now += ms;
    }

    private void runDueActions() {
        while (!commits.isEmpty() && commits.peek().at <= now) {
            Commit commit = commits.poll();
            committed = commit.view;
            commit.events.forEach(dispatcher::onCommitted);
        }
        scheduled.runOne(now);
        for (Host host : hosts.values()) {
            for (AgentInput input : host.engine.run(now)) {
                step(host, input);
            }
            if (host.agent.filter(agent -> agent.deadline() <= now).isPresent()) {
                step(host, new AgentInput.Tick());
            }
        }
        round();
    }

    private long nextEventTime() {
        long next = Math.min(dispatcher.deadline(), scheduled.next());
        next = commits.isEmpty() ? next : Math.min(next, commits.peek().at);
        for (Host host : hosts.values()) {
            next = Math.min(next, host.engine.next());
            next = Math.min(next, host.agent.map(Agent::deadline).orElse(Long.MAX_VALUE));
        }
        return next;
    }

    private void round() {
        List<Transaction> decided = dispatcher.decide(latestView, moment());
        for (int turn = 0; !decided.isEmpty(); turn++) {
            if (turn > 1_000) {
                throw new IllegalStateException("the dispatcher never has enough: " + decided);
            }
            propose(decided);
            decided = dispatcher.decide(latestView, moment());
        }
        for (Dispatcher.Outgoing outgoing : dispatcher.nextMessages(committed, moment())) {
            Host host = hosts.get(outgoing.to().node());
            if (host.toLeader && outgoing.to().equals(host.agentId)) {
                sendToAgent(host, outgoing.message());
            }
        }
    }

    private void sendToAgent(Host host, AgentMessage.ToAgent message) {
        int connectionNumber = host.connectionNumber;
        scheduled.add(now + LINK_MS, () -> {
            if (isDelivered(host, connectionNumber)) {
                host.received.add(message);
                step(host, new AgentInput.FromManager(message));
            }
        });
    }

    private void receive(Host host, AgentMessage.ToManager message) {
        if (now < electedAt) {
            sendToAgent(host, Dispatcher.notLeading(message, ""));
        } else if (host.toLeader) {
            dispatcher.onMessage(host.agentId, "10.0.0.1", message, now);
        } else {
            sendToAgent(host, Dispatcher.notLeading(message, LEADER));
        }
    }

    private void propose(List<Transaction> transactions) {
        Store.Applied applied = Store.apply(latestView, latestView.index() + 1,
                new Command(wall(), transactions));
        for (var outcome : applied.outcomes()) {
            if (!(outcome instanceof swarm.core.store.Outcome.Done)) {
                throw new IllegalStateException("refused: " + outcome + " of " + transactions);
            }
        }
        latestView = applied.view();
        commits.add(new Commit(now + COMMIT_MS, latestView, applied.events()));
        applied.events().forEach(event -> dispatcher.onEvent(event, latestView));
    }

    private void step(Host host, AgentInput input) {
        host.agent.ifPresent(agent -> {
            List<AgentOutput> outputs = agent.step(now, wall(), input);
            host.observer.accept(input, outputs);
            outputs.forEach(output -> perform(host, output));
        });
    }

    private void perform(Host host, AgentOutput output) {
        switch (output) {
            case AgentOutput.ToManager to -> {
                host.sent.add(to.message());
                int connectionNumber = host.connectionNumber;
                scheduled.add(now + LINK_MS, () -> {
                    if (isDelivered(host, connectionNumber)) {
                        receive(host, to.message());
                    }
                });
            }
            case AgentOutput.Call call -> host.engine.call(call.callId(), call.call(), now);
            case AgentOutput.Save save -> host.saved = save.state();
            case AgentOutput.SaveTimeouts _ -> { }
            case AgentOutput.Redial redial -> {
                Optional<Agent> dialer = host.agent;
                boolean misdialed = misdialOneIn > 0 && redial.to().isEmpty()
                        && random.nextInt(misdialOneIn) == 0;
                scheduled.add(now + DIAL_MS, () -> {
                    if (!host.cut && host.agent.equals(dialer)) {
                        host.connected = true;
                        host.toLeader = !misdialed;
                        host.connectionNumber++;
                        step(host, new AgentInput.LinkUp());
                    }
                });
            }
            case AgentOutput.Traffic(RouteOutput.AwaitNetworks(long number)) -> {
                Runnable connect = host.engine.connectBridges();
                scheduled.add(now + host.kernelMs, () -> {
                    connect.run();
                    step(host, new AgentInput.NetworksApplied(number));
                });
            }
            case AgentOutput.OpenStandbyLinks _, AgentOutput.Traffic _,
                    AgentOutput.ReleaseAddresses _, AgentOutput.ReportAttached _ -> { }
            case AgentOutput.RoleAndManagers roleAndManagers ->
                host.rolesAndManagers.add(roleAndManagers);
            case AgentOutput.Event event -> host.events.add(event.event());
        }
    }

    private boolean isDelivered(Host host, int connectionNumber) {
        boolean dropped = dropOneIn > 0 && random.nextInt(dropOneIn) == 0;
        return host.connected && !host.cut && host.connectionNumber == connectionNumber && !dropped;
    }

    private static SavedTasks restored(Host host) {
        try {
            return SavedTasks.fromBytes(host.saved);
        } catch (JsonException e) {
            throw new IllegalStateException(e);
        }
    }

    private Moment moment() {
        return new Moment(now, wall(), random);
    }

    private Instant wall() {
        return EPOCH.plusMillis(now);
    }

    /// Returns the names of all containers that run on the host's engine.
    public static SortedSet<String> runningContainers(Host host) {
        SortedSet<String> names = new TreeSet<>();
        host.engine.containers().stream().filter(container -> container.alive())
                .forEach(container -> names.add(container.name()));
        return names;
    }
}
