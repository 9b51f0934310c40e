package swarm.core.routes;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Task;

/// A task that has a node and has not ended, with all that its routes depend on. `service` is empty
/// if the service was removed; the task then stops.
record PlacedTask(Task task, Node node, Optional<Service> service) { }
