package swarm.core.api;

import swarm.json.Json;

/// The spec of an [ImageUpdate] as the leader gets it, with the image that was chosen. `warning` is
/// for the client, or empty.
public record ImageChoice(Json.Obj spec, String warning) { }
