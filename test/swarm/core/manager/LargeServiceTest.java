package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.model.Service;

/// A service that the leader has accepted can be updated, although that stores its spec twice.
final class LargeServiceTest {
    private final SingleManager leader = new SingleManager(10_000);
    /// The number of the last request.
    private int token;

    private int post(String target, int replicas, int ports, int padding) {
        String spec = """
                {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"i","Env":["A=%s"]}},
                 "Mode":{"Replicated":{"Replicas":%d}},"EndpointSpec":{"Ports":[%s]}}"""
                .formatted("x".repeat(padding), replicas, IntStream.range(20_000, 20_000 + ports)
                        .mapToObj(port -> """
                                {"Protocol":"udp","TargetPort":%d,"PublishedPort":%<d,
                                 "PublishMode":"ingress"}""".formatted(port))
                        .collect(Collectors.joining(",")));
        Route.Write write = (Route.Write) ApiRouter.route(ApiRequest.of("POST", target,
                new TreeMap<>()).with(spec.getBytes(StandardCharsets.UTF_8)));
        leader.write(++token, "r" + token, write.operation());
        leader.run(200);
        return ((ManagerOutput.Answer) leader.answer(token).orElseThrow()).answer().status();
    }

    private String update() {
        Service service = leader.manager.committed().services().getFirst();
        return "/services/web/update?version=" + service.version().index();
    }

    @Test void serviceWithTheMostPortsIsScaledAndUpdated() {
        assertEquals(201, post("/services/create", 1, 5_000, 0));
        assertEquals(200, post(update(), 2, 5_000, 0));
        assertEquals(2, leader.manager.committed().tasks().size());
        assertEquals(200, post(update(), 2, 5_000, 10_000));
        assertTrue(leader.manager.committed().tasks().size() > 2);
    }

    @Test void serviceThatCouldNotBeUpdatedAgainIsRefused() {
        assertEquals(413, post("/services/create", 1, 0, 1_000_000));
        assertEquals(201, post("/services/create", 1, 0, 0));
        assertEquals(413, post(update(), 1, 0, 1_000_000));
        assertEquals(200, post(update(), 1, 0, 850_000));
        assertEquals(200, post(update(), 2, 0, 850_000));
    }
}
