package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.TaskState;

/// The metrics of nodes and services, and their text.
final class SwarmMetricsTest {
    private final TestSwarm swarm = new TestSwarm();

    private String metrics(Duration later) {
        MetricsText out = new MetricsText();
        SwarmMetrics.write(swarm.view(), swarm.quorum().asOf().plus(later), out);
        return out.text();
    }

    private static void assertHas(String text, String... lines) {
        assertTrue(text.lines().toList().containsAll(List.of(lines)), text);
    }

    @Test void nodesAreCountedInEveryStateOfDocker() {
        assertHas(metrics(Duration.ZERO), "# TYPE swarm_manager_nodes gauge",
                "swarm_manager_nodes{state=\"ready\"} 2", "swarm_manager_nodes{state=\"down\"} 2",
                "swarm_manager_nodes{state=\"unknown\"} 0",
                "swarm_manager_nodes{state=\"disconnected\"} 0",
                "swarm_manager_node_ready{node=\"node3\",node_id=\"xde2y4u9rlhgeddukuvk5fzk5\"} 0",
                "swarm_manager_problems{kind=\"node_down\"} 2");
    }

    @Test void tasksAreCountedByServiceAndNoSpecIsShown() {
        swarm.ask("POST", "/services/create", "", """
                {"Name":"web","Labels":{"a":"PRIVATE"},"Mode":{"Replicated":{"Replicas":3}},
                "TaskTemplate":{"ContainerSpec":{"Image":"i","Env":["A=PRIVATE"]}}}""");
        swarm.task("web", 1, "node1", TaskState.RUNNING);
        swarm.task("web", 2, "xde2", TaskState.RUNNING);
        swarm.task("web", 3, "node2", TaskState.FAILED);
        swarm.task("web", 4, "node2", TaskState.REJECTED);
        swarm.task("web", 5, "node2", TaskState.SHUTDOWN);
        String text = metrics(Duration.ofMinutes(4));
        assertHas(text, "swarm_service_tasks_desired{service=\"web\"} 3",
                "swarm_service_tasks_running{service=\"web\"} 1",
                "swarm_service_tasks_failed{service=\"web\"} 2");
        assertFalse(text.contains("PRIVATE") || text.contains("SWMTKN"), text);
        assertHas(metrics(Duration.ofMinutes(6)), "swarm_service_tasks_failed{service=\"web\"} 0");
    }

    @Test void valuesOfLabelsAreEscaped() {
        MetricsText out = new MetricsText();
        out.gauge("x", "Help.").add(2, "a", "\"\\\n", "b", "");
        assertEquals("""
                # HELP swarm_x Help.
                # TYPE swarm_x gauge
                swarm_x{a="\\"\\\\\\n",b=""} 2
                """, out.text());
    }
}
