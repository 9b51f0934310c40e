package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static swarm.core.orchestrator.LeaderFixtures.template;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// An update on a node whose engine has lost its firewall rules.
final class EngineRulesTest {
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId node = leader.node("n1");

    @ParameterizedTest
    @ValueSource(strings = {"'Global':{}", "'Replicated':{'Replicas':1}"})
    void taskRunsUntilItsReplacementCanStart(String mode) {
        ServiceId web = leader.service("web", spec(mode, "old"));
        leader.runAgents();
        Task old = leader.desired(web).getFirst();
        report(Problem.Kind.ENGINE_RULES.ifAny("they are gone"));
        leader.update(web, spec(mode, "new"));
        run();
        assertEquals(old, leader.current(old));
        assertEquals(TaskState.PENDING, leader.desired(web).getLast().state());
        report(List.of());
        run();
        assertEquals(List.of("new RUNNING"), leader.desired(web).stream()
                .map(task -> task.spec().container().image() + " " + task.state()).toList());
    }

    @Test
    void taskThatCanMoveStillStopsFirst() {
        String mode = "'Replicated':{'Replicas':1}";
        ServiceId web = leader.service("web", spec(mode, "old"));
        leader.runAgents();
        Task old = leader.desired(web).getFirst();
        leader.node("n2");
        report(Problem.Kind.ENGINE_RULES.ifAny("they are gone"));
        leader.update(web, spec(mode, "new"));
        leader.report(leader.desired(web).getLast(), TaskState.READY);
        assertEquals(TaskState.SHUTDOWN, leader.current(old).desiredState());
        run();
        assertEquals(TaskState.RUNNING, leader.desired(web).getFirst().state());
    }

    /// Two tasks of this service cannot share a node.
    private static ServiceSpec spec(String mode, String image) {
        return LeaderFixture.spec("web", "'Mode':{" + mode + "},'TaskTemplate':{"
                + template(image, "") + "},'EndpointSpec':{'Ports':[{'Protocol':'tcp',"
                + "'TargetPort':80,'PublishedPort':80,'PublishMode':'host'}]}");
    }

    private void report(List<Problem> problems) {
        Node stored = leader.view.node(node).orElseThrow();
        Node.Description said = stored.description();
        leader.write(new Change.Update(stored.withDescription(new Node.Description(said.hostname(),
                said.platform(), said.resources(), said.engine(), said.tlsInfo(), problems, false,
                said.dataPath()))));
    }

    private void run() {
        for (int seconds = 0; seconds < 20; seconds++) {
            leader.runAgents();
            leader.pass(1_000);
        }
    }
}
