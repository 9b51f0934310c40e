package swarm.node.gateway;

import java.io.IOException;
import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.http.Exchange;
import swarm.http.Handler;
import swarm.http.HttpException;
import swarm.http.ReverseProxy;
import swarm.io.transport.LinkStream;
import swarm.node.SwarmNode;
import swarm.node.exec.ContainerCall;

/// Forwards a request to an engine. On a manager, a request that names a task goes to the engine of
/// that task's node, unless this node's engine has a container of that name. The task is looked up
/// in this manager's own store, so a task on this node is reached without a leader.
record TaskContainers(Optional<SwarmNode> member, EngineGateway gateway) implements Handler {
    @Override public void handle(Exchange exchange) throws IOException {
        Optional<ContainerCall> call = ContainerCall.of(exchange.request());
        Optional<Task> task = call.flatMap(its -> member.flatMap(SwarmNode::manager)
                .flatMap(manager -> its.task(manager.view())));
        boolean isRun = call.filter(ContainerCall::isRun).isPresent();
        if (isRun && task.isEmpty()) {
            throw new HttpException(503, "this node does not know the task's container yet");
        }
        if (task.isEmpty() || !isRun && isLocal(call.get())) {
            gateway.passThrough().handle(exchange);
            return;
        }
        exchange.retarget(call.get().target(task.get().containerId()));
        NodeId node = task.get().nodeId().orElseThrow();
        if (node.equals(member.get().state().node()) && call.get().exec().isEmpty() && !isRun) {
            gateway.passThrough().handle(exchange);
            return;
        }
        ApiResponse answer = member.get().router().reachContainer(node,
                link -> ReverseProxy.forward(exchange, new LinkStream(link)));
        if (answer.status() != 200) {
            throw new HttpException(answer.status(), answer.message());
        }
    }

    private boolean isLocal(ContainerCall call) throws IOException {
        return call.exec().isEmpty()
                && gateway.ask("GET", "/containers/" + call.container() + "/json").status() == 200;
    }
}
