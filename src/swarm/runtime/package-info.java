/// The tools of code that has threads: clocks, mailboxes, the daemon's log.
///
/// No state machine may use this package.
///
/// Start with [swarm.runtime.Mailbox].
/// Next: `core.model`.
package swarm.runtime;
