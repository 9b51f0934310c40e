package swarm.core.manager;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import sim.SiteStack;
import swarm.core.api.ApiResponse;
import swarm.core.api.MemoryApi;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.dispatcher.AgentId;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.runtime.LogLine;

/// A site in memory: a single manager without a disk, services in stacks of ten with a network
/// each, and nodes whose agents obey at once. A tick takes a millisecond.
public final class LargeSite {
    private static final Instant BEGIN = SingleManager.BEGIN;
    private static final int CLIENTS = 20;
    private static final int REPORTS_MAX = 100;
    private static final long PATIENCE_MS = 600_000;

    private final List<Agent> agents = new ArrayList<>();
    private final TreeMap<NodeId, Agent> byNode = new TreeMap<>();
    private final Deque<ManagerInput> inbox = new ArrayDeque<>();
    private Manager manager;
    private long now = 1;
    private long heartbeatAt;
    private long requests;
    private long answers;
    /// When the last entry was applied.
    private long changedAt;
    private StepMeter meter = new StepMeter();
    private int services;
    /// Receives the leader's lines for the daemon's log.
    Consumer<LogLine> log = _ -> { };
    /// Returns the status that an agent reports in place of a task's plain one.
    BiFunction<Task, TaskStatus, TaskStatus> outcome = (_, status) -> status;

    /// A node's agent. It has at most one batch of statuses under way.
    private final class Agent {
        private final AgentId id;
        private final Node.Description description;
        private final TreeMap<TaskId, TaskState> states = new TreeMap<>();
        private final TreeSet<TaskId> unreported = new TreeSet<>();
        private String session = "";
        private long batches;
        private boolean reporting;
        private boolean lost;

        Agent(Node node) {
            this.id = new AgentId(node.id(), "boot");
            this.description = node.description();
        }

        void send(AgentMessage.ToManager message) {
            if (!lost) {
                inbox.add(new ManagerInput.FromAgent(id, "192.0.2.1", message));
            }
        }

        void register() {
            session = "";
            reporting = false;
            send(new AgentMessage.Register(description));
        }

        void receive(AgentMessage.ToAgent message) {
            switch (message) {
                case AgentMessage.Session granted -> session = granted.session();
                case AgentMessage.AssignAll all -> obey(all.number(), all.tasks());
                case AgentMessage.AssignChanges some -> obey(some.number(), some.changed());
                case AgentMessage.TaskStatusAck _ -> reporting = false;
                case AgentMessage.ConfirmRoutes confirm ->
                    send(new AgentMessage.RoutesApplied(session, confirm.round()));
                case AgentMessage.ToAgent _ -> { }
            }
            List<AgentMessage.StatusReport> reports = new ArrayList<>();
            while (!reporting && !unreported.isEmpty() && reports.size() < REPORTS_MAX) {
                TaskId task = unreported.pollFirst();
                TaskStatus plain = TaskStatus.of(wallClock(), states.get(task), "");
                reports.add(new AgentMessage.StatusReport(task,
                        view().task(task).map(its -> outcome.apply(its, plain)).orElse(plain)));
            }
            if (!reports.isEmpty()) {
                reporting = true;
                send(new AgentMessage.UpdateTaskStatus(session, ++batches, reports));
            }
        }

        private void obey(long number, List<Task> tasks) {
            send(new AgentMessage.AssignmentsAck(session, number));
            for (Task task : tasks) {
                TaskState state = task.shouldStop() ? TaskState.SHUTDOWN : task.desiredState();
                if (task.state().before(state) && !task.state().terminal()) {
                    states.put(task.id(), state);
                    unreported.add(task.id());
                }
            }
        }
    }

    public LargeSite(int nodes) {
        View view = SingleManager.firstView();
        Node first = view.nodes().getFirst();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            Node node = new Node(new NodeId("node" + i), Version.NONE, BEGIN, BEGIN,
                    new Node.Spec("", new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE),
                    first.description(), first.status(), Optional.empty());
            changes.add(new Change.Create(node));
            agents.add(new Agent(node));
            byNode.put(node.id(), agents.getLast());
        }
        lead(Store.apply(view, 2, new Command(BEGIN, List.of(Transaction.of(changes)))).view());
        post("/networks/create", SiteStack.sharedNetwork().text());
        settle();
    }

    /// Joins a worker with a host name of its own, which is also its id.
    void join(String name) {
        Node.Description like = SingleManager.firstView().nodes().getFirst().description();
        Node node = new Node(new NodeId(name), Version.NONE, BEGIN, BEGIN,
                new Node.Spec("", new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE),
                Node.Description.EMPTY, new Node.Status(Node.State.UNKNOWN, "", ""),
                Optional.empty());
        change(new Change.Create(node));
        attach(node.withDescription(new Node.Description(name, like.platform(), like.resources(),
                like.engine(), like.tlsInfo())));
    }

    /// Gives a node an agent, and makes it the first of the nodes.
    void attach(Node node) {
        agents.addFirst(new Agent(node));
        byNode.put(node.id(), agents.getFirst());
        agents.getFirst().register();
        settle();
    }

    void change(Change change) {
        write((_, _) -> new WriteResult.Propose(List.of(change), ApiResponse.empty(200)));
        settle();
    }

    Instant wallClock() {
        return BEGIN.plusMillis(now);
    }

    public View view() {
        return manager.committed();
    }

    /// Returns the cost of the steps in an event and in all that follows from it.
    public StepMeter.Cost measure(Runnable event) {
        meter = new StepMeter();
        event.run();
        settle();
        return meter.cost();
    }

    /// Replaces the leader by one that begins with the same state.
    public void elect() {
        lead(view());
    }

    private void lead(View view) {
        inbox.clear();
        manager = SingleManager.from(view, now);
        until(manager::isLeading);
        agents.forEach(Agent::register);
        changedAt = now;
    }

    /// Creates services with three replicas. Every fifth is also on the shared network.
    public void deploy(int count) {
        for (int i = 0; i < count; i++, services++) {
            if (services % SiteStack.SERVICES == 0) {
                post("/networks/create", stack(services).network().text());
            }
            post("/services/create", spec(services, "first"));
        }
    }

    private static String spec(int number, String image) {
        return stack(number).service("s" + number, number, image).text();
    }

    private static SiteStack stack(int service) {
        return new SiteStack("stack" + service / SiteStack.SERVICES);
    }

    /// Creates a service from its JSON, in which single quotes stand for double ones.
    public void create(String spec) {
        post("/services/create", spec);
    }

    /// Gives the service with this number another image.
    public void update(int number, String image) {
        update("s" + number, spec(number, image));
    }

    public void update(String name, String spec) {
        post("/services/" + name + "/update?version=" + service(name).version().index(), spec);
    }

    public Service service(String name) {
        return view().serviceNamed(name).orElseThrow();
    }

    public void removeAll() {
        view().services().forEach(service -> ask("DELETE", "/services/" + service.key(), ""));
    }

    /// Sets the availability and one label of the first nodes.
    public void setNodes(int count, Node.Availability availability, String label) {
        for (Agent agent : agents.subList(0, count)) {
            write((view, _) -> new WriteResult.Propose(List.of(new Change.Update(
                    view.node(agent.id.node()).orElseThrow().withSpec(new Node.Spec("",
                            new TreeMap<>(Map.of("label", label)), Node.Role.WORKER,
                            availability)))), ApiResponse.empty(200)));
        }
    }

    /// Cuts off the first nodes until they are down.
    public void lose(int count) {
        agents.subList(0, count).forEach(agent -> agent.lost = true);
        until(() -> view().node(agents.get(count - 1).id.node()).orElseThrow().down());
    }

    public void bringBack() {
        for (Agent agent : agents.stream().filter(its -> its.lost).toList()) {
            agent.lost = false;
            agent.register();
        }
    }

    /// Lets a running task of a service fail.
    public void fail(String name) {
        Task task = view().tasksOf(service(name).id()).stream()
                .filter(its -> its.state() == TaskState.RUNNING).findFirst().orElseThrow();
        Agent agent = byNode.get(task.nodeId().orElseThrow());
        agent.states.put(task.id(), TaskState.FAILED);
        agent.unreported.add(task.id());
        agent.receive(new AgentMessage.HeartbeatAck(agent.session, 0));
    }

    /// Returns how many of the tasks run and are meant to.
    public static long running(List<Task> tasks) {
        return tasks.stream().filter(task -> task.state() == TaskState.RUNNING
                && !task.shouldStop()).count();
    }

    private void post(String target, String body) {
        ask("POST", target, body);
    }

    private void ask(String method, String target, String body) {
        write(MemoryApi.operation(method, target, body.replace('\'', '"')));
    }

    private void write(WriteOperation operation) {
        until(() -> requests - answers < CLIENTS);
        requests++;
        inbox.add(new ManagerInput.Write(requests, "r" + requests, operation,
                now + TestManagers.REQUEST_MS));
    }

    /// Runs until nothing has changed for a second.
    public void settle() {
        changedAt = now;
        until(() -> requests == answers && now > changedAt + 1_000 && inbox.isEmpty()
                && manager.deadline(now) > now);
    }

    /// Runs rounds until the condition holds. Returns their number.
    public int until(BooleanSupplier done) {
        int rounds = 0;
        for (long end = now + PATIENCE_MS; !done.getAsBoolean(); rounds++) {
            if (now > end) {
                throw new AssertionError("the site does not come to rest");
            }
            round();
        }
        return rounds;
    }

    private void round() {
        now = inbox.isEmpty() ? Math.clamp(manager.deadline(now), now + 1, now + 100) : now + 1;
        if (now >= heartbeatAt) {
            heartbeatAt = now + 1_000;
            agents.stream().filter(agent -> !agent.session.isEmpty())
                    .forEach(agent -> agent.send(TestMessages.heartbeat(agent.session)));
        }
        for (int left = inbox.size(); left > 0; left--) {
            step(inbox.removeFirst());
        }
        if (manager.deadline(now) <= now) {
            step(new ManagerInput.Tick());
        }
    }

    private void step(ManagerInput input) {
        meter.step(manager, now, input, output -> {
            switch (output) {
                case ManagerOutput.Applied _ -> changedAt = now;
                case ManagerOutput.SendToAgent(AgentId to, AgentMessage.ToAgent message) ->
                    byNode.get(to.node()).receive(message);
                case ManagerOutput.Answer(long _, ApiResponse answer) when answer.status() < 300 ->
                    answers++;
                case ManagerOutput.Reply refused -> throw new AssertionError(refused
                        instanceof ManagerOutput.Answer(long _, ApiResponse answer)
                        ? new String(answer.body(), StandardCharsets.UTF_8) : refused);
                case ManagerOutput.Event(ManagerEvent.Refused refused) ->
                    throw new AssertionError(refused);
                case ManagerOutput.Event(ManagerEvent event) -> log.accept(event.line());
                case ManagerOutput _ -> { }
            }
        });
    }

    /// Returns what happens to a site in its life, by name, in order.
    public SequencedMap<String, Runnable> life(int count) {
        SequencedMap<String, Runnable> events = new LinkedHashMap<>();
        events.put("deploy", () -> deploy(count));
        events.put("change a label", () -> setNodes(1, Node.Availability.ACTIVE, "a"));
        events.put("lose a tenth of the nodes", () -> lose(agents.size() / 10));
        events.put("they return", this::bringBack);
        events.put("update a twentieth", () ->
                IntStream.range(0, count / 20).forEach(i -> update(i, "second")));
        events.put("drain all nodes", () -> setNodes(agents.size(), Node.Availability.DRAIN, "a"));
        events.put("change a label again", () -> setNodes(1, Node.Availability.DRAIN, "b"));
        events.put("activate all nodes", () ->
                setNodes(agents.size(), Node.Availability.ACTIVE, "a"));
        events.put("new leader", this::elect);
        events.put("remove all", this::removeAll);
        return events;
    }
}
