package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static swarm.core.orchestrator.DataFixture.DB;
import static swarm.core.orchestrator.DataFixture.START_FIRST;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Node;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;

/// `/tasks` lists one task of a slot as desired `running`, outside a start-first update.
final class ListedStatesTest {
    private static ServiceSpec withoutData(String image, String more) {
        return DataFixture.mounting("", 1, image, "", more);
    }

    @ParameterizedTest @ValueSource(strings = {"", START_FIRST})
    void slotThatWaitsForItsLostHomeListsItsOldTask(String order) {
        DataFixture db =
                new DataFixture("", DataFixture.LOCAL + (order.isEmpty() ? "" : ",") + order);
        db.run(DataFixture.PROVED_MS);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(60_000);
        assertListed(db.leader, "running", db.first);
        assertListed(db.leader, "ready", db.pending());
        db.run(70_000);
        assertListed(db.leader, "running", db.newest());
    }

    @Test void lostSlotListsOneTaskAtEachStepOfItsSuccessor() {
        DataFixture web = new DataFixture(withoutData("i", ""));
        web.leader.setStatus(web.home, Node.State.DOWN);
        Task next = web.newest();
        for (TaskState state : List.of(TaskState.PREPARING, TaskState.READY, TaskState.STARTING)) {
            web.leader.report(next, state);
            web.leader.pass(10_000);
            assertListed(web.leader, "running", web.first);
        }
        web.leader.report(next, TaskState.RUNNING);
        assertListed(web.leader, "running", next);
    }

    @Test void successorThatRunsTakesThePlaceOfALostTaskThatDidNot() {
        DataFixture db = new DataFixture("", DataFixture.LOCAL);
        db.run(DataFixture.PROVED_MS);
        db.leader.report(db.first, TaskState.FAILED);
        db.leader.report(db.newest(), TaskState.READY);
        db.leader.pass(10_000);
        db.leader.report(db.newest(), TaskState.STARTING);
        db.leader.setStatus(db.home, Node.State.DOWN);
        db.run(130_000);
        assertListed(db.leader, "running", db.running().getFirst());
    }

    @Test void startFirstUpdateListsBothTasks() {
        DataFixture web = new DataFixture(withoutData("i", START_FIRST));
        web.leader.update(DB, withoutData("j", START_FIRST));
        assertListed(web.leader, "running", web.first, web.newest());
    }

    private static void assertListed(LeaderFixture leader, String desired, Task... tasks) {
        assertEquals(Stream.of(tasks).map(task -> task.id().text()).sorted().toList(),
                listed(leader, desired));
    }

    private static List<String> listed(LeaderFixture leader, String desired) {
        byte[] body = LeaderFixtures.ask(leader, "GET",
                "/tasks?filters={\"desired-state\":[\"" + desired + "\"]}", "").body();
        return assertInstanceOf(Json.Arr.class, assertDoesNotThrow(() -> Json.parse(body))).items()
                .stream().map(task -> task.asObj().str("ID")).sorted().toList();
    }
}
