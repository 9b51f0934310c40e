package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.decisions.Decisions;
import swarm.core.model.Node;
import swarm.core.raft.MemberId;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.runtime.LogLine;

/// Finds the managers that become unreachable for a leader, or reachable again. This is the only
/// decision in the daemon's log that is not stored.
final class ReachabilityLog {
    /// A manager that keeps coming back is counted after its third return.
    private static final int LINES_MAX = 6;

    private final TreeSet<MemberId> unreachable = new TreeSet<>();

    private record ManagerUnreachable(String node, String cause) { }

    private record ManagerReachable(String node) { }

    /// A manager that is down at the election was logged by an earlier leader.
    ReachabilityLog(View elected) {
        elected.managers().stream().filter(Node::down).map(ReachabilityLog::member)
                .forEach(unreachable::add);
    }

    /// Returns the lines for the changes since the last call.
    List<LogLine> changes(List<MemberId> voters, View view, Moment moment) {
        List<LogLine> lines = new ArrayList<>();
        for (MemberId voter : voters) {
            boolean changed = switch (moment.reachability().apply(voter.number())) {
                case REACHABLE -> unreachable.remove(voter);
                case UNREACHABLE -> unreachable.add(voter);
                case UNKNOWN -> false;
            };
            if (changed) {
                view.managers().stream().filter(node -> member(node).equals(voter)).forEach(node ->
                        lines.add(line(node).limited("manager " + voter, LINES_MAX)));
            }
        }
        return lines;
    }

    private LogLine line(Node manager) {
        String name = Decisions.name(manager);
        if (!unreachable.contains(member(manager))) {
            return LogLine.info(new ManagerReachable(name));
        }
        return manager.description().stopping()
                ? LogLine.info(new ManagerUnreachable(name, "its daemon was stopped"))
                : LogLine.warning(new ManagerUnreachable(name, "it does not reply to the leader"));
    }

    private static MemberId member(Node manager) {
        return new MemberId(manager.manager().orElseThrow().raftId());
    }
}
