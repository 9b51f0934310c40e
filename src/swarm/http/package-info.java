/// HTTP/1.1, as far as Docker's API needs it. The package has a client, a server, and a proxy to a
/// container engine, over unix sockets and TCP, with limits, streams and upgrades.
///
/// It must not depend on any route, nor on any JSON except that of errors.
///
/// Start with [swarm.http.HttpServer] and [swarm.http.Exchange]. The client is
/// [swarm.http.HttpClient].
/// Next: `ca`.
package swarm.http;
