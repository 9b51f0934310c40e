package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.json.Json;
import swarm.json.JsonException;

/// What a client sees of the swarm's network `back`, for which its node has the bridge `0123…`, and
/// of `mine`, which only the node has.
class EngineNetworksTest {
    private static final String BRIDGE = """
            {"Name":"back","Id":"0123456789abcdef","Scope":"local","Driver":"bridge",\
            "Containers":{"c1":{"Name":"web.1"}},"Options":{"com.docker.network.bridge.name":\
            "br-vx4097"},"Labels":{"com.docker.swarm.network":"n1","a":"b"}}""";
    private static final String OWN =
            "{\"Name\":\"mine\",\"Id\":\"fedcba9876543210\",\"Scope\":\"local\",\"Labels\":{}}";
    private static final ApiResponse OF_SWARM = answer(
            "{\"Name\":\"back\",\"Id\":\"n1\",\"Scope\":\"swarm\",\"Containers\":null}");
    private static final ApiResponse NO_LEADER = ApiResponse.error(503, Messages.NO_LEADER);

    private static ApiResponse answer(String body) {
        return new ApiResponse(200, "application/json", body.getBytes(StandardCharsets.UTF_8), "");
    }

    private static Json read(ApiResponse answer) throws JsonException {
        assertEquals(200, answer.status());
        return Json.parse(answer.body());
    }

    private static List<String> shown(ApiResponse list) throws JsonException {
        return read(list).asArr().stream().map(Json::asObj)
                .map(its -> its.str("Id") + " " + its.str("Scope")).toList();
    }

    /// The networks of the swarm that a worker lists, with these filters.
    private static ApiResponse joined(String filters) {
        ApiRequest request = ApiRequest.of("GET", "/networks?filters="
                + URLEncoder.encode(filters, StandardCharsets.UTF_8), new TreeMap<>());
        if (ApiRouter.route(request) instanceof Route.Read(NetworkList asked)) {
            return EngineNetworks.joined(asked, answer("[" + BRIDGE + "]"), false);
        }
        throw new AssertionError(filters);
    }

    @Test
    void aBridgeIsListedOnceAsTheNetworkThatItIsOf() throws JsonException {
        ApiResponse ofEngine = answer("[" + BRIDGE + "," + OWN + "]");
        for (ApiResponse ofSwarm : List.of(answer("[" + new String(OF_SWARM.body(),
                StandardCharsets.UTF_8) + "]"), joined("{}"))) {
            assertEquals(List.of("n1 swarm", "fedcba9876543210 local"),
                    shown(EngineNetworks.list(ofSwarm, ofEngine)));
        }
        assertEquals(400, EngineNetworks.list(joined("{}"),
                ApiResponse.error(400, "Invalid filter 'bogus'")).status());
    }

    @Test
    void eitherListMayBeEmpty() throws JsonException {
        ApiResponse none = joined("{\"name\":[\"other\"]}");
        assertEquals(List.of(), shown(EngineNetworks.list(none, answer("[]"))));
        assertEquals(List.of("fedcba9876543210 local"),
                shown(EngineNetworks.list(none, answer("[" + OWN + "]"))));
        assertEquals(List.of("n1 swarm"), shown(EngineNetworks.list(joined("{}"), answer("[]"))));
    }

    @Test
    void filtersOfAWorkerMeanTheNetworkAndNotItsBridge() throws JsonException {
        for (String its : List.of("{\"driver\":[\"overlay\"]}", "{\"scope\":{\"swarm\":true}}",
                "{\"name\":[\"^back$\"],\"type\":[\"custom\"]}", "{\"id\":[\"n1\"]}",
                "{\"label\":[\"a=b\"]}")) {
            assertEquals(List.of("n1 swarm"), shown(joined(its)), its);
        }
        for (String other : List.of("{\"driver\":[\"bridge\"]}", "{\"scope\":[\"local\"]}",
                "{\"name\":[\"^ack\"]}", "{\"id\":[\"0123\"]}", "{\"type\":[\"builtin\"]}",
                "{\"label\":[\"com.docker.swarm.network\"]}")) {
            assertEquals(List.of(), shown(joined(other)), other);
        }
    }

    @Test
    void containersOnANetworkAreGroupedByService() throws JsonException {
        ApiResponse shown = EngineNetworks.verbose(OF_SWARM, List.of(
                endpoint("t1", List.of("web", "www"), "10.0.1.2", true),
                endpoint("t2", List.of("web", "www"), "10.0.1.2", true),
                endpoint("t3", List.of("web", "www"), "10.0.1.2", false),
                endpoint("t4", List.of(), "", true)));
        assertEquals("""
                {"":{"VIP":"","Ports":[],"LocalLBIndex":0,"Tasks":[{"Name":"name of t4",\
                "EndpointID":"t4","EndpointIP":"10.0.1.9","Info":{"Host IP":"10.77.0.1"}}]},\
                "web":{"VIP":"10.0.1.2","Ports":[],"LocalLBIndex":0,"Tasks":[{"Name":"name of t1",\
                "EndpointID":"t1","EndpointIP":"10.0.1.9","Info":{"Host IP":"10.77.0.1"}},\
                {"Name":"name of t2","EndpointID":"t2","EndpointIP":"10.0.1.9",\
                "Info":{"Host IP":"10.77.0.1"}}]}}""",
                read(shown).asObj().obj("Services").text());
        assertEquals(OF_SWARM, EngineNetworks.verbose(OF_SWARM, List.of()));
    }

    private static NetworkEndpoint endpoint(String id, List<String> services, String virtualIp,
            boolean running) {
        return new NetworkEndpoint(new TaskId(id), "10.0.1.9", new NodeId("n1"), "10.77.0.1",
                List.of("name of " + id), services, virtualIp, List.of(), running, false, false);
    }

    @Test
    void aNetworkIsShownWithTheContainersOfTheNode() throws JsonException {
        for (ApiResponse ofSwarm : List.of(OF_SWARM, NO_LEADER)) {
            Json.Obj shown = read(EngineNetworks.inspect("back", false, ofSwarm, answer(BRIDGE)))
                    .asObj();
            assertEquals("n1 swarm", shown.str("Id") + " " + shown.str("Scope"));
            assertEquals("web.1", shown.obj("Containers").obj("c1").str("Name"));
        }
    }

    @Test
    void aNetworkIsFoundOnlyInItsScope() {
        for (String scope : List.of("", "swarm")) {
            assertEquals(OF_SWARM, EngineNetworks.inScope(scope, OF_SWARM));
        }
        assertEquals(404, EngineNetworks.inScope("local", OF_SWARM).status());
        assertEquals(404, EngineNetworks.inScope("global", answer(OWN)).status());
        assertEquals(NO_LEADER, EngineNetworks.inScope("local", NO_LEADER));
    }

    @Test
    void theIdOfABridgeLeadsToItsNetwork() {
        assertEquals("n1", EngineNetworks.bridgeOf(answer(BRIDGE)).orElseThrow());
        assertEquals("", EngineNetworks.bridgeOf(answer(OWN)).orElse(""));
        assertEquals("", EngineNetworks.bridgeOf(Messages.notFound("network", "x")).orElse(""));
    }
}
