package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.runtime.Invariant;

/// What one agent was sent of the [RoutePublisher]'s state, and what it still has to be sent.
public final class SessionRoutes {
    private final RoutePublisher publisher;
    private final String session;
    private final NodeId node;
    private final SessionNetworks networks;
    private final SessionRounds rounds = new SessionRounds();

    /// The changes of this step, until they are sent.
    private RoutePublisher.Changes changes = RoutePublisher.Changes.NONE;

    /// The version of the [Peers] that the agent was sent last; -1 if none.
    private long peersVersion = -1;

    public SessionRoutes(RoutePublisher publisher, String session, NodeId node) {
        this.publisher = publisher;
        this.session = session;
        this.node = node;
        this.networks = new SessionNetworks(publisher.endpoints, publisher.virtualIps);
    }

    /// Takes the changes for the next [#messages]. That must follow in the same step, or else be
    /// asked for the complete state.
    public void onChanges(RoutePublisher.Changes taken) {
        changes = taken;
    }

    public void onConfirmed(long round) {
        rounds.onConfirmed(round);
    }

    /// Returns the last round of [Withdrawals] that does not wait for this node.
    public long settledRound() {
        return rounds.settled();
    }

    /// Returns the messages that are due, with the complete state if `all` is set.
    public List<AgentMessage.ToAgent> messages(View committed, Node.Description description,
            boolean all) {
        Invariant.check(!publisher.isBehind(), "only complete routes are sent: node {}, view {}",
                node, committed.index());
        List<AgentMessage.ToAgent> told = new ArrayList<>();
        if (description.dataPath().isPresent()) {
            publisher.peers.since(all ? -1 : peersVersion).ifPresent(told::add);
            peersVersion = publisher.peers.version();
        }
        int before = told.size();
        // The proxy must not serve a port for a moment when the kernel has its last one removed.
        int position = publisher.peers.forwarding() ? before : 0;
        if (all) {
            told.add(position, publisher.backends.all());
            committed.node(node).ifPresent(stored -> told.add(networks.all(stored, committed)));
        } else {
            changes.backends().ifPresent(backends -> told.add(position, backends));
            if (changes.mayConcernNetworks()) {
                committed.node(node)
                        .flatMap(stored -> networks.changes(stored, committed, changes))
                        .ifPresent(told::add);
            }
        }
        changes = RoutePublisher.Changes.NONE;
        if (told.size() > before) {
            rounds.ask(session, publisher.withdrawals, all).ifPresent(told::add);
        }
        rounds.held(session, publisher.withdrawals.heldOn(node), all).ifPresent(told::add);
        return told;
    }

    /// Returns the number of backends and endpoints in a message.
    public static int size(AgentMessage.ToAgent message) {
        return switch (message) {
            case AgentMessage.PortBackends ports -> ports.backends().size();
            case AgentMessage.Networks all ->
                all.networks().stream().mapToInt(update -> update.endpoints().size()).sum();
            case AgentMessage.ToAgent _ -> 0;
        };
    }
}
