package swarm.core.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.store.Change;

/// Random swarms: compares the scheduler with an oracle that checks every
/// node for every task. (F66)
final class PlacementTreeTest {
    private static final int SEEDS = 60;

    /// A node of the oracle, with its free room and its tasks.
    private static final class PlainNode {
        private final String name;
        private final String zone;
        private final String rack;
        /// Number of tasks that still fit.
        private long room;
        /// Number of the service's tasks on the node.
        private long own;
        /// Number of all tasks on the node.
        private long all;

        PlainNode(String name, String zone, String rack, long room) {
            this.name = name;
            this.zone = zone;
            this.rack = rack;
            this.room = room;
        }
    }

    @Test void placementMatchesTheReferenceModel() {
        for (long seed = 0; seed < SEEDS; seed++) {
            new Run(new Random(seed)).compare("seed " + seed);
        }
    }

    private static final class Run {
        private final LeaderFixture leader = new LeaderFixture(() -> List.of(new Scheduler()));
        private final Random random;
        private final List<PlainNode> nodes = new ArrayList<>();
        private final int levels;

        Run(Random random) {
            this.random = random;
            this.levels = random.nextInt(3);
            int count = 1 + random.nextInt(8);
            for (int i = 0; i < count; i++) {
                PlainNode node =
                        new PlainNode("n" + i, "z" + random.nextInt(3), "r" + random.nextInt(2),
                                random.nextInt(6));
                nodes.add(node);
                TreeMap<String, String> labels = new TreeMap<>();
                labels.put("zone", node.zone);
                labels.put("rack", node.rack);
                leader.node(node.name, labels, new Resources(1_000_000_000L, node.room * 100));
            }
        }

        void compare(String what) {
            ServiceId other = leader.service("other", 0, "");
            ServiceId web = leader.service("web", 0, template());
            create(other, random.nextInt(5), "o");
            for (PlainNode node : nodes) {
                node.all = leader.view.tasksOn(new NodeId(node.name)).size();
            }
            for (int burst = 0; burst < 3; burst++) {
                int count = random.nextInt(12);
                for (int i = 0; i < count; i++) {
                    place();
                }
                create(web, count, "w" + burst);
                for (PlainNode node : nodes) {
                    assertEquals(node.own, leader.view.tasksOn(new NodeId(node.name)).stream()
                            .filter(task -> task.serviceId().equals(web)).count(),
                            what + ", burst " + burst + ", " + node.name);
                }
            }
            leader.elect();
            assertTrue(leader.view.tasks().stream().filter(t -> t.state() == TaskState.PENDING)
                    .allMatch(task -> task.status().err().startsWith("no suitable node")));
        }

        private String template() {
            String wishes = levels == 0 ? "" : "{'Spread':{'SpreadDescriptor':'node.labels.zone'}}";
            wishes += levels < 2 ? "" : ",{'Spread':{'SpreadDescriptor':'node.labels.rack'}}";
            return "'Placement':{'Preferences':[" + wishes
                    + "]},'Resources':{'Reservations':{'MemoryBytes':100}}";
        }

        private void create(ServiceId service, int count, String prefix) {
            List<Change> changes = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                changes.add(new Change.Create(new Task(new TaskId(prefix + (100 + i)),
                        Version.NONE, leader.wallClock(), leader.wallClock(), new TreeMap<>(),
                        leader.view.service(service).orElseThrow().spec()
                        .taskTemplate(), service, i,
                        Optional.empty(), TaskStatus.of(leader.wallClock(), TaskState.PENDING, ""),
                        TaskState.RUNNING, Optional.empty(), service.text(), new TreeMap<>(),
                        Optional.empty(), Version.NONE, Version.NONE)));
            }
            if (!changes.isEmpty()) {
                leader.write(changes.toArray(new Change[0]));
            }
        }

        /// Places one task by checking everything: at each level the label value with the fewest
        /// tasks among those with room, then the best node.
        private void place() {
            List<PlainNode> at = nodes;
            for (int level = 0; level < levels; level++) {
                TreeMap<String, List<PlainNode>> parts = new TreeMap<>();
                for (PlainNode node : at) {
                    parts.computeIfAbsent(level == 0 ? node.zone : node.rack,
                            _ -> new ArrayList<>()).add(node);
                }
                List<PlainNode> best = List.of();
                for (List<PlainNode> part : parts.values()) {
                    boolean room = part.stream().anyMatch(node -> node.room > 0);
                    if (room && (best.isEmpty() || sum(part) < sum(best))) {
                        best = part;
                    }
                }
                at = best;
            }
            Optional<PlainNode> chosen = Optional.empty();
            for (PlainNode node : at) {
                boolean better = chosen.isEmpty() || node.own < chosen.get().own
                        || node.own == chosen.get().own && node.all < chosen.get().all;
                if (node.room > 0 && better) {
                    chosen = Optional.of(node);
                }
            }
            chosen.ifPresent(node -> {
                node.room--;
                node.own++;
                node.all++;
            });
        }

        private static long sum(List<PlainNode> part) {
            return part.stream().mapToLong(node -> node.own).sum();
        }
    }
}
