package swarm.core.replies;

import java.util.List;

/// An item of `GET /nodes/ID/moves`: one of the moves that take all data off a node.
///
/// - `name`: the slot to move, such as `db.1`.
/// - `partners`: the slots that use the same data, and so move with it.
/// - `refusal`: why they cannot move now, with the remedy; empty if they can.
/// - `stays`: the data is that of a global or removed service, which no move takes.
public record NodeMove(String name, List<String> partners, String refusal, boolean stays) { }
