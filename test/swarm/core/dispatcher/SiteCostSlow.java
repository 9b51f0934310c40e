package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sim.Allocation;
import sim.TestObjects;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Transaction;

/// The dispatcher's work on a site with many services in stacks of ten. Each stack has a network.
/// Every fifth service is also on a shared one, and publishes a port.
class SiteCostSlow extends DispatcherFixture {
    private static final int NODES = 200;
    private static final int REPLICAS = 3;
    /// About 10 ms of work. Reading all tasks of the large site takes ten times as much.
    private static final long STEP_BYTES_MAX = 6 << 20;
    private static final Network SHARED = TestObjects.network("shared", 0, false);
    private static final List<PortConfig> PORTS =
            List.of(new PortConfig("", "tcp", 80, 80, Optional.empty()));

    private final Dependency secret = TestObjects.secret("key", "text");
    /// The last session of each node whose agent answers.
    private final TreeMap<NodeId, String> sessions = new TreeMap<>();
    /// The messages of all steps since the test has cleared them.
    private final List<Dispatcher.Outgoing> told = new ArrayList<>();
    private boolean acknowledging = true;
    /// The most that a step has allocated since the test has cleared it, and the sum.
    private long largestStep;
    private long allSteps;
    private int services;

    @Test void replacedTaskCostsTheSameOnALargeSite() {
        grow(100);
        long few = bytesOfAReplacement("a");
        grow(3_000);
        long many = bytesOfAReplacement("b");
        assertTrue(many < 2 * few, many + " bytes, and " + few + " on a small site");
    }

    @Test void newLeaderSendsCompleteTablesInShortSteps() {
        grow(3_000);
        largestStep = Allocation.of(this::startLeader);
        told.clear();
        registerAll();
        assertTrue(largestStep < STEP_BYTES_MAX, largestStep + " bytes");
        assertEquals(Collections.nCopies(NODES, services / 5 * REPLICAS),
                told(AgentMessage.PortBackends.class).map(all -> all.backends().size()).toList());
        assertEquals(services * REPLICAS,
                told(AgentMessage.AssignAll.class).mapToInt(all -> all.tasks().size()).sum());
    }

    @Test void fullSetsWaitForTheAcknowledgementsOfEarlierOnes() {
        grow(1_000);
        startLeader();
        told.clear();
        acknowledging = false;
        registerAll();
        long first = told(AgentMessage.AssignAll.class).count();
        assertTrue(first > 0 && first < NODES / 4, first + " sets");
        assertEquals(NODES, told(AgentMessage.Session.class).count(), "sessions do not wait");
        acknowledging = true;
        pass(1_000, true);
        assertEquals(NODES, told(AgentMessage.AssignAll.class).count());
    }

    @Test void lossOfAllNodesIsPublishedInShortSteps() {
        grow(3_000);
        largestStep = 0;
        sessions.clear();
        pass(15_000, false);
        assertEquals(NODES + 2, committed.nodes().stream().filter(Node::down).count());
        assertTrue(largestStep < STEP_BYTES_MAX, largestStep + " bytes");
    }

    @Test void changesInQuickSuccessionAreSentTogetherAndBeforeTheirTasks() {
        grow(100);
        for (int i = 0; i < 20; i++) {
            change(new Change.Create(running("more" + i, 0, 0)));
            now++;
            run();
        }
        pass(100, true);
        assertEquals(List.of("PortBackends", "Networks", "AssignChanges",
                "PortBackends", "Networks", "AssignChanges"), told.stream()
                .filter(outgoing -> outgoing.to().node().equals(node(0)))
                .map(outgoing -> outgoing.message().getClass().getSimpleName())
                .filter(kind -> !kind.equals("HeartbeatAck")).toList());
    }

    @Test void routesThatWereHeldBackBecomeDue() {
        grow(100);
        for (int i = 0; i < 2; i++) {
            change(new Change.Create(running("more" + i, 0, 0)));
            run();
        }
        assertFalse(dispatcher.routesDue(now));
        now = dispatcher.deadline();
        assertTrue(dispatcher.routesDue(now));
        run();
        assertFalse(dispatcher.routesDue(now));
    }

    @Test void steadyChangesAreSentFiveTimesASecond() {
        grow(100);
        for (int i = 0; i < 200; i++) {
            change(new Change.Create(running("more" + i, 0, 0)));
            now += 10;
            run();
        }
        long sent = told(AgentMessage.PortBackends.class).count() / NODES;
        assertTrue(sent >= 10 && sent <= 13, sent + " messages to a node in two seconds");
    }

    private <T> Stream<T> told(Class<T> kind) {
        return told.stream().map(Dispatcher.Outgoing::message).filter(kind::isInstance)
                .map(kind::cast);
    }

    /// Updates a service, and replaces its task. The service has a port and the shared network.
    private long bytesOfAReplacement(String id) {
        change(new Change.Create(running(id, 0, 0)));
        pass(100, true);
        allSteps = 0;
        for (Change change : List.of(
                new Change.Update(latestView.service(new ServiceId("s0")).orElseThrow()),
                new Change.Update(task(id).withDesired(TaskState.SHUTDOWN)),
                new Change.Create(running(id + "2", 0, 1)))) {
            change(change);
            now += 100;
            run();
        }
        return allSteps;
    }

    private void grow(int count) {
        for (int i = 0; i < NODES && services == 0; i++) {
            change(new Change.Create(TestObjects.node(node(i).text(), Node.State.READY)));
        }
        for (; services < count; services++) {
            change(new Change.Create(new Service(new ServiceId("s" + services), Version.NONE, WALL,
                    WALL, LeaderFixture.spec("s" + services, ""), Optional.empty(),
                    Service.Endpoint.NONE, Optional.empty(), Optional.empty(), Version.NONE)
                    .withPorts(services % 5 == 0 ? PORTS : List.of())));
            for (int i = 0; i < REPLICAS; i++) {
                change(new Change.Create(
                        running("t" + services + "-" + i, services, services * REPLICAS + i)));
            }
        }
        registerAll();
        pass(100, true);
        told.clear();
    }

    private static NodeId node(int number) {
        return new NodeId("node" + number % NODES);
    }

    private Task running(String id, int service, int number) {
        Task plain = TestObjects.task(id, node(number / REPLICAS / 5 + number).text(),
                List.of(secret));
        List<TaskNetwork> networks = Stream.of(
                TestObjects.network("stack" + service / 10, 1, false), SHARED)
                .limit(service % 5 == 0 ? 2 : 1)
                .map(network -> new TaskNetwork(network, List.of(network.subnet().address(
                        2 + number % 250) + "/24"))).toList();
        return new Task(plain.id(), Version.NONE, WALL, WALL, plain.labels(), plain.spec(),
                new ServiceId("s" + service), 1, plain.nodeId(),
                TaskStatus.of(WALL, TaskState.RUNNING, "").withPorts(TaskStatus.PortStatus.of(
                        service % 5 == 0 ? PORTS : List.of(), "10.0.0.7")), TaskState.RUNNING,
                Optional.empty(), "s" + service, new TreeMap<>(), Optional.empty(),
                new Version(1), Version.NONE).withNetworks(networks);
    }

    private void registerAll() {
        for (int i = 0; i < NODES; i++) {
            send(node(i), new AgentMessage.Register(DESCRIPTION));
        }
        run();
    }

    private void send(NodeId from, AgentMessage.ToManager message) {
        dispatcher.onMessage(agent(from), "10.77.0." + from.text().substring(4), message, now);
    }

    private void pass(long ms, boolean heartbeats) {
        for (long end = now + ms; now < end; now += 100, run()) {
            if (heartbeats) {
                sessions.forEach((node, id) -> send(node, TestMessages.heartbeat(id)));
            }
        }
    }

    /// Takes steps until nothing is due. The agents answer at once.
    private void run() {
        boolean answered;
        do {
            List<Transaction> decided = dispatcher.decide(latestView, moment());
            if (!decided.isEmpty()) {
                propose(decided);
            }
            List<Dispatcher.Outgoing> out = new ArrayList<>();
            long bytes = Allocation.of(() -> {
                commit();
                out.addAll(dispatcher.nextMessages(committed, moment()));
            });
            largestStep = Math.max(largestStep, bytes);
            allSteps += bytes;
            told.addAll(out);
            out.forEach(this::answer);
            answered = !out.isEmpty();
        } while (answered || dispatcher.deadline() <= now);
    }

    private void answer(Dispatcher.Outgoing outgoing) {
        NodeId node = outgoing.to().node();
        switch (outgoing.message()) {
            case AgentMessage.Session granted -> sessions.put(node, granted.session());
            case AgentMessage.AssignAll all -> acknowledge(node, all.number());
            case AgentMessage.AssignChanges changes -> acknowledge(node, changes.number());
            case AgentMessage.AssignDependency file -> acknowledge(node, file.number());
            case AgentMessage.ConfirmRoutes(String session, long round) ->
                send(node, new AgentMessage.RoutesApplied(session, round));
            case AgentMessage.ToAgent _ -> { }
        }
    }

    private void acknowledge(NodeId node, long number) {
        if (acknowledging) {
            send(node, new AgentMessage.AssignmentsAck(sessions.get(node), number));
        }
    }
}
