package swarm.core.store;

/// The result of a transaction.
public sealed interface Outcome {
    /// Every change was made. `answer` is that of the transaction.
    record Done(String answer) implements Outcome { }

    /// No change was made. `reason` is that of the first change that failed.
    record Refused(Reason reason, String what) implements Outcome { }

    /// The reasons for which a transaction is refused.
    enum Reason { OUT_OF_SEQUENCE, NOT_FOUND, EXISTS, NAME_TAKEN }
}
