package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// The cost of one event for a leader does not grow with the swarm: no loop goes through
/// all tasks or nodes because of one event. Measured as allocated memory, which is the
/// same on every machine. (B15)
final class StepCostSlow {
    private static final ThreadMXBean MEMORY =
            (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int FEW = 100;
    private static final int MANY = 2_000;
    /// Trees get deeper, so the cost may grow a little. Going through everything
    /// would cost 20 times as much.
    private static final double MORE_MAX = 4;
    private static final int TRIES = 7;

    /// A service whose tasks run. An unfinished update has replaced one third of them.
    private record Scene(LeaderFixture lab, ServiceId web) {
        static Scene of(int replicas, int nodes, boolean updated) {
            LeaderFixture leader = LeaderFixtures.all();
            for (int i = 0; i < nodes; i++) {
                leader.node("n" + i);
            }
            Scene scene = new Scene(leader, leader.service("web", spec(replicas, "i")));
            scene.run();
            if (updated) {
                leader.update(scene.web, spec(replicas, "j"));
                scene.run();
            }
            return scene;
        }

        private static ServiceSpec spec(int replicas, String image) {
            return LeaderFixture.replicated("web", replicas,
                    LeaderFixtures.template(image, "'Delay':0"),
                    "'UpdateConfig':{'Parallelism':" + replicas / 3
                    + ",'Delay':3600000000000,'Order':'start-first'}");
        }

        List<Task> starting() {
            return lab.desired(web).stream().filter(its -> its.state().before(TaskState.RUNNING))
                    .toList();
        }

        private void run() {
            lab.pass(1_000);
            lab.runAgents();
        }
    }

    /// Chooses an event and returns the action that causes it.
    private interface Event {
        Runnable in(Scene scene, int number);
    }

    /// Returns the minimum of several tries, because the test's own lists sometimes allocate too.
    private static long bytes(Scene scene, Event event) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < TRIES; i++) {
            Runnable happens = event.in(scene, i);
            long before = MEMORY.getCurrentThreadAllocatedBytes();
            happens.run();
            least = Math.min(least, MEMORY.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    /// Checks that 2000 tasks cost about as much as 100. Either the number of nodes is the same, or
    /// the number of tasks per node: the work for a changed node depends on its tasks, and placing
    /// a task depends on the number of nodes.
    private static void judge(boolean sameNodes, Event event) {
        for (boolean updated : new boolean[] {false, true}) {
            long few = bytes(Scene.of(FEW, 2, updated), event);
            long many = bytes(Scene.of(MANY, sameNodes ? 2 : 2 * MANY / FEW, updated), event);
            assertTrue(many < few * MORE_MAX, (updated ? "in an update " : "") + many
                    + " bytes with " + MANY + " tasks, " + few + " with " + FEW);
        }
    }

    @Test void failureOfOneTask() {
        judge(true, (scene, i) -> {
            List<Task> all = scene.lab.desired(scene.web);
            Task task = all.get(i * all.size() / TRIES);
            return () -> scene.lab.report(task, TaskState.FAILED);
        });
    }

    /// The old task of each slot stays, whether its new task is starting or has failed.
    @Test void startOfOneTaskOfAnUpdateOfAllSlotsAtOnce() {
        for (boolean failed : List.of(false, true)) {
            long few = bytesOfAStart(FEW, failed);
            long many = bytesOfAStart(MANY / 2, failed);
            assertTrue(many < few * 2, failed + ": " + many + " bytes, and " + few);
        }
    }

    private static long bytesOfAStart(int replicas, boolean failed) {
        Scene scene = Scene.of(replicas, 2, false);
        scene.lab.update(scene.web, LeaderFixture.replicated("web", replicas,
                LeaderFixtures.template("j", "'Delay':0"), "'UpdateConfig':{'Parallelism':0,"
                + "'Order':'start-first','FailureAction':'continue'}"));
        if (failed) {
            scene.starting().forEach(task -> scene.lab.report(task, TaskState.FAILED));
            scene.lab.pass(1_000);
        }
        List<Task> starting = scene.starting();
        assertEquals(replicas, starting.size());
        return bytes(scene, (_, i) -> () -> scene.lab.report(starting.get(i), TaskState.RUNNING));
    }

    @Test void endOfOneTaskOfAJobOrAGlobalService() {
        for (String mode : List.of("'Global':{}",
                "'ReplicatedJob':{'MaxConcurrent':COUNT,'TotalCompletions':9999}")) {
            long few = bytesForAnEnd(mode, FEW / 4);
            long many = bytesForAnEnd(mode, MANY / 4);
            assertTrue(many < few * MORE_MAX, mode + ": " + many + " bytes, and " + few);
        }
    }

    private static long bytesForAnEnd(String mode, int tasks) {
        LeaderFixture leader = LeaderFixtures.all();
        for (int i = 0; i < (mode.contains("Global") ? tasks : 2); i++) {
            leader.node("n" + i);
        }
        ServiceId id = new ServiceId("web");
        leader.write(new Change.Create(new Service(id, Version.NONE, Instant.EPOCH, Instant.EPOCH,
                LeaderFixture.spec("web", "'Mode':{" + mode.replace("COUNT", "" + tasks) + "}"),
                Optional.empty(), Service.Endpoint.NONE, Optional.empty(),
                Optional.of(new Service.JobStatus(Version.NONE, Instant.EPOCH))
                        .filter(_ -> mode.contains("Job")), Version.NONE)));
        List<Task> all = leader.tasks(id);
        assertEquals(tasks, all.size());
        return bytes(new Scene(leader, id),
                (_, i) -> () -> leader.report(all.get(i), TaskState.COMPLETE));
    }

    /// The end of a task cannot help those that wait for a label, or for more room than it leaves.
    @Test void endOfOneTaskWhileOtherServicesWait() {
        long few = bytesWhileWaiting(FEW / 4);
        long many = bytesWhileWaiting(MANY / 4);
        assertTrue(many < few * 2, many + " bytes, and " + few);
    }

    private static long bytesWhileWaiting(int services) {
        LeaderFixture leader = LeaderFixtures.all();
        leader.node("n");
        String memory = "'ContainerSpec':{'Image':'i'},'Resources':{'Reservations':{'MemoryBytes':";
        ServiceId web = leader.service("web", TRIES, memory + "1}}");
        for (int i = 0; i < services; i++) {
            leader.service("s" + i, 1, i % 2 == 0 ? memory + (8L << 30) + "}}"
                    : "'Placement':{'Constraints':['node.labels.a==b']}");
        }
        List<Task> all = leader.tasks(web);
        return bytes(new Scene(leader, web),
                (_, i) -> () -> leader.report(all.get(i), TaskState.FAILED));
    }

    @Test void statusUpdateOfANode() {
        judge(false, (scene, i) -> () -> scene.lab.label(new NodeId("n0"), "k", "v" + i));
    }

    @Test void nodeThatIsPaused() {
        judge(false, (scene, i) -> () -> scene.lab.setStatus(new NodeId("n1"), i % 2 == 0
                ? Node.Availability.PAUSE : Node.Availability.ACTIVE));
    }
}
