/// `swarm export` and `swarm import`: move what a swarm runs to another swarm through a sealed
/// file. Either swarm may be Docker's.
///
/// Start with [swarm.cli.export.Export], then [swarm.cli.export.Import].
/// Next: `http`.
package swarm.cli.export;
