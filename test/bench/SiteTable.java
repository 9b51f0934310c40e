package bench;

import e2e.ApiClient;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import swarm.http.Request;
import swarm.runtime.IoAction;

/// One manager beside Docker's own swarm, each with the same [Site]. The nodes are drained, so the
/// tasks wait. The two take turns, so that other load on the machine affects both alike. Each run
/// has new daemons, and each figure is the median of the runs. Each is also printed alone.
/// Memory and processor time are those of the whole host, see [HostUsage].
final class SiteTable {
    private static final int RUNS = 3;
    private static final int SETTLE_S = 25;
    private static final int IDLE_S = 30;

    /// A manager, and its figures by their names.
    private record Side(ApiClient api, HostUsage host, String node, Map<String, Samples> figures) {
        Side(ApiClient api, HostUsage host) throws IOException {
            this(api, host, api.list("/nodes").getFirst().str("ID"), new LinkedHashMap<>());
        }

        Site site() {
            return Site.at(api);
        }

        void add(String figure, double value) {
            figures.computeIfAbsent(figure, _ -> new Samples()).add(value);
        }
    }

    /// Something to be timed, in one of several rounds.
    private interface Action {
        void run(Side side, int round) throws IOException;
    }

    private final List<Side> sides;
    private final int stacks;

    private SiteTable(List<Side> sides, int stacks) {
        this.sides = sides;
        this.stacks = stacks;
    }

    static String run(Installation installed, int stacks) throws IOException {
        List<Side> ours = new ArrayList<>();
        List<Side> theirs = new ArrayList<>();
        List<String> daemon = List.of(installed.program(), "daemon");
        String version = "";
        for (int run = 0; run < RUNS; run++) {
            try (TestEngine engine = TestEngine.start(Map.of());
                    Lab lab = Lab.ofContainers(engine.host());
                    DockerSwarm docker = DockerSwarm.of(0);
                    ApiClient ourApi = new ApiClient(lab);
                    ApiClient theirApi = new ApiClient(docker.host(0))) {
                lab.startProgram(daemon).swarm("init", "--advertise-addr", "127.0.0.1").ok();
                version = Site.at(theirApi).read("/version").str("Version");
                ours.add(new Side(ourApi, new HostUsage(List.of(lab.pid(), engine.pid()))));
                theirs.add(new Side(theirApi, new HostUsage(List.of(docker.pid(0)))));
                List<Side> both = List.of(ours.getLast(), theirs.getLast());
                SiteTable table =
                        new SiteTable(run % 2 == 0 ? both : both.reversed(), stacks);
                table.deploy();
                table.use();
                table.rest();
                lab.kill();
                table.restart(ours.getLast(), lab.host(), () -> lab.startProgram(daemon));
                lab.kill();
                Lab.signal("KILL", docker.pid(0));
                table.restart(theirs.getLast(), docker.host(0), () -> docker.restart(0));
                System.out.println(text(stacks, version, List.of(ours.getLast()),
                        List.of(theirs.getLast())));
            }
        }
        return text(stacks, version, ours, theirs);
    }

    /// Deploys one side after the other, so that neither finishes its work in the other's time.
    private void deploy() throws IOException {
        for (Side side : sides) {
            side.site().setAvailability(side.node(), "drain");
            side.site().createSharedNetwork();
            double beforeMs = side.host.processorMs();
            long begun = System.nanoTime();
            for (int stack = 0; stack < stacks; stack++) {
                side.site().deploy(stack);
            }
            side.add("create all, s", (System.nanoTime() - begun) / 1e9);
            Lab.pause(Duration.ofSeconds(3));
            side.add("create all, s of processor time",
                    (side.host.processorMs() - beforeMs) / 1_000);
        }
    }

    private void use() throws IOException {
        int services = stacks * Site.STACK;
        time("change a node's label, then one write", 9, (side, round) -> {
            side.site().setLabel(side.node, "r" + round);
            side.site().write("config" + round);
        });
        time("service ls", 9, (side, _) -> side.api.skip("/services?status=true"));
        time("network ls, the first five calls", 5, (side, _) -> side.api.skip("/networks"));
        time("network ls, later", 49, (side, _) -> side.api.skip("/networks"));
        time("service inspect", 199, (side, round) ->
                side.api.skip("/services/" + Site.name(round * 7 % services)));
        time("service ps", 199, (side, round) -> side.api.skip("/tasks?filters="
                + Request.escaped("{\"service\":{\"" + Site.name(round * 7 % services)
                + "\":true}}")));
        time("list all tasks", 5, (side, _) -> side.api.skip("/tasks"));
    }

    private void rest() throws IOException {
        Lab.pause(Duration.ofSeconds(SETTLE_S));
        List<Double> beforeMs =
                List.of(sides.getFirst().host.processorMs(), sides.getLast().host.processorMs());
        int seconds = IDLE_S;
        Lab.pause(Duration.ofSeconds(seconds));
        for (int i = 0; i < sides.size(); i++) {
            Side side = sides.get(i);
            side.add("idle, ms of processor time a second",
                    (side.host.processorMs() - beforeMs.get(i)) / seconds);
            side.add("idle, MiB resident", side.host.residentMiB());
        }
    }

    /// Starts a daemon that was killed, and times it until it shows the last service.
    private void restart(Side side, String host, IoAction start) throws IOException {
        long begun = System.nanoTime();
        start.run();
        try (ApiClient api = new ApiClient(host)) {
            Lab.await("the last service is shown", () ->
                    api.read("/services/" + Site.name(stacks * Site.STACK - 1)).status() == 200);
        }
        side.add("answers again after kill -9, s", (System.nanoTime() - begun) / 1e9);
    }

    private void time(String figure, int rounds, Action action) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Side side : sides) {
                long begun = System.nanoTime();
                action.run(side, round);
                side.add(figure + ", ms", (System.nanoTime() - begun) / 1e6);
                // The work that follows a request must not delay the other side's.
                Lab.pause(Duration.ofMillis(1_000 / rounds));
            }
        }
    }

    private static String text(int stacks, String version, List<Side> ours, List<Side> theirs) {
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT,
                "%d services whose tasks wait; median (least to most) of %d runs%n%54s %28s %s%n",
                stacks * Site.STACK, ours.size(), "swarm", "Docker", version));
        for (String name : ours.getFirst().figures.keySet()) {
            text.append(String.format(Locale.ROOT, "  %-44s %-28s %s%n", name, cell(ours, name),
                    cell(theirs, name)));
        }
        return text.toString();
    }

    private static String cell(List<Side> runs, String figure) {
        Samples all = new Samples();
        runs.forEach(run -> all.add(run.figures.get(figure).median()));
        return String.format(Locale.ROOT, "%7.1f (%.1f to %.1f)", all.median(), all.quantile(0),
                all.quantile(1));
    }
}
