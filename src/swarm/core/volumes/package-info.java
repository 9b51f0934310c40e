/// Where named local volumes are, and which node a task with one should get. The nodes report
/// their volumes, and the store has one record for each.
///
/// Homes and old copies belong to `slots.DataHomes`, and a slot's own home comes first.
/// The `scheduler` asks this package about every other task.
///
/// Start with [swarm.core.volumes.VolumeChoice].
/// Next: `core.migration`.
package swarm.core.volumes;
