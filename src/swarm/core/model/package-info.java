/// The objects of the swarm, as records whose components are named like the fields of Docker's API.
/// One codec can therefore write both the API's JSON and the log's bytes. A record checks its own
/// values, answers questions about itself and makes changed copies. An absent value is an empty
/// Optional or an empty list.
///
/// It must not do anything else.
///
/// Start with [swarm.core.model.Task].
/// Next: `core.raft`.
package swarm.core.model;
