package swarm.core.store;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.Task;

/// A control loop of the leader. It compares the desired state with the actual state and
/// returns the changes that bring them closer. It runs on the leader's latest view, which
/// includes everything that the leader has proposed, so its changes are never out of
/// sequence while the leader leads.
///
/// A new loop is created at each election and keeps only state that it can rebuild from
/// a view. The manager calls `onStart` once for the view, then for each of its services, then for
/// each of its tasks. It passes every later event in order before it calls `decide` again.
///
/// All this runs on raft's thread, so no call may walk all tasks or services. Long work is queued,
/// and done in parts by `decide`; the loop's deadline asks for the next part.
public interface ControlLoop {
    /// Receives the leader's first view. The loop treats every object in it as just created.
    default void onStart(View view, Moment moment) { }

    /// Receives one service of the first view.
    default void onStart(Service service, View view, Moment moment) { }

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

    /// Whether the loop removes what other loops may still have to see. It is never asked out of
    /// its order.
    default boolean cleansUp() {
        return false;
    }

    /// Maximum number of changes in one decision. It keeps every step short: a task's change takes
    /// some tens of microseconds to apply and encode.
    int BATCH_CHANGES = 100;

    /// Maximum number of services, slots or tasks that one decision checks, with or without result.
    int CHECKS_MAX = 100;
}
