package swarm.core.manager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import swarm.core.raft.RaftConfig;
import swarm.core.store.Change;
import swarm.core.store.Command;
import swarm.core.store.Transaction;

/// A command and its encoding. Raft limits the size of an entry.
record EncodedCommand(Command command, byte[] bytes) {
    /// The largest entry that raft accepts, in bytes.
    static final int BYTES_MAX = RaftConfig.STANDARD.limits().appendBytesMax();
    /// The largest write of a client, in bytes: an update with 5,000 ports. Control loops
    /// derive larger entries from an object, such as a task of a service or the progress of an
    /// update. These are hardly larger than the object and must also fit into `BYTES_MAX`.
    static final int CLIENT_BYTES_MAX = 1_800_000;

    static EncodedCommand of(Command command) {
        return new EncodedCommand(command, command.toBytes());
    }

    int changes() {
        return command.transactions().stream().mapToInt(transaction -> transaction.changes().size())
                .sum();
    }

    /// Encodes the transactions of control loops as commands within the limit, where that is
    /// possible. A command that is too large is halved repeatedly: first its transactions,
    /// then the changes of one transaction. This is safe because control loops reach their
    /// goal from any intermediate state.
    static List<EncodedCommand> split(Instant at, List<Transaction> wanted) {
        EncodedCommand whole = of(new Command(at, wanted));
        if (whole.bytes.length <= BYTES_MAX || !divisible(wanted)) {
            return List.of(whole);
        }
        List<EncodedCommand> halves = new ArrayList<>();
        if (wanted.size() > 1) {
            int middle = wanted.size() / 2;
            halves.addAll(split(at, wanted.subList(0, middle)));
            halves.addAll(split(at, wanted.subList(middle, wanted.size())));
        } else {
            List<Change> changes = wanted.getFirst().changes();
            int middle = changes.size() / 2;
            halves.addAll(split(at, List.of(Transaction.of(changes.subList(0, middle)))));
            halves.addAll(split(at,
                    List.of(Transaction.of(changes.subList(middle, changes.size())))));
        }
        return halves;
    }

    private static boolean divisible(List<Transaction> wanted) {
        return wanted.size() > 1 || wanted.getFirst().changes().size() > 1;
    }
}
