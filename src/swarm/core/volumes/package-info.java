/// Where named local volumes are, and which node a task with one should get. The nodes report
/// their volumes, and the store has one record for each.
///
/// | rule on data | class |
/// |---|---|
/// | which node a task without a home gets | [VolumeChoice] |
/// | which tasks share a volume, and which get separate copies | [Kinship], [NodeVolume] |
/// | whether a volume has the driver and options of its mount | [VolumeDrivers] |
/// | which node may fetch the data of a move | [CopyGrant] |
/// | what a restored swarm learns of moves and homes | [NodeNotes], [RestoredHost] |
/// | when the records of homes and moves end | [HomeLoop] |
/// | what `swarm status` reports about volumes | [VolumeProblems], [Sharing] |
///
/// Homes, old copies, moves and network file systems belong to `slots`, and a slot's own home comes
/// first. The `scheduler` asks this package about every other task.
///
/// Start with [swarm.core.volumes.VolumeChoice].
/// Next: `core.migration`.
package swarm.core.volumes;
