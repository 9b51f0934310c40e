package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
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
/// ([PortNumbers]), and the waits until the kernel has the tables.
///
/// A task starts only when its networks work, because a program often begins with a name. It is
/// RUNNING only when the rules for its container exist. Before a task stops, the leader has the
/// nodes confirm that they no longer route to it. Waits are numbered, and all that begin in one
/// step share a number.
public final class NodeRoutes {
    private final Routes routes;
    private final PortNumbers numbers;
    /// This node's tasks that should stop, but to which other nodes may still send.
    private final TreeSet<TaskId> routed = new TreeSet<>();

    /// The numbers of the last wait that was output, and of the last that is over.
    private long awaited;
    private long applied;
    /// True if the next wait is to be output at the end of this step.
    private boolean waitDue;
    /// For each task that is about to start or to be RUNNING, its last wait.
    private final TreeMap<TaskId, Long> waits = new TreeMap<>();
    /// The confirmations to send, by the wait that must end first.
    private final TreeMap<Long, AgentMessage.RoutesApplied> confirmations = new TreeMap<>();
    /// The wait after which the kernel has taken the open ports over from the proxy; 0 for none.
    private long handOver;

    public NodeRoutes(NodeId node, PortNumbers.Saved saved) {
        routes = new Routes(node);
        numbers = new PortNumbers(node, saved);
    }

    /// The tables, for the inputs that change nothing else.
    public Routes tables() {
        return routes;
    }

    /// Drops what belongs to the previous session. Its argument is that of [Routes#problems].
    public void onSession(long downIfSilentSince) {
        routes.onSession(downIfSilentSince);
        confirmations.clear();
        routed.clear();
    }

    /// Has the tables applied, and the request confirmed after that.
    public void onConfirmRequest(AgentMessage.ConfirmRoutes request) {
        confirmations.put(await(),
                new AgentMessage.RoutesApplied(request.session(), request.round()));
    }

    /// Has the tables applied. Returns the number of the wait that ends once they are.
    private long await() {
        waitDue = true;
        return awaited + 1;
    }

    /// Ends a wait for the kernel. Returns the confirmations to send to the leader.
    public List<AgentMessage.RoutesApplied> onApplied(long wait) {
        applied = Math.max(applied, wait);
        if (handOver > 0 && wait >= handOver) {
            routes.onHandedOver();
        }
        var due = List.copyOf(confirmations.headMap(wait, true).values());
        confirmations.headMap(wait, true).clear();
        return due;
    }

    public void onStillRouted(List<TaskId> tasks) {
        routed.clear();
        routed.addAll(tasks);
    }

    /// Returns whether some node may still route clients to a task that should stop.
    public boolean stillRouted(TaskId task) {
        return routed.contains(task);
    }

    /// Follows the ports of a task's container. If they have changed, the task waits for the
    /// kernel.
    public void observe(Task task, TaskStatus status, Optional<Container> inspected) {
        numbers.observe(task, status, inspected.filter(Container::alive).isPresent());
        List<PortConfig> open = status.state().terminal() ? List.of()
                : inspected.map(Container::ports).orElse(status.portStatus().ports());
        routes.onHostPorts(task.id(), open);
        routes.guardHostPorts(task, status.state().terminal() ? List.of() : Stream.concat(
                task.endpoint().stream().flatMap(its -> its.ports().stream()), open.stream())
                .toList());
        if (routes.observe(task, status.state(), inspected)) {
            waits.put(task.id(), await());
        }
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

    /// Has the tables applied for a task that is `starting`, or ends its wait if it is not. The
    /// engine may have created the bridges of its networks with its container.
    public void prepare(Task task, boolean starting) {
        if (!starting) {
            waits.remove(task.id());
        } else if (!task.networks().isEmpty() || routes.isPlanned(task.id())) {
            waits.computeIfAbsent(task.id(), _ -> await());
        }
    }

    /// Returns whether the kernel has all that the task needs for its next step.
    public boolean isApplied(TaskId task) {
        return applied >= waits.getOrDefault(task, 0L);
    }

    /// Returns the outputs that have become due in this step.
    public List<RouteOutput> tick(long now) {
        List<RouteOutput> out = new ArrayList<>();
        numbers.tick(out);
        routes.tick(now, out);
        if (!routes.isHandingOver()) {
            handOver = 0;
        } else if (handOver == 0) {
            handOver = await();
        }
        if (waitDue) {
            waitDue = false;
            out.add(new RouteOutput.AwaitNetworks(++awaited));
        }
        return out;
    }
}
