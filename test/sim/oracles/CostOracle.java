package sim.oracles;

import java.util.function.Supplier;
import sim.Io;
import sim.Reads;
import swarm.core.api.WriteOperation;
import swarm.runtime.IoAction;

/// Checks that the cost of a manager's work does not grow with the swarm, by the number of objects
/// of each kind that it [Reads]. A `Site` has more tasks and services than any of these bounds, and
/// more networks and secrets than a request may read.
public final class CostOracle {
    /// The sum of what one step of a new leader may do: a part of its first view for the loops, one
    /// for the routes, and five batches of the loops.
    public static final int STEP_READS_MAX = 500 + 500 + 5 * 200;
    /// A request is about one object and what belongs to it, such as the tasks of a service.
    public static final int REQUEST_READS_MAX = 50;

    public final Reads.Bound steps = new Reads.Bound("a step of a manager", STEP_READS_MAX);
    public final Reads.Bound requests = new Reads.Bound("a request", REQUEST_READS_MAX);
    /// Whether the present request is about the whole swarm, as the plan of a rebalance is.
    public boolean wholeSwarm;

    /// Runs a round of a manager, and checks each of its steps.
    public void checkRound(IoAction round) {
        steps.check(() -> {
            Io.run(round::run);
            return round;
        });
    }

    public <T> T checkRequest(Supplier<T> answer) {
        return (wholeSwarm ? steps : requests).check(answer);
    }

    /// Returns a write that is checked whenever it is decided.
    public WriteOperation checked(WriteOperation write) {
        return write instanceof WriteOperation.OfSettings(WriteOperation change)
                ? new WriteOperation.OfSettings(checked(change))
                : (view, moment) -> checkRequest(() -> write.decide(view, moment));
    }

    @Override public String toString() {
        return "reads " + steps.highest() + " a step and " + requests.highest() + " a request";
    }
}
