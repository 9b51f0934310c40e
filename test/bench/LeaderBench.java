package bench;

import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import swarm.core.manager.LargeSite;
import swarm.core.manager.StepMeter;

/// The processor time of a leader's steps in the life of a large site, in memory and without a
/// disk ([LargeSite]). A leader sends no heartbeat during a step, so no step may be long. The cost
/// of single changes is shown beside that in a site of 100 services.
final class LeaderBench {
    private static final int NODES = 200;
    private static final int CHANGES = 50;

    private LeaderBench() { }

    static String run(RunSize size) {
        int services = size.of(10_000, 200);
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT,
                "leader, %d services on %d nodes (processor time, ms)%n  %-28s %10s %14s%n",
                services, NODES, "event", "all steps", "longest step"));
        LargeSite warmUp = new LargeSite(NODES);
        warmUp.life(size.of(500, 20)).values().forEach(warmUp::measure);
        LargeSite site = new LargeSite(NODES);
        site.life(services).forEach((name, event) -> {
            if (name.equals("remove all")) {
                LargeSite small = new LargeSite(NODES);
                small.measure(() -> small.deploy(100));
                changes(text, small, site);
            }
            StepMeter.Cost cost = site.measure(event);
            text.append(String.format(Locale.ROOT, "  %-28s %10.0f %14.1f%n", name, cost.ns() / 1e6,
                    cost.longestNs() / 1e6));
        });
        return text.toString();
    }

    private static void changes(StringBuilder text, LargeSite small, LargeSite large) {
        compare(text, "create one service", small, large, (site, _) -> site.deploy(1));
        compare(text, "update one service", small, large, (site, i) -> site.update(i, "third"));
        compare(text, "replace one task", small, large, (site, i) -> site.fail("s" + (50 + i)));
    }

    /// Adds the medians of a change. They include the agents' heartbeats until all is done.
    private static void compare(StringBuilder text, String name, LargeSite small, LargeSite large,
            BiConsumer<LargeSite, Integer> change) {
        Samples few = new Samples();
        Samples many = new Samples();
        IntStream.range(0, CHANGES).forEach(i -> {
            few.add(small.measure(() -> change.accept(small, i)).ns() / 1e6);
            many.add(large.measure(() -> change.accept(large, i)).ns() / 1e6);
        });
        text.append(String.format(Locale.ROOT, "  %-28s %10.2f   (%.2f with 100 services)%n", name,
                many.median(), few.median()));
    }
}
