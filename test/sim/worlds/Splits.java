package sim.worlds;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sim.Paths;
import sim.SimHost;
import sim.SimRpc;
import sim.oracles.Violation;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.model.Epoch;
import swarm.core.model.Ids;
import swarm.core.model.StoredObject;
import swarm.json.Json;

/// An operator who forces managers to begin new clusters while others are cut off or lost, users
/// who create secrets on every side, and the oracle for the outcome. The hosts' wall clocks differ
/// by up to ten minutes.
///
/// Once all faults have ended:
/// - every acknowledged secret is in the state of some leader;
/// - if there are several leaders, each one reports the split.
///
/// At all times, no node leaves an epoch in which it reaches a leader, and no manager leaves one
/// with an acknowledged secret that the other side lacks.
public final class Splits {
    /// Longer than elections, surveys and the agents' dials take.
    private static final long SETTLE_MS = 15_000;
    /// A leader that is younger may have been elected after a node asked for it.
    private static final long ESTABLISHED_MS = 1_000;

    private final ClusterWorld world;
    private final RandomGenerator random;
    /// The names of the acknowledged secrets.
    private final TreeSet<String> acknowledged = new TreeSet<>();
    /// For each host that reaches a leader of its epoch: since when.
    private final TreeMap<Integer, Long> ledSinceMs = new TreeMap<>();
    private int writes;
    private int forced;
    private int ended;

    Splits(ClusterWorld world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /// Runs a swarm through random splits, and returns a summary.
    public String run(long seconds) {
        world.begin();
        long endUs = world.time.nowUs() + seconds * World.SECOND_US;
        int writesInTen = random.nextInt(4);
        while (world.time.nowUs() < endUs) {
            List<SimHost> managers = managers();
            SimHost host = managers.get(random.nextInt(managers.size()));
            if (random.nextInt(10) < writesInTen) {
                write(host);
            } else {
                disturb(host);
            }
            pass(random.nextLong(random.nextBoolean() ? 3_000 : 100));
        }
        settle();
        return "forced " + forced + ", ended " + ended + ", sides " + leaders().size()
                + ", acknowledged " + acknowledged.size() + ", digest " + world.timeline.digest();
    }

    private void disturb(SimHost host) {
        switch (random.nextInt(9)) {
            case 0 -> host.kill("killed", random.nextBoolean());
            case 1 -> managers().stream().filter(other -> !other.equals(host))
                    .forEach(other -> other.kill("killed", false));
            case 2 -> isolate(host);
            case 3 -> world.network.heal();
            case 4, 5 -> host.start();
            case 6 -> world.hosts().forEach(SimHost::start);
            default -> {
                if (host.running() && forced < 3 && host.manager()
                        .filter(manager -> manager.manager.hearsLeader()).isEmpty()) {
                    force(host);
                }
            }
        }
    }

    /// The hosts that are managers, or were when their epoch ended.
    List<SimHost> managers() {
        return world.hosts().stream().filter(host -> host.raftId.isPresent()).toList();
    }

    List<SimHost> leaders() {
        return world.hosts().stream().filter(host ->
                host.manager().filter(manager -> manager.manager.isLeading()).isPresent()).toList();
    }

    void isolate(SimHost host) {
        host.note("is cut off");
        world.network.cut(Paths.betweenSides(List.of(host.number)));
    }

    void force(SimHost host) {
        forced++;
        host.forceNewCluster();
    }

    /// Sends a host the request for a new secret.
    void write(SimHost host) {
        String name = "secret" + ++writes;
        Json.Obj secret = Json.obj().with("Name", name).with("Data", "eA==");
        post(host, "/secrets/create", secret, answer -> {
            host.note(name + ": " + answer.status());
            if (answer.status() == 201) {
                acknowledged.add(name);
            }
        });
    }

    void post(SimHost host, String path, Json.Obj body, Consumer<ApiResponse> done) {
        ApiRequest request = ApiRequest.of("POST", "/v" + SimRpc.VERSION + path, new TreeMap<>())
                .with(body.text().getBytes(StandardCharsets.UTF_8));
        host.later(0, () -> SimRpc.serve(host, Ids.random(random), request, done));
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /// Lets time pass, and notes for each host which leaders it reaches.
    void pass(long ms) {
        long endMs = world.ms() + ms;
        do {
            for (SimHost host : world.hosts()) {
                List<SimHost> leaders = leaders().stream().filter(leader -> host.running()
                        && world.network.reaches(host, leader)
                        && leader.epochs.epoch().equals(host.epochs.epoch())).toList();
                if (leaders.isEmpty()) {
                    ledSinceMs.remove(host.number);
                } else {
                    ledSinceMs.putIfAbsent(host.number, world.ms());
                }
            }
            world.time.runFor(1000 * Math.min(50, endMs - world.ms()));
        } while (world.ms() < endMs);
    }

    /// Checks a host that is about to follow another epoch.
    public void onFollow(SimHost host, Epoch next) {
        host.note("follows " + next);
        ended += host.manager().isPresent() ? 1 : 0;
        boolean led = world.ms() - ledSinceMs.getOrDefault(host.number, world.ms()) > ESTABLISHED_MS
                || host.manager().filter(manager -> manager.manager.hearsLeader()).isPresent();
        Violation.unless(!led, "host " + host.number + " leaves an epoch that has a leader");
        for (SimHost other : leaders()) {
            if (other.epochs.epoch().equals(next)) {
                TreeSet<String> lost = secrets(host);
                lost.retainAll(acknowledged);
                lost.removeAll(secrets(other));
                Violation.unless(lost.isEmpty(), "host " + host.number + " gives up " + lost);
            }
        }
    }

    /// Returns the names of the secrets in a host's log.
    private static TreeSet<String> secrets(SimHost host) {
        TreeSet<String> names = new TreeSet<>();
        host.manager().ifPresent(manager -> manager.manager.wholeLog().get()
                .dependencies(StoredObject.Kind.SECRET)
                .forEach(secret -> names.add(secret.spec().name())));
        return names;
    }

    /// Ends all faults, and checks the outcome.
    void settle() {
        world.faults.heal();
        pass(SETTLE_MS);
        TreeSet<String> lost = new TreeSet<>(acknowledged);
        for (SimHost leader : leaders()) {
            lost.removeAll(secrets(leader));
            Violation.unless(leader.epochs.conflict().isPresent() || leaders().size() == 1,
                    "host " + leader.number + " does not report the split");
        }
        world.hosts().forEach(host -> Violation.unless(host.manager().isEmpty()
                || host.epochs.previous().isEmpty(), host.number + " runs an ended manager"));
        Violation.unless(lost.isEmpty(), "no side has the acknowledged " + lost);
    }
}
