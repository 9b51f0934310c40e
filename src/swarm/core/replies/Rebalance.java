package swarm.core.replies;

import java.util.List;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.json.JsonName;
import swarm.json.Unsigned;
import swarm.json.WriteEmpty;

/// The reply to `GET /swarm/rebalance/plan`. A client sends its moves back, all or some, to
/// `POST /swarm/rebalance`.
public record Rebalance(List<Move> moves, List<String> warnings) {
    /// The task of the slot `name` is to be replaced by one on `node`. `order` is the move's place
    /// in the plan. `from` and `to` are host names.
    public record Move(@Unsigned long order, @JsonName("TaskID") TaskId task,
            @JsonName("NodeID") NodeId node, String name, String from, String to) { }

    /// The reply to `GET /swarm/rebalance`: the number of moves that have not ended.
    public record Progress(@WriteEmpty long left) { }
}
