package swarm.core.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.orchestrator.LeaderFixtures;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A new leader converts the record of a node.
final class MigrationTest {
    @Test void textOfAnEarlierReleaseBecomesAProblem() {
        LeaderFixture leader = LeaderFixtures.all();
        leader.node("a");
        Node node = leader.view.nodes().getFirst();
        Node.Description now = node.description();
        leader.apply(new Change.Update(node.withDescription(new Node.Description(now.hostname(),
                now.platform(), now.resources(), now.engine(), now.tlsInfo(), "no port", false,
                Optional.empty(), List.of(), false))));
        leader.elect();
        assertEquals(List.of(Problem.Kind.OTHER.of("no port")),
                NodeProblems.of(leader.view.nodes().getFirst().description(), false));
    }
}
