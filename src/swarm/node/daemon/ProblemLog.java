package swarm.node.daemon;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Problem;
import swarm.runtime.LogLine;

/// Finds the beginnings and ends of a node's own problems. A problem is identified by its kind and
/// subject, because its cause can change with each retry.
final class ProblemLog {
    /// Further lines of one kind are counted: it keeps coming back, or concerns many peers.
    private static final int LINES_MAX = 10;

    private final TreeMap<String, OpenProblem> open = new TreeMap<>();

    private record OpenProblem(Problem problem, long sinceMs) { }

    private record ProblemBegan(String node, String kind, String subject, String cause,
            String remedy) { }

    private record ProblemEnded(String node, String kind, String subject, long seconds) { }

    /// Returns the lines for the differences between the `present` problems and the last ones.
    List<LogLine> changes(String node, List<Problem> present, long now) {
        List<LogLine> lines = new ArrayList<>();
        TreeSet<String> ended = new TreeSet<>(open.keySet());
        for (Problem problem : present) {
            String key = problem.kind() + " " + problem.subject();
            ended.remove(key);
            if (!open.containsKey(key)) {
                open.put(key, new OpenProblem(problem, now));
                ProblemBegan event = new ProblemBegan(node, problem.kind(), problem.subject(),
                        problem.cause(), problem.remedy());
                lines.add(limited(LogLine.warningIf(!problem.advice(), event), problem));
            }
        }
        for (String key : ended) {
            OpenProblem old = open.remove(key);
            ProblemEnded event = new ProblemEnded(node, old.problem.kind(), old.problem.subject(),
                    (now - old.sinceMs) / 1_000);
            lines.add(limited(LogLine.info(event), old.problem));
        }
        return lines;
    }

    private static LogLine limited(LogLine line, Problem problem) {
        return line.limited("problem " + problem.kind(), LINES_MAX);
    }
}
