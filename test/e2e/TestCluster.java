package e2e;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.opentest4j.TestAbortedException;
import run.TestPaths;
import swarm.json.Json;

/// Several daemons on this machine that form one swarm: first the managers, then the workers. Each
/// has its own directory, processes and address. The heartbeat is 1 s, so that tests which wait
/// for a loss are short. That also shortens needless waits, which only `withDefaults` shows.
///
/// Invariants: `close` leaves no process and no file of any of them.
public final class TestCluster implements AutoCloseable {
    public static final int REPLICAS = 6;

    private final List<Lab> nodes = new ArrayList<>();
    /// A container engine for each node; empty if tasks are processes.
    private final List<TestEngine> engines = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private final int managers;
    private final Optional<TestNetwork> net;
    /// The program that nodes begin with.
    private String jar = TestPaths.jar();
    /// The further fields of the request to `init`; empty for the default settings.
    private String settings = ",\"Spec\":{\"Dispatcher\":{\"HeartbeatPeriod\":1000000000}}";

    /// The program under which each daemon is started; empty for none.
    private IntFunction<List<String>> wrapper = _ -> List.of();

    private TestCluster(int managers, Optional<TestNetwork> net) {
        this.managers = managers;
        this.net = net;
    }

    /// Starts a swarm of this many managers and workers, and waits until all are ready.
    public static TestCluster of(int managers, int workers) throws IOException {
        return of(new TestCluster(managers, Optional.empty()), workers);
    }

    /// Like `of`, with the default heartbeat.
    public static TestCluster withDefaults(int managers, int workers) throws IOException {
        TestCluster cluster = new TestCluster(managers, Optional.empty());
        cluster.settings = "";
        return of(cluster, workers);
    }

    /// Like `withDefaults`, with managers only, which run another version of the program.
    public static TestCluster of(int managers, String jar) throws IOException {
        TestCluster cluster = new TestCluster(managers, Optional.empty());
        cluster.jar = jar;
        cluster.settings = "";
        return of(cluster, 0);
    }

    /// Like `of`, with each node on a host of its own.
    public static TestCluster onHosts(int managers, int workers) throws IOException {
        return of(new TestCluster(managers, Optional.of(TestNetwork.of(managers + workers))),
                workers);
    }

    /// Like `onHosts`, with a container engine for each node.
    public static TestCluster onEngines(int managers, int workers) throws IOException {
        return onEngines(managers, workers, _ -> { });
    }

    /// Changes the hosts before anything runs on them.
    public interface Preparation {
        void prepare(TestNetwork hosts) throws IOException;
    }

    /// Like `onEngines`, on hosts that are prepared first.
    public static TestCluster onEngines(int managers, int workers, Preparation first)
            throws IOException {
        return onEngines(managers, workers, first, "");
    }

    /// The same, with further flags of `dockerd`.
    public static TestCluster onEngines(int managers, int workers, Preparation first, String flags)
            throws IOException {
        return onEngines(new TestCluster(managers, Optional.of(TestNetwork.of(managers + workers))),
                workers, first, flags);
    }

    /// Starts managers on engines with these flags, and with the default heartbeat. Each daemon
    /// always runs under the program that `wrapper` gives for its node.
    public static TestCluster onEngines(int managers, String flags,
            IntFunction<List<String>> wrapper) throws IOException {
        TestCluster cluster = new TestCluster(managers, Optional.of(TestNetwork.of(managers)));
        cluster.settings = "";
        cluster.wrapper = wrapper;
        return onEngines(cluster, 0, TestNetwork::connectSelf, flags);
    }

    private static TestCluster onEngines(TestCluster cluster, int workers, Preparation first,
            String flags) throws IOException {
        try {
            first.prepare(cluster.net());
            for (int i = 0; i < cluster.managers + workers; i++) {
                cluster.engines.add(TestEngine.start(cluster.net(), i, flags));
            }
        } catch (IOException | AssertionError | TestAbortedException failed) {
            cluster.close();
            throw failed;
        }
        return of(cluster, workers);
    }

    private static TestCluster of(TestCluster cluster, int workers) throws IOException {
        int managers = cluster.managers;
        try {
            for (int i = 0; i < managers + workers; i++) {
                cluster.add();
            }
            cluster.enter(0, "init", cluster.settings);
            for (int i = 1; i < managers + workers; i++) {
                cluster.enter(i, "join", ",\"RemoteAddrs\":[\"%s\"],\"JoinToken\":\"%s\"".formatted(
                        cluster.address(0), cluster.token(i < managers ? "manager" : "worker")));
            }
            for (Lab lab : cluster.nodes) {
                cluster.ids.add(info(lab).str("NodeID"));
            }
            cluster.awaitStates(TreeMap::new);
            return cluster;
        } catch (IOException | AssertionError failed) {
            cluster.close();
            throw failed;
        }
    }

    /// Sets a heartbeat with which a node's tasks are moved only after half a minute, because a
    /// daemon may start slowly.
    public void unhurried() throws IOException {
        heartbeat("10s");
    }

    /// Sets the heartbeat period. A node that misses three heartbeats is down.
    public void heartbeat(String period) throws IOException {
        nodes.getFirst().swarm("update", "--dispatcher-heartbeat", period).ok();
    }

    /// Makes a daemon that was launched `init` or `join`, with these further fields of the request.
    private void enter(int node, String how, String fields) throws IOException {
        try (ApiClient api = new ApiClient(nodes.get(node).awaitAnswer())) {
            api.ask("POST", "/swarm/" + how, "{\"AdvertiseAddr\":\"%s\",\"ListenAddr\":\"%s\"%s}"
                    .formatted(address(node), address(node), fields)).ok();
        }
    }

    /// Launches one more daemon, which is not in a swarm yet.
    private void add() throws IOException {
        Lab lab = engines.isEmpty() ? Lab.ofProcesses()
                : Lab.ofContainers(engines.get(nodes.size()).host());
        lab.install(jar);
        nodes.add(lab);
        addresses.add(net.map(hosts -> hosts.address(nodes.size() - 1) + ":2377")
                .orElse("127.0.0." + nodes.size() + ":" + Lab.freePort()));
        launch(nodes.size() - 1, List.of());
    }

    /// Starts a daemon, for the first time or again.
    public void start(int node) throws IOException {
        start(node, List.of());
    }

    /// Starts a daemon under another program, such as `strace -f`.
    public void start(int node, List<String> under) throws IOException {
        launch(node, under);
        nodes.get(node).awaitAnswer();
    }

    private void launch(int node, List<String> under) throws IOException {
        List<String> command = new ArrayList<>(
                net.map(hosts -> hosts.on(node)).orElse(List.of()));
        command.addAll(wrapper.apply(node));
        command.addAll(under);
        nodes.get(node).launch(command, "--hostname", "node" + (node + 1));
    }

    /// The network of the hosts; only for a cluster on hosts.
    public TestNetwork net() {
        return net.orElseThrow();
    }

    /// Makes a daemon join through the first manager. A node that was removed gets a new id.
    public CommandResult join(int node, String token) throws IOException {
        CommandResult result = nodes.get(node).swarm("join", "--token", token, "--advertise-addr",
                addresses.get(node), "--listen-addr", addresses.get(node), addresses.getFirst());
        if (result.status() == 0) {
            ids.set(node, info(nodes.get(node)).str("NodeID"));
        }
        return result;
    }

    public int managers() {
        return managers;
    }

    /// The container engine of a node; only for a cluster on engines.
    public TestEngine engine(int node) {
        return engines.get(node);
    }

    public Lab node(int node) {
        return nodes.get(node);
    }

    public List<Lab> nodes() {
        return nodes;
    }

    public String id(int node) {
        return ids.get(node);
    }

    public String address(int node) {
        return addresses.get(node);
    }

    public String token(String role) throws IOException {
        try (ApiClient api = new ApiClient(nodes.getFirst())) {
            return api.read("/swarm").ok().json().asObj().obj("JoinTokens")
                    .str(role.equals("manager") ? "Manager" : "Worker");
        }
    }

    /// The leader, as another manager shows it; empty while none is known.
    public Optional<Integer> leader(int asked) throws IOException {
        for (Json node : list(asked, "/nodes")) {
            if (node.asObj().obj("ManagerStatus").bool("Leader")) {
                return Optional.of(ids.indexOf(node.asObj().str("ID")));
            }
        }
        return Optional.empty();
    }

    /// A list of the API from one node; empty if the node does not return one.
    public List<Json> list(int asked, String target) throws IOException {
        try (ApiClient api = new ApiClient(nodes.get(asked))) {
            ApiClient.Response response = api.read(target);
            return response.status() == 200 && response.json() instanceof Json.Arr(List<Json> items)
                    ? items : List.of();
        }
    }

    public static Json.Obj info(Lab lab) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            return api.read("/info").ok().json().asObj().obj("Swarm");
        }
    }

    /// Creates a service and waits until all its replicas run.
    public void createWeb(int asked) throws IOException {
        CommandResult result = nodes.get(asked)
                .swarm("service", "create", "--name", "web", "--replicas",
                        "" + REPLICAS, "--restart-delay", "0s", "busybox:lab", "sleep", "1000001");
        if (result.status() != 0) {
            throw new AssertionError(result.out() + result.err() + logs());
        }
    }

    /// The tasks that should run and do run: task id to node id.
    public TreeMap<String, String> runningTasks(int asked) throws IOException {
        TreeMap<String, String> running = new TreeMap<>();
        for (Json task : list(asked, "/tasks")) {
            Json.Obj row = task.asObj();
            if (row.str("DesiredState").equals("running")
                    && row.obj("Status").str("State").equals("running")) {
                running.put(row.str("ID"), row.str("NodeID"));
            }
        }
        return running;
    }

    /// The number of live processes or containers of tasks on all nodes.
    public long processes() throws IOException {
        long count = 0;
        for (TestEngine engine : engines) {
            count += engine.docker("ps", "-q").ok().lines().size();
        }
        for (Lab lab : nodes) {
            count += lab.taskPids().stream().filter(pid -> ProcessHandle.of(pid).isPresent())
                    .count();
        }
        return count;
    }

    /// Waits until all replicas run, none of them on the lost node, and returns them.
    public TreeMap<String, String> awaitRescheduled(int asked, int lost) throws IOException {
        try {
            Lab.await("all tasks run elsewhere", () -> {
                TreeMap<String, String> now = runningTasks(asked);
                return now.size() == REPLICAS && !now.containsValue(ids.get(lost));
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n" + list(asked, "/tasks") + logs(),
                    late);
        }
        return runningTasks(asked);
    }

    /// Waits until another manager than `before` leads, and returns it.
    public int awaitOtherLeader(int asked, int before) throws IOException {
        int[] found = {before};
        Lab.await("another manager leads", () -> {
            found[0] = leader(asked).orElse(before);
            return found[0] != before;
        });
        return found[0];
    }

    /// The nodes that are expected in another state than ready.
    public interface Expected {
        TreeMap<Integer, String> states();
    }

    /// Waits until the first live manager shows every node as ready, or in the
    /// state that is expected of it.
    public void awaitStates(Expected expected) throws IOException {
        TreeMap<Integer, String> other = expected.states();
        int asked = firstAlive();
        String[] seen = {""};
        try {
            Lab.await("all nodes are as expected", () -> {
                TreeMap<String, String> states = states(asked);
                seen[0] = states.toString();
                for (int i = 0; i < ids.size(); i++) {
                    if (!other.getOrDefault(i, "ready").equals(states.get(ids.get(i)))) {
                        return false;
                    }
                }
                return true;
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + ": " + seen[0] + "\n" + logs(), late);
        }
    }

    /// The states by node id: ready, down, unknown; or unreachable for a manager that
    /// the others do not reach.
    public TreeMap<String, String> states(int asked) throws IOException {
        TreeMap<String, String> states = new TreeMap<>();
        for (Json node : list(asked, "/nodes")) {
            Json.Obj row = node.asObj();
            boolean unreached = row.obj("ManagerStatus").str("Reachability").equals("unreachable");
            String state = row.obj("Status").str("State");
            states.put(row.str("ID"), unreached && state.equals("ready") ? "unreachable" : state);
        }
        return states;
    }

    private int firstAlive() {
        for (int i = 0; i < managers; i++) {
            if (nodes.get(i).alive()) {
                return i;
            }
        }
        throw new AssertionError("no manager runs");
    }

    /// The last log lines of every daemon.
    public String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            logs.append("node").append(i + 1).append(":\n").append(nodes.get(i).logTail());
        }
        return logs.toString();
    }

    @Override public void close() throws IOException {
        for (Lab lab : nodes) {
            lab.killWithTasks();
        }
        for (Lab lab : nodes) {
            lab.close();
        }
        for (TestEngine engine : engines) {
            engine.close();
        }
        if (net.isPresent()) {
            net.get().close();
        }
    }
}
