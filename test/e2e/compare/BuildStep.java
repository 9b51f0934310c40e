package e2e.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// What an operator does with a stack whose image no registry has. [BuildPlayer] performs it.
enum BuildStep {
    BUILD_CHANGE, BUILD_SAME,
    /// The second changes a variable in the stack's file.
    DEPLOY, DEPLOY_SETTING,
    IMAGE_PRUNE, SYSTEM_PRUNE, IMAGE_PRUNE_ALL, SYSTEM_PRUNE_ALL,
    /// Tries to remove the tag on the manager, as a script that trusts the engine to refuse.
    RMI,
    ROLLBACK, CRASH,
    /// Moves the task to the other host.
    DRAIN;

    private static final int ROUNDS = 3;

    /// Draws a sequence. Each round has the order of a deployment script, with some steps left out.
    /// It ends with the events that show what the script has lost. In the end the task must move.
    static List<BuildStep> sequence(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<BuildStep> prunes =
                List.of(IMAGE_PRUNE, SYSTEM_PRUNE, IMAGE_PRUNE_ALL, SYSTEM_PRUNE_ALL);
        List<BuildStep> steps = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            steps.addAll(oneOf(prunes, 0.25, random));
            steps.addAll(oneOf(List.of(BUILD_CHANGE, BUILD_SAME), 0.9, random));
            steps.addAll(oneOf(prunes, 0.25, random));
            steps.addAll(oneOf(List.of(DEPLOY, DEPLOY_SETTING), 0.75, random));
            steps.addAll(oneOf(prunes, 0.75, random));
            steps.addAll(oneOf(List.of(RMI), 0.4, random));
            List<BuildStep> events = new ArrayList<>(List.of(ROLLBACK, CRASH, DRAIN));
            Collections.shuffle(events, random);
            steps.addAll(events.subList(0, 1 + random.nextInt(2)));
        }
        if (steps.getLast() != DRAIN) {
            steps.add(DRAIN);
        }
        return steps;
    }

    private static List<BuildStep> oneOf(List<BuildStep> steps, double chance,
            SplittableRandom random) {
        return random.nextDouble() < chance ? List.of(steps.get(random.nextInt(steps.size())))
                : List.of();
    }
}
