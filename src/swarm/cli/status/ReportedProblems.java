package swarm.cli.status;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.Problem;
import swarm.json.Json;

/// Reads the typed problems in the daemon's answers. A message without one counts as `OTHER`.
public final class ReportedProblems {
    private static final String PROBLEMS = "Problems";

    private ReportedProblems() {
    }

    /// Returns the problems in `/info`: those of the node that answers, and of the managers.
    public static List<Problem> ofInfo(Json.Obj info) {
        Json.Obj swarm = info.obj("Swarm");
        return swarm.arr(PROBLEMS).isEmpty() ? Problem.Kind.OTHER.ifAny(swarm.str("Error"))
                : typed(swarm);
    }

    static List<Problem> ofNode(Json.Obj node) {
        Json.Obj status = node.obj("Status");
        if (!status.arr(PROBLEMS).isEmpty()) {
            return typed(status);
        }
        boolean isUnheard = status.str("Message").isEmpty() && !status.str("State").equals("ready");
        return isUnheard ? List.of(Problem.Kind.NODE_DOWN.of("it has not reported yet"))
                : Problem.Kind.OTHER.ifAny(status.str("Message"));
    }

    /// Returns whether the error of a task is of this kind.
    public static boolean has(Json.Obj task, Problem.Kind kind) {
        return kind.isIn(typed(task.obj("Status")));
    }

    private static List<Problem> typed(Json.Obj owner) {
        List<Problem> problems = new ArrayList<>();
        for (Json each : owner.arr(PROBLEMS)) {
            Json.Obj json = each.asObj();
            problems.add(new Problem(json.str("Kind"), json.str("Subject"), json.str("Cause"),
                    json.str("Remedy")));
        }
        return problems;
    }
}
