package swarm.io.transport;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import swarm.core.dispatcher.AgentId;
import swarm.core.manager.ManagerInput;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.io.wire.FrameChannel;
import swarm.json.JsonException;

/// The manager's end of all agents' links. Messages of an agent go into the manager's mailbox under
/// the id that the agent's certificate proves. Messages to an agent go out on its newest link. An
/// agent that reconnects keeps the older link until the newer one is open, so the end of a link
/// is reported only if no newer one is open. The first frame of a link identifies the process of
/// the agent: a copy of the node has links of its own.
///
/// Threads: each link is read on the thread that serves it, which waits for room in the mailbox.
/// The manager's own thread calls `send` and never waits. The lock keeps the connects and
/// disconnects of one agent in order in the mailbox; `send` does not take it.
public final class AgentLinks {
    private final Consumer<ManagerInput> manager;
    private final AgentFrames frames = new AgentFrames();

    /// The newest link of each connected agent.
    private final Map<AgentId, Connection> callers = new ConcurrentHashMap<>();
    /// Set once, by `onNewLink`.
    private volatile Consumer<NodeId> linked = _ -> { };

    /// `manager` receives the agents' messages, and may wait for room.
    public AgentLinks(Consumer<ManagerInput> manager) {
        this.manager = manager;
    }

    /// One link of one agent.
    private static final class Connection {
        private final Outbox<AgentMessage.ToAgent> out;
        /// The link that this one replaced, while it may still be open.
        private Optional<Connection> older = Optional.empty();

        Connection(FrameChannel link, AgentFrames frames) {
            this.out = Outbox.start(link, frames::encode);
        }
    }

    /// Sets the listener for a node that has a new link. Earlier messages to that node may be
    /// lost. The listener must not wait.
    void onNewLink(Consumer<NodeId> listener) {
        linked = listener;
    }

    /// Opens a link within this process, for the agent of the manager's own node.
    public FrameChannel connectLocalAgent(NodeId node, String addr) {
        Pipe pipe = new Pipe(addr);
        Thread.ofVirtual().name("agent-own").start(() -> {
            try {
                serve(node, pipe.otherEnd());
            } catch (IOException e) {
                // The agent notices that its end is closed.
                pipe.close();
            }
        });
        return pipe;
    }

    /// Serves an agent's link until it is closed.
    ///
    /// @throws IOException if the link ends without a goodbye, or a message cannot be read
    public void serve(NodeId node, FrameChannel link) throws IOException {
        AgentId agent = new AgentId(node, new String(link.receive(), StandardCharsets.US_ASCII));
        Connection connection = new Connection(link, frames);
        register(agent, connection);
        try {
            for (byte[] frame = link.receive(); frame.length > 0; frame = link.receive()) {
                manager.accept(new ManagerInput.FromAgent(agent, link.remoteAddress(),
                        message(node, frame)));
            }
        } finally {
            connection.out.close();
            unregister(agent, connection);
        }
    }

    /// Sends a message to an agent. It is lost if the agent has no link.
    public void send(AgentId agent, AgentMessage.ToAgent message) {
        Optional.ofNullable(callers.get(agent))
                .ifPresent(connection -> connection.out.put(message));
    }

    /// Sends a message to every agent that is connected as the node.
    public void send(NodeId node, AgentMessage.ToAgent message) {
        callers.keySet().stream().filter(agent -> agent.node().equals(node))
                .forEach(agent -> send(agent, message));
    }

    public boolean isConnected(NodeId node) {
        return callers.keySet().stream().anyMatch(agent -> agent.node().equals(node));
    }

    /// Closes all links, because this node is no longer a manager.
    public void close() {
        callers.values().forEach(connection -> connection.out.close());
    }

    private static AgentMessage.ToManager message(NodeId node, byte[] frame) throws IOException {
        try {
            return AgentMessage.ToManager.fromBytes(frame);
        } catch (JsonException e) {
            throw new IOException("node " + node + " sent an unknown message (another "
                    + "version?): " + e.getMessage(), e);
        }
    }

    /// A machine that fails without closing its link leaves the link open. The link before the last
    /// one is therefore closed, so that an agent never has more than two.
    private synchronized void register(AgentId agent, Connection connection) {
        connection.older = Optional.ofNullable(callers.put(agent, connection));
        connection.older.ifPresent(older -> {
            older.older.ifPresent(oldest -> oldest.out.close());
            older.older = Optional.empty();
        });
        linked.accept(agent.node());
    }

    /// Connections can arrive out of order: an outdated one may replace the current one and close
    /// at once. Messages sent to it are lost, so the replaced link is closed too; the agent
    /// reconnects and requests all assignments. The replaced link may still deliver a message,
    /// after which the agent counts as connected, so its end is reported too.
    private synchronized void unregister(AgentId agent, Connection connection) {
        if (callers.remove(agent, connection)) {
            connection.older.ifPresent(older -> older.out.close());
        }
        if (!callers.containsKey(agent)) {
            manager.accept(new ManagerInput.AgentDisconnected(agent));
        }
    }
}
