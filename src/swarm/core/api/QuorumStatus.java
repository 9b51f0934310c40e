package swarm.core.api;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;

/// The state of the managers that is not in the store, as seen by `self`, the manager that answers.
/// `reachable` has the managers that it monitors. `problem` says why the swarm has no leader; it is
/// empty if nothing prevents one. The store is known to have been current at `asOf`. `versions`
/// has the nodes whose version of this program is known, and is empty unless they differ.
/// `wrongClocks` has the nodes whose clocks differ from the others, with the seconds ahead.
/// `unsteady` has the nodes that were down repeatedly, that the leader has not heard yet, or
/// that others cannot dial.
public record QuorumStatus(NodeId self, Optional<NodeId> leader,
        SortedMap<NodeId, Boolean> reachable, Optional<Problem> problem, Instant asOf,
        SortedMap<NodeId, String> versions, SortedMap<NodeId, Long> wrongClocks,
        SortedMap<NodeId, Problem> unsteady) {
    /// A status without the parts that only a leader knows.
    public QuorumStatus(NodeId self, Optional<NodeId> leader, SortedMap<NodeId, Boolean> reachable,
            Optional<Problem> problem, Instant asOf) {
        this(self, leader, reachable, problem, asOf, new TreeMap<>(), new TreeMap<>(),
                new TreeMap<>());
    }

    /// Returns a copy with these versions.
    public QuorumStatus withVersions(SortedMap<NodeId, String> versions) {
        return new QuorumStatus(self, leader, reachable, problem, asOf, versions, wrongClocks,
                unsteady);
    }

    /// Returns the warning that is sent with a view that may be out of date.
    public String staleness() {
        return "as of " + asOf.truncatedTo(ChronoUnit.SECONDS)
                + (problem.isEmpty() ? "" : ", no leader");
    }
}
