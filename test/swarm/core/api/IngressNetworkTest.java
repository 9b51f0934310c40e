package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.TaskState;
import swarm.http.Request;
import swarm.json.Json;
import swarm.json.JsonException;

/// What Prometheus reads to find a service that has only a published port.
class IngressNetworkTest {
    private final TestSwarm swarm = new TestSwarm();

    private List<Json.Obj> list(String target) throws JsonException {
        return Json.parse(swarm.ask("GET", target, "", "").body()).asArr().stream()
                .map(Json::asObj).toList();
    }

    private void create(String name, String mode) {
        assertEquals(201, swarm.ask("POST", "/services/create", "", """
                {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"i"}},
                "EndpointSpec":{"Ports":[{"TargetPort":80,"PublishMode":"%s"}]}}"""
                .formatted(name, mode)).status());
    }

    @Test
    void runningTaskHasTheAddressOfItsNode() throws JsonException {
        Node node = swarm.view().nodes().getFirst();
        create("web", "ingress");
        swarm.task("web", 1, node.key(), TaskState.RUNNING);
        swarm.task("web", 2, node.key(), TaskState.FAILED);
        Json.Obj network = list("/networks").getFirst();
        assertEquals("ingress", network.str("Name"));
        assertEquals(200, swarm.ask("GET", "/networks/" + network.str("Id"), "", "").status());
        Json.Obj attached = list("/tasks").getFirst().arr("NetworksAttachments").getFirst().asObj();
        assertEquals(network.str("Id"), attached.obj("Network").str("ID"));
        assertEquals(Json.arr(List.of(node.status().addr() + "/32")).text(),
                new Json.Arr(attached.arr("Addresses")).text());
        assertEquals(List.of(), list("/tasks").getLast().arr("NetworksAttachments"));
        assertEquals(network.str("Id"), list("/services").getFirst().obj("Endpoint")
                .arr("VirtualIPs").getFirst().asObj().str("NetworkID"));
    }

    /// Salt inspects the service, and Prometheus would scrape an address in the list.
    @Test
    void serviceWithoutATaskHasVirtualIpsButIsNoTarget() throws JsonException {
        create("web", "ingress");
        assertEquals(Optional.of("[]"),
                list("/services").getFirst().obj("Endpoint").find("VirtualIPs").map(Json::text));
        assertEquals(1, Json.parse(swarm.ask("GET", "/services/web", "", "").body()).asObj()
                .obj("Endpoint").arr("VirtualIPs").size());
    }

    /// Docker's client replaces the name by the id.
    @Test
    void serviceCannotBeAttachedByTheId() throws JsonException {
        create("web", "ingress");
        swarm.task("web", 1, swarm.view().nodes().getFirst().key(), TaskState.RUNNING);
        assertEquals(400, swarm.ask("POST", "/services/create", "", """
                {"TaskTemplate":{"ContainerSpec":{"Image":"i"},"Networks":[{"Target":"%s"}]}}"""
                .formatted(list("/networks").getFirst().str("Id"))).status());
    }

    @Test
    void portOfModeHostNeedsNoNetwork() throws JsonException {
        create("web", "host");
        swarm.task("web", 1, swarm.view().nodes().getFirst().key(), TaskState.RUNNING);
        assertEquals(List.of(), list("/tasks").getFirst().arr("NetworksAttachments"));
    }

    @Test
    void filtersFindTheNetworkInASwarmWithoutServices() throws JsonException {
        for (String filter : List.of("name=ingress", "name=^ingress$", "name=gre", "id=ingress0",
                "id=ss00", "driver=overlay", "scope=swarm", "type=custom", "dangling=false")) {
            assertEquals(1, filtered(filter).size(), filter);
        }
        for (String filter : List.of("name=web", "id=x", "driver=bridge", "scope=local", "label=a",
                "type=builtin", "dangling=true")) {
            assertEquals(List.of(), filtered(filter), filter);
        }
    }

    private List<Json.Obj> filtered(String filter) throws JsonException {
        return list("/networks?filters="
                + Request.escaped("{\"" + filter.replace("=", "\":[\"") + "\"]}"));
    }
}
