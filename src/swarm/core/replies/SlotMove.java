package swarm.core.replies;

import java.util.List;
import swarm.json.WriteEmpty;

/// The reply to `POST /services/ID/move`.
///
/// - `from`, `to`: the ids of a slot's former home and of its new one. `from` is empty if the slot
///   had no home.
/// - `copies`: the home changes only once the node has the data, see [MoveProgress].
/// - `mayRefuse`: the node has yet to look at its files and its room, and may refuse the move.
/// - `warnings`: sentences about the data that is not copied.
/// - `oldCopies`: sentences about the data that stays behind after a copy.
/// - `partners`: the names of the slots that use the same data, and move too.
public record SlotMove(@WriteEmpty String from, String to, boolean copies, boolean mayRefuse,
        List<String> warnings, List<String> oldCopies, List<String> partners) { }
