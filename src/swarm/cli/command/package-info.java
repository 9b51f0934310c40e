/// What all commands use: their flags and arguments, the calls to the daemon, and the formats of
/// the output. It knows no single command.
///
/// Start with [swarm.cli.command.Command], then [swarm.cli.command.Flag] and
/// [swarm.cli.command.CommandContext].
/// Next: `cli.host`.
package swarm.cli.command;
