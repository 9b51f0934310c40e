package swarm.node.gateway;

import swarm.http.Endpoint;
import swarm.http.HttpException;

/// The refusal of a query while the whole engine hangs. The client gets it as a 503, unless its
/// request can be answered without the engine.
final class HungEngineException extends HttpException {
    private static final long serialVersionUID = 1;

    HungEngineException(Endpoint engine) {
        super(503, "the engine at " + engine.text() + " does not answer; restart it");
    }
}
