package sim.worlds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sim.oracles.RowsOracle;
import sim.oracles.Violation;
import swarm.json.Json;

/// A database, a web server that reads its volume, a backup job and a database with several
/// replicas, under the [VolumeOperations] of a seed. The [RowsOracle] checks each start. Where an
/// operation needs a choice or has asked for a move, the operator types the remedies that `swarm
/// status` prints. They must end the problems, and lead every program to its rows.
///
/// In one of three seeds a label lets the database leave its data. Even seeds have one manager,
/// which is restored from backups.
public final class VolumeWorld {
    private static final int STEPS = 12;
    /// Longer than an update of these services, or the detection of a lost host.
    private static final long SETTLE_MS = 15_000;
    /// More than the remedies that the slots can need.
    private static final int REMEDIES_MAX = 10;
    private static final Pattern COMMAND = Pattern.compile("`swarm service ([^`]+)`");

    final ClusterWorld cluster;
    final Operator operator;
    final RowsOracle oracle;
    final SimCopies copies;
    /// Whether the database has the label `swarm.data=local`.
    final boolean labelled;
    private final SplittableRandom random;
    private final Story story;
    private final VolumeOperations operations;
    /// The number of remedies typed so far.
    private int remedies;

    /// What `swarm status` says about a service.
    private record Notice(String service, String cause, String remedy) { }

    private VolumeWorld(long seed) {
        random = new SplittableRandom(seed);
        labelled = seed % 3 == 0;
        cluster = ClusterWorld.steady(seed);
        if (seed % 2 == 0) {
            cluster.membership.managers.retainAll(List.of(1));
        }
        operator = new Operator(cluster);
        oracle = new RowsOracle(cluster.hosts());
        copies = new SimCopies(cluster, oracle);
        cluster.hosts().forEach(host -> host.engine.fetcher = call -> copies.fetch(host, call));
        story = new Story(cluster);
        operations = new VolumeOperations(this, random);
        cluster.onEngineRun = oracle::observe;
        cluster.onApplied = story::onApplied;
    }

    /// Plays a seed and returns a summary. A [Violation] has the story so far.
    public static String run(long seed) {
        VolumeWorld world = new VolumeWorld(seed);
        try {
            world.play();
        } catch (RuntimeException e) {
            Violation told = new Violation(e.getMessage() + world.story.all());
            told.initCause(e);
            throw told;
        }
        return "remedies " + world.remedies + ", virtual s " + world.cluster.ms() / 1000;
    }

    private void play() {
        cluster.begin();
        cluster.calm = true;
        cluster.costs.wholeSwarm = true;
        operator.update("/swarm", "", spec -> spec.with("Orchestration", Json.obj()
                .with("TaskHistoryRetentionLimit", any(List.of(0, 1, 5)))));
        operations.deploy();
        check("the first deploy", false);
        for (int step = 0; step < STEPS; step++) {
            story.beginStep();
            VolumeOperations.Kind kind = any(List.of(VolumeOperations.Kind.values()));
            log(kind.name());
            operations.perform(kind);
            check(kind.name(), kind.needsRemedy(labelled));
        }
        if (cluster.membership.managers.size() == 1 && !labelled) {
            story.beginStep();
            operations.restoreAfterMove();
            check("RESTORE_AFTER_MOVE", false);
        }
    }

    /// Checks the promise once the swarm is at rest. Unless the operation `needsRemedy`, there must
    /// be nothing to tell.
    void check(String operation, boolean needsRemedy) {
        followRemedies(operation, needsRemedy);
        operations.checkAllRun();
        oracle.onRest();
        oracle.writeRows();
        log("at rest: " + oracle.openings());
    }

    void followRemedies(String operation, boolean needsRemedy) {
        settle();
        for (int round = 0; ; round++) {
            List<Notice> notices = notices();
            if (notices.isEmpty()) {
                break;
            }
            Violation.unless(needsRemedy && round < REMEDIES_MAX,
                    "after " + operation + ", a problem remains: " + notices);
            follow(notices.getFirst());
            settle();
        }
    }

    /// Returns the notices about volumes, last those that end by the remedy of another.
    private List<Notice> notices() {
        List<Notice> notices = new ArrayList<>();
        for (Json item : operator.read("/tasks?summary=1").asArr()) {
            Json.Obj service = item.asObj();
            List<Json> problems = new ArrayList<>(service.obj("ServiceStatus").arr("Problems"));
            service.arr("Tasks")
                    .forEach(task -> problems.addAll(task.asObj().obj("Status").arr("Problems")));
            problems.stream().map(Json::asObj).forEach(problem -> notices.add(new Notice(
                    service.obj("Spec").str("Name"), problem.str("Cause"), problem.str("Remedy"))));
        }
        notices.removeIf(notice -> !notice.cause.contains("volume"));
        notices.sort(Comparator.comparing(notice -> notice.remedy.startsWith("It follows")));
        return notices;
    }

    /// Types the commands that lead to the data.
    private void follow(Notice notice) {
        log("status: " + notice);
        remedies++;
        if (notice.cause.matches("waiting for a choice: volume .*|.*: its data is old.*")) {
            choose(notice);
            return;
        }
        Matcher commands = COMMAND.matcher(notice.remedy
                .replaceFirst("If both.*If it replaces", "")
                .split("To stay|If the data does not")[0]);
        while (commands.find()) {
            String[] words = commands.group(1).replace("--no-copy ", "").split("[ .]");
            String copy = commands.group(1).contains("--no-copy") ? "&copy=0" : "";
            switch (words[0]) {
                case "rm" -> operations.remove(words[1]);
                case "update" -> operations.force(words[2]);
                default -> operator.ask("POST", "/services/" + words[1] + "/move?slot=" + words[2]
                        + "&node=" + words[3] + copy, Json.obj());
            }
        }
    }

    /// Of the commands in the remedy, types the one that names the host with the database's rows.
    private void choose(Notice notice) {
        String node = "/nodes/" + oracle.hostWithRows(VolumeOperations.VOLUME).node.text();
        String host = operator.read(node).asObj().obj("Description").str("Hostname");
        Violation.unless(notice.remedy.contains("move " + notice.service + ".1 " + host + "`"),
                "no command leads to the rows: " + notice);
        operator.ask("POST", "/services/" + notice.service + "/move?slot=1&node=" + host,
                Json.obj());
    }

    List<String> sharesWith(String service) {
        return operator.read("/tasks?summary=1").asArr().stream().map(Json::asObj)
                .filter(item -> item.obj("Spec").str("Name").equals(service)).findFirst()
                .orElseThrow().texts("SharesWith");
    }

    void settle() {
        operator.pass(SETTLE_MS);
    }

    <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    void log(String line) {
        story.add(line);
    }
}
