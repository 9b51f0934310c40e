package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.store.Change;

/// The events of each change, with the text that Docker 20.10.24 was seen to send, and the
/// filters that select them.
final class EventFilterTest {
    private static final String TIME = ",\"scope\":\"swarm\",\"time\":1795379640,"
            + "\"timeNano\":1795379640386084378}";

    private final TestSwarm swarm = new TestSwarm();

    private static String service(String image, int replicas) {
        return "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"" + image
                + "\"}},\"Mode\":{\"Replicated\":{\"Replicas\":" + replicas + "}}}";
    }

    /// Sends a request and returns the events that it caused.
    private String events(String method, String target, String body) {
        ApiResponse answer = swarm.ask(method, target, "", body);
        assertTrue(answer.status() < 300, answer.message());
        return events();
    }

    private String events() {
        return String.join("\n", swarm.events().stream().map(event -> event.action() + " "
                + event.type() + " " + event.attributes()).toList());
    }

    private String update(String name, String body) {
        return events("POST", "/" + name + "/update?version="
                + swarm.version(name.substring(name.indexOf('/') + 1)), body);
    }

    private String node(Node changed) {
        swarm.apply(new Change.Update(changed));
        return events();
    }

    private static EventFilter query(String parameters) {
        Route route = ApiRouter.route(request(parameters));
        return ((Route.Events) route).query();
    }

    private static ApiRequest request(String parameters) {
        return ApiRequest.of("GET", "/v1.41/events?" + parameters, new TreeMap<>());
    }

    private boolean admits(String parameters) {
        return query(parameters).admits(swarm.events().getFirst(), false);
    }

    @Test void eventIsWrittenAsDockerDoes() {
        events("POST", "/services/create", service("alpine", 1));
        SwarmEvent created = swarm.events().getFirst();
        assertEquals("{\"Type\":\"service\",\"Action\":\"create\",\"Actor\":{\"ID\":\""
                + swarm.service("web").key() + "\",\"Attributes\":{\"name\":\"web\"}}" + TIME,
                created.json().text());
        assertEquals(swarm.view().index(), created.index());
    }

    @Test void serviceEventsHaveImageReplicasAndUpdateState() {
        assertEquals("create service {name=web}",
                events("POST", "/services/create", service("alpine", 1)));
        assertEquals("update service {name=web, replicas.new=3, replicas.old=1}",
                update("services/web", service("alpine", 3)));
        assertEquals("update service {image.new=busybox, image.old=alpine, name=web}",
                update("services/web", service("busybox", 3)));
        for (String state : List.of("new=updating", "new=completed, updatestate.old=updating")) {
            swarm.apply(new Change.Update(swarm.service("web").withUpdateStatus(new UpdateStatus(
                    state.contains("completed") ? UpdateStatus.State.COMPLETED
                    : UpdateStatus.State.UPDATING,
                    Optional.empty(), Optional.empty(), ""))));
            assertEquals("update service {name=web, updatestate." + state + "}", events());
        }
        assertEquals("remove service {name=web}", events("DELETE", "/services/web", ""));
    }

    @Test void nodeEventsHaveAvailabilityRoleAndState() {
        assertEquals("update node {availability.new=drain, availability.old=active, name=node2}",
                update("nodes/node2", "{\"Role\":\"worker\",\"Availability\":\"drain\"}"));
        assertEquals("update node {name=node2, role.new=manager, role.old=worker}",
                update("nodes/node2", "{\"Role\":\"manager\",\"Availability\":\"drain\"}"));
        Node node = swarm.nodeNamed("node2");
        assertEquals("update node {name=node2, state.new=down, state.old=ready}",
                node(node.withStatus(new Node.Status(Node.State.DOWN, "", ""))));
    }

    @Test void secretAndConfigEventsHaveNames() {
        for (String kind : List.of("secret", "config")) {
            assertEquals("create " + kind + " {name=key}",
                    events("POST", "/" + kind + "s/create",
                    "{\"Name\":\"key\",\"Data\":\"eA==\"}"));
            assertEquals("remove " + kind + " {name=key}",
                    events("DELETE", "/" + kind + "s/key", ""));
        }
    }

    @Test void tasksHaveNoEvents() {
        events("POST", "/services/create", service("alpine", 1));
        swarm.task("web", 1, "node1", TaskState.RUNNING);
        assertEquals(List.of(), swarm.events());
    }

    @Test void filtersMatchAsInDocker() {
        events("POST", "/services/create", service("alpine", 1));
        String id = swarm.service("web").key();
        for (String yes : List.of("{}", "{\"type\":[\"service\"]}", "{\"type\":{\"service\":true}}",
                "{\"type\":[\"container\",\"service\"],\"event\":[\"create\"]}",
                "{\"scope\":[\"swarm\"]}", "{\"service\":[\"we\"]}", "{\"service\":[\"" + id
                + "\"]}", "{\"label\":[\"name=web\"]}", "{\"container\":[\"web\"]}")) {
            assertTrue(admits("filters=" + yes), yes);
        }
        for (String no : List.of("{\"type\":[\"node\"]}", "{\"event\":[\"update\"]}",
                "{\"scope\":[\"local\"]}", "{\"service\":[\"other\"]}", "{\"node\":[\"node1\"]}",
                "{\"label\":[\"a\"]}", "{\"image\":[\"alpine\"]}",
                "{\"service\":[\"web\"],\"type\":{\"secret\":true}}")) {
            assertFalse(admits("filters=" + no), no);
        }
    }

    @Test void pastEventsAreSentOnRequest() {
        events("POST", "/services/create", service("alpine", 1));
        SwarmEvent event = swarm.events().getFirst();
        for (String yes : List.of("since=0", "until=1795379641", "since=1795379640.386084378",
                "since=1795379640&until=1795379640.386084378", "until=1795379640.4")) {
            assertTrue(query(yes).admits(event, true), yes);
        }
        for (String no : List.of("", "since=1795379641", "since=1795379640.386084379",
                "until=1795379640.3", "until=1795379640.386084377")) {
            assertFalse(query(no).admits(event, true), no);
        }
        assertTrue(query("since=1795379641").admits(event, false));
    }

    @Test void engineIsAskedOnlyForItsOwnEvents() {
        for (String yes : List.of("", "filters={\"type\":[\"node\",\"container\"]}",
                "filters={\"service\":[\"web\"]}", "filters={\"scope\":{\"local\":true}}")) {
            assertTrue(query(yes).engineToo(), yes);
        }
        for (String no : List.of("filters={\"type\":[\"node\",\"secret\"]}",
                "filters={\"scope\":{\"swarm\":true}}")) {
            assertFalse(query(no).engineToo(), no);
        }
        EventFilter query = query("filters=%7B%22type%22:[%22image%22]%7D&since=7.05");
        String target = "/v1.41/events?filters=%7B%22type%22%3A%5B%22image%22%5D%7D";
        assertEquals(target, query.target(Optional.empty(), Optional.empty()));
        assertEquals(target + "&since=7.050000000&until=9.000000001", query.target(query.since(),
                Optional.of(Instant.ofEpochSecond(9, 1))));
    }

    @Test void invalidTimesAreRefused() {
        for (String bad : List.of("since=yesterday", "until=1e9", "since=-1", "since=2&until=1",
                "filters={\"type\":1}")) {
            assertTrue(ApiRouter.route(request(bad)) instanceof Route.Refused(ApiResponse answer)
                    && answer.status() == 400, bad);
        }
    }
}
