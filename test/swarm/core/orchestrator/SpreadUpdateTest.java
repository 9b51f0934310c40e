package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;

/// An update leaves two replicas in two sites. Each letter of `sites` is a node in that site.
final class SpreadUpdateTest {
    private static final String BY_SITE =
            "'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.site'}}]";

    private final LeaderFixture leader = LeaderFixtures.all();

    @ParameterizedTest
    @CsvSource({"aab, start-first, 1", "abb, start-first, 1", "aab, start-first, 0",
            "aab, stop-first, 1", "aab, stop-first, 0"})
    void preferenceHoldsInEachOrder(String sites, String order, int parallelism) {
        assertSpread(sites, BY_SITE, "'Order':'" + order + "','Parallelism':" + parallelism);
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void twoNodesKeepOneReplicaEach(int parallelism) {
        assertSpread("ab", "", "'Order':'start-first','Parallelism':" + parallelism);
    }

    private void assertSpread(String sites, String placement, String update) {
        for (int at = 0; at < sites.length(); at++) {
            leader.label(leader.node("n" + at), "site", sites.substring(at, at + 1));
        }
        ServiceId web = leader.service("web", spec("i", placement, update));
        leader.runAgents();
        for (String image : List.of("j", "k", "l")) {
            leader.update(web, spec(image, placement, update));
            for (int second = 0; second < 10; second++) {
                leader.runAgents();
                leader.pass(1_000);
            }
            assertEquals(List.of(image + " in a", image + " in b"),
                    leader.desired(web).stream().map(this::describe).sorted().toList());
        }
    }

    private static ServiceSpec spec(String image, String placement, String update) {
        return LeaderFixture.replicated("web", 2,
                LeaderFixtures.template(image, "") + ",'Placement':{" + placement + "}",
                "'UpdateConfig':{" + update + "}");
    }

    private String describe(Task task) {
        return task.spec().container().image() + " in "
                + leader.view.nodeOf(task).orElseThrow().spec().labels().get("site");
    }
}
