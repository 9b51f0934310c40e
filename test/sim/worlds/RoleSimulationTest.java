package sim.worlds;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.SimHost;
import sim.oracles.Violation;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.roles.DirectoryOrigin;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// An operator changes roles and the root certificate in a simulated swarm without services. After
/// each change the swarm must come to the rest that `ClusterOracle` defines.
final class RoleSimulationTest {
    /// Longer than a node waits after its start before it asks for its record without a hint.
    private static final long QUIET_MS = 25_000;
    private static final long REJOIN_MS = 3_000;

    private final ClusterWorld world = new ClusterWorld(1);

    private SimHost workerOfQuietSwarm() {
        world.begin();
        world.splits.pass(QUIET_MS);
        return world.hosts().getLast();
    }

    private View view() {
        return world.leader().orElseThrow().view();
    }

    private void update(String path, long version, Json.Obj spec) {
        boolean[] done = {false};
        world.splits.post(world.leader().orElseThrow().host, path + "/update?version=" + version,
                spec, answer -> done[0] = answer.status() == 200);
        world.splits.pass(100);
        Violation.unless(done[0], path + " was not updated");
    }

    private void setRole(SimHost host, String role) {
        Node node = view().node(host.node).orElseThrow();
        update("/nodes/" + host.node.text(), node.version().index(),
                RecordCodec.toJson(node.spec(), JsonView.API).asObj().with("Role", role));
    }

    @Test void workerBecomesAManagerAndAWorkerAndAManagerAgain() {
        SimHost host = workerOfQuietSwarm();
        for (String role : List.of("manager", "worker", "manager")) {
            setRole(host, role);
            world.awaitRest("the change to " + role);
        }
    }

    /// The worker's agent stays connected, so there is no further hint.
    @Test void promotionThatFailsIsRepeated() {
        SimHost host = workerOfQuietSwarm();
        host.portTaken = true;
        setRole(host, "manager");
        world.splits.pass(QUIET_MS);
        host.portTaken = false;
        world.awaitRest("the port is free");
    }

    @Test void hostGetsANewIdOnlyIfItLeavesAsACopy() {
        SimHost host = workerOfQuietSwarm();
        for (DirectoryOrigin origin : DirectoryOrigin.values()) {
            NodeId before = host.node;
            host.origin = origin;
            host.restart();
            world.splits.pass(REJOIN_MS);
            world.membership.leave(host);
            world.splits.pass(REJOIN_MS);
            boolean copy = origin == DirectoryOrigin.MOVED || origin == DirectoryOrigin.CLONED;
            Violation.unless(host.inSwarm && host.node.equals(before) != copy,
                    origin + " is " + host.node);
            Violation.unless(!view().node(before).orElseThrow().left(), origin + " is expelled");
        }
    }

    @Test void everyNodeGetsACertificateOfANewRoot() {
        workerOfQuietSwarm();
        update("/swarm", view().cluster().orElseThrow().version().index(),
                Json.obj().with("CAConfig", Json.obj().with("ForceRotate", 1)));
        world.awaitRest("the rotation");
    }
}
