package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A leader with a service `db` whose one task has a volume on `home`. The node `spare` joins
/// afterwards and wins every tie, so a task that is placed without regard to its data goes there.
/// With shared data there is a third host, which takes no task, so that most hosts stay up.
final class DataFixture {
    static final ServiceId DB = new ServiceId("db");
    static final String START_FIRST = "'UpdateConfig':{'Order':'start-first'}";
    static final String NFS = "{'Type':'volume','Source':'share','Target':'/d','VolumeOptions':"
            + "{'DriverConfig':{'Options':{'type':'nfs','device':':/export'}}}}";
    static final String NOT_HOME = "'Placement':{'Constraints':['node.id!=n9']}";
    /// Lets the slot leave its data, after two minutes if its node is lost.
    static final String LOCAL = "'Labels':{'swarm.data':'local'}";
    /// Longer than a task must run to prove its version.
    static final long PROVED_MS = 31_000;

    final LeaderFixture leader = LeaderFixtures.all();
    final NodeId home = leader.node("n9");
    final NodeId spare;
    /// The task that ran first.
    final Task first;

    /// `template` and `more` are added to the JSON of the task template and of the spec.
    DataFixture(String template, String more) {
        this(spec(1, "i", template, more));
    }

    DataFixture(ServiceSpec spec) {
        leader.service("db", spec);
        leader.runAgents();
        Task running = leader.desired(DB).getFirst();
        spare = leader.node("n1");
        if (Storage.of(running, leader.view.service(DB).orElseThrow()) == Storage.SHARED) {
            leader.setStatus(leader.node("witness"), Node.Availability.PAUSE);
            leader.openTunnels();
        }
        first = leader.current(running);
    }

    static ServiceSpec spec(long replicas, String image, String template, String more) {
        return mounting("{'Type':'volume','Source':'rows{{.Task.Slot}}','Target':'/d'}", replicas,
                image, template, more);
    }

    static ServiceSpec mounting(String mounts, long replicas, String image, String template,
            String more) {
        return LeaderFixture.replicated("db", replicas, "'ContainerSpec':{'Image':'" + image
                + "','Mounts':[" + mounts + "]}" + (template.isEmpty() ? "" : "," + template),
                more);
    }

    /// Rolls `db` back, as a client does.
    void rollBack() {
        Service service = leader.view.service(DB).orElseThrow();
        leader.write(new Change.Update(service.withSpec(service.previousSpec().orElseThrow(),
                Optional.of(new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED, Optional.empty(),
                        Optional.empty(), "")))));
    }

    List<NodeId> homes() {
        return leader.view.slotRecords().stream().flatMap(slot -> slot.home().stream()).toList();
    }

    /// Returns the newest task of `db` that is wanted.
    Task newest() {
        return leader.desired(DB).stream().max(Task.BY_AGE).orElseThrow();
    }

    /// Lets time pass while the agents work. Tasks of the image `bad` fail.
    void run(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            leader.runAgents("bad");
            leader.pass(500);
        }
        leader.runAgents("bad");
    }

    /// Returns the tasks of `db` that run and should, on nodes that are not down.
    List<Task> running() {
        return leader.desired(DB).stream().filter(task -> task.state() == TaskState.RUNNING
                && task.nodeId().flatMap(leader.view::node).orElseThrow().status().state()
                        != Node.State.DOWN).toList();
    }

    /// Returns the node of each running task, by slot.
    TreeMap<Long, NodeId> nodesBySlot() {
        TreeMap<Long, NodeId> nodes = new TreeMap<>();
        running().forEach(task -> nodes.put(task.slot(), task.nodeId().orElseThrow()));
        return nodes;
    }

    /// Checks that one task is wanted and runs on this node, and returns it.
    Task assertRunsOn(NodeId node) {
        assertEquals(List.of(Optional.of(node)), running().stream().map(Task::nodeId).toList());
        assertEquals(running(), leader.desired(DB));
        return running().getFirst();
    }

    /// Lets a new leader wait for an hour while `first` does not end, and checks that its
    /// replacement gets no further than being prepared.
    void assertWaitsForTheFirstTask() {
        if (newest().nodeId().isPresent()) {
            leader.report(newest(), TaskState.READY);
        }
        assertTrue(leader.current(first).shouldStop());
        leader.elect();
        leader.pass(3_600_000);
        assertTrue(newest().nodeId().isEmpty() || newest().desiredState() == TaskState.READY);
        assertEquals("", newest().status().err());
    }

    /// Returns the only wanted task without a node.
    Task pending() {
        List<Task> pending =
                leader.desired(DB).stream().filter(task -> task.nodeId().isEmpty()).toList();
        assertEquals(1, pending.size(), leader.desired(DB).toString());
        return pending.getFirst();
    }

    /// Changes what `home` reports about its engine.
    void describeEngine(UnaryOperator<Node.Engine> change) {
        describeEngine(leader, home, change);
    }

    static void describeEngine(LeaderFixture leader, NodeId id, UnaryOperator<Node.Engine> change) {
        Node node = leader.view.node(id).orElseThrow();
        Node.Description said = node.description();
        leader.write(new Change.Update(node.withDescription(new Node.Description(said.hostname(),
                said.platform(), said.resources(), change.apply(said.engine()), said.tlsInfo()))));
    }
}
