package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import sim.SimHost;
import sim.oracles.Violation;
import swarm.core.api.ApiResponse;
import swarm.json.Json;

/// Calls the API of a simulated swarm as a script does: virtual time passes until the answer has
/// arrived, and a refusal is a [Violation].
final class Operator {
    private static final long POLL_MS = 20;
    /// An update is refused if the swarm has changed the object since it was read.
    private static final int ATTEMPTS = 10;

    private final ClusterWorld world;

    Operator(ClusterWorld world) {
        this.world = world;
    }

    void pass(long ms) {
        Violation.unless(ms >= 0, "a request has taken too long");
        world.time.runFor(ms * 1000);
    }

    Json read(String path) {
        return ask("GET", path, Json.obj());
    }

    Json ask(String method, String path, Json.Obj body) {
        return result(path, send(method, path, body));
    }

    /// Changes the spec of the object at a path. `query` is empty or begins with `&`.
    void update(String path, String query, UnaryOperator<Json.Obj> change) {
        ApiResponse answer;
        int attempts = 0;
        do {
            Json.Obj object = read(path).asObj();
            answer = send("POST", path + "/update?version=" + object.obj("Version").num("Index")
                    + query, change.apply(object.obj("Spec")));
        } while (answer.status() >= 300 && answer.message().contains("out of sequence")
                && ++attempts < ATTEMPTS);
        result(path, answer);
    }

    void updateNode(SimHost host, String field, Json value) {
        update("/nodes/" + host.node.text(), "", spec -> spec.with(field, value));
    }

    /// Returns the answer, even if it is a refusal.
    ApiResponse send(String method, String path, Json.Obj body) {
        List<ApiResponse> answers = new ArrayList<>();
        world.users.ask(world.leader().map(leader -> List.of(leader.host)).orElse(world.hosts()),
                method, path, method.equals("POST") ? body.text() : "", answers::add);
        while (answers.isEmpty()) {
            pass(POLL_MS);
        }
        return answers.getFirst();
    }

    private static Json result(String path, ApiResponse answer) {
        Violation.unless(answer.status() < 300, () -> path + " is refused: " + answer.message());
        return answer.body().length == 0 ? Json.obj() : Users.parse(answer);
    }
}
