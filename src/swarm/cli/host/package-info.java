/// The command line's access to its host: the daemon's socket and process, systemd, the terminal,
/// files and other programs. Commands use it only through [swarm.cli.command.Environment].
///
/// Start with [swarm.cli.host.HostEnvironment], then [swarm.cli.host.DaemonLauncher].
/// Next: `cli.status`.
package swarm.cli.host;
