import module java.base;
import static swarm.json.JsonView.LOG;
import swarm.ca.SigningKey;
import swarm.core.model.Ids;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.MessageCodec.MalformedMessageException;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftConfig;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.http.Endpoint;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpException;
import swarm.http.HttpServer;
import swarm.http.Request;
import swarm.http.ServerLimits;
import swarm.http.Timeouts;
import swarm.io.disk.FileDisk;
import swarm.io.disk.Seal;
import swarm.io.disk.Wal;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.RecordCodec;
import swarm.node.manager.Round;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Time;

/// A whole swarm in one file, on the product's own Raft, log and HTTP classes. It is NOT FOR HOSTS:
/// it has no TLS, so all nodes run on one machine, each named by a port of 127.0.0.1. It pulls no
/// image, never shortens its log, and forgets no node. It uses internal packages of the jar.
///
/// A command changes the store, by way of the log. The leader's scheduler turns the stored services
/// into tasks, and each node's agent turns its tasks into containers. An instance is one node, with
/// its port `self` and its `token`. Run it as `java -cp swarm.jar examples/Minimal.java`.
/// `lessons/the-minimal-swarm.md` plays it, and `src/README.md` leads from here to the real code.
public final class Minimal {
    // 1. STATE. The store is the result of the log's committed entries, applied in order. All
    // managers have the same log, so all arrive at the same store.

    enum Role { MANAGER, WORKER }
    enum State { ASSIGNED, RUNNING, FAILED, SHUTDOWN } // a task only moves to the right

    sealed interface Stored {}
    record Node(int port, Role role, boolean ready) implements Stored {}
    /// What the user wants. Each replica has a slot, such as `web.2`, for one task at a time.
    record Service(String name, int replicas, String image, List<String> args) implements Stored {}
    /// One attempt to run a container, on one node. A task never moves: a new one replaces it.
    record Task(String id, Service service, int slot, int node, State state) implements Stored {
        Task with(State next) { return new Task(id, service, slot, node, next); }
        boolean live() { return state == State.ASSIGNED || state == State.RUNNING; }
    }

    /// The data of one entry. `callId` is that of the call that caused it, or empty.
    record Change(String callId, Stored record) {}

    final TreeMap<Integer, Node> nodes = new TreeMap<>();
    final TreeMap<String, Service> services = new TreeMap<>();
    final TreeMap<String, Task> slots = new TreeMap<>();
    final TreeSet<String> storedCalls = new TreeSet<>(); // the ids of the committed calls

    void apply(Change change) {
        storedCalls.add(change.callId());
        switch (change.record()) {
            case Node node -> nodes.put(node.port(), node);
            case Service service -> services.put(service.name(), service);
            case Task task -> slots.put(task.service().name() + "." + task.slot(), task);
        }
    }

    List<Task> liveTasksOn(int node) {
        return slots.values().stream().filter(task -> task.node() == node && task.live()).toList();
    }

    // 2. SCHEDULER. The leader compares the store with what is wanted, and proposes the difference.
    // It keeps no plan, so a new leader continues from the store wherever the old one has stopped.
    // `propose` appends a record to the log, from which it later reaches `apply` (part 4).

    static final SecureRandom RANDOM = new SecureRandom();

    /// Shuts down the tasks that have no slot or no ready node. Then gives each slot without a live
    /// task a new one, on the ready node with the fewest.
    void schedule() {
        for (Task task : slots.values()) {
            boolean hasSlot = task.slot() <= services.get(task.service().name()).replicas();
            if (task.live() && !(hasSlot && nodes.get(task.node()).ready())) {
                propose("", task.with(State.SHUTDOWN));
            }
        }
        TreeMap<Integer, Integer> load = new TreeMap<>();
        nodes.values().stream().filter(Node::ready)
                .forEach(node -> load.put(node.port(), liveTasksOn(node.port()).size()));
        for (Service service : services.values()) {
            for (int slot = 1; slot <= service.replicas() && !load.isEmpty(); slot++) {
                String name = service.name() + "." + slot;
                if (!slots.containsKey(name) || !slots.get(name).live()) {
                    int node = Collections.min(load.keySet(), Comparator.comparing(load::get));
                    load.merge(node, 1, Integer::sum);
                    String id = name + "." + Ids.random(RANDOM);
                    propose("", new Task(id, service, slot, node, State.ASSIGNED));
                }
            }
        }
    }

    static final long DOWN_AFTER_MS = 10_000;
    /// Each node's last heartbeat. It is not in the log: a new leader gives all the full time.
    final TreeMap<Integer, Long> heardMs = new TreeMap<>();

    /// A dead host and a cut cable look alike, so the tasks of a node that is down may still run.
    void markIfSilent(Node node) {
        heardMs.putIfAbsent(node.port(), Time.now());
        if (node.ready() && Time.now() - heardMs.get(node.port()) > DOWN_AFTER_MS) {
            propose("", new Node(node.port(), node.role(), false));
        }
    }

    // 3. AGENT. Each node dials the leader once a second, reports its containers, and receives its
    // tasks. It then makes the containers match them. Without a leader it waits, and they run on.

    /// `ask` sends the report to the leader, whose `onHeartbeat` answers it (part 5).
    void heartbeat() {
        try {
            TreeMap<String, State> found = containers();
            List<Task> tasks = ask(new Heartbeat(self, found)).tasks();
            List<Task> toStart = tasks.stream().filter(task ->
                    task.state() == State.ASSIGNED && !found.containsKey(task.id())).toList();
            tasks.forEach(task -> found.remove(task.id()));
            if (!found.isEmpty()) { // one removal and one start, so the next heartbeat is in time
                String stray = List.copyOf(found.keySet()).get(RANDOM.nextInt(found.size()));
                docker("DELETE", "/containers/" + stray + "?force=1&v=1", Json.NULL);
            }
            if (!toStart.isEmpty()) {
                launch(toStart.get(RANDOM.nextInt(toStart.size()))); // any, in case one fails
            }
        } catch (IOException failure) {
            System.err.println("the agent tries again: " + failure.getMessage());
        }
    }

    /// The container has the task's id as its name, and no capability, mount or network.
    void launch(Task task) throws IOException {
        docker("POST", "/containers/create?name=" + task.id(), Json.obj()
                .with("Image", task.service().image()).with("Cmd", Json.arr(task.service().args()))
                .with("Labels", Json.obj().with(label(), "").with("minimal", "" + self))
                .with("HostConfig", Json.obj().with("NetworkMode", "none")
                        .with("CapDrop", Json.arr(List.of("ALL")))));
        docker("POST", "/containers/" + task.id() + "/start", Json.NULL);
    }

    /// Returns the containers with this node's label, by name. The agent touches no others.
    TreeMap<String, State> containers() throws IOException {
        String ours = "filters=" + Request.escaped("{\"label\":[\"" + label() + "\"]}");
        TreeMap<String, State> found = new TreeMap<>();
        for (Json each : docker("GET", "/containers/json?all=1&" + ours, Json.NULL).asArr()) {
            found.put(each.asObj().texts("Names").getFirst().substring("/".length()),
                    each.asObj().str("State").equals("running") ? State.RUNNING : State.FAILED);
        }
        return found;
    }

    /// The token's beginning tells this node from one with the same port in another swarm.
    String label() { return "minimal." + token.substring(0, 6) + "." + self; }

    // 4. CONSENSUS. The managers elect a leader, which copies each entry to the others. An entry is
    // committed once a majority has it on disk, and then every later leader has it. (Raft §5.4)

    final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    Raft raft; // it only computes; this object's lock guards it and the store
    Wal wal; // the log on disk
    long askedRead; // counts the calls of confirmLeadership
    long confirmedRead; // the last of them that a majority has confirmed

    /// Starts from the log on disk. At `init`, its first entry makes this manager the only voter.
    synchronized void startManager(Path logDir, boolean init) throws IOException {
        var listener = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", self));
        var disk = new FileDisk(Files.createDirectories(logDir));
        var seal = new Seal(Arrays.copyOf(token.getBytes(), Seal.KEY_BYTES), RANDOM); // log's key
        if (disk.list().isEmpty()) {
            Wal.create(disk, seal, Wal.SEGMENT_BYTES).close();
        }
        Wal.Opened log = Wal.open(disk, seal, Wal.SEGMENT_BYTES, SnapshotMeta.NONE);
        RecoveredState found = init ? RecoveredState.firstServer(member(self)) : log.recovered();
        wal = log.wal();
        if (init) {
            wal.saveHardState(found.hardState());
            wal.append(found.entries());
        }
        raft = new Raft(RaftConfig.STANDARD, member(self), found, RANDOM, Time.now());
        step(new RaftInput.SetTimeouts(NodeTimeouts.STANDARD));
        new HttpServer(listener, ServerLimits.STANDARD, this::serve, System.err::println).start();
        var clock = Executors.newSingleThreadScheduledExecutor();
        clock.scheduleWithFixedDelay(this::tick, 0, 50, TimeUnit.MILLISECONDS);
    }

    synchronized void tick() {
        step(new RaftInput.Tick()); // Raft sends heartbeats, or misses them and starts an election
        if (!raft.isLeader()) {
            heardMs.clear();
        } else if (mayDecide()) {
            schedule();
            nodes.values().forEach(this::markIfSilent);
            nodes.values().forEach(this::makeVoter);
        }
    }

    /// Durable before visible: syncs the log, and only then sends and applies. So a vote or an
    /// acknowledged entry survives a crash. A manager that cannot write its log must stop.
    void step(RaftInput input) {
        try {
            List<RaftOutput> outputs = raft.step(Time.now(), input);
            for (RaftOutput output : outputs) {
                if (output instanceof RaftOutput.Write write) {
                    Round.write(wal, write);
                }
            }
            boolean wrote = wal.dirty();
            wal.sync();
            for (RaftOutput output : outputs) {
                perform(output);
            }
            if (wrote) {
                step(new RaftInput.Persisted(raft.lastIndex(), raft.lastTerm()));
            }
            notifyAll();
        } catch (IOException | JsonException | RuntimeException failure) {
            System.err.println("the manager stops: " + failure);
            System.exit(1);
        }
    }

    void perform(RaftOutput output) throws JsonException {
        switch (output) {
            case RaftOutput.Send(MemberId to, var message) -> {
                Call call = new Call("", token, new ToRaft(self, MessageCodec.encode(message)));
                threads.submit(() -> send(Long.toString(to.number()), call)); // it may be lost
            }
            case RaftOutput.Committed(List<Entry> entries) -> {
                for (Entry entry : entries) {
                    if (entry.kind() == Entry.Kind.COMMAND) {
                        apply(RecordCodec.fromBytes(Change.class, entry.data()));
                    }
                }
            }
            case RaftOutput.ReadReady(long read, long _) -> confirmedRead = read;
            case RaftOutput _ -> { } // this swarm has no snapshots, and prints no events
        }
    }

    /// Whether this manager leads, and its store has its whole log. A new leader first commits an
    /// empty entry, and with it all entries that it has inherited. (Raft §5.4.2)
    boolean mayDecide() {
        return raft.hasCommittedInTerm() && raft.commitIndex() == raft.lastIndex();
    }

    /// Waits until a majority confirms that this manager still leads, and it may decide. A deposed
    /// leader gets no such majority, so it never answers from its old store. (Raft §8)
    void confirmLeadership() throws HttpException {
        long read = ++askedRead;
        step(new RaftInput.ReadIndex(read));
        awaitAsLeader(() -> confirmedRead >= read && mayDecide());
    }

    void propose(String callId, Stored record) {
        step(new RaftInput.Propose(0, RecordCodec.toBytes(new Change(callId, record), LOG)));
    }

    /// Returns once the record is committed. If this leader dies first, the next one either has the
    /// entry and commits it, or lacks it for good. The caller cannot tell which, so `ask` repeats.
    Answer commit(Call call, Stored record) throws HttpException {
        propose(call.id(), record);
        awaitAsLeader(() -> storedCalls.contains(call.id()));
        return Answer.of("committed");
    }

    /// Releases the lock while it waits. Status 503 sends the caller to another manager.
    void awaitAsLeader(BooleanSupplier done) throws HttpException {
        long term = raft.term();
        BooleanSupplier leads = () -> raft.isLeader() && raft.term() == term;
        Time.await(this, Long.MAX_VALUE, () -> !leads.getAsBoolean() || done.getAsBoolean());
        if (!leads.getAsBoolean()) {
            throw new HttpException(503, "this manager does not lead");
        }
    }

    // 5. MEMBERSHIP, and the leader's other answers. A token gives a node its role, and heartbeats
    // keep it ready. Only managers listen, and only the leader answers nodes and users.

    /// A caller repeats its call with the same id until it has an answer. (Raft §8)
    record Call(String id, String token, Command command) {}
    record Answer(String text, List<Task> tasks) {
        static Answer of(String text) { return new Answer(text, List.of()); }
        static Answer of(Stream<String> rows) { return of(String.join("\n", rows.toList())); }
    }

    sealed interface Command {}
    record ToRaft(int from, byte[] message) implements Command {}
    record Join(int port, boolean hasLog) implements Command {}
    record Heartbeat(int node, SortedMap<String, State> tasks) implements Command {}
    record ShowWorkerToken() implements Command {}
    record ListNodes() implements Command {}
    record Create(Service service) implements Command {}
    record Scale(String service, int replicas) implements Command {}
    record ListTasks(String service) implements Command {}

    synchronized Answer answer(Call call) throws HttpException, MalformedMessageException {
        String workerToken = sha256(token); // so a worker cannot compute the managers' token
        Role role = call.token().equals(token) ? Role.MANAGER : Role.WORKER;
        boolean ofNode = call.command() instanceof Join || call.command() instanceof Heartbeat;
        require(role == Role.MANAGER || ofNode && call.token().equals(workerToken),
                "invalid token; a user needs the managers' one");
        if (!(call.command() instanceof ToRaft)) {
            require(!call.id().isEmpty(), "a call needs an id");
            confirmLeadership();
        }
        return switch (call.command()) {
            case ToRaft(int from, byte[] message) -> {
                step(new RaftInput.Received(member(from), MessageCodec.decode(message)));
                yield Answer.of("received");
            }
            case Join join -> admit(call, join, role);
            case Heartbeat heartbeat -> onHeartbeat(heartbeat);
            // A repeated call: this leader or an earlier one has committed it, but not answered.
            case Create _, Scale _ when storedCalls.contains(call.id()) -> Answer.of("committed");
            case Create(Service service) -> {
                require(service.name().matches("[a-z]+"), "a name may have only a to z");
                require(!services.containsKey(service.name()), "the name is in use");
                yield commit(call, service);
            }
            case Scale(String name, int replicas) -> {
                require(services.containsKey(name), "no such service: " + name);
                Service old = services.get(name);
                yield commit(call, new Service(name, replicas, old.image(), old.args()));
            }
            case ShowWorkerToken _ -> Answer.of(workerToken);
            case ListNodes _ -> Answer.of(nodes.values().stream().map(this::row));
            case ListTasks(String name) -> Answer.of(slots.values().stream()
                    .filter(task -> task.service().name().equals(name))
                    .map(task -> task.id() + "  " + task.node() + "  " + task.state()));
        };
    }

    /// Stores a new node, and answers with its role. A repeated join changes nothing. A voter that
    /// has lost its log has forgotten its votes and entries, so it must not count again.
    Answer admit(Call call, Join join, Role role) throws HttpException {
        require(join.hasLog() || !raft.configuration().isVoter(member(join.port())),
                "manager " + join.port() + " has lost its log; join with another port");
        if (!nodes.containsKey(join.port())) {
            commit(call, new Node(join.port(), role, false));
        }
        require(nodes.get(join.port()).role() == role, "this port has joined in the other role");
        return Answer.of(role.name());
    }

    /// A new manager is first a learner. Raft refuses to let it vote until it has caught up.
    void makeVoter(Node node) {
        MemberId member = member(node.port());
        if (node.role() == Role.MANAGER && !raft.configuration().isVoter(member)) {
            step(new RaftInput.ChangeConfiguration(0, raft.configuration().contains(member)
                    ? new Configuration.Promote(member) : new Configuration.AddLearner(member)));
        }
    }

    /// Stores what is new in an agent's report, and answers with the node's committed tasks.
    Answer onHeartbeat(Heartbeat heartbeat) {
        Node node = nodes.get(heartbeat.node());
        heardMs.put(node.port(), Time.now());
        if (!node.ready()) {
            propose("", new Node(node.port(), node.role(), true));
        }
        for (Task task : liveTasksOn(node.port())) {
            State missing = task.state() == State.RUNNING ? State.FAILED : State.ASSIGNED;
            State reported = heartbeat.tasks().getOrDefault(task.id(), missing);
            if (reported != task.state()) {
                propose("", task.with(reported));
            }
        }
        return new Answer("", liveTasksOn(node.port()));
    }

    String row(Node node) {
        String voter = raft.configuration().isVoter(member(node.port())) ? "  voter" : "";
        return node.port() + (node.ready() ? "  Ready  " : "  Down   ") + node.role()
                + (node.port() == self ? "  leader" : voter);
    }

    // 6. THE WIRE, and the command line. A call is a record, sent as JSON over HTTP. Any call may
    // be lost: Raft repeats its own, and `ask` the others.

    static final String USAGE = """
            usage: init PORT | join PORT | join-token worker | node ls | service ps NAME |
                   service create NAME 0..99 IMAGE [ARG...] | service scale NAME 0..99
            MINIMAL_MANAGERS lists the ports of all managers. All but init need MINIMAL_TOKEN.""";
    static final int REPLICAS_MAX = 99;
    static final int PORT_MAX = 65_535;
    int self; // this node's port
    String token = System.getenv().getOrDefault("MINIMAL_TOKEN", ""); // this node's or user's
    final List<String> managers = // their ports, the last known leader first
            Arrays.asList(System.getenv().getOrDefault("MINIMAL_MANAGERS", "7001").split(","));

    /// Tries the managers in turn until one answers as the leader, or refuses with status 400.
    Answer ask(Command command) throws HttpException {
        Call call = new Call(Ids.random(RANDOM), token, command);
        for (int tries = 1; ; tries++) {
            try {
                return RecordCodec.fromJson(Answer.class, send(managers.getFirst(), call), LOG);
            } catch (IOException | JsonException failure) {
                if (failure instanceof HttpException refusal && refusal.status() == 400) {
                    throw refusal;
                } else if (tries % 75 == 0) {
                    System.err.println("none of " + managers + " answers as leader; still trying");
                }
                Collections.rotate(managers, 1);
                Time.pause(200);
            }
        }
    }

    void serve(Exchange exchange) throws IOException {
        try {
            Call call = RecordCodec.fromBytes(Call.class, exchange.body(4 << 20));
            exchange.respond(200, Headers.NONE, RecordCodec.toBytes(answer(call), LOG));
        } catch (JsonException | MalformedMessageException bad) {
            throw new HttpException(400, bad.getMessage());
        }
    }

    static Json send(String port, Call call) throws IOException {
        return http("tcp://127.0.0.1:" + port, 5_000, "POST", "/", RecordCodec.toJson(call, LOG));
    }

    static Json docker(String method, String path, Json body) throws IOException {
        String engine = System.getenv().getOrDefault("DOCKER_HOST", "unix:///var/run/docker.sock");
        return http(engine, 60_000, method, path, body);
    }

    static Json http(String host, long ms, String verb, String path, Json body) throws IOException {
        var request = new Request(verb, path, Headers.of("Content-Type", "application/json"));
        try (var client = new HttpClient(Endpoint.parse(host), new Timeouts(ms, ms, ms), 0);
                var reply = client.send(request, (body.isEmpty() ? "" : body.text()).getBytes())) {
            Json json = Json.parseOrNull(reply.body().readAllBytes());
            if (reply.status() >= 400) {
                throw new HttpException(reply.status(), json.asObj().str("message"));
            }
            return json;
        }
    }

    /// A manager with a log starts before it asks to join, because an election may need its vote.
    void runNode(int port, boolean init) throws IOException {
        self = port;
        Path logDir = Path.of("minimal-" + port);
        token = init ? Ids.random(RANDOM) : token;
        require(!init || !Files.exists(logDir), logDir + " has a swarm; return to it with `join`");
        if (init || Files.exists(logDir) && !new FileDisk(logDir).list().isEmpty()) {
            startManager(logDir, init);
        }
        Role role = Role.valueOf(ask(new Join(self, raft != null)).text());
        if (role == Role.MANAGER && raft == null) {
            startManager(logDir, false);
        }
        System.out.println("node " + self + " is a " + role + " with the token " + token);
        for (; ; Time.pause(1_000)) {
            heartbeat();
        }
    }

    static Command parse(List<String> words) {
        List<String> args = words.subList(2, words.size());
        return switch (words.get(0) + " " + words.get(1)) {
            case "join-token worker" -> new ShowWorkerToken();
            case "node ls" -> new ListNodes();
            case "service create" -> {
                checkUsage(args.size() >= 3);
                yield new Create(new Service(args.get(0), number(args.get(1), 0, REPLICAS_MAX),
                        args.get(2), args.subList(3, args.size())));
            }
            case "service scale" -> {
                checkUsage(args.size() == 2);
                yield new Scale(args.get(0), number(args.get(1), 0, REPLICAS_MAX));
            }
            case "service ps" -> {
                checkUsage(args.size() == 1);
                yield new ListTasks(args.get(0));
            }
            default -> throw new IllegalArgumentException(USAGE);
        };
    }

    void main(String[] args) {
        try {
            checkUsage(args.length >= 2);
            if (args[0].equals("init") || args[0].equals("join")) {
                runNode(number(args[1], 1, PORT_MAX), args[0].equals("init"));
            } else {
                System.out.println(ask(parse(List.of(args))).text());
            }
        } catch (IOException | IllegalArgumentException failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    static int number(String word, int min, int max) {
        checkUsage(word.matches("[0-9]{1,5}"));
        int number = Integer.parseInt(word);
        checkUsage(min <= number && number <= max);
        return number;
    }

    static void checkUsage(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException(USAGE);
        }
    }

    static void require(boolean condition, String refusal) throws HttpException {
        if (!condition) {
            throw new HttpException(400, refusal);
        }
    }

    static String sha256(String text) {
        return HexFormat.of().formatHex(SigningKey.digest("SHA-256", text.getBytes()));
    }

    static MemberId member(int port) { return new MemberId(port); }
}
