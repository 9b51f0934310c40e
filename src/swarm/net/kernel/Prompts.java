package swarm.net.kernel;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// Sends [Prompt]s in rounds, at a pace at which every client answers them. The caller leaves at
/// least a second between two rounds. Used by one thread.
///
/// Before Linux 6.0, a whole host answers between 500 and 1,500 prompts in a second, and drops the
/// others (`tcp_send_challenge_ack`). A client's kernel is unknown, and newer ones need not wait.
/// So the first round sends all prompts, and later rounds repeat those beyond the limit. A client
/// that has had its reset is not harmed by another prompt.
public final class Prompts {
    /// Leaves some answers for the host's other connections.
    static final int PER_ROUND = 450;
    /// Two minutes of rounds. A further prompt is only sent at once.
    private static final int WAITING_MAX = 50_000;

    private final Consumer<Prompt> sender;
    /// The prompts for later rounds, the oldest first.
    private final Queue<Prompt> waiting = new ArrayDeque<>();
    /// The number of prompts that this round has sent within the limit.
    private int sent;
    /// True if an earlier round has left prompts. This round must then keep to the limit.
    private boolean paced;

    public Prompts() {
        this(prompt -> RawSocket.send(prompt.packet(), prompt.client()));
    }

    Prompts(Consumer<Prompt> sender) {
        this.sender = sender;
    }

    /// Takes a prompt of this round. It goes before those of earlier rounds.
    void add(Prompt prompt) {
        if (sent < PER_ROUND) {
            sent++;
            sender.accept(prompt);
            return;
        }
        boolean isKept = waiting.size() < WAITING_MAX && waiting.add(prompt);
        if (!paced || !isKept) {
            sender.accept(prompt);
        }
    }

    /// Sends the waiting prompts for which this round has room. Returns whether any are left.
    public boolean endRound() {
        for (; sent < PER_ROUND && !waiting.isEmpty(); sent++) {
            sender.accept(waiting.remove());
        }
        sent = 0;
        paced = !waiting.isEmpty();
        return paced;
    }
}
