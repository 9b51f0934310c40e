package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;

/// A rebalance moves the fewest tasks, as an update would replace them. All begin on `n1`.
final class RebalanceTest {
    private static final String IMAGE = "'ContainerSpec':{'Image':'i'}";
    private static final ServiceId WEB = new ServiceId("web");
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId n1 = leader.node("n1");

    private void web(String template, String update) {
        leader.service("web",
                LeaderFixture.replicated("web", 6, template, "'UpdateConfig':{" + update + "}"));
        leader.runAgents();
        leader.node("n2");
        leader.node("n3");
    }

    /// Starts a rebalance, and returns the number of its moves.
    private int rebalance(String query) {
        Json plan = Json.parseOrNull(
                LeaderFixtures.ask(leader, "GET", "/swarm/rebalance/plan" + query, "").body());
        assertEquals(200,
                LeaderFixtures.ask(leader, "POST", "/swarm/rebalance", plan.text()).status());
        return plan.asObj().arr("Moves").size();
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            leader.runAgents();
            leader.pass(1_000);
        }
    }

    private String spread() {
        return leader.view.nodes().stream().map(node -> "" + leader.view.tasksOn(node.id()).stream()
                .filter(Task::serves).count()).collect(Collectors.joining("/"));
    }

    @Test void movesFourOfSixAlsoUnderANewLeaderAndLeavesTheServiceAlone() {
        web(IMAGE, "'Parallelism':1");
        Service before = leader.view.service(WEB).orElseThrow();
        assertEquals(4, rebalance(""));
        run(7);
        leader.elect();
        run(30);
        assertEquals("2/2/2", spread());
        assertEquals(10, leader.tasks(WEB).size());
        assertEquals(before, leader.view.service(WEB).orElseThrow());
        assertEquals(0, leader.view.transfers().count());
        assertEquals(0, rebalance(""));
    }

    @Test void obeysOrderParallelismAndDelayAlsoWithSharedData() {
        web("'ContainerSpec':{'Image':'i','Mounts':[" + DataFixture.NFS + "]}",
                "'Parallelism':2,'Delay':60000000000,'Order':'start-first'");
        rebalance("?service=web");
        assertEquals("6/0/0", spread());
        assertEquals(8, leader.desired(WEB).size());
        run(59);
        assertEquals("4/1/1", spread());
        run(3);
        assertEquals("2/2/2", spread());
    }

    @Test void stopsAtTheFirstFailureAndKeepsTheOldTask() {
        web(IMAGE, "'Parallelism':1,'Order':'start-first','FailureAction':'rollback'");
        List<Task> before = leader.desired(WEB);
        rebalance("");
        leader.runAgents("i");
        run(60);
        assertEquals(before, leader.desired(WEB));
        assertEquals(4, rebalance(""));
        run(30);
        assertEquals("2/2/2", spread());
    }

    @Test void stopsIfTheChosenNodeNoLongerTakesTasks() {
        web(IMAGE, "'Parallelism':1");
        rebalance("");
        leader.setStatus(new NodeId("n3"), Node.Availability.PAUSE);
        run(60);
        assertEquals("5/1/0", spread());
        assertEquals(6, leader.desired(WEB).size());
        assertEquals(0, leader.view.transfers().count());
    }

    @Test void lostNodeDoesNotWaitForTheRebalance() {
        web(IMAGE, "'Parallelism':1,'Delay':60000000000");
        rebalance("");
        run(1);
        leader.setStatus(new NodeId("n3"), Node.Availability.PAUSE);
        leader.setStatus(n1, Node.State.DOWN);
        run(1);
        assertEquals("0/6/0", spread());
    }

    @Test void obeysPreferencesAndConstraints() {
        web(IMAGE + ",'Placement':{'Constraints':['node.id!=n4'],'Preferences':[{'Spread':"
                + "{'SpreadDescriptor':'node.labels.zone'}}]}", "");
        leader.node("n4");
        leader.label(n1, "zone", "a");
        assertEquals(3, rebalance(""));
        run(30);
        assertEquals("3/2/1/0", spread());
    }

    @Test void obeysReservations() {
        web(IMAGE + ",'Resources':{'Reservations':{'MemoryBytes':1000}}", "");
        leader.setStatus(new NodeId("n3"), Node.Availability.DRAIN);
        leader.node("n4", new TreeMap<>(), new Resources(0, 1_500));
        rebalance("");
        run(30);
        assertEquals("3/2/0/1", spread());
    }

    @Test void evensOutSingleReplicasOnlyWithoutNamesAndNeverMovesLocalData() {
        leader.service("db", DataFixture.spec(3, "i", "", ""));
        List.of("a", "b", "c").forEach(name -> leader.service(name, 1, IMAGE));
        leader.runAgents();
        leader.node("n2");
        leader.node("n3");
        assertEquals(0, rebalance("?service=a&service=db"));
        assertEquals(3, rebalance(""));
        run(30);
        assertEquals("3/2/1", spread());
        assertEquals(3, leader.tasks(DataFixture.DB).size());
        assertEquals(0, rebalance(""));
    }
}
