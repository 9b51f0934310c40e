package swarm.core.replies;

import java.util.Optional;

/// An item of `GET /nodes/ID/slots`: a slot with data that has a task on the node.
///
/// - `data`: names the volumes and paths on this node; empty if the data is elsewhere.
/// - `pinned`: whether the slot waits for this node; absent without `data`.
/// - `dataWait`: how long a slot that is not pinned waits at a drain; empty if it does not.
/// - `notRepeated`: a drain would end the task, and no other would follow.
/// - `ignoresStartFirst`: a drain would stop the task before its replacement runs.
/// - `movesIfSame`: a drain moves the pinned slot if another node has the same files.
public record NodeSlot(String name, String data, Optional<Boolean> pinned, String dataWait,
        boolean notRepeated, boolean ignoresStartFirst, boolean movesIfSame) { }
