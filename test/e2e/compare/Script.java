package e2e.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// A sequence of ordinary operations and short faults. Unless it is `pinned`, the database has the
/// label `swarm.data=local`, which Docker ignores.
///
/// A step names a host by its role, so that it hits the same work wherever the tasks were placed.
record Script(boolean pinned, List<Step> steps) {
    /// With these, a script takes about a minute.
    private static final int RANDOM_STEPS = 5;

    /// The operations with their possible targets. `Player` performs them.
    enum Operation {
        DEPLOY("all"),
        UPDATE("db", "web", "agent"),
        ROLLBACK("db", "web"),
        BROKEN_UPDATE("db", "web"),
        RESERVE_TOO_MUCH("db", "web"),
        SCALE("db", "web"),
        RECREATE("db", "agent"),
        SHARE_VOLUME("db"),
        COMMON_VOLUME("member"),
        RENAME("db"),
        CHANGE_MODE("db"),
        CHANGE_VOLUME("db"),
        READ_ONLY("db"),
        REMOVE_VOLUMES("agent"),
        RESTORE("manager"),
        LONG_GAP("db-host"),
        KILL("db", "web", "agent"),
        KILL_AND_PRUNE("db", "web"),
        PAUSE("db"),
        HISTORY_LIMIT("0", "1"),
        DRAIN_ALL("hosts"),
        DRAIN("db-host", "other-worker", "manager"),
        GAP("db-host", "other-worker", "manager"),
        RESTART_DAEMON("db-host", "manager"),
        RESTART_ENGINE("db-host", "other-worker");

        private final List<String> targets;

        Operation(String... targets) {
            this.targets = List.of(targets);
        }
    }

    record Step(Operation operation, String target) {
        @Override public String toString() {
            return operation + " " + target;
        }
    }

    /// Draws a script. No operation is drawn twice, so `queue` fails at most once, with its engine,
    /// and must have one of its two attempts left for the last step.
    static Script of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Operation> operations = new ArrayList<>(List.of(Operation.values()));
        operations.remove(Operation.DEPLOY);
        Collections.shuffle(operations, random);
        List<Step> steps = new ArrayList<>(List.of(new Step(Operation.DEPLOY, "all")));
        for (Operation operation : operations.subList(0, RANDOM_STEPS)) {
            steps.add(new Step(operation,
                    operation.targets.get(random.nextInt(operation.targets.size()))));
        }
        steps.add(new Step(Operation.KILL, "queue"));
        return new Script(random.nextInt(3) == 0, steps);
    }
}
