/// The command line. Converts commands to requests of Docker's Engine API, and replies to Docker's
/// tables, texts and exit codes.
///
/// Decisions are left to the daemon: only a value that cannot be encoded is rejected here.
/// Everything else is sent, and the daemon's refusal is printed.
///
/// The commands and flags are those of daily use. Columns and exit codes are Docker's, messages are
/// this program's own. Stacks, networks and `exec` are left to the `docker` command, which is run
/// against the daemon's socket.
///
/// Everything depends only on the arguments and a [swarm.cli.command.Environment]; the tests have
/// one in memory. A process runs one command, so most of its time is spent on loading classes. For
/// this reason `node ls` uses no streams, regular expressions or templates.
///
/// Start with [swarm.cli.Cli], then one of the groups, such as [swarm.cli.NodeCommands].
/// Next: `cli.command`.
package swarm.cli;
