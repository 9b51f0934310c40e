package swarm.core.model;

/// What has become of a VOLUME instruction of a task's image, unless it is new for each task.
public enum ImageVolume {
    /// It is in a mount with data. So the image says that its program keeps its state there.
    MOUNTED,
    /// It is a volume that passes to the slot's next task on the node, see [Lineage].
    KEPT,
    /// The same, although it lies below a mount with data. A move of that would leave it behind.
    KEPT_BELOW_MOUNT
}
