package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;

/// The cost of one event for a leader does not grow with the swarm: no loop goes through
/// all tasks or nodes because of one event. Measured as allocated memory, which is the
/// same on every machine. (B15)
final class StepCostTest {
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

    @Test void statusUpdateOfANode() {
        judge(false, (scene, i) -> () -> scene.lab.label(new NodeId("n0"), "k", "v" + i));
    }

    @Test void nodeThatIsPaused() {
        judge(false, (scene, i) -> () -> scene.lab.setStatus(new NodeId("n1"), i % 2 == 0
                ? Node.Availability.PAUSE : Node.Availability.ACTIVE));
    }
}
