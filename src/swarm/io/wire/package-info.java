/// Connects nodes: frames over mutual TLS, all on one port.
///
/// `LinkServer` accepts connections and `Dialer` opens them. Both return a `Link`, which carries
/// frames both ways and has the identity of the other end. `Protocol` names the purpose of a link.
/// `AccessRules` is the only table of who may open which link, and send which request. The content
/// of frames is unknown here.
///
/// A connection starts with TCP, then the handshake of TLS 1.3 with the protocol as its ALPN, then
/// one frame from each end, its `Greeting`. Both must follow the same epoch (`EpochTracker`), and
/// the port may refuse the link.
///
/// Start with [swarm.io.wire.Protocol] and [swarm.io.wire.Link].
/// Next: `io.engine`.
package swarm.io.wire;
