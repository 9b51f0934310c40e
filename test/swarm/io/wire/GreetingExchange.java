package swarm.io.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import swarm.ca.NodeSubject;
import swarm.core.protocol.Greeting;
import swarm.json.Since;

/// Exchanges greetings between a node and the manager at `addr` without a link, as `Dialer` and
/// `LinkServer` do.
public record GreetingExchange(EpochTracker dialer, NodeSubject.Role role, EpochTracker listener,
        String addr) {
    /// Returns whether both accept the link.
    public boolean dial() {
        Greeting reply = reply(dialer.greeting());
        try {
            return dialer.checkPeer(reply, peer(NodeSubject.Role.MANAGER), Optional.of(addr))
                    .isEmpty() && reply.refusal().isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the manager's reply to a question about these writes.
    public Greeting greet(List<String> writes) {
        return reply(dialer.question(writes));
    }

    private Greeting reply(Greeting sent) {
        try {
            Greeting greeting = Greeting.of(sent.frame(Since.RELEASE));
            Optional<String> refusal = listener.checkPeer(greeting, peer(role),
                    greeting.manager().map(Greeting.Manager::addr));
            return Greeting.of(listener.reply(greeting, peer(role), refusal.orElse(""))
                    .frame(Since.RELEASE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<NodeSubject> peer(NodeSubject.Role role) {
        return Optional.of(new NodeSubject("n", role, "c"));
    }
}
