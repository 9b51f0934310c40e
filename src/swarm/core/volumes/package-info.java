/// Where named local volumes are, and which node a task with one should get. The nodes report
/// their volumes, and the store has one record for each.
///
/// A slot's own home comes first, and belongs to `slots`. The `scheduler` asks this package about
/// every other task.
///
/// Start with [swarm.core.volumes.VolumeChoice].
/// Next: `core.migration`.
package swarm.core.volumes;
