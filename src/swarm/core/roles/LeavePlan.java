package swarm.core.roles;

/// What `leave` does on a running node, which may be a copy of another. The leave of a copy must
/// not expel the original, and its key must not make it that node again at the next `join`.
/// `test/golden/roles/leave.txt` has every case.
///
/// @param copied    whether the state directory is not the [DirectoryOrigin#ORIGINAL]
/// @param leaveSent whether an earlier daemon has begun to notify the managers
/// @param refused   whether the managers refuse the node's agent, as they do while another machine
///                  has its session. That shows a copy of a whole machine
public record LeavePlan(boolean copied, boolean leaveSent, boolean refused) {
    /// Whether `refused` can change the outcome, so that the managers' answer is worth a wait. They
    /// also refuse a node whose leave they have received.
    public static boolean dependsOnRefusal(boolean copied, boolean leaveSent) {
        return !copied && !leaveSent;
    }

    /// Whether the node notifies the managers.
    public boolean announces() {
        return dependsOnRefusal(copied, leaveSent) ? !refused : !copied;
    }

    /// Whether the host keeps the node's key, and with it the node's id. The argument is
    /// [SavedEpoch#isForcedBesideRival] after the node has stopped.
    public boolean keepsKey(boolean forcedBesideRival) {
        return announces() && !forcedBesideRival;
    }
}
