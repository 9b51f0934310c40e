/// `swarm status`: reads the nodes, services and tasks, finds their problems, and shows them as a
/// screen or as JSON. The progress of a service reports the same problems.
///
/// Start with [swarm.cli.status.StatusCommand], then [swarm.cli.status.StatusProblems].
/// Next: `cli.export`.
package swarm.cli.status;
