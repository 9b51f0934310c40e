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
import swarm.node.volumes.VolumeReceiver;

/// A node's end of the streams between nodes. On a manager's order it sends the output of tasks, an
/// image or a volume, or serves a container. It also lets the engine fetch images and volumes.
public final class NodeStreams implements AutoCloseable {
    private final StreamSender streams;
    private final TaskLogs logs;
    private final ImageSender images;
    private final ContainerServer containers;
    private final Optional<DockerEngine> docker;

    public NodeStreams(LocalNode self) {
        NodeContext host = self.host;
        NodeState state = self.state();
        Supplier<Dialer> dialer = () -> state.own(self.credentials.dialer());
        streams = new StreamSender(dialer, host.log());
        logs = new TaskLogs(state.node(), host.engine(), streams);
        docker = DockerEngine.of(host.engine());
        docker.ifPresent(its ->
                its.fetches().from(new VolumeReceiver(dialer, self.addresses::addresses)::pull));
        Optional<DockerImages> store = docker.map(DockerEngine::images);
        store.ifPresent(its -> its.from(new ImageReceiver(dialer, self.addresses::addresses, its)));
        images = new ImageSender(store, streams, host.log());
        String owner = ContainerLabels.of(state.cluster(), state.node());
        containers = new ContainerServer(host.engine(), container ->
                owner.equals(container.labels().get(ContainerLabels.LABEL)), host.log()::info);
    }

    public TaskLogs logs() {
        return logs;
    }

    /// Sends an image, or calls `missing` if this node does not have it.
    public void send(AgentMessage.SendImage order, Runnable missing) {
        images.send(order, missing);
    }

    /// Sends a volume. A node without a Docker engine has none.
    public void send(AgentMessage.SendVolume order) {
        streams.execute(() -> streams.deliver(order.addr(), order.stream(), link -> {
            if (docker.isPresent()) {
                docker.get().fetches().sender().send(order.volume(), order.query(), link::send);
            }
        }));
    }

    public void serve(AgentMessage.ServeContainer order) {
        streams.execute(() -> streams.connect(order.addr(), order.stream(),
                stream -> containers.serve(new LinkStream(stream), order.manager())));
    }

    /// Notes a new link of the agent. What has broken the last one has broken the kept ones too.
    public void onLinkUp() {
        streams.closeKept();
    }

    @Override public void close() {
        streams.close();
    }
}
