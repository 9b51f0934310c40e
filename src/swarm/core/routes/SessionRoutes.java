package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Release;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;

/// What one agent was sent of the [RoutePublisher]'s state, and what it still has to be sent.
public final class SessionRoutes {
    private final RoutePublisher publisher;
    private final String session;
    private final NodeId node;
    private final SessionNetworks networks = new SessionNetworks();
    private final SessionRounds rounds;

    /// Tasks on any node whose published ports changed since the last message.
    private final SortedSet<TaskId> backendsChanged = new TreeSet<>();

    /// The version of the [Peers] that the agent was sent last; -1 if none.
    private long peersVersion = -1;

    public SessionRoutes(RoutePublisher publisher, String session, NodeId node,
            AgentMessage.Register register) {
        this.publisher = publisher;
        this.session = session;
        this.node = node;
        this.rounds = new SessionRounds(Release.ofAgent(register.version()).confirmsRoutes());
    }

    /// Records the changes that concern this node. Returns whether a message may be due.
    public boolean onChanges(RoutePublisher.Changes changes, View committed) {
        backendsChanged.addAll(changes.backends());
        if (!changes.endpoints().isEmpty()) {
            networks.changed(changes.endpoints(), publisher.endpoints.networksOf(node, committed));
        }
        return changes.peers() || pending();
    }

    public boolean pending() {
        return !backendsChanged.isEmpty() || networks.pending();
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
        List<AgentMessage.ToAgent> told = new ArrayList<>();
        if (description.dataPath().isPresent()) {
            publisher.peers.since(all ? -1 : peersVersion).ifPresent(told::add);
            peersVersion = publisher.peers.version();
        }
        int before = told.size();
        published(publisher.backends, all).ifPresent(told::add);
        networks.message(committed, publisher.endpoints,
                publisher.endpoints.networksOf(node, committed), all).ifPresent(told::add);
        if (told.size() > before) {
            rounds.ask(session, publisher.withdrawals, all).ifPresent(told::add);
        }
        rounds.held(session, publisher.withdrawals.heldOn(node), all).ifPresent(told::add);
        return told;
    }

    private Optional<AgentMessage.ToAgent> published(TaskIndex<Backend> backends, boolean all) {
        if (!all && backendsChanged.isEmpty()) {
            return Optional.empty();
        }
        List<TaskId> gone = backendsChanged.stream().filter(task -> backends.find(task).isEmpty())
                .toList();
        List<Backend> news = backendsChanged.stream().flatMap(task -> backends.find(task).stream())
                .toList();
        backendsChanged.clear();
        return Optional.of(all
                ? new AgentMessage.PortBackends(true, backends.all(), List.of())
                : new AgentMessage.PortBackends(false, news, gone));
    }
}
