/// The decisions about one slot, of a service of any mode.
///
/// The caller collects the [Facts], asks the [Planner] for an [Action], and stores the
/// [SlotPlan] that the [Transition] returns. It repeats this until the action is a wait.
///
/// Leaves to others: the choice among nodes (the scheduler), the order of slots (the updater and
/// the rebalancer), the number of slots, and all timers.
///
/// Start with [swarm.core.planner.Planner].
/// Next: `core.slots`.
package swarm.core.planner;
