package swarm.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.model.Network;
import swarm.json.Json;

/// The name servers of a container that is created from the inspection of another.
class ContainerResolverTest {
    private static final List<Network> FRONT = List.of(TestObjects.network("front", 1, false));
    private static final List<String> OWN = List.of("192.0.2.53");

    private static Json.Obj created(List<String> servers) {
        return ContainerResolver.configured(Json.obj().with("HostConfig", Json.obj()
                .with("NetworkMode", "first").with("Dns", Json.arr(servers))
                .with("DnsOptions", Json.arr(List.of("ndots:2")))), FRONT, "old");
    }

    private static Json.Obj edited(String field, Json value) {
        return created(OWN).with("HostConfig", created(OWN).obj("HostConfig").with(field, value));
    }

    @Test void copyEqualsItsOriginal() {
        List<String> inside = List.of(FRONT.getFirst().subnet().address(9));
        for (List<String> servers : List.of(List.<String>of(), OWN, inside)) {
            Json.Obj original = created(servers);
            assertEquals(servers, ContainerResolver.ofRequest(original).own());
            assertEquals(original, ContainerResolver.configured(original, FRONT, "old"));
        }
    }

    @Test void serversThatTheUserHasEditedCount() {
        for (List<String> servers : List.of(List.<String>of(), List.of("192.0.2.54"))) {
            assertEquals(servers,
                    ContainerResolver.ofRequest(edited("Dns", Json.arr(servers))).own());
        }
    }

    @Test void copyThatIsConnectedLaterHasAnIdOfItsOwn() {
        Json.Obj copy = ContainerResolver.configured(created(OWN), List.of(), "new");
        assertEquals("new", copy.obj("Labels").str(Container.ATTACHMENT));
        assertEquals(created(OWN).obj("HostConfig"), copy.obj("HostConfig"));
    }

    @Test void copyThatIsMovedToABridgeHasTheServersOfItsUser() {
        Json.Obj copy = ContainerResolver.configured(
                edited("NetworkMode", new Json.Str("bridge")), List.of(), "new");
        assertEquals(Json.arr(OWN).asArr(), copy.obj("HostConfig").arr("Dns"));
        assertEquals(Json.obj(), copy.obj("Labels"));
    }
}
