package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.cli.command.SpecPatch;
import swarm.json.Json;

/// An `init` that only starts a member's daemon names the flags that it has not applied.
class IgnoredFlagsTest {
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    @ParameterizedTest
    @CsvSource({"active, --snapshot-interval 7 --autolock=false --advertise-addr 10.0.0.1:2377, ''",
            "active, --advertise-addr eth0 --availability drain --data-path-port 4789, ''",
            "active, --snapshot-interval 7 --autolock, --autolock",
            "active, --autolock --data-path-port 5000, --autolock --data-path-port",
            "active, --advertise-addr 10.0.0.2, --advertise-addr",
            "active, --availability active, --availability",
            "locked, --autolock --task-history-limit 1, --task-history-limit"})
    void onlyFlagsThatDoNotAgreeAreNamed(String state, String flags, String named) {
        Json.Obj cluster = SpecPatch.put(Json.obj().with("DataPathPort", 4789),
                "Spec.Raft", Json.obj().with("SnapshotInterval", 7));
        world.isDown = true;
        world.respondWith("POST /swarm/init", 503, Json.obj());
        world.respondWith("GET /info", 200, Json.obj().with("Swarm", Json.obj().with("NodeID", "n")
                .with("LocalNodeState", state).with("NodeAddr", "10.0.0.1")
                .with("Cluster", state.equals("locked") ? Json.obj() : cluster)));
        world.respondWith("GET /nodes/n", 200,
                Json.obj().with("Spec", Json.obj().with("Availability", "drain")));
        assertEquals(0, world.run(("init " + flags).split(" ")), world.err::toString);
        assertEquals(named, String.join(" ", Pattern.compile("--[a-z-]+").matcher(world.err)
                .results().map(MatchResult::group).toList()));
    }
}
