package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.DataLocation;
import swarm.core.model.Node;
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
        Node old = Lookup.node(swarm.view(), "node2").fold(node -> node, Node.class::cast);
        swarm.apply(new Change.Create(
                DataLocation.of(swarm.view().tasks().getFirst(), old, Optional.empty())));
        assertEquals(List.of("old data is on node2 (volume rows, path /srv)", ""),
                Json.parse(swarm.ask("GET", "/tasks", "", "").body()).asArr().stream()
                        .map(task -> task.asObj().obj("Status").str("Err")).toList());
        assertTrue(shown(swarm).contains("node.hostname==node2"));
        swarm.apply(Change.Delete.of(old));
        assertFalse(shown(swarm).contains("node.hostname=="), shown(swarm));
        assertTrue(shown(swarm).contains("That node was removed."), shown(swarm));
    }

    private static String shown(TestSwarm swarm) {
        return new String(swarm.ask("GET", "/tasks", "", "").body(), StandardCharsets.UTF_8);
    }
}
