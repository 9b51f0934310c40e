package sim.oracles;

import java.util.HashMap;
import sim.SimHost;
import swarm.core.agent.AgentInput;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.Backend;
import swarm.core.model.PortConfig;
import swarm.core.routes.SavedRoutes;

/// Checks that no published port answers for another service. A host may keep a destination for any
/// time, because its kernel goes on without daemon and managers. So a port of a node to which any
/// host has ever led one service must never belong to a container of another.
public final class PortOracle {
    /// The name of the service for each destination, `NODE:PORT`.
    private final HashMap<String, String> services = new HashMap<>();

    public void onRoutes(SavedRoutes routes) {
        for (Backend backend : routes.backends().backends()) {
            backend.node().ifPresent(node -> backend.published().forEach(port ->
                    services.computeIfAbsent(node + ":" + port.targetPort(),
                            _ -> backend.name().replaceFirst("[.].*", ""))));
        }
    }

    public void onInput(SimHost host, AgentInput input) {
        if (input instanceof AgentInput.CallFinished(_, EngineAnswer.Inspected(Container seen))
                && seen.alive()) {
            for (PortConfig port : seen.ports()) {
                String destination = host.node + ":" + port.publishedPort();
                String answering = seen.labels().get("com.docker.swarm.service.name");
                String meant = services.getOrDefault(destination, answering);
                Violation.unless(meant.equals(answering), () -> seen.name()
                        + " answers at " + destination + ", where hosts lead clients of " + meant);
            }
        }
    }
}
