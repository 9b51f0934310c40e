package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import sim.SimHost;
import sim.SimManager;
import sim.SimMembership;
import sim.SimTcpNetwork;
import sim.oracles.ClusterOracle;
import sim.oracles.CostOracle;
import sim.oracles.DataOracle;
import sim.oracles.PortOracle;
import sim.oracles.RunningContainers;
import sim.oracles.Violation;
import swarm.core.raft.MemberId;
import swarm.core.store.Store;

/// A whole swarm in one thread, made and driven by one seed. It has the real managers with the
/// daemon's round and log on simulated disks, the real agents on simulated engines, a network, and
/// users. After each period of faults everything must come to rest in the state that the users
/// requested.
///
/// Some worlds begin with a large [Site]. They have only one period of faults.
public final class ClusterWorld extends World {
    /// After a heal everything is at rest within this time: a node is given up, its tasks are
    /// placed again, restarts wait for their delay, and updates replace one task after the other.
    private static final long PATIENCE_US = 120 * SECOND_US;
    /// Two tasks of the [DataUser] may need 70 s each to stop: one serves until the other is gone.
    /// Only such a stop extends the patience, to a short time after its end.
    private static final long SLOW_PATIENCE_US = 190 * SECOND_US;
    private static final long AFTER_SLOW_STOP_US = 20 * SECOND_US;

    /// Each seed that is a multiple of this has a site.
    public static final long SITE_EVERY = 10;
    /// A snapshot of a site is large, so it is taken after this many more entries.
    private static final int SITE_SNAPSHOT_ENTRIES = 2_000;

    private enum Shape { ANY, LARGE, STEADY, STEADY_FASTER }

    public final SimTcpNetwork network;
    public final SimMembership membership;
    public final Users users;
    public final ClusterOracle oracle = new ClusterOracle(this);
    public final PortOracle ports = new PortOracle();
    public final CostOracle costs = new CostOracle();
    public final Optional<Site> site;
    final List<DataOracle> dataOracles = new ArrayList<>();
    public final ClusterFaults faults;
    public final Splits splits;
    /// The raft ids that hosts have joined with.
    public final TreeSet<Long> raftIds = new TreeSet<>();
    /// Receives each entry that a manager has applied.
    public Consumer<Store.Applied> onApplied =
            applied -> dataOracles.forEach(its -> its.onApplied(applied.view()));
    /// Receives a host whose containers may have started or ended.
    public Consumer<SimHost> onEngineRun = _ -> { };

    private final RandomGenerator random;
    private final List<SimHost> hosts;

    /// Creates a world without a site.
    public ClusterWorld(long seed) {
        this(seed, Shape.ANY);
    }

    private ClusterWorld(long seed, Shape shape) {
        super(seed);
        boolean large = shape == Shape.LARGE;
        boolean steady = shape == Shape.STEADY || shape == Shape.STEADY_FASTER;
        double lead = shape == Shape.STEADY_FASTER ? 0.5 : 0;
        calm = true;
        SplittableRandom root = new SplittableRandom(seed);
        random = root.split();
        network = new SimTcpNetwork(this,
                steady ? new SteadyRandom(root.split(), 0) : root.split());
        membership = new SimMembership(this, root.split());
        users = new Users(this, root.split());
        faults = new ClusterFaults(this, root.split());
        int managers = large || steady ? 3 : 3 + 2 * random.nextInt(2);
        int workers = steady ? 1 : 1 + random.nextInt(3);
        hosts = IntStream.rangeClosed(1, managers + workers)
                .mapToObj(number -> new SimHost(number, this, !steady ? root.split()
                        : new SteadyRandom(root.split(),
                                (number - lead + random.nextDouble(0.5)) / 5)))
                .toList();
        IntStream.rangeClosed(1, managers).forEach(membership.managers::add);
        splits = new Splits(this, root.split());
        site = large ? Optional.of(new Site(this, root.split())) : Optional.empty();
        membership.initSwarm(hosts.getFirst(),
                (large ? SITE_SNAPSHOT_ENTRIES : 20) + random.nextInt(1_000));
    }

    /// Returns the world of a seed, with a site or without.
    public static ClusterWorld of(long seed) {
        return new ClusterWorld(seed, seed % SITE_EVERY == 0 ? Shape.LARGE : Shape.ANY);
    }

    /// Returns three managers and a worker, each with constant delays of its own.
    static ClusterWorld steady(long seed) {
        return new ClusterWorld(seed, Shape.STEADY);
    }

    /// Returns the same hosts with the same ids, and slightly shorter delays.
    static ClusterWorld steadyAndFaster(long seed) {
        return new ClusterWorld(seed, Shape.STEADY_FASTER);
    }

    public List<SimHost> hosts() {
        return hosts;
    }

    public SimHost hostAt(String addr) {
        return hosts.stream().filter(host -> host.addr().equals(addr))
                .findFirst().orElseThrow(() -> new Violation("no host has the address " + addr));
    }

    /// Returns the newest leader, if there is one.
    public Optional<SimManager> leader() {
        return hosts.stream().flatMap(host -> host.manager().stream())
                .filter(manager -> manager.manager.isLeading())
                .max((a, b) -> Long.compare(a.view().index(), b.view().index()));
    }

    /// Starts all hosts, and returns when they are a swarm at rest. Faults may begin then.
    void begin() {
        hosts.forEach(SimHost::start);
        membership.start();
        awaitRest("the start");
        calm = false;
    }

    @Override public void run(long virtualSeconds) {
        begin();
        site.ifPresent(this::deploy);
        users.start();
        do {
            runFaults(faults, (20 + random.nextInt(30)) * SECOND_US);
            awaitRest("the repair");
            users.checkOwnServices();
            changeLeader();
        } while (site.isEmpty() && time.nowUs() < virtualSeconds * SECOND_US);
        users.checkHistories();
        if (site.isEmpty()) {
            new ClosedPort(this).play(random);
        }
    }

    private void deploy(Site large) {
        calm = true;
        large.start();
        awaitRest("the deployment");
        calm = false;
    }

    @Override public String summary() {
        return "seed " + seed + ": hosts " + hosts.size() + ", events " + time.executed() + ", "
                + faults + ", leaders " + oracle.leaders() + ", committed "
                + leader().orElseThrow().view().index() + ", operations " + users.operations()
                + ", tasks " + oracle.tasks() + ", " + costs + ", virtual s " + ms() / 1000
                + ", digest " + timeline.digest();
    }

    /// Changes the leader and restarts another daemon within the grace period. No
    /// healthy container may restart.
    private void changeLeader() {
        RunningContainers before = RunningContainers.of(this);
        SimHost led = leader().orElseThrow().host;
        SimHost other = hosts.get(random.nextInt(hosts.size()));
        if (random.nextBoolean()) {
            led.kill("to change the leader", false);
        } else {
            led.note("transfers the leadership");
            membership.transferLeadership(led);
        }
        if (other.raftId.isEmpty()) {
            other.kill("to restart it", false);
        }
        time.runFor(random.nextLong(SECOND_US));
        led.start();
        other.start();
        time.runFor(2 * SECOND_US);
        awaitRest("the change of leader");
        before.requireSame(RunningContainers.of(this));
    }

    void awaitRest(String since) {
        long began = time.nowUs();
        String reason = oracle.whyNotAtRest();
        long patienceUs = PATIENCE_US;
        while (!reason.isEmpty()) {
            long waitedUs = time.nowUs() - began;
            if (hosts.stream().anyMatch(ClusterWorld::stopsSlowly)) {
                patienceUs = Math.clamp(waitedUs + AFTER_SLOW_STOP_US, PATIENCE_US,
                        SLOW_PATIENCE_US);
            }
            Violation.unless(waitedUs < patienceUs,
                    "not at rest " + waitedUs / SECOND_US + " s after " + since + ": " + reason);
            time.runFor(100_000);
            reason = oracle.whyNotAtRest();
        }
        timeline.add(time.nowUs(), new MemberId(0), "rest");
        oracle.checkAtRest();
    }

    private static boolean stopsSlowly(SimHost host) {
        return host.engine.running("slow.").stream()
                .flatMap(name -> host.engine.byNameOrId(name).stream())
                .anyMatch(container -> container.stopping);
    }
}
