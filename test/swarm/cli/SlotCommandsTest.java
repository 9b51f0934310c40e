package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// What `service move`, `service rebalance` and a drain print. All tasks begin on `a`.
class SlotCommandsTest {
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    private final MemorySwarm swarm = new MemorySwarm("id", "a");

    SlotCommandsTest() {
        swarm.call("POST /services/create", "{'Name':'db','TaskTemplate':{'ContainerSpec':{"
                + "'Image':'i','Mounts':[{'Type':'volume','Source':'v','Target':'/v'}]}}}");
        swarm.call("POST /services/create", "{'Name':'web','Mode':{'Replicated':{'Replicas':2}},"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'i'}}}");
        swarm.join("b");
        swarm.before = _ -> swarm.leader.pass(1_000);
        world.daemon = Optional.of(swarm);
    }

    /// Returns the exit status, the errors and the output.
    private String run(String line) {
        world.out.setLength(0);
        world.err.setLength(0);
        int status = world.run(line.split(" "));
        return status + " " + world.err + world.out;
    }

    @Test void drainNamesTheSlotsThatLeaveTheirData() {
        run("service update -d --label-add swarm.data=local db");
        assertEquals("0 WARNING: db.1 leaves its data on a (volume v). To return, make the node "
                + "active and run `swarm service move --no-copy db.1 a`.\na\n",
                run("node update --availability drain a"));
    }

    @Test void moveWaitsUntilTheSlotRunsOnItsNewHome() {
        assertTrue(run("service move db.x b").startsWith("1 cannot move \"db.x\""));
        assertEquals("0 db.1\n", run("service move --no-copy db.1 b"));
        assertTrue(swarm.leader.view.tasksOn(swarm.id("b")).getFirst().serves());
    }

    @Test void rebalanceShowsItsMovesAndASecondOneHasNone() {
        assertEquals("0 db is not moved: it has local data; see `swarm service move`\n"
                + "web.2: a -> b\n", run("service rebalance --dry-run web db"));
        assertEquals(List.of(), swarm.writes);
        assertEquals("0 web.2: a -> b\noverall progress: 1 left\nMoved 1 task.\n",
                run("service rebalance"));
        assertEquals("0 Nothing to move.\n", run("service rebalance"));
    }

    @Test void rebalanceFailsWithItsNewTask() {
        swarm.before = _ -> swarm.leader.view.tasksOn(swarm.id("b")).stream().filter(Task::serves)
                .forEach(task -> swarm.leader.report(task, TaskState.FAILED));
        assertTrue(run("service rebalance").startsWith("1 rebalance stopped: web.2 does not run"));
    }
}
