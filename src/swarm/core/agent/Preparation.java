package swarm.core.agent;

import java.util.Optional;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Task;

/// The way of one run of a task to its container: the image, then the plan, then the creation.
final class Preparation {
    /// True if the engine has confirmed that the image is present.
    private boolean imageThere;

    /// The container to create. Set once, when its image is present.
    private Optional<EngineCall.ContainerRequest> plan = Optional.empty();

    void onImage() {
        imageThere = true;
    }

    boolean awaitsPlan() {
        return imageThere && plan.isEmpty();
    }

    void onPlan(EngineCall.ContainerRequest request) {
        plan = Optional.of(request);
    }

    /// Returns the next call; empty while the plan is missing.
    Optional<EngineCall> nextCall(Task task) {
        ContainerSpec spec = task.spec().container();
        return imageThere ? plan.map(EngineCall.Create::new)
                : Optional.of(new EngineCall.EnsureImage(spec.image(), spec.registryAuth(),
                        task.serviceId().text() + " " + task.specVersion().index()));
    }
}
