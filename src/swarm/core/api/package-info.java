/// Docker's swarm endpoints as functions. A request becomes a [swarm.core.api.Route] without
/// looking at any state. A read is a function of a committed view. A write is a function of the
/// leader's latest view; it proposes changes, or refuses with Docker's message. Handlers refuse by
/// throwing [swarm.core.api.ApiException].
///
/// It must not touch sockets, threads or a clock.
///
/// Start with [swarm.core.api.ApiRouter].
/// Next: `core.planner`.
package swarm.core.api;
