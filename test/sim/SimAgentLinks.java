package sim;

import java.util.HashMap;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.dispatcher.AgentId;
import swarm.core.manager.ManagerInput;
import swarm.core.protocol.AgentMessage;

/// The manager's end of all agents' connections. Messages go to the newest connection of an agent,
/// and an end is reported to the manager only if no newer connection is open.
final class SimAgentLinks {
    private final SimManager manager;
    private final HashMap<AgentId, OpenLink> links = new HashMap<>();

    SimAgentLinks(SimManager manager) {
        this.manager = manager;
    }

    private record OpenLink(Connection connection, Consumer<AgentMessage.ToAgent> receiver) { }

    /// Accepts the connection of an agent. `hear` runs at the agent's end for each message to it.
    void register(AgentId agent, Connection connection, Consumer<AgentMessage.ToAgent> receiver) {
        OpenLink link = new OpenLink(connection, receiver);
        Optional<OpenLink> replaced = Optional.ofNullable(links.put(agent, link));
        connection.onEndAtListener = () -> {
            // An outdated connection may arrive last. As in the daemon, the agent must dial again.
            if (links.remove(agent, link)) {
                replaced.ifPresent(older -> older.connection.close(false));
            }
            if (!links.containsKey(agent)) {
                manager.put(new ManagerInput.AgentDisconnected(agent));
            }
        };
    }

    void receive(AgentId agent, Connection connection, AgentMessage.ToManager message) {
        manager.put(new ManagerInput.FromAgent(agent, connection.dialer.ip(), message));
    }

    void send(AgentId agent, AgentMessage.ToAgent message) {
        Optional.ofNullable(links.get(agent)).ifPresent(link ->
                link.connection.send(false, () -> link.receiver.accept(message)));
    }
}
