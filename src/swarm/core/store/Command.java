package swarm.core.store;

import java.time.Instant;
import java.util.List;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The content of one log entry: transactions in order, and the leader's wall clock when it
/// proposed them. All times, ids and random values are in the command, so that every
/// manager replays the same ones.
public record Command(Instant at, List<Transaction> transactions) {
    /// Returns the changes of all transactions, in order.
    public List<Change> changes() {
        return transactions.stream().flatMap(one -> one.changes().stream()).toList();
    }

    /// Returns the bytes of the log entry.
    public byte[] toBytes() {
        return RecordCodec.toBytes(this, JsonView.LOG);
    }

    /// Parses the bytes of a log entry.
    ///
    /// @throws JsonException if the bytes are not a command, for example one of a newer format
    public static Command fromBytes(byte[] bytes) throws JsonException {
        return FirstRelease.read(Command.class, bytes);
    }
}
