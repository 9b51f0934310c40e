package swarm.core.replies;

import java.util.List;
import swarm.json.WriteEmpty;

/// The reply to `GET /swarm/raft`: raft's state on one manager. Members are given by their host
/// names. `votedFor` and `leader` are empty if there is none, and only a leader has `followers`.
public record RaftReport(String node, String role, @WriteEmpty long term,
        @WriteEmpty String votedFor, @WriteEmpty String leader, @WriteEmpty List<String> voters,
        @WriteEmpty List<String> learners, @WriteEmpty long firstIndex, @WriteEmpty long lastIndex,
        @WriteEmpty long commitIndex, @WriteEmpty List<Follower> followers) {

    public record Follower(String node, @WriteEmpty long matchIndex, @WriteEmpty long nextIndex,
            String mode, @WriteEmpty long silentMs) { }

    /// A line of `GET /swarm/raft/log`. `time` is empty for an entry that is not a command.
    public record LogEntry(long index, long term, @WriteEmpty String time,
            @WriteEmpty List<String> changes, @WriteEmpty boolean committed) {
        public LogEntry withCommitted(boolean next) {
            return new LogEntry(index, term, time, changes, next);
        }
    }
}
