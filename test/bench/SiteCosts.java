package bench;

import e2e.ApiClient;
import e2e.Lab;
import e2e.campaign.SimulatedAgents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import run.ProcessorTime;

/// The processor time that one change of a [Site] costs, until its tasks run: on the leader, and on
/// one simulated node. The time that they use while nothing happens is subtracted.
final class SiteCosts {
    /// The pause between two changes, so that they do not share the rounds of the leader.
    private static final Duration PACE = Duration.ofMillis(150);
    /// The time in which the reports and routes that follow a change are sent.
    private static final Duration AFTERMATH = Duration.ofSeconds(1);
    /// Two services of each stack: one is also on the shared network, the other is not.
    private static final int SHARED = 0;
    private static final int PLAIN = 1;
    /// The changes are spread over this many stacks.
    private static final int STACKS = 10;
    private static final int READS_PER_CHANGE = 100;

    private final Lab leader;
    private final SimulatedAgents nodes;
    private final Map<String, Cost> costs = new LinkedHashMap<>();
    /// The cost of one ms in which nothing happens.
    private Cost idle = new Cost(0, 0, 1);

    private record Cost(double leaderMs, double nodesMs, double tookMs) { }

    /// One of several changes of a kind.
    private interface Change {
        void make(int number) throws IOException;
    }

    private SiteCosts(Lab leader, SimulatedAgents nodes) {
        this.leader = leader;
        this.nodes = nodes;
    }

    static SiteCosts measure(Lab leader, SimulatedAgents nodes, RunSize size) throws IOException {
        SiteCosts costs = new SiteCosts(leader, nodes);
        try (ApiClient api = new ApiClient(leader)) {
            Duration quiet = Duration.ofSeconds(size.of(5, 0));
            Lab.pause(quiet);
            costs.idle = costs.cost(1, 0, _ -> Lab.pause(quiet));
            costs.measure(api, size.of(STACKS * Site.REPLICAS, 1));
        }
        return costs;
    }

    private void measure(ApiClient api, int count) throws IOException {
        Site site = Site.at(api);
        List<String> secrets = new ArrayList<>();
        for (int stack = 0; stack < STACKS; stack++) {
            secrets.add(site.secret(stack));
        }
        costs.put("create a service", cost(count, Site.REPLICAS, i ->
                site.createLike(service(i, PLAIN), "probe" + i, secrets.get(i % STACKS))));
        costs.put("update a service", cost(count, Site.REPLICAS, i -> site.update("probe" + i)));
        costs.put("inspect a service " + READS_PER_CHANGE + " times", cost(count, 0, i -> {
            for (int read = 0; read < READS_PER_CHANGE; read++) {
                api.skip("/services/probe" + i);
            }
        }));
        costs.put("replace a task", replace(count, PLAIN));
        costs.put("replace a task on the shared network", replace(count, SHARED));
        for (int i = 0; i < count; i++) {
            site.removeService("probe" + i);
        }
    }

    private static int service(int number, int inStack) {
        return number % STACKS * Site.STACK + inStack;
    }

    private Cost replace(int count, int inStack) throws IOException {
        Set<String> running = nodes.running();
        List<String> victims = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String slot = Site.name(service(i, inStack)) + "." + (1 + i / STACKS) + ".";
            victims.add(running.stream().filter(name -> name.startsWith(slot)).findFirst()
                    .orElseThrow());
        }
        return cost(count, 1, i -> nodes.kill(victims.get(i)));
    }

    /// Returns the average cost of `count` changes, each of which starts `tasks` containers.
    private Cost cost(int count, int tasks, Change change) throws IOException {
        Set<String> old = nodes.running();
        ProcessorTime ofLeader = new ProcessorTime(leader.pid());
        double ofNodes = nodes.processorMs();
        long begun = System.nanoTime();
        for (int i = 0; i < count; i++) {
            change.make(i);
            Lab.pause(PACE);
        }
        Lab.await("the new tasks run", () -> nodes.running().stream()
                .filter(name -> !old.contains(name)).count() >= (long) count * tasks);
        Lab.pause(AFTERMATH);
        double tookMs = (System.nanoTime() - begun) / 1e6;
        double idleShare = tookMs / idle.tookMs;
        return new Cost((ofLeader.workMs() - idle.leaderMs * idleShare) / count,
                (nodes.processorMs() - ofNodes - idle.nodesMs * idleShare) / count, tookMs);
    }

    /// Returns these costs beside those of a smaller site, as a table.
    String beside(SiteCosts small, int smallServices, int services) {
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT,
                "%-40s %17s %17s%n  %-38s %8d %8d %8d %8d%n", "processor time of a change, in ms",
                "the leader", "a node", "services", smallServices, services, smallServices,
                services));
        costs.forEach((name, cost) -> text.append(row(name, small.costs.get(name), cost)));
        return text + row("nothing, for a second", small.idleSecond(), idleSecond());
    }

    private Cost idleSecond() {
        return new Cost(idle.leaderMs * 1_000 / idle.tookMs, idle.nodesMs * 1_000 / idle.tookMs,
                1_000);
    }

    private static String row(String name, Cost small, Cost large) {
        return String.format(Locale.ROOT, "  %-38s %8.1f %8.1f %8.2f %8.2f%n", name,
                small.leaderMs, large.leaderMs, small.nodesMs, large.nodesMs);
    }
}
