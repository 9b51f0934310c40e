package e2e.compare;

import e2e.compare.Script.Operation;
import java.util.List;

/// Decides which harms of this swarm are failures: all that Docker's does not do to the same
/// service in the same step, and all that the manual rules out.
final class Verdict {
    /// The deliberate differences that a script can show, each with its words in swarm(1). Here
    /// Docker's harm is not an excuse. This covers every harm that depends on its choice of a node.
    enum Difference {
        RETURNS_TO_DATA("returns to the node that has its data"),
        PINNED("A task with local data waits for its node"),
        ONE_WRITER("no longer writes to its volume"),
        KEEPS_HEALTHY_TASK("only when the new one is prepared"),
        COUNTS_ONLY_FAILURES("uses up a restart attempt");

        final String words;

        Difference(String words) {
            this.words = words;
        }

        private boolean rulesOut(Harm harm, Script script) {
            Operation operation = script.steps().get(harm.step()).operation();
            boolean lostRows = harm.kind() == Harm.Kind.LOST_ROWS;
            return switch (this) {
                case RETURNS_TO_DATA ->
                    lostRows && operation != Operation.DRAIN && operation != Operation.LONG_GAP;
                case PINNED -> lostRows && script.pinned();
                case ONE_WRITER -> harm.kind() == Harm.Kind.TWO_WRITERS;
                case KEEPS_HEALTHY_TASK -> operation == Operation.RESERVE_TOO_MUCH;
                case COUNTS_ONLY_FAILURES -> harm.service().equals("queue");
            };
        }
    }

    private Verdict() { }

    static List<Harm> failures(Script script, List<Harm> dockers, List<Harm> ours) {
        List<Difference> differences = List.of(Difference.values());
        return ours.stream().filter(harm -> !dockers.contains(harm)
                || differences.stream().anyMatch(each -> each.rulesOut(harm, script))).toList();
    }
}
