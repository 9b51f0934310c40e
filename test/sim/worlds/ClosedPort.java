package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.SimManager;
import sim.oracles.Violation;
import swarm.core.api.QuorumStatus;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.json.Json;

/// Closes the port of a manager, so that its links work only one way, and checks two promises:
/// - After a settling time, each manager that the leader shows as reachable receives its entries.
/// - No manager advises a new cluster while the swarm has a leader.
record ClosedPort(ClusterWorld world) {
    private static final int SETTLING_S = 20;

    /// Closes the port of any manager to most hosts.
    void play(RandomGenerator random) {
        List<SimManager> managers = managers();
        if (managers.size() >= 3) {
            play(managers.get(random.nextInt(managers.size())).host,
                    world.hosts().stream().filter(_ -> random.nextInt(4) > 0).toList());
        }
    }

    void play(SimHost closed, List<SimHost> dialers) {
        closed.note("its port is closed");
        world.network.closePort(closed, dialers);
        for (int second = 0; second < SETTLING_S; second++) {
            world.splits.pass(1_000);
            managers().forEach(this::checkAdvice);
        }
        checkReachable(world.leader().orElseThrow(() -> new Violation("no manager leads")));
    }

    private void checkAdvice(SimManager manager) {
        status(manager).problem().ifPresent(problem -> Violation.unless(
                world.leader().isEmpty() || !problem.text().contains("--force-new-cluster"),
                "a manager leads, but host " + manager.host.number + " says: " + problem.text()));
    }

    private void checkReachable(SimManager leader) {
        long before = leader.manager.lastIndex();
        world.splits.post(leader.host, "/configs/create",
                Json.obj().with("Name", "entry" + before).with("Data", "eA=="), _ -> { });
        world.splits.pass(1_000);
        QuorumStatus shown = status(leader);
        for (SimManager manager : managers()) {
            Violation.unless(manager.manager.lastIndex() > before
                    || !shown.reachable().get(manager.host.node),
                    "host " + manager.host.number + " is shown as reachable, but gets no entry");
        }
    }

    QuorumStatus status(SimManager manager) {
        List<ManagerOutput.Reply> replies = new ArrayList<>();
        manager.ask(ManagerInput.StaleRead::new, replies::add);
        world.splits.pass(20);
        return ((ManagerOutput.ReadView) replies.getFirst()).quorum();
    }

    private List<SimManager> managers() {
        return world.hosts().stream().flatMap(host -> host.manager().stream()).toList();
    }
}
