package sim.worlds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import sim.SimHost;
import sim.oracles.MaintenanceOracle;
import sim.oracles.Violation;
import sim.oracles.Workload;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;
import swarm.json.Json;

/// A small swarm under ordinary maintenance. Each step of a seed's script is one of the
/// [ServiceOperations], one of the [HostOperations], both at once, or several releases during one
/// absence of a host; then the swarm must come to rest.
/// With so few faults the [MaintenanceOracle] can demand a reason for every stop. In half of the
/// seeds all hosts have the same files in their paths, so a drain can move the slots that use them.
///
/// A seed is played in two worlds. The second keeps less history, or has wrong wall clocks that
/// jump, or both. It may also have [FailedOperations] between the steps. It must start and stop the
/// same containers on the same hosts at the same times.
public final class MaintenanceWorld {
    private static final int STEPS = 10;
    private static final int TRANSFERS_MAX = 10;
    private static final long POLL_MS = 1_000;
    /// At rest no container has started or ended for longer than any restart delay or stop.
    private static final long QUIET_MS = 10_000;
    static final long PATIENCE_MS = 200_000;
    private static final long CLOCK_ERROR_MAX_MS = 600_000;
    private static final String PLAYED_AGAIN = ", played again after a race";

    /// The differences between the worlds of one seed, none of which may change a decision.
    record Variant(boolean shortHistory, boolean wrongClocks, boolean failedOperations) { }

    final ClusterWorld cluster;
    final Operator operator;
    final MaintenanceOracle oracle;
    private final Variant variant;
    private final SplittableRandom random;
    private final ServiceOperations services;
    private final HostOperations hosts;
    private final FailedOperations failures;
    private final Story story;
    /// The state after the last entry that any manager has applied.
    private View latest = View.empty();

    private MaintenanceWorld(long seed, ClusterWorld cluster, Variant variant) {
        this.cluster = cluster;
        this.variant = variant;
        random = new SplittableRandom(seed);
        operator = new Operator(cluster);
        story = new Story(cluster);
        oracle = new MaintenanceOracle(cluster, story::add);
        services = new ServiceOperations(this, random);
        hosts = new HostOperations(this, random);
        failures = new FailedOperations(this, random.split());
        cluster.onEngineRun = oracle::observe;
        cluster.onApplied = this::onApplied;
        boolean hostsHaveSameFiles = seed % 10 >= 5;
        if (hostsHaveSameFiles) {
            cluster.hosts()
                    .forEach(host -> host.engine.fetcher = call -> findSameFiles(host, call));
        }
    }

    private EngineAnswer findSameFiles(SimHost host, EngineCall.FetchVolumes call) {
        latest.task(call.task()).filter(_ -> call.copy().onlyCompares()).ifPresent(task -> {
            log("host " + host.number + " has the files of " + task.containerName());
            oracle.onSameFiles(task, host);
        });
        return new EngineAnswer.Done();
    }

    private void onApplied(Store.Applied applied) {
        if (applied.view().index() <= latest.index()) {
            return;
        }
        latest = applied.view();
        story.onApplied(applied);
        for (StoreEvent event : applied.events()) {
            if (!(event instanceof StoreEvent.Deleted) && event.object() instanceof Task task) {
                oracle.onTask(task);
            }
        }
    }

    /// Tells the oracle of a new service. Its tasks may be older than the answer with its id.
    void onCreated(Workload service) {
        oracle.services.add(service);
        latest.tasksOf(new ServiceId(service.id)).forEach(oracle::onTask);
    }

    /// Plays a seed in both worlds and returns a summary. A [Violation] has the story so far.
    ///
    /// One more log entry can decide which of two reports arrives first. So a difference between
    /// the worlds counts only if they also differ on hosts of another speed. Replicas that
    /// end together are placed in the order of their reports, which one more call to an engine can
    /// change at any speed. So on those hosts they may exchange their places. The worlds can no
    /// longer be compared then, and the oracle checks the remaining steps of each.
    public static String run(long seed) {
        Comparison first = compare(seed, ClusterWorld::steady);
        if (first.agrees) {
            return first.text;
        }
        Comparison second = compare(seed, ClusterWorld::steadyAndFaster);
        Violation.unless(second.agrees || second.onlyExchanged, first.text);
        return (second.agrees ? second.text : "replicas exchange their places") + PLAYED_AGAIN;
    }

    /// Returns whether a summary is that of a second try. A batch may have only a few of them.
    public static boolean wasPlayedAgain(String summary) {
        return summary.endsWith(PLAYED_AGAIN);
    }

    /// Whether two worlds agree, with a summary or the story of their difference.
    ///
    /// @param onlyExchanged whether they differ only in which replica of a service starts where
    private record Comparison(boolean agrees, boolean onlyExchanged, String text) { }

    private static Comparison compare(long seed, LongFunction<ClusterWorld> clusters) {
        MaintenanceWorld plain =
                new MaintenanceWorld(seed, clusters.apply(seed), new Variant(false, false, false));
        MaintenanceWorld other = new MaintenanceWorld(seed, clusters.apply(seed),
                new Variant(seed % 4 != 0, seed % 4 != 1, seed % 3 != 0));
        int events = 0;
        for (int step = 0; step <= STEPS; step++) {
            List<Decision> expected = plain.play(step);
            List<Decision> actual = other.play(step);
            Optional<Decision> difference = difference(expected, actual);
            if (difference.isPresent()) {
                boolean exchanged = difference(ofAnyReplica(expected), ofAnyReplica(actual))
                        .isEmpty();
                String text = other.variant + " changes a decision: " + difference.get().what
                        + plain.story.all() + "\nand in the other world:" + other.story.lastStep();
                if (exchanged) {
                    plain.playFrom(step + 1);
                    other.playFrom(step + 1);
                }
                return new Comparison(false, exchanged, text);
            }
            events += expected.size();
            electSameLeader(List.of(plain, other));
        }
        return new Comparison(true, false,
                "starts and ends " + events + ", virtual s " + plain.cluster.ms() / 1000);
    }

    /// An election may have another winner in each world. The next fault of a host would then cost
    /// only one of them an election. Both get a new leader, which begins its windows again.
    private static void electSameLeader(List<MaintenanceWorld> both) {
        for (int turn = 0; turn == 1 || turn < TRANSFERS_MAX
                && both.getFirst().leader().number != both.getLast().leader().number; turn++) {
            MaintenanceWorld world = both.get(turn % 2);
            world.cluster.membership.transferLeadership(world.leader());
            both.forEach(each -> each.pass(POLL_MS));
        }
    }

    private SimHost leader() {
        return cluster.leader().orElseThrow().host;
    }

    /// A start or an end of a container, and its time since the beginning of its step.
    private record Decision(String what, long afterMs) { }

    /// Returns the decisions without the slots' numbers in their starts.
    private static List<Decision> ofAnyReplica(List<Decision> decisions) {
        return decisions.stream().map(decision -> new Decision(
                decision.what.replaceFirst("\\.\\d+( .* starts)$", "$1"), decision.afterMs))
                .toList();
    }

    private static Optional<Decision> difference(List<Decision> expected, List<Decision> actual) {
        List<Decision> left = new ArrayList<>(actual);
        for (Decision decision : expected) {
            if (left.stream().filter(its -> its.what.equals(decision.what)
                    && Math.abs(its.afterMs - decision.afterMs) <= MaintenanceOracle.REACTION_MS)
                    .findFirst().filter(left::remove).isEmpty()) {
                return Optional.of(decision);
            }
        }
        return left.stream().findFirst();
    }

    private void playFrom(int first) {
        for (int step = first; step <= STEPS; step++) {
            play(step);
        }
    }

    private List<Decision> play(int step) {
        long beganMs = cluster.ms();
        story.beginStep();
        try {
            if (step == 0) {
                begin();
            } else {
                step();
            }
            awaitRest();
        } catch (RuntimeException e) {
            Violation told = new Violation(e.getMessage() + ", in " + variant + story.all());
            told.initCause(e);
            throw told;
        }
        List<Decision> decisions = oracle.events.stream()
                .filter(event -> !oracle.startedLate.contains(event.run()))
                .map(event -> new Decision(event.text(), event.atMs() - beganMs)).toList();
        oracle.onRest();
        return decisions;
    }

    private void begin() {
        cluster.hosts().forEach(this::setClock);
        cluster.begin();
        cluster.calm = true;
        cluster.hosts().forEach(hosts::label);
        operator.ask("POST", "/networks/create",
                Json.obj().with("Name", "n").with("Driver", "overlay"));
        configure();
        services.create("db" + random.nextInt(2), Workload.Data.VOLUME);
        services.create("web", Workload.Data.NONE);
        services.create("app1", any(List.of(Workload.Data.values())));
        services.create("app2", any(List.of(Workload.Data.values())));
    }

    private void step() {
        if (random.nextInt(3) == 0) {
            failOrWait();
        }
        if (random.nextInt(8) == 0) {
            configure();
        }
        SimHost jumping = anyHost();
        long errorMs = clockError();
        cluster.time.schedule(random.nextLong(QUIET_MS * 1000),
                () -> jumping.setWallClock(errorMs));
        Workload service = any(oracle.services.stream().filter(its -> !its.removed).toList());
        List<Runnable> ends = new ArrayList<>();
        switch (random.nextInt(8)) {
            case 0 -> hosts.perform(hostOf(service), true);
            case 1 -> ends.add(services.begin(service, false));
            case 2, 3 ->
                hosts.performAround(hostOf(service), () -> ends.add(services.begin(service, true)));
            case 4 -> {
                SimHost host = hostOf(service);
                hosts.keepAway(host, () -> services.releaseWithout(service, host));
            }
            default -> {
                ends.add(services.begin(service, false));
                pass(any(List.of(0, 450, 1_650, 3_650)));
                hosts.perform(hostOf(service), false);
            }
        }
        ends.forEach(Runnable::run);
    }

    /// Afterwards both worlds have the same time, and draw the same ids, which break ties.
    private void failOrWait() {
        failures.play(variant.failedOperations);
        for (SimHost host : cluster.hosts()) {
            ((SteadyRandom) host.random).restartIds(random.nextLong());
        }
    }

    private void setClock(SimHost host) {
        host.setWallClock(clockError());
    }

    private long clockError() {
        long errorMs = random.nextLong(-CLOCK_ERROR_MAX_MS, CLOCK_ERROR_MAX_MS);
        return variant.wrongClocks ? errorMs : 0;
    }

    /// Changes the swarm's settings, and checks that the limit of the history applies at once.
    /// As in Docker, a limit of attempts takes its place. A failed replacement stays beside the
    /// task that it was to replace.
    private void configure() {
        int limit = any(variant.shortHistory ? List.of(0, 1) : List.of(3, 5));
        log("history limit " + limit);
        operator.update("/swarm", "", spec -> spec.with("Orchestration", Json.obj()
                .with("TaskHistoryRetentionLimit", limit)));
        pass(MaintenanceOracle.REACTION_MS);
        TreeMap<String, Integer> counts = new TreeMap<>();
        for (Json each : operator.read("/tasks").asArr()) {
            Json.Obj task = each.asObj();
            String slot = task.str("ServiceID") + "."
                    + (task.num("Slot") > 0 ? task.num("Slot") : task.str("NodeID"));
            long attempts = task.obj("Spec").obj("RestartPolicy").num("MaxAttempts");
            long kept = attempts > 0 ? attempts + 1 : Math.max(2, limit);
            Violation.unless(counts.merge(slot, 1, Integer::sum) <= kept,
                    "the history of " + slot + " is above its limit");
        }
    }

    private void awaitRest() {
        long beganMs = cluster.ms();
        Optional<String> reason;
        do {
            pass(POLL_MS - cluster.ms() % POLL_MS);
            answerQuestion();
            reason = oracle.whyNotAtRest(this::isPaused).or(() -> whyNotQuiet(beganMs));
        } while (reason.isPresent() && cluster.ms() < beganMs + PATIENCE_MS);
        Violation.unless(reason.isEmpty(), "not at rest: " + reason.orElse(""));
        oracle.services.forEach(service -> service.paused = !service.removed && isPaused(service));
    }

    /// One answer may settle the other questions, so the user gives one at a time.
    private void answerQuestion() {
        oracle.services.stream().filter(service -> !service.removed)
                .flatMap(service -> latest.tasksOf(new ServiceId(service.id)).stream())
                .filter(task -> task.wanted() && task.status().err().contains("for a choice"))
                .min(Comparator.comparing(Task::containerName)).ifPresent(services::choose);
    }

    private Optional<String> whyNotQuiet(long sinceMs) {
        long lastMs = oracle.events.stream().map(MaintenanceOracle.Event::atMs)
                .reduce(sinceMs, Math::max);
        if (cluster.ms() < lastMs + QUIET_MS) {
            return Optional.of("containers start and end");
        }
        if (operator.read("/swarm/rebalance").asObj().num("Left") > 0) {
            return Optional.of("the rebalance does not end");
        }
        return oracle.services.stream().filter(service -> !service.removed
                        && updateState(service).matches("updating|rollback_started"))
                .findFirst().map(service -> "the update of " + service.name() + " does not end");
    }

    boolean isPaused(Workload service) {
        return updateState(service).endsWith("paused");
    }

    /// Rolls an update back, unless it has done so by itself.
    void rollBack(Workload service) {
        log("roll back " + service.name());
        if (!updateState(service).startsWith("rollback")) {
            operator.update(service.path(), "&rollback=previous", spec -> spec);
        }
    }

    Json.Obj rebalancePlan() {
        cluster.costs.wholeSwarm = true;
        Json.Obj plan = operator.read("/swarm/rebalance/plan").asObj();
        cluster.costs.wholeSwarm = false;
        return plan;
    }

    String updateState(Workload service) {
        return operator.read(service.path()).asObj().obj("UpdateStatus").str("State");
    }

    void pass(long ms) {
        operator.pass(ms);
        oracle.checkDeadlines();
    }

    <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /// Returns some of the kinds. A seed repeats a few, which shows what accumulates.
    <T> List<T> some(T[] kinds) {
        return Stream.generate(() -> any(List.of(kinds))).limit(kinds.length / 3).toList();
    }

    SimHost anyHost() {
        return any(cluster.hosts());
    }

    /// Returns the running containers of a service, in an order that does not depend on ids.
    List<MaintenanceOracle.Run> runsOf(Workload service) {
        return oracle.running().stream().filter(run -> run.slot().service == service)
                .sorted(Comparator.comparing(MaintenanceOracle.Run::toString)).toList();
    }

    /// Returns a host, mostly one on which a service runs.
    private SimHost hostOf(Workload service) {
        return runsOf(service).isEmpty() || random.nextInt(4) == 0 ? anyHost()
                : any(runsOf(service)).host();
    }

    void log(String line) {
        story.add(line);
    }
}
