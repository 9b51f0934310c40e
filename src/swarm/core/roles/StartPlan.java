package swarm.core.roles;

import java.util.Optional;
import swarm.core.model.Problem;

/// What a daemon does with the membership in its state directory before it starts the node. A start
/// never changes the node's key. `test/golden/roles/start.txt` has every case.
///
/// A state directory records on which machine it was made, so that a copy is recognized
/// ([DirectoryOrigin]). To *claim* it is to write that record again, for this host: from then on
/// it counts as the original. A start that does not claim a copy reports a [#problem].
///
/// @param claimsFirst whether the directory is claimed before the address is chosen
/// @param claimsLast  whether it is claimed after the address is saved: a user who gives an address
///                    has confirmed that this host is the node
public record StartPlan(boolean claimsFirst, Address address, boolean claimsLast) {
    /// The address that the node advertises from now on.
    public enum Address {
        /// The one in `node.json`.
        SAVED,
        /// The same, unless the host has another manager's address in place of it. A copy never
        /// takes that one, because the original may still run.
        SAVED_OR_EXCHANGED,
        /// The one in `--advertise-addr`.
        GIVEN
    }

    public static StartPlan decide(DirectoryOrigin origin, boolean manager, boolean addressGiven) {
        boolean original = origin == DirectoryOrigin.ORIGINAL || origin == DirectoryOrigin.RESTORED;
        if (addressGiven) {
            return new StartPlan(original, Address.GIVEN, true);
        }
        return new StartPlan(original,
                original && manager ? Address.SAVED_OR_EXCHANGED : Address.SAVED, false);
    }

    /// Returns the problem of a directory that the start has not claimed. A node with the problem
    /// COPY gets no tasks if it has pinned data. The only manager is spared that, because its store
    /// is a copy too.
    public static Optional<Problem.Kind> problem(DirectoryOrigin origin, boolean onlyManager) {
        return switch (origin) {
            case ORIGINAL -> Optional.empty();
            case RESTORED, MOVED -> Optional.of(Problem.Kind.MOVED);
            case CLONED -> Optional.of(onlyManager ? Problem.Kind.MOVED : Problem.Kind.COPY);
        };
    }
}
