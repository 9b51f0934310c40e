package swarm.node.exec;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import swarm.core.api.ApiResponse;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.io.transport.LinkStream;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Link;
import swarm.runtime.Time;

/// Connects a manager to the [ContainerServer] of a node. It runs on the leader, which has links to
/// all nodes; for another manager it copies the bytes between two links. Each connection has links
/// and threads of its own, which carry no message of raft or of an agent.
public record ContainerForwarder(StreamBroker streams) {
    private static final int BUFFER_BYTES = 64 << 10;

    /// Passes a link to the node to `client`, for the manager `asker`. Returns status 200 once the
    /// client has finished, or why there is no link.
    public ApiResponse connect(View view, NodeId node, NodeId asker, StreamBroker.Handler client)
            throws IOException {
        String refusal = "cannot reach the task's container: node " + name(view, node);
        boolean up = view.node(node).filter(row -> row.status().state() != Node.State.DOWN)
                .isPresent();
        String manager = name(view, asker);
        long connectMs = 2 * view.settings().timeouts().requestMs();
        return up && streams.receive(List.of(node), (stream, addr) ->
                new AgentMessage.ServeContainer(stream, addr, manager), connectMs, client)
                ? ApiResponse.empty(200)
                : ApiResponse.error(503, refusal + " is not available; see `swarm node ls`");
    }

    private static String name(View view, NodeId node) {
        return view.node(node).map(row -> row.description().hostname()).orElse(node.text());
    }

    /// Returns the client for another manager, which has asked on this link.
    public static StreamBroker.Handler at(Link manager) {
        return node -> {
            StreamBroker.accept(manager);
            LinkStream one = new LinkStream(manager);
            LinkStream other = new LinkStream(node);
            try (ExecutorService back = Time.threads("exec-")) {
                back.execute(() -> copy(other, one));
                copy(one, other);
            }
        };
    }

    /// Copies one direction and its end. A link that breaks ends both directions.
    private static void copy(LinkStream from, LinkStream to) {
        byte[] bytes = new byte[BUFFER_BYTES];
        try {
            for (int count = 0; count >= 0; count = from.read(bytes, 0, bytes.length)) {
                to.write(bytes, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException broken) {
            from.close();
            to.close();
        }
    }
}
