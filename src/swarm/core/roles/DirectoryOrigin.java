package swarm.core.roles;

/// How a state directory compares with the record of where it was made, `origin.json`. A copy has
/// the node's key, so the managers cannot tell it from an original that is switched off.
///
/// To *claim* a directory is to write that record again, which makes the directory the original.
///
/// The clone of a whole disk that keeps the machine's UUID passes for the original. The managers
/// refuse it only while the original is connected.
public enum DirectoryOrigin {
    /// The same files on the same machine, or a directory without the record.
    ORIGINAL,
    /// A copy on the original's machine, with its name and address: it was copied back.
    RESTORED,
    /// A copy on another machine, with the original's name and address: it may replace that one.
    MOVED,
    /// A copy with another name or address: it may run beside the original.
    CLONED;

    /// Returns the kind of a directory that is not the original.
    public static DirectoryOrigin ofCopy(boolean sameMachine, boolean sameName,
            boolean sameAddress) {
        if (!sameName || !sameAddress) {
            return CLONED;
        }
        return sameMachine ? RESTORED : MOVED;
    }
}
