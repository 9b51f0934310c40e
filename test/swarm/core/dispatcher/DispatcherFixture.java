package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import sim.TestObjects;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Moment;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// A dispatcher with two nodes and a latest view. The test decides when changes are committed.
public class DispatcherFixture {
    public static final NodeId N1 = new NodeId("n1");
    public static final Instant WALL = Instant.parse("2026-01-01T00:00:00Z");
    public static final Node.Description DESCRIPTION = new Node.Description("host",
            Node.Description.EMPTY.platform(), Node.Description.EMPTY.resources(),
            Node.Description.EMPTY.engine(), Node.Description.EMPTY.tlsInfo());

    final Random random = new Random(1);
    final List<StoreEvent> uncommitted = new ArrayList<>();
    public Dispatcher dispatcher = new Dispatcher();
    public View latestView = View.empty();
    public View committed = View.empty();
    public long now = 1_000_000;

    @BeforeEach
    void twoNodesAreKnown() {
        change(new Change.Create(TestObjects.node("n1", Node.State.UNKNOWN)));
        change(new Change.Create(TestObjects.node("n2", Node.State.READY)));
        commit();
        startLeader();
    }

    public void startLeader() {
        dispatcher = new Dispatcher();
        dispatcher.onStart(latestView, moment());
    }

    public void receive(NodeId from, AgentMessage.ToManager message) {
        dispatcher.onMessage(agent(from), "10.0.0.1", message, now);
    }

    public static AgentId agent(NodeId node) {
        return new AgentId(node, "boot");
    }

    public String register() {
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        String session = ((AgentMessage.Session) settle().getFirst()).session();
        receive(N1, new AgentMessage.AssignmentsAck(session, 1));
        return session;
    }

    public List<AgentMessage.ToAgent> settle() {
        round();
        commit();
        return nextMessages();
    }

    void round() {
        for (List<Transaction> decided =
                dispatcher.decide(latestView, moment()); !decided.isEmpty();
                decided = dispatcher.decide(latestView, moment())) {
            propose(decided);
        }
        assertTrue(dispatcher.deadline() > now, "it has decided, yet it asks to be called");
    }

    public void change(Change change) {
        propose(List.of(Transaction.of(change)));
    }

    void propose(List<Transaction> transactions) {
        Store.Applied applied =
                Store.apply(latestView, latestView.index() + 1, new Command(WALL, transactions));
        applied.outcomes().forEach(outcome ->
                assertInstanceOf(swarm.core.store.Outcome.Done.class, outcome));
        latestView = applied.view();
        applied.events().forEach(event -> dispatcher.onEvent(event, latestView));
        uncommitted.addAll(applied.events());
    }

    public void commit() {
        committed = latestView;
        uncommitted.forEach(dispatcher::onCommitted);
        uncommitted.clear();
    }

    public List<AgentMessage.ToAgent> nextMessages() {
        return dispatcher.nextMessages(committed, moment()).stream()
                .filter(outgoing -> outgoing.to().equals(agent(N1)))
                .map(Dispatcher.Outgoing::message).toList();
    }

    AgentMessage.AssignChanges nextChanges() {
        List<AgentMessage.ToAgent> messages = nextMessages();
        assertEquals(1, messages.size(), messages.toString());
        return (AgentMessage.AssignChanges) messages.getFirst();
    }

    /// Lets time pass as the manager does: it runs the loop at its deadlines.
    void pass(long ms) {
        long until = now + ms;
        while (dispatcher.deadline() <= until) {
            now = Math.max(now, dispatcher.deadline());
            round();
        }
        now = until;
        round();
    }

    Moment moment() {
        return new Moment(now, WALL, random);
    }

    public Node node(View view) {
        return view.node(N1).orElseThrow();
    }

    public Task task(String id) {
        return latestView.task(new TaskId(id)).orElseThrow();
    }
}
