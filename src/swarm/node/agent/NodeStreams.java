package swarm.node.agent;

import java.util.Optional;
import java.util.function.Supplier;
import swarm.core.agent.ContainerLabels;
import swarm.core.protocol.AgentMessage;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.DockerImages;
import swarm.io.transport.LinkStream;
import swarm.io.transport.StreamSender;
import swarm.io.wire.Dialer;
import swarm.node.exec.ContainerServer;
import swarm.node.images.ImageReceiver;
import swarm.node.images.ImageSender;
import swarm.node.logs.TaskLogs;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;

/// A node's end of the streams between nodes. On a manager's order it sends the output of tasks or
/// an image, or serves a container. It also lets the engine fetch images from other nodes.
public final class NodeStreams implements AutoCloseable {
    private final StreamSender streams;
    private final TaskLogs logs;
    private final ImageSender images;
    private final ContainerServer containers;

    public NodeStreams(LocalNode self) {
        NodeContext host = self.host;
        NodeState state = self.state();
        Supplier<Dialer> dialer = () -> state.own(self.credentials.dialer());
        streams = new StreamSender(dialer, host.log());
        logs = new TaskLogs(state.node(), host.engine(), streams);
        Optional<DockerImages> store = DockerEngine.of(host.engine()).map(DockerEngine::images);
        store.ifPresent(its -> its.from(new ImageReceiver(dialer, self.addresses::addresses, its)));
        images = new ImageSender(store, streams, host.log());
        String owner = ContainerLabels.of(state.cluster(), state.node());
        containers = new ContainerServer(DockerEngine.of(host.engine()), container ->
                owner.equals(container.labels().get(ContainerLabels.LABEL)), host.log()::info);
    }

    public TaskLogs logs() {
        return logs;
    }

    /// Sends an image, or calls `missing` if this node does not have it.
    public void send(AgentMessage.SendImage order, Runnable missing) {
        images.send(order, missing);
    }

    public void serve(AgentMessage.ServeContainer order) {
        streams.execute(() -> streams.connect(order.addr(), order.stream(),
                stream -> containers.serve(new LinkStream(stream), order.manager())));
    }

    @Override public void close() {
        streams.close();
    }
}
