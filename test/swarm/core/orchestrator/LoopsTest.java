package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.StoreEvent;

/// All loops together on a random cluster: nodes disconnect, return, are drained and paused; tasks
/// fail; services are created, scaled, updated and removed; leaders change. At all times no task is
/// stopped without a cause and no slot's history grows. At the end exactly the wanted tasks run.
/// (F50, F52, F53, F55, F56, F66)
final class LoopsTest {
    private static final int SEEDS = 40;
    private static final int STEPS = 60;
    /// The history limit, plus one replacement and two tasks that are being created.
    private static final int SLOT_MAX = 5 + 3;

    @Test void everyRandomHistoryConvergesToTheDesiredState() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Scenario scenario = new Scenario(seed);
            for (int step = 0; step < STEPS; step++) {
                scenario.step();
            }
            scenario.checkAtRest();
        }
    }

    private static final class Scenario {
        private final long seed;
        private final Random random;
        private final LeaderFixture leader = LeaderFixtures.all();
        private final List<NodeId> nodes = new ArrayList<>();
        private final List<ServiceId> services = new ArrayList<>();
        /// Tasks that an event of the run gave a cause to stop, or that share a slot with others.
        private final TreeSet<TaskId> expectedFailures = new TreeSet<>();
        /// Number of the leader's events checked so far.
        private int checkedEvents;
        /// Counter for names of services.
        private int made;

        Scenario(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            for (int i = 0; i < 4; i++) {
                nodes.add(leader.node("n" + i));
            }
        }

        void step() {
            NodeId node = nodes.get(random.nextInt(nodes.size()));
            switch (random.nextInt(12)) {
                case 0 -> silence(node);
                case 1 -> leader.setStatus(node, Node.State.READY);
                case 2 -> leader.setStatus(node, random.nextBoolean()
                        ? Node.State.READY : Node.State.UNKNOWN);
                case 3 -> drain(node);
                case 4, 5 -> leader.setStatus(node, Node.Availability.ACTIVE);
                case 6 -> leader.setStatus(node, Node.Availability.PAUSE);
                case 7 -> create();
                case 8 -> change();
                case 9 -> fail();
                case 10 -> leader.elect();
                case 11 -> leader.pass(random.nextInt(70_000));
                default -> throw new AssertionError();
            }
            if (random.nextInt(3) > 0) {
                leader.runAgents();
            }
            leader.pass(random.nextInt(1_500));
            checkStep();
        }

        private void silence(NodeId node) {
            expectFailures(leader.view.tasksOn(node));
            leader.setStatus(node, Node.State.DOWN);
        }

        private void drain(NodeId node) {
            expectFailures(leader.view.tasksOn(node));
            leader.setStatus(node, Node.Availability.DRAIN);
        }

        private void expectFailures(List<Task> tasks) {
            tasks.forEach(task -> expectedFailures.add(task.id()));
        }

        private ServiceSpec spec(String name, long replicas) {
            String template =
                    LeaderFixtures.template("i" + random.nextInt(3), "'Delay':1000000000");
            String order = random.nextBoolean() ? "start-first" : "stop-first";
            String more = "'UpdateConfig':{'Parallelism':" + random.nextInt(3) + ",'Order':'"
                    + order + "','FailureAction':'continue'}";
            return name.endsWith("g")
                    ? LeaderFixture.spec(name, "'Mode':{'Global':{}},'TaskTemplate':{"
                            + template + "}," + more)
                            : LeaderFixture.replicated(name, replicas, template, more);
        }

        private void create() {
            if (services.size() < 4) {
                String name = "s" + made++ + (random.nextInt(3) == 0 ? "g" : "");
                services.add(leader.service(name, spec(name, random.nextInt(6))));
            }
        }

        private void change() {
            if (!services.isEmpty()) {
                ServiceId id = services.get(random.nextInt(services.size()));
                expectFailures(leader.view.tasksOf(id));
                if (random.nextInt(4) == 0) {
                    services.remove(id);
                    leader.remove(id);
                } else {
                    leader.update(id, spec(id.text(), random.nextInt(6)));
                }
            }
        }

        private void fail() {
            List<Task> running = leader.view.tasks().stream()
                    .filter(task -> task.state() == TaskState.RUNNING).toList();
            if (!running.isEmpty()) {
                Task task = running.get(random.nextInt(running.size()));
                expectedFailures.add(task.id());
                leader.report(task, TaskState.FAILED);
            }
        }

        /// Checks the changes since the last call. A running task may only be stopped for a cause:
        /// its own end, its node, its service, an update, or another task of its slot.
        private void checkStep() {
            for (; checkedEvents < leader.events.size(); checkedEvents++) {
                if (leader.events.get(checkedEvents) instanceof StoreEvent.Updated(Task before,
                        Task task)) {
                    boolean healthy = before.state() == TaskState.RUNNING
                            && before.wanted() && !task.wanted();
                    assertTrue(!healthy || expectedFailures.contains(task.id()) || updated(task)
                            || shared(task), "seed " + seed + ": stopped for nothing: " + task);
                }
            }
            for (ServiceId service : services) {
                LeaderFixtures.bySlot(leader.view.tasksOf(service)).forEach((slot, tasks) ->
                        assertTrue(slot.slot() == 0 || tasks.size() <= SLOT_MAX,
                                "seed " + seed + ": long history"));
            }
        }

        private boolean updated(Task task) {
            return leader.view.service(task.serviceId()).filter(service ->
                    service.specVersion().equals(task.specVersion())).isEmpty();
        }

        private boolean shared(Task task) {
            return leader.view.tasksOf(task.serviceId()).stream().anyMatch(other ->
                    other.slot() == task.slot() && !other.id().equals(task.id())
                    && expectedFailures.contains(other.id()));
        }

        /// Ends all disturbances. After a while exactly the wanted tasks run.
        void checkAtRest() {
            for (NodeId node : nodes) {
                leader.setStatus(node, Node.State.READY);
                leader.setStatus(node, Node.Availability.ACTIVE);
            }
            for (int i = 0; i < 60; i++) {
                leader.runAgents();
                leader.pass(2_000);
            }
            checkStep();
            TreeSet<ServiceId> left = new TreeSet<>(services);
            for (Task task : leader.view.tasks()) {
                assertTrue(left.contains(task.serviceId()), "seed " + seed + ": left over " + task);
                assertTrue(task.state() == TaskState.RUNNING || task.state().terminal(),
                        "seed " + seed + ": stuck " + task);
            }
            for (ServiceId id : services) {
                List<Task> running = leader.view.tasksOf(id).stream()
                        .filter(task -> task.state() == TaskState.RUNNING).toList();
                ServiceSpec spec = leader.view.service(id).orElseThrow().spec();
                assertEquals(slotCount(spec), running.size(), "seed " + seed + ", " + id);
                for (Task task : running) {
                    assertEquals(spec.taskTemplate(), task.spec(), "seed " + seed + ": old " + id);
                }
                slots(spec, running);
            }
        }

        private long slotCount(ServiceSpec spec) {
            return spec.modeOrReplicated() instanceof ServiceMode.Replicated(Optional<Long> count)
                    ? count.orElse(1L) : nodes.size();
        }

        /// Checks that no slot has two running tasks.
        private void slots(ServiceSpec spec, List<Task> running) {
            TreeMap<String, Task> slots = new TreeMap<>();
            for (Task task : running) {
                String slot = task.slot() + "@" + (task.slot() > 0 ? "" : task.nodeId());
                assertEquals(Optional.empty(), Optional.ofNullable(slots.put(slot, task)),
                        "seed " + seed + ": two of " + spec.name() + " at " + slot);
            }
        }
    }
}
