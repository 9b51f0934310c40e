package swarm.core.api;

import java.util.List;
import java.util.stream.Stream;
import swarm.core.model.Problem;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Adds typed problems to an answer, next to Docker's field that has their causes as text. While
/// nothing is wrong nothing is added, and the answers are Docker's.
final class ProblemsJson {
    private static final String PROBLEMS = "Problems";

    private ProblemsJson() { }

    /// Returns the object with these problems before those that it has.
    static Json.Obj added(Json.Obj owner, List<Problem> problems) {
        return problems.isEmpty() ? owner : owner.with(PROBLEMS, new Json.Arr(Stream.concat(
                problems.stream().map(problem -> RecordCodec.toJson(problem, JsonView.API)),
                owner.arr(PROBLEMS).stream()).toList()));
    }
}
