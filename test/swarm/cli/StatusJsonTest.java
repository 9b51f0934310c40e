package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.json.Json;
import swarm.json.JsonException;

/// `swarm status` for programs: no problem hides another one.
class StatusJsonTest extends StatusFixture {
    @Test
    void jsonLeavesNothingOut() throws JsonException {
        have(3, 97);
        lose(3, "down", "heartbeat failure");
        lose(100, "down", "heartbeat failure");
        fail(serve("app", "Replicated", 3, 1, 2, 2), "failed", "task: non-zero exit (1)", 1);
        script("", "");
        assertEquals(0, world.run("status", "--format", "json"));
        Json.Obj all = Json.parse(world.out.toString().getBytes(StandardCharsets.UTF_8)).asObj();
        assertEquals(List.of("manager_unreachable", "node_down", "tasks_fail"),
                all.arr("Problems").stream().map(problem -> problem.asObj().str("Kind")).toList());
        assertEquals(100, all.arr("Nodes").size());
        assertEquals("""
                {"ID":"n2","Hostname":"node2","State":"ready","Availability":"active",\
                "Manager":"reachable","Version":"","RunningTasks":2}""",
                all.arr("Nodes").get(1).text());
        assertEquals("""
                {"ID":"app","Name":"app","DesiredTasks":3,"RunningTasks":2,"CompletedTasks":0,\
                "UpdateState":"","TasksByNode":{"n2":2},"TiedTo":[],"SharesWith":[],\
                "SeparateFiles":false}""",
                all.arr("Services").getFirst().text());
    }

    @Test
    void jsonHasEachProblemOfEachNodeWithItsSubject() throws JsonException {
        have(5, 2);
        lose(4, "down", "heartbeat failure");
        lose(5, "down", "heartbeat failure");
        for (int at : List.of(5, 6)) {
            type(nodes, at, Problem.Kind.PORTS.of("no port"), Problem.Kind.TUNNEL.of("no tunnel"));
        }
        script("", "");
        assertEquals(0, world.run("status", "--format", "json"));
        List<Json.Obj> problems = Json.parse(world.out.toString().getBytes(StandardCharsets.UTF_8))
                .asObj().arr("Problems").stream().map(Json::asObj).toList();
        assertEquals(List.of("manager_unreachable node4", "manager_unreachable node5",
                "ports node6", "tunnel node6", "ports node7", "tunnel node7"), problems.stream()
                .map(problem -> problem.str("Kind") + " " + problem.str("Subject")).toList());
        assertEquals("node7: no tunnel", problems.getLast().str("Cause"));
    }

    @Test
    void adviceDoesNotHideAnotherProblemOfItsNodeFromTheCheck() {
        have(1, 1);
        type(nodes, 1, Problem.Kind.FLAPPING.of("was down"), Problem.Kind.PORTS.of("no port"));
        script("", "");
        assertEquals(1, world.run("status", "--check"));
    }
}
