/// The tools of code that has threads: clocks, mailboxes, the daemon's log.
///
/// A state machine may use only its pure classes, such as `Backoff`, `Deadline` and `Invariant`.
///
/// Start with [swarm.runtime.Mailbox].
/// Next: `json`, the last.
package swarm.runtime;
