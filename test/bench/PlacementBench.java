package bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import swarm.core.api.ApiResponse;
import swarm.core.api.MemoryApi;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.manager.Manager;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.manager.SingleManager;
import swarm.core.manager.StepMeter;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// The time in which a single manager assigns a node to each task of a service. The whole `Manager`
/// runs step by step as in its daemon, but without a disk. One variant begins with tasks that exist
/// and wait, as other schedulers' benchmarks do; the other begins with the creation of the service.
/// The main figure is processor time, so that neither the garbage collector nor other processes
/// count; elapsed time is shown too. In the second swarm each task also gets two addresses.
///
/// A third variant is the start of a new leader, when all tasks have their nodes. No step may be
/// long, because a leader sends no heartbeat before its end: the goal is for the longest step.
/// [LeaderBench] follows with many small services.
final class PlacementBench {
    private static final Instant WALL = Instant.parse("2026-01-01T00:00:00Z");
    private static final ServiceId SERVICE = new ServiceId("service");
    /// After one step for this number of tasks a new leader waits for its agents.
    private static final int TASKS_PER_STEP = 50;
    private static final int START_GOAL_MS = 20;

    private final Manager manager;
    private final StepMeter meter = new StepMeter();
    /// The manager's clock, in ms; it jumps from deadline to deadline.
    private long now = 1;
    private int placed;

    private PlacementBench(View nodes) {
        manager = SingleManager.from(nodes, now);
        while (!manager.isLeading()) {
            tick();
        }
    }

    static String run(RunSize size) throws IOException {
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT,
                "placement (ms, medians)%n  %8s %8s %8s %-8s %10s %10s %10s %14s%n", "tasks",
                "nodes", "networks", "from", "goal", "processor", "passed", "longest step"));
        for (Swarm swarm : List.of(new Swarm(100_000, 1_000, 0, 1_500),
                new Swarm(100_000, 1_000, 2, 10_000), new Swarm(10_000, 1_000, 0, 150),
                new Swarm(1_000, 100_000, 0, 1_000))) {
            int part = size.of(1, 100);
            text.append(new Swarm(swarm.tasks / part, swarm.nodes / part, swarm.networks,
                    swarm.goalMs).measure(size));
        }
        return text + LeaderBench.run(size);
    }

    /// The numbers of tasks, nodes and networks, and the goal for the time, in ms.
    private record Swarm(int tasks, int nodes, int networks, int goalMs) {
        String measure(RunSize size) {
            View empty = withNetworks(SingleManager.firstView(), networks);
            PlacementBench maker = new PlacementBench(empty);
            maker.create(tasks);
            while (maker.manager.committed().tasks().size() < tasks) {
                maker.tick();
            }
            View waiting =
                    PlacementBench.with(maker.manager.committed(), PlacementBench.nodes(nodes));
            View idle = PlacementBench.with(empty, PlacementBench.nodes(nodes));
            PlacementBench placing = new PlacementBench(waiting);
            Predicate<PlacementBench> allPlaced = bench -> bench.placed >= tasks;
            while (!allPlaced.test(placing)) {
                placing.tick();
            }
            View placed = placing.manager.committed();
            return row("tasks", goalMs, size, () -> new PlacementBench(waiting), allPlaced)
                    + row("service", goalMs, size, () -> {
                        PlacementBench placementBench = new PlacementBench(idle);
                        placementBench.create(tasks);
                        return placementBench;
                    }, allPlaced)
                    + row("leader", START_GOAL_MS, size,
                            () -> new PlacementBench(placed),
                            bench -> bench.meter.cost().steps() > 10 + tasks / TASKS_PER_STEP);
        }

        private String row(String from, int goal, RunSize size,
                Supplier<PlacementBench> begin, Predicate<PlacementBench> done) {
            Samples processor = new Samples();
            Samples passed = new Samples();
            Samples longest = new Samples();
            for (int round = -size.of(2, 0); round < size.of(5, 1); round++) {
                long begun = System.nanoTime();
                PlacementBench placementBench = begin.get();
                while (!done.test(placementBench)) {
                    placementBench.tick();
                }
                if (round >= 0) {
                    passed.add((System.nanoTime() - begun) / 1e6);
                    processor.add(placementBench.meter.cost().ns() / 1e6);
                    longest.add(placementBench.meter.cost().longestNs() / 1e6);
                }
            }
            return String.format(Locale.ROOT, "  %8d %8d %8d %-8s %10d %10.1f %10.1f %14.1f%n",
                    tasks, nodes, networks, from, goal, processor.median(), passed.median(),
                    longest.median());
        }
    }

    private void create(int tasks) {
        Service service = service(tasks, manager.committed().networks());
        step(new ManagerInput.Write(1, "request", (_, _) -> new WriteResult.Propose(
                List.of(new Change.Create(service)), ApiResponse.empty(201)),
                now + Manager.REQUEST_MS));
    }

    private void tick() {
        now = Math.max(now, manager.deadline(now));
        step(new ManagerInput.Tick());
    }

    private void step(ManagerInput input) {
        meter.step(manager, now, input, output -> {
            if (output instanceof ManagerOutput.Applied(Store.Applied applied)) {
                count(applied);
            }
        });
    }

    private void count(Store.Applied applied) {
        for (StoreEvent event : applied.events()) {
            placed += event.object() instanceof Task task
                    && task.state() == TaskState.ASSIGNED ? 1 : 0;
        }
    }

    private static View with(View view, List<Change> changes) {
        return Store.apply(view, view.index() + 1,
                new Command(WALL, List.of(Transaction.of(changes)))).view();
    }

    /// Adds networks that have room for all tasks.
    private static View withNetworks(View before, int count) {
        View view = before;
        for (int i = 0; i < count; i++) {
            String spec = "{\"Name\":\"net" + i + "\",\"Driver\":\"overlay\",\"IPAM\":{\"Config\":"
                    + "[{\"Subnet\":\"10." + (100 + 2 * i) + ".0.0/15\"}]}}";
            WriteOperation write = MemoryApi.operation("POST", "/networks/create", spec);
            view = with(view, ((WriteResult.Propose) write.decide(view,
                    new Moment(0, WALL, new SplittableRandom(i)))).changes());
        }
        return view;
    }

    private static List<Change> nodes(int count) {
        Node.Description description = new Node.Description("host",
                new Placement.Platform("x86_64", "linux"),
                new Resources(64_000_000_000L, 256L << 30), Node.Description.EMPTY.engine(),
                TlsInfo.NONE);
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            changes.add(new Change.Create(new Node(new NodeId("node" + i), Version.NONE, WALL, WALL,
                    new Node.Spec("", new TreeMap<>(), Node.Role.WORKER, Node.Availability.ACTIVE),
                    description, new Node.Status(Node.State.READY, "", "10.0.0.1"),
                    Optional.empty())));
        }
        return changes;
    }

    private static Service service(int replicas, List<Network> networks) {
        String spec = "{\"Name\":\"web\",\"Mode\":{\"Replicated\":{\"Replicas\":" + replicas
                + "}},\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"nginx\"},\"Networks\":"
                + networks.stream().map(its -> "{\"Target\":\"" + its.id() + "\"}").toList() + "}}";
        try {
            return new Service(SERVICE, Version.NONE, WALL, WALL, RecordCodec.fromBytes(
                    ServiceSpec.class, spec.getBytes(StandardCharsets.UTF_8)), Optional.empty(),
                    Service.Endpoint.NONE, Optional.empty(), Optional.empty(), Version.NONE);
        } catch (JsonException e) {
            throw new IllegalStateException(spec, e);
        }
    }
}
