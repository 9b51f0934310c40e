/// The replies of the routes that Docker lacks, as records. The daemon writes them and the client
/// reads them, both with [swarm.json.RecordCodec]. Their members are public: see swarm-api(7).
///
/// Start with [swarm.core.replies.ServiceSummary].
/// Next: `core.deployment`.
package swarm.core.replies;
