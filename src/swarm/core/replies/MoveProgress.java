package swarm.core.replies;

import swarm.json.WriteEmpty;

/// The reply to `GET /services/ID/move`.
///
/// - `home`: the id of the slot's home; empty if it has none.
/// - `target`: the id of the node to which its data is being copied; empty if there is none.
/// - `accepted`: that node has checked what it has of the data.
/// - `progress`: the last report of that node, such as its bytes and its rate.
/// - `error`: why the last move was undone; empty if it was not.
/// - `lack`: why the home does not have all the slot's data; empty if it has.
/// - `imageVolumes`: the value of the label that gives a job the slot's volumes for its image's
///   VOLUME instructions; empty if it has none.
public record MoveProgress(@WriteEmpty String home, String target, boolean accepted,
        String progress, String error, String lack, String imageVolumes) { }
