package bench;

import e2e.ApiClient;
import e2e.DockerSwarm;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import run.ProcessorTime;
import swarm.http.Request;

/// One manager beside Docker's own swarm, each with the same [Site]. The nodes are drained, so the
/// tasks wait. The two take turns, so that other load on the machine affects both alike.
final class SiteTable {
    /// The share of the stacks that count as the last ones.
    private static final int LAST_PART = 10;

    /// A manager, and its figures by their names.
    private record Side(ApiClient api, long pid, String node, Map<String, Samples> figures) {
        Side(ApiClient api, long pid) throws IOException {
            this(api, pid, api.list("/nodes").getFirst().str("ID"), new LinkedHashMap<>());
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
    private final RunSize size;

    private SiteTable(List<Side> sides, int stacks, RunSize size) {
        this.sides = sides;
        this.stacks = stacks;
        this.size = size;
    }

    static String run(Installation installed, int stacks, RunSize size) throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address());
                DockerSwarm docker = DockerSwarm.of(0);
                ApiClient ours = new ApiClient(lab);
                ApiClient theirs = new ApiClient(docker.host(0))) {
            lab.startProgram(List.of(installed.program(), "daemon")).init();
            SiteTable table = new SiteTable(List.of(new Side(ours, lab.pid()),
                    new Side(theirs, docker.pid(0))), stacks, size);
            table.deploy();
            table.use();
            return table.text();
        }
    }

    private void deploy() throws IOException {
        for (Side side : sides) {
            side.site().setAvailability(side.node(), "drain");
            side.site().createSharedNetwork();
        }
        List<ProcessorTime> clocks = List.of(new ProcessorTime(sides.getFirst().pid),
                new ProcessorTime(sides.getLast().pid));
        for (int stack = 0; stack < stacks; stack++) {
            for (Side side : sides) {
                double ms = side.site().deploy(stack);
                if (stack >= stacks - stacks / LAST_PART) {
                    side.add("one of the last creates, ms", ms);
                }
            }
        }
        Lab.pause(Duration.ofSeconds(size.of(5, 0)));
        for (int i = 0; i < sides.size(); i++) {
            sides.get(i).add("create all, s of processor time", clocks.get(i).allMs() / 1_000);
        }
    }

    private void use() throws IOException {
        int services = stacks * Site.STACK;
        time("change a node's label, then one write", size.of(9, 1), (side, round) -> {
            side.site().setLabel(side.node, "r" + round);
            side.site().write("config" + round);
        });
        time("service ls", size.of(9, 1), (side, _) -> side.api.skip("/services?status=true"));
        time("network ls", size.of(49, 1), (side, _) -> side.api.skip("/networks"));
        time("service inspect", size.of(199, 1), (side, round) ->
                side.api.skip("/services/" + Site.name(round * 7 % services)));
        time("service ps", size.of(199, 1), (side, round) -> side.api.skip("/tasks?filters="
                + Request.escaped("{\"service\":{\"" + Site.name(round * 7 % services)
                + "\":true}}")));
        time("list all tasks", size.of(5, 1), (side, _) -> side.api.skip("/tasks"));
        Lab.pause(Duration.ofSeconds(size.of(40, 0)));
        for (Side side : sides) {
            side.add("resident 40 s later, MiB", Idle.residentMiB(side.pid));
        }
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

    private String text() {
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT, "%-46s %9s %9s%n",
                stacks * Site.STACK + " services whose tasks wait (medians)", "swarm", "Docker"));
        sides.getFirst().figures.forEach((name, ours) -> text.append(String.format(Locale.ROOT,
                "  %-44s %9.1f %9.1f%n", name, ours.median(),
                sides.getLast().figures.get(name).median())));
        return text.toString();
    }
}
