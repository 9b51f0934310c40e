package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;

/// The agent's part of the routes: the node's tables ([Routes]), the ports of its own tasks
/// ([PortNumbers]), the waits until the kernel has the tables ([KernelWaits]), and the
/// confirmations that the leader waits for ([RouteConfirmations]).
public final class NodeRoutes {
    private final Routes routes;
    private final PortNumbers numbers;
    private final KernelWaits kernel = new KernelWaits();
    private final RouteConfirmations confirmations = new RouteConfirmations();
    /// The wait after which the kernel has taken the open ports over from the proxy; 0 for none.
    private long handOver;

    public NodeRoutes(NodeId node) {
        routes = new Routes(node);
        numbers = new PortNumbers(node);
    }

    /// The tables, for the inputs that change nothing else.
    public Routes tables() {
        return routes;
    }

    /// Drops what belongs to the previous session.
    public void onSession() {
        confirmations.onSession();
    }

    /// Has the tables applied, and the request confirmed after that.
    public void onConfirmRequest(AgentMessage.ConfirmRoutes request) {
        confirmations.onRequest(request, kernel.await());
    }

    /// Ends a wait for the kernel. Returns the confirmations to send to the leader.
    public List<AgentMessage.RoutesApplied> onApplied(long wait) {
        kernel.onApplied(wait);
        if (handOver > 0 && wait >= handOver) {
            routes.onHandedOver();
        }
        return confirmations.onApplied(wait);
    }

    public void onStillRouted(List<TaskId> tasks) {
        confirmations.onStillRouted(tasks);
    }

    /// Returns whether some node may still route clients to a task that should stop.
    public boolean stillRouted(TaskId task) {
        return confirmations.stillRouted(task);
    }

    /// Follows the ports of a task's container. If they have changed, the task waits for the
    /// kernel.
    public void observe(Task task, TaskStatus status, Optional<Container> inspected) {
        numbers.observe(task, status, inspected.filter(Container::alive).isPresent());
        routes.onHostPorts(task.id(), status.state().terminal() ? List.of()
                : inspected.map(Container::ports).orElse(status.portStatus().ports()));
        if (routes.observe(task, status.state(), inspected)) {
            kernel.await(task.id());
        }
    }

    public void onNumbersRestored(PortNumbers.Saved saved) {
        numbers.restore(saved);
    }

    /// Returns a task's call. If it creates the container, the ports for other nodes are chosen.
    public EngineCall withPorts(Task task, EngineCall call) {
        if (!(call instanceof EngineCall.Create(EngineCall.ContainerRequest request))) {
            return call;
        }
        List<PortConfig> ports = numbers.assign(task, request.hostPorts(), routes::isPublished);
        routes.onPlanned(task, ports);
        return new EngineCall.Create(request.withHostPorts(ports));
    }

    /// Takes the answer to a task's call. Returns true if its container could not be started
    /// because another program has one of the chosen ports, so that the task needs a new container.
    public boolean onAnswer(Task task, EngineCall call, EngineAnswer answer) {
        if (!(call instanceof EngineCall.Start)) {
            return false;
        }
        routes.onContainerStarted();
        return answer instanceof EngineAnswer.Failed failed
                && numbers.onStartFailed(task, failed.message());
    }

    /// Drops the container and the ports of a task that the agent no longer has.
    public void onTaskRemoved(TaskId task) {
        routes.onTaskRemoved(task);
        numbers.release(task);
    }

    /// Has the tables applied for a task that is `starting`, or ends its wait if it is not.
    public void prepare(Task task, boolean starting) {
        kernel.prepare(task.id(), starting,
                !task.networks().isEmpty() || routes.isPlanned(task.id()));
    }

    /// Returns whether the kernel has all that the task needs for its next step.
    public boolean isApplied(TaskId task) {
        return kernel.isApplied(task);
    }

    /// Returns the outputs that have become due in this step.
    public List<RouteOutput> tick(long now) {
        List<RouteOutput> out = new ArrayList<>();
        numbers.tick(out);
        routes.tick(now, out);
        if (!routes.isHandingOver()) {
            handOver = 0;
        } else if (handOver == 0) {
            handOver = kernel.await();
        }
        kernel.tick(out);
        return out;
    }
}
