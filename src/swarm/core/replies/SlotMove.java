package swarm.core.replies;

import swarm.json.WriteEmpty;

/// The reply to `POST /services/ID/move`: the ids of a slot's former home and of its new one.
/// `from` is empty if the slot had no home.
public record SlotMove(@WriteEmpty String from, String to) { }
