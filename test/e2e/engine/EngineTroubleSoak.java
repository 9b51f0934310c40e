package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.http.Request;

/// A manager whose engine hangs for longer than the half minute in which it is awaited.
class EngineTroubleSoak {
    private static final String OF_STACK = "/networks?filters="
            + Request.escaped("{\"label\":[\"com.docker.stack.namespace=s\"]}");

    @Test
    void queriesAreRefusedUnlessTheyCanDoWithoutTheEngine() throws IOException {
        try (EngineProxy engine = new EngineProxy(TestEngine.address());
                Lab lab = Lab.ofContainers(engine.host()).start();
                ApiClient api = new ApiClient(lab)) {
            api.init(10_000).ok();
            lab.swarm("service", "create", "-d", "--name", "web", "--replicas", "0",
                    "--no-resolve-image", "busybox:lab").ok();
            engine.set(EngineProxy.Condition.HANGS);
            try {
                askWhileItHangs(lab, api);
            } finally {
                engine.set(EngineProxy.Condition.WELL);
            }
        }
    }

    private static void askWhileItHangs(Lab lab, ApiClient api) throws IOException {
        lab.swarm("service", "update", "-d", "--force", "web").ok();
        api.ask("POST", "/networks/create", "{\"Name\":\"n\",\"Driver\":\"overlay\"}").ok();
        api.read("/networks/n").ok();
        api.read(OF_STACK).ok();
        for (String query : List.of("/networks", "/networks/other", "/distribution/x/json")) {
            ApiClient.Response refused = api.read(query);
            assertEquals(503, refused.status(), query);
            assertTrue(refused.text().contains("does not answer; restart it"), refused.text());
        }
    }
}
