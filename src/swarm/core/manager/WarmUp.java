package swarm.core.manager;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.dispatcher.AgentId;
import swarm.core.model.Node;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Runs the first steps of a leader in memory: two managers elect one of them, its node registers,
/// and a client creates a service with a network, a volume and a port.
///
/// The JVM loads, links and compiles code when it first runs. Without the warm-up, a manager that
/// has only followed would do this right after its election, while the swarm waits for its new
/// leader, and it takes longer than the election. The state machines have no side effects, so
/// running them only for this purpose is safe.
public final class WarmUp {
    private static final MemberId LEADER = new MemberId(1);
    private static final MemberId VOTER = new MemberId(2);
    private static final String NETWORK = "{\"Name\":\"rehearsal\",\"Driver\":\"overlay\"}";
    private static final String SERVICE = """
            {"Name":"rehearsal","TaskTemplate":{"Networks":[{"Target":"rehearsal"}],
             "ContainerSpec":{"Image":"none","Mounts":[{"Type":"volume","Source":"data",
             "Target":"/data"}]}},"EndpointSpec":{"Ports":[{"TargetPort":80}]}}""";
    private static final long SCENE_MS = 200;

    private final TreeMap<MemberId, Manager> managers = new TreeMap<>();
    /// The messages between the managers that are not delivered yet.
    private final Deque<Runnable> post = new ArrayDeque<>();
    private final Instant wallClock;
    /// The simulated time, in ms.
    private long now;

    private WarmUp(RecoveredState log, Node node, RandomGenerator random, Instant wallClock) {
        this.wallClock = wallClock;
        for (MemberId member : List.of(LEADER, VOTER)) {
            managers.put(member, new Manager(new Manager.Self(node.id(), member), log,
                    View.empty(), random, now));
        }
    }

    /// Runs the warm-up in a swarm that has the settings and the first node of `like`. Returns
    /// the leader's final view.
    public static View run(View like, RandomGenerator random, Instant wallClock) {
        Node node = like.nodes().getFirst()
                .withManager(Optional.of(new Node.Manager(LEADER.number(), "")));
        Command objects = new Command(wallClock, List.of(Transaction.of(List.of(
                new Change.Create(like.cluster().orElseThrow()), new Change.Create(node)))));
        RecoveredState log =
                new RecoveredState(new HardState(1, Optional.empty()), SnapshotMeta.NONE,
                        List.of(new Entry(1, 1, Entry.Kind.CONFIGURATION,
                                new Configuration(List.of(LEADER, VOTER), List.of()).encode()),
                                new Entry(2, 1, Entry.Kind.COMMAND, objects.toBytes())));
        return new WarmUp(log, node, random, wallClock).run(node);
    }

    private View run(Node node) {
        scene(new ManagerInput.ToRaft(new RaftInput.Campaign()));
        scene(new ManagerInput.FromAgent(new AgentId(node.id(), ""), "",
                new AgentMessage.Register(node.description())));
        create("/networks/create", NETWORK);
        create("/services/create", SERVICE);
        return managers.get(LEADER).committed();
    }

    private void create(String path, String spec) {
        if (ApiRouter.route(ApiRequest.of("POST", path, new TreeMap<>())
                .with(spec.getBytes(StandardCharsets.UTF_8))) instanceof Route.Write write) {
            scene(new ManagerInput.Write(1, path, write.operation(), now + Manager.REQUEST_MS));
        }
    }

    /// Passes an input to the leader, then runs both managers for `SCENE_MS`.
    private void scene(ManagerInput input) {
        give(LEADER, input);
        for (long end = now + SCENE_MS; now < end; now++) {
            managers.forEach((member, manager) -> {
                if (manager.deadline(now) <= now) {
                    give(member, new ManagerInput.Tick());
                }
            });
            while (!post.isEmpty()) {
                post.removeFirst().run();
            }
        }
    }

    private void give(MemberId member, ManagerInput input) {
        Manager manager = managers.get(member);
        boolean written = false;
        for (ManagerOutput output : manager.step(now, wallClock, input)) {
            if (output instanceof ManagerOutput.FromRaft(RaftOutput.Send send)) {
                post.add(() -> give(send.to(), new ManagerInput.ToRaft(
                        new RaftInput.Received(member, send.message()))));
            }
            written |= output instanceof ManagerOutput.FromRaft(RaftOutput.Write _);
        }
        if (written) {
            give(member, manager.persisted());
        }
    }
}
