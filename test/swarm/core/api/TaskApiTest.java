package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.json.Json;
import swarm.json.JsonException;

/// What the API adds to a stored task.
final class TaskApiTest {
    @Test void taskAwayFromItsDataSaysWhereThatIs() throws JsonException {
        TestSwarm swarm = new TestSwarm();
        swarm.ask("POST", "/services/create", "", """
                {"Name":"db","TaskTemplate":{"ContainerSpec":{"Image":"i","Mounts":
                [{"Type":"volume","Source":"rows","Target":"/a"},{"Source":"/srv","Target":"/b"}]}}}
                """);
        swarm.task("db", 1, "node1", TaskState.RUNNING);
        swarm.task("db", 2, "node1", TaskState.RUNNING);
        Node old = swarm.nodeNamed("node2");
        Task first = swarm.view().tasks().getFirst();
        swarm.apply(new Change.Create(
                SlotRecord.empty(SlotRecord.key(first), first.serviceId())
                        .withHome(first.serviceId(), old, SlotRecord.sources(first, old))));
        assertEquals(List.of("old data is on node2 (volume rows, path /srv)", ""),
                Json.parse(swarm.ask("GET", "/tasks", "", "").body()).asArr().stream()
                        .map(task -> task.asObj().obj("Status").str("Err")).toList());
        assertTrue(shown(swarm).contains("move --no-copy db.1 node2"));
        swarm.apply(Change.Delete.of(old));
        assertFalse(shown(swarm).contains("db.1 node2"), shown(swarm));
        assertTrue(shown(swarm).contains("That node was removed."), shown(swarm));
    }

    @Test void nodeListsItsSlotsWithData() {
        TestSwarm swarm = new TestSwarm();
        swarm.ask("POST", "/services/create", "", """
                {"Name":"db","TaskTemplate":{"ContainerSpec":{"Image":"i","Mounts":
                [{"Type":"volume","Source":"rows","Target":"/a"}]}}}""");
        swarm.task("db", 1, "node1", TaskState.RUNNING);
        Task task = swarm.view().tasks().getFirst();
        swarm.apply(new Change.Create(SlotRecord.empty(SlotRecord.key(task), task.serviceId())
                .withHome(task.serviceId(), swarm.nodeNamed("node1"), List.of("rows"))));
        assertEquals("[{\"Name\":\"db.1\",\"Data\":\"node1 (volume rows)\",\"Pinned\":true}]",
                new String(swarm.ask("GET", "/nodes/node1/slots", "", "").body(),
                        StandardCharsets.UTF_8).strip());
    }

    private static String shown(TestSwarm swarm) {
        return new String(swarm.ask("GET", "/tasks", "", "").body(), StandardCharsets.UTF_8);
    }
}
