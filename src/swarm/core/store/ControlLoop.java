package swarm.core.store;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import swarm.core.model.Task;

/// A control loop of the leader. It compares the desired state with the actual state and
/// returns the changes that bring them closer. It runs on the leader's latest view, which
/// includes everything that the leader has proposed, so its changes are never out of
/// sequence while the leader leads.
///
/// A new loop is created at each election and keeps only state that it can rebuild from
/// a view. The manager calls `onStart` once for the view and once for each of its tasks, and then
/// passes every event in order before it calls `decide` again.
public interface ControlLoop {
    /// Receives the leader's first view. The loop treats every object in it as just created.
    void onStart(View view, Moment moment);

    /// Receives one task of the first view, in the order of their ids. A swarm may have so many
    /// tasks that a leader reads them in several steps.
    default void onStart(Task task, View view, Moment moment) { }

    /// Receives one change, and the view after it.
    void onEvent(StoreEvent event, View view);

    /// Returns the changes to make now; empty if there is nothing to do. It is called again at once
    /// after its changes were applied, so a large task can be done in parts of at most
    /// [#BATCH_CHANGES] changes.
    List<Transaction> decide(View view, Moment moment);

    /// When to call `decide` even if nothing has changed, in monotonic milliseconds.
    default long deadline() {
        return NEVER;
    }

    /// Checks dirty keys in order until one yields changes; that key stays dirty. Stops after
    /// [#CHECKS_MAX] keys; the loop's deadline must then ask for another call.
    static <K> List<Transaction> decide(TreeSet<K> dirty, Function<K, List<Transaction>> look) {
        for (int looks = 0; looks < CHECKS_MAX && !dirty.isEmpty(); looks++) {
            K first = dirty.first();
            List<Transaction> wanted = look.apply(first);
            if (!wanted.isEmpty()) {
                return wanted;
            }
            dirty.remove(first);
        }
        return List.of();
    }

    /// Maximum number of changes in one decision. It keeps every step short: a task's change takes
    /// some tens of microseconds to apply and encode.
    int BATCH_CHANGES = 200;

    /// Maximum number of keys checked in one decision: a node has a hundred tasks.
    int CHECKS_MAX = 100;
}
