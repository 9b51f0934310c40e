package e2e.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// What an operator does to the hosts of a swarm. [MembershipPlayer] performs it.
enum MembershipStep {
    REJOIN, REMOVE, RETIRE_FOLLOWER, RETIRE_LEADER, FORCE_AND_PROMOTE,
    CLONE, CLONE_OF_HOST_THAT_IS_OFF,
    LOSE_STATE, START_ANEW,
    WORKER_GETS_ADDRESS, MANAGER_GETS_ADDRESS,
    KILL_MANAGER, KILL_DURING_LEAVE;

    /// With these, a script takes about a minute.
    private static final int STEPS = 3;

    static List<MembershipStep> script(long seed) {
        List<MembershipStep> steps = new ArrayList<>(List.of(values()));
        Collections.shuffle(steps, new SplittableRandom(seed));
        return steps.subList(0, STEPS);
    }
}
