package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.GrpcCode.FAILED_PRECONDITION;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Reachability;
import swarm.core.store.View;

/// A client's write of a node's spec. `name` is the node as the client has named it.
///
/// Departs: Docker answers once a new role is stored. Here the answer waits until raft's members
/// have followed, so that the client's next command finds the node in its new role.
public record NodeUpdate(String name, Node.Spec spec, Version version) implements WriteOperation {
    @Override public WriteResult decide(View latestView, Moment moment) {
        try {
            Node node = Lookup.node(latestView, name);
            if (spec.role() == Node.Role.WORKER && node.spec().role() == Node.Role.MANAGER) {
                checkDemotion(latestView, node, moment);
            }
            GrpcCode.checkSequence(latestView.hadSpecAt(node, version));
            return new WriteResult.Propose(new Change.Update(node.withSpec(spec)), 200);
        } catch (ApiException refused) {
            return new WriteResult.Refuse(refused.answer());
        }
    }

    /// Refuses to demote a manager if the swarm would lose its quorum: a majority of the remaining
    /// managers must be reachable. Raft itself would wait for that majority; this check gives the
    /// client an error instead. While the majority is unknown, the request is put off.
    private static void checkDemotion(View latestView, Node node, Moment moment)
            throws ApiException {
        boolean last = latestView.nodes().stream().noneMatch(other -> !other.id().equals(node.id())
                && other.spec().role() == Node.Role.MANAGER);
        refuseIf(last, FAILED_PRECONDITION, "attempting to demote the last manager of the swarm");
        if (node.manager().isEmpty()) {
            return;
        }
        List<Reachability> left = NodeAdmission.raftMembers(latestView)
                .filter(other -> !other.id().equals(node.id()))
                .map(other -> moment.reachability().apply(other.manager().orElseThrow().raftId()))
                .toList();
        boolean losesQuorum =
                2 * Collections.frequency(left, Reachability.UNREACHABLE) >= left.size();
        boolean keepsQuorum = 2 * Collections.frequency(left, Reachability.REACHABLE) > left.size();
        refuseIf(losesQuorum, FAILED_PRECONDITION,
                "can't remove member from the raft: this would result in a loss of quorum");
        refuseIf(!keepsQuorum, ApiResponse.NOT_YET, "cannot demote node " + node.key()
                + ": too few other managers are ready for a quorum; see `swarm status`");
    }

    /// Whether the manager `self`, which has this view before the write, delays its answer. It does
    /// not wait for its own demotion, after which it could not serve the rest of a command.
    public boolean awaitsRole(View before, NodeId self) {
        return find(before).map(node -> node.spec().role() != spec.role()
                && !node.id().equals(self)).orElse(true);
    }

    /// Whether the node is still on its way to its role, in a view that has this write. A promotion
    /// is not if the node is down or reports an obstacle. `votes` tests a raft id.
    public boolean isRolePending(View after, LongPredicate votes) {
        return find(after).filter(node -> switch (node.spec().role()) {
            case WORKER -> node.manager().isPresent();
            case MANAGER -> !node.down() && !Problem.Kind.ROLE.isIn(NodeProblems.of(node))
                    && node.manager().filter(member -> votes.test(member.raftId())).isEmpty();
        }).isPresent();
    }

    private Optional<Node> find(View view) {
        try {
            return Optional.of(Lookup.node(view, name));
        } catch (ApiException unknown) {
            return Optional.empty();
        }
    }
}
