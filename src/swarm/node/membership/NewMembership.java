package swarm.node.membership;

import java.io.IOException;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.io.wire.Acceptor;
import swarm.runtime.IoAction;

/// What `init`, `join` and `restore` have in common: the checks of the host, and a state directory
/// that has all files of the new membership afterwards, or none.
public record NewMembership(NodeContext host) {
    /// Throws if this host cannot be a manager that listens at this address.
    public void checkHost(String listen) throws IOException {
        checkEngine();
        Acceptor.checkBindable(AdvertiseAddress.socket(listen));
    }

    /// Throws if the engine answers but cannot be used, as in Docker's own swarm.
    public void checkEngine() throws IOException {
        if (host.engine().perform(new EngineCall.Describe())
                instanceof EngineAnswer.Failed(EngineAnswer.Cause cause, String why)
                && cause == EngineAnswer.Cause.REFUSED) {
            throw new IOException(why);
        }
    }

    /// Runs the steps of a new membership on a directory without the files of another. If they
    /// fail, deletes their files, and keeps the key and the state that a removal has set aside.
    public void allOrNothing(IoAction steps) throws IOException {
        NodeFiles.beginMembership(host);
        try {
            steps.run();
        } catch (IOException e) {
            NodeFiles.endMembership(host, true);
            throw e;
        }
        host.dir().deleteRemoved();
    }
}
